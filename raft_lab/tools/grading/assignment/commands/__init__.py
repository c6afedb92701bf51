"""What `assign`, `grade` and `correct` do. Their arguments and summaries are in `raft_lab/cli/`.

The files:

    creating.py          `assign`: which settings and copies it writes
    handed_out.py        which tasks students get; no other may count
    students_folder.py   what else their folder has
    own_copy.py          the copy of an instructor's own tasks
    file_names.py        the names that the commands use in the folder
    folder.py            `grade` and `correct` in an assignment's folder
    list_changes.py      what a newer class list changes
    autograder.py        `grade` for one upload in Gradescope
    old_folders.py       converting what earlier versions have stored
    wrong_folder.py      which folders are not taken for an assignment
    updating.py          the steps from facts to grades
"""
