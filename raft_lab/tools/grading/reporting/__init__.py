"""Report the results to students, to the instructor and to a learning platform.

The files:

    similar.py    students who gave the same answers
    reports.py    web pages for students and for the instructor, from templates/
    outdated.py   the pages that earlier runs have left behind
    gradebook.py  the points in the form that Canvas and Moodle import, in the column that gradebook_column.py finds
"""
