"""Find the logs that the arguments name, and get their lines out, however they were saved.

`finding.py` is the entrance, and `logs.py` has its results. A file passes through these steps:

1. `arguments.py` and `folders.py` list the files.
2. `unpacking.py` removes layers of compression and archives, with `archives.py`.
   `formats.py` recognizes what is not a log.
3. `texts.py` decodes and keeps the text, and notes its damaged lines.
4. `copies.py`, `rotation.py` and `names.py` compare the files with each other.
5. `indented_json.py` and `cut_off_lines.py` prepare the lines for the readers.

A step that cannot go on raises an `Obstacle`, which becomes an `Unread` for that file alone.
"""
