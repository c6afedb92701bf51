"""Ask a run why: which line gave a value, in which step and on which server, or which condition kept it from changing.

    steps.py        records a user's step, or repeats one on demand and checks that the outcome is the same
    hop.py          one answer, which is a place in the run
    origins.py      follows a value to the line that gave it
    stayed.py       finds the condition that kept a line from running
    endings.py      leads from a violation or a stall to the first hop
    asking.py       `cluster.why`

The states already show which step changed a field, so only that step is traced. Every hop is a fact of the run.

If a student's code goes wrong, the verdict, the workbench and `cluster.why()` share one answer:

    cause.py        that answer: a sentence, and at most three marked lines
    in_a_run.py     chooses the step, and goes on to earlier ones
    comparing.py    says where a step differs from Raft's
    slicing.py      finds the lines on which that depends
    switches.py     repeats the step with one condition, line or value changed
    suspects.py     ranks the lines, and groups the ties
    in_a_step.py    puts these groups and the method that may lack a line in order
    sentences.py    says what is known about them
"""
