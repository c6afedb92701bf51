"""Shifts: the reader is one server, sees only what it sees, and makes its decisions. `course.practice` opens one.

A role has a file of its own, such as `voter.py`, and its name in `roles.py`. `role.py` says what it must provide.
"""
