"""Read what students have handed in. None of their code runs here.

The files:

    downloads.py      the zip file of a whole class
    listing.py        the files in a folder or in such a zip file
    inventory.py      everything in a download, to recognize it and to copy it
    names.py          students' names and times in the names of files, as Canvas and other platforms write them
    folders.py        which files belong to which student
    one_student.py    the files that --student means
    archives.py       a student's own zip or tar file
    zip_entries.py    an entry of either kind of zip file
    forms.py          the code cells of a notebook, a script or an exported page
    written_cells.py  the text that answers a written question
    progress.py       what a notebook has saved about its shifts and predictions
    notebooks.py      one student's notebooks
    program_files.py  one student's programs
    skipped_files.py  one student's texts and backups, which are not graded
    left_out.py       the names of all files that are not graded, and the reasons
    submission.py     all that one student handed in
    cache.py          what was read before
"""
