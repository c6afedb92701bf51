"""Copies of the lessons' notebooks: the one in which a reader works, and those that an instructor hands out.

    working_copy.py    makes the reader's folder, and keeps it up to date; start here
      earlier_work.py  finds the work that was done in a checkout's originals
      committed.py     asks Git how those originals were published
      fingerprints.py  tells an untouched file from a changed one
    edited.py          chooses the originals to hand out, and names edits that students do not get
    unused.py          takes answers and outputs out of a notebook, and keeps a teacher's words
      shipped.py       has the code of each lesson as we ship it
    assigned.py        the marks of an assignment's notebooks
    notebook_files.py  reads and writes a notebook, even one in which Git has left a conflict

Anyone can open the originals in `lessons/`, and Jupyter saves into them. So only their text is taken on trust.
"""
