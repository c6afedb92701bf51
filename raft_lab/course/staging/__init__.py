"""The runs that answer the lessons' questions: one module for each lesson. `predictions/` uses the functions' names.

Each function gets the cluster at the step at which the question is asked. The run of a `decision` stops at the step
that shows the right answer. Where that is simply what happens next, it only lets time pass, so that Step and Play reach
the same step. The run of an answer's `show` plays what would follow from that answer.
"""
