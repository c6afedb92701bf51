"""Find mistakes in Python: lines that raise no error, but cannot do what they seem to do.

Each finding is a fact about a line that has run, with the values that it had. It never changes a verdict's points.

finding.py       asks the others about a line
statements.py    results that are thrown away, and lines that can never run
conditions.py    comparisons and operators that always give the same result, or another one than in English
loops.py         loops that leave out rounds
arguments.py     calls of our methods with arguments of the wrong kind, or in the wrong order
remarks.py       what deserves a remark even in an answer that passes
"""
