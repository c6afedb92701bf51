"""An assignment is a folder that remembers its settings and every download. The table of grades follows from these.

settings.py        what the instructor has decided, and which tasks that means
settings_file.py   read assignment.toml, and add a correction to it
"""
