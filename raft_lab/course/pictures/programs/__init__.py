"""The workbench of functions that are no handlers: the store's `change`, clients such as `increment`, and electors.

    turns.py      records a function's lines, turn by turn; start here
    run.py        a run as steps, with the picture beside their code
    setters.py    which line gave a variable its value
    causes.py     the answers to "Why?"
    widget.py     the workbench. Its script is in `course/pictures/static/programs/`.

A `StackMilestone` can return that widget. For a wrong answer, an exercise returns a `ProgramRun` from its method
`_run_of_programs(verdict, answer, seed)`. That is called after the check, and never by the grader, so no points depend
on it. Only a student's own code has lines. For ours, a step shows just the request.
"""
