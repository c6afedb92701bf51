"""An assignment is a folder that remembers its settings and every download. The table of grades follows from these.

    settings and downloads -> hand-ins -> saved marks -> grades -> changes -> files, published at once

The commands:
    creating.py          `assign`: which settings and copies it writes
    own_copy.py          the copy of an instructor's own tasks
    folder.py            `grade` and `correct` in an assignment's folder
    wrong_folder.py      which folders are not taken for an assignment
    without_folder.py    `grade` with its settings as options
    last_run.py          what those options must not drop
    origins.py           which run each of their outputs shows
    updating.py          the steps that both forms of `grade` share

The settings:
    settings.py          what the instructor has decided, and which tasks that means
    settings_values.py   the keys of assignment.toml, and their kinds of values
    settings_file.py     read and check that file
    settings_text.py     write and change its text
    typed_toml.py        TOML as people type it, and the line of each mistake

The students' work:
    downloads.py         a copy of each download
    arrivals.py          when each file came
    hand_ins.py          each student's hand-ins, from all downloads

The arithmetic:
    scoring.py           from marks to grades
    lateness.py          how late a hand-in is, and what that costs
    choosing.py          which answer counts
    correcting.py        the instructor's own points
    remarks.py           what is checked and said before grading

The results:
    last_table.py        what the last command published
    changes.py           which points have changed since then
    causes.py            why they have changed
    outputs.py           the tables and pages
    transaction.py       change all files together, or none
"""
