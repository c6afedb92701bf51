"""The scenes of lesson 08, break it."""

from raft_lab.course.lessons.breaking.pictures.decisions import hiding_places
from raft_lab.course.lessons.breaking.pictures.fuzz_chart import watch
from raft_lab.course.lessons.breaking.pictures.labs import after_a_partition, figure_8, quiet_day, ravis_check, suspect
from raft_lab.course.lessons.breaking.pictures.pictures import ravis_bugs, ravis_test
from raft_lab.course.lessons.breaking.pictures.search_chart import chart

__all__ = [
    "after_a_partition",
    "chart",
    "figure_8",
    "hiding_places",
    "quiet_day",
    "ravis_bugs",
    "ravis_check",
    "ravis_test",
    "suspect",
    "watch",
]
