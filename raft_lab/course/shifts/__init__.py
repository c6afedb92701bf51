"""Shifts: the reader is one server, sees only what it sees, and makes its decisions. `course.practice` opens one.

Each role is in its lesson's folder. `role.py` says what it must provide.
"""
