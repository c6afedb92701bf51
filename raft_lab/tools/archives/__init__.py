"""Read compressed files, and tar and zip archives. Nothing is written to disk, and no link is followed.

`base.file_kinds.packing_of` says which reader a file needs: `compressions.py`, `tar_archives.py` or `zip_archives.py`.
Each yields the content in chunks, and raises an `Obstacle` if it cannot go on.

A small archive can unpack to terabytes, so every caller must limit the files and bytes that it accepts.
"""
