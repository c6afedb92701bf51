"""Lesson 06: transactions and revisions of etcd.

These names are not loaded lazily, because the catalog and the grader look for exercises in a lesson's namespace.
"""

from raft_lab.course.lessons.lesson_06.declarations import CHANGE, INCREMENT, LESSON, WEB_PAGE

__all__ = ["CHANGE", "INCREMENT", "LESSON", "WEB_PAGE"]
