"""An assignment's settings, and their file assignment.toml.

The files:

    settings.py          what the instructor has decided, and which tasks that means
    settings_values.py   the keys of assignment.toml, and their kinds of values
    settings_file.py     read and check that file
    settings_text.py     write and change its text
    toml_file.py         the values in a TOML file, and the line of each mistake
"""
