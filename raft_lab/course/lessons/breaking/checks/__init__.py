"""Lesson 08: break Raft, and find out where it was broken.

These names are not loaded lazily, because the catalog and the grader look for exercises in a lesson's namespace.
"""

from raft_lab.course.lessons.lesson_08.declarations import AGREE, HIDE_A_BUG, LESSON
from raft_lab.course.lessons.lesson_08.suspects import SUSPECTS, Suspect1, Suspect2, Suspect3

__all__ = ["AGREE", "HIDE_A_BUG", "LESSON", "SUSPECTS", "Suspect1", "Suspect2", "Suspect3"]
