"""Find out which lines run in one step, with which values, and where each value comes from.

    tracer.py      repeats a step, and listens to Python; start here
    trace.py       what it finds: calls, visits of statements, and values
    evaluation.py  works out the values of a statement's parts while it runs, without running any code twice
    fields.py      notices what a statement changes in the server
    source.py      the syntax of a running function
    evidence.py    chooses the values that a line shows
    listing.py     a trace as text
    disclosure.py  keeps our answers to the course's tasks out of all this

`sim/why/` follows a value from one step to another, and `view/workbench/` shows it all.
"""
