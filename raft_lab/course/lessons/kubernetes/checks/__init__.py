"""Lesson 07: leader election in Kubernetes.

These names are not loaded lazily, because the catalog and the grader look for exercises in a lesson's namespace.
"""

from raft_lab.course.lessons.lesson_07.declarations import HANDOVER, LESSON, MAY_TAKE_OVER, MAY_WRITE
from raft_lab.kube.election.elector import elector_with

__all__ = ["HANDOVER", "LESSON", "MAY_TAKE_OVER", "MAY_WRITE", "elector_with"]
