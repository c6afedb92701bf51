"""Make the ✓ in a notebook the grade: a check records the code that passed, and the grader runs that code.

A notebook's cells are not the program that its kernel ran. Cells get deleted, edited, and run in any order, and code
may come from other files. So `check` starts from the answer itself:

    recording.py    does the following around each check, and warns the student at once if it fails; start here
    program.py      writes the answer, and everything that it uses, as one small program, with the help of
      sources.py    for the source code of functions
      classes.py    for the parts of classes
      libraries.py  for the values that can be imported
    own_words.py    writes the same program with the student's layout and comments, for `my_raft`, with the help of
      statements.py for the text of each statement
    dry_run.py      lets the grader's own code judge that program, inside the kernel
    old_paths.py    knows where the modules are now that older programs import

`old_trap_names.py` does the same for the traps in older progress.

All this also runs in a browser tab, so it must not import the modules that start or confine processes.

`course/exercises/record.py` puts the program into the cell's output, and finds it there again.
A record contains code, never a verdict. The grader runs it with as few rights as any other code of a student.
"""
