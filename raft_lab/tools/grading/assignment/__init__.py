"""An assignment is a folder that remembers its settings and every download. The table of grades follows from these.

    settings and downloads -> hand-ins -> saved marks -> grades -> changes -> files, published at once

The folders:
    commands/     what `assign`, `grade` and `correct` do; start at updating.py
    settings/     what the instructor has decided, and assignment.toml
    received/     the downloads, and each student's hand-ins
    arithmetic/   from marks to grades
    publishing/   the list of changes, the tables and the pages
"""
