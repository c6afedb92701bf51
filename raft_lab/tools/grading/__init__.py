"""Grade the notebooks and programs of a class, and hand out copies of the lessons.

`grade` does the work, and `raft-lab grade` calls it. The parts, in the order in which homework passes through them:

    register.py        a course: the tasks that can be graded, and their points
    own/               a course with an instructor's own tasks
    quiz/              personal puzzles: handing them out, and replaying the students' moves
    assign.py          copies of the lessons for students and for nbgrader
    students_pages.py  the pages that students get with these copies
    submissions/       reading what was handed in
    classroom/         the class list, deadlines and corrections
    grader.py          grading the whole class, on several cores; start here
    result_keys.py     whether a saved result is still valid
    marks/             the mark for one task in a notebook
    sandbox/           the process in which an answer runs
    levels/            the mark for a program
    results.py         marks and results, and their tables and files
    long_lists.py      how a remark names many files or tasks
    reporting/         web pages, the gradebook, and equal answers
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
