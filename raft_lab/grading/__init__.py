"""Grade the notebooks and programs of a class, and hand out copies of the lessons.

`grade` does the work, and `raft-lab grade` calls it. The files, in the order in which homework passes through them:

Handing out

    register.py         a course: the tasks that can be graded, and their points
    own/                a course with an instructor's own tasks
    assign.py           copies of the lessons for students and for nbgrader
    answer_cells.py     the marks in an answer's cell

Reading what was handed in

    downloads.py        the zip file of a whole class
    listing.py          the files in a folder or in such a zip file
    names.py            students' names and times in the names of files
    folders.py          which files belong to which student
    archives.py         a student's own zip or tar file
    forms.py            the code cells of a notebook, a script or an exported page
    notebooks.py        one student's notebooks
    program_files.py    one student's programs
    skipped_files.py    one student's texts and backups, which are not graded
    submission.py       all that one student handed in

The instructor's tables

    tables.py           CSV files, as spreadsheets write them
    class_list.py       the students on the class list
    roster.py           which submission belongs to which of these students
    dates.py            dates and times in all their forms
    deadlines.py        which files came in time
    corrections.py      points that the instructor has changed

Grading

    grader.py           the whole class, on several cores; start here
    result_keys.py      whether a saved result is still valid
    marking.py          which of a student's answers to an exercise counts
    drafts.py           whether the student has started the exercise
    checking.py         the mark of one answer, which runs in sandbox/
    choices.py          the mark of a multiple-choice question
    unknown_tasks.py    tasks in a submission that the course does not have
    programs.py         the verdict on a student's program
    confined.py         the copy of that program, which runs with few rights
    rehearsal.py        the same for students, with `raft-lab fuzz --as-graded`
    partial_credit.py   points for the scenarios of a failed level
    shown.py            the results that a notebook's saved output shows
    skipped_answers.py  answers in files that are not graded

Quizzes

    quiz/               personal puzzles: handing them out, and replaying the students' moves

Results

    results.py          marks and results, and their tables and files
    similar.py          students who gave the same answers
    reports.py          web pages for students and for the instructor, from templates/
    long_lists.py       how a remark names many files or tasks
    outdated.py         the pages that earlier runs have left behind
    gradebook.py        the points in the form that Canvas and Moodle import
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
