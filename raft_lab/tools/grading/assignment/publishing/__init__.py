"""Compare the grades with the last ones, and write all tables and pages together.

The files:

    last_table.py           what the last command published
    changes.py              which points have changed since then
    causes.py               why they have changed
    changed_on_platform.py  which grades an import must leave alone
    typed_points.py         points that were typed where they do not count
    waiting_table.py        the table of all who wait, and the instructor's entries in it
    own_files.py            which files grading may replace
    edits.py                notices notes in the tables and exports that it would replace
    releasing.py            how much the feedback may tell today
    outputs.py              the tables and pages
    transaction.py          change all files together, or none
"""
