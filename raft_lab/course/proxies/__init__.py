"""Check an answer without touching it: the check uses a proxy, which asks the answer for each step or call.

The grader sends these requests to another process. A notebook's check tries the same requests inside its kernel.

    proxy.py       classes and functions that a check uses in place of the student's; start here
    page_proxy.py  the same for the capstone's page
    asking.py      asks the answer for steps and calls, and distrusts its replies
    protocol.py    the requests and the replies
    encoding.py    how the values in replies are written as JSON
    watches.py     gives a program copies of the check's watches
    answer.py      on the answer's side: describes the answer, and runs its steps and calls
"""
