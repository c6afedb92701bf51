"""Grade the notebooks and programs of a class, and hand out copies of the lessons.

The parts, in the order in which homework passes through them:

    assignment/        all that `raft-lab grade` does: settings, downloads, late penalties (arithmetic/), the table
    register.py        a course: the tasks that can be graded, and their points
    own/               a course with an instructor's own tasks
    quiz/              personal puzzles: handing them out, and replaying the students' moves
    written/           questions that students answer in words, and the instructor grades
    assign.py          copies of the lessons for students and for nbgrader
    handout.py         which tasks a notebook has, and an instructor's own tasks in our lessons
    parts.py           one part of a lesson as a notebook of its own
    stamps.py          which assignment a notebook is from
    privacy.py         keeps an assignment's folder from Git and from other users
    students_pages.py  the pages that students get with these copies
    submissions/       reading what was handed in
    classroom/         reading class lists and dates
    grader.py          the marks of the whole class
    workers.py         the processes or the Dask cluster that grade
    result_keys.py     whether a saved mark or result is still valid
    marks/             the mark for one task in a notebook
    sandbox/           the process in which an answer runs
    levels/            the mark for a program
    results.py         marks and results, and their tables and files
    scores.py          the values that `assignment/` computes: marks with their final points
    waiting.py         why a grade stays out of the import
    plain_text.py      names, titles and options in a Markdown cell, as they were written
    json_format.py     the name and version in each file that a command leaves for the next
    long_lists.py      how a remark names many files or tasks
    reporting/         web pages, the lecture, the gradebook, and equal answers
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
