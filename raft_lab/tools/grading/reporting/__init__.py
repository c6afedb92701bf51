"""Report the results to students, to the instructor and to a learning platform.

The files:

    similar.py          students who gave the same answers
    beliefs.py          the traps that the class missed in its shifts, and who has finished
    misconceptions.py   the class's mistakes, grouped by the rule that they break
    reports.py          web pages for students and for the instructor
    our_answers.py      our answers to the tasks that a student has missed
    lecture.py          slides about the most-missed traps and the frequent mistakes
    anonymous_code.py   a student's code, as these slides show it
    templating.py       fills the files in templates/
    outdated.py         the pages that earlier runs have left behind
    canvas_feedback.py  the students' pages in the form that Canvas takes back
    moodle_feedback.py  the folders in which Moodle expects the pages of students and groups
    gradebook.py        the points that Canvas and Moodle import, in the column that gradebook_column.py finds
"""
