"""Run a student's code in a process that has almost no rights.

The check itself runs in the grader. It works with a proxy, which asks the answer's process for each step or call.
The proxies, requests and replies are in `course/proxies/`, because a notebook's check also needs them.

In the grader:

    sandbox.py           one answer in a process of its own; start here
    consent.py           refuses a machine whose sandbox is incomplete
    fork_server.py       starts and reuses the processes that fork a child for each answer

On both sides:

    excerpt.py           the part of a notebook that an answer's process gets
    limits.py            how much an answer may use, and what is protected from it

In the answer's process:

    worker.py            the fork server's program
    answer_process.py    loads the answer, and serves the grader's requests
    parsing.py           parses a notebook's cells
    locating.py          tells the grader where the answers are, from a process that runs none of them
    definitions.py       finds the answer in a notebook's cells
    slicing.py           chooses the statements on which the answer depends
    running.py           runs these statements, as a notebook would
    obstacles.py         tells the answer's own errors from those of a damaged notebook
    set_order.py         tells whether the answer can act differently in another process
    fingerprint.py       writes the answer in a form in which copies look equal
    confinement.py       gives up the process's rights, with linux.py, landlock.py and seccomp.py
"""
