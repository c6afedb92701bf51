"""The facts of a term, and the points that they must give. This model uses none of raft_lab's code."""

import math
from dataclasses import dataclass, field
from typing import NamedTuple

STUDENTS = ("Ada Lee", "Ben Okafor", "Cleo Núñez", "Dan Wu")
TASKS = ("may-take-over", "may-write")
USUAL_POINTS = 3
DAY = 24 * 60  # all times are minutes after the original deadline

Points = dict[tuple[str, str], float]
"""The points by student and task. Students without a grade are left out."""


class Work(NamedTuple):
    """A student's notebook, which has right answers to the tasks in `solved`, and wrong ones to the others."""

    student: str
    time: int
    solved: tuple[str, ...]


class Download(NamedTuple):
    """Notebooks from "Canvas", "Moodle" or "Blackboard", from a "plain" folder without times, or from an "email"."""

    source: str
    works: tuple[Work, ...]


class Penalty(NamedTuple):
    """The table [late]."""

    grace_minutes: int
    percent_per_day: int
    last_day: int
    if_time_unknown: int


@dataclass
class Facts:
    """All that may decide a grade."""

    downloads: list[Download] = field(default_factory=list)
    deadline: int = 0
    counts: str = "best"
    penalty: Penalty | None = None
    weights: dict[str, float] = field(default_factory=dict)
    extensions: dict[str, int] = field(default_factory=dict)
    corrections: Points = field(default_factory=dict)

    @property
    def tasks(self) -> list[str]:
        return [task for task in TASKS if self.weights.get(task) != 0]

    def points(self) -> Points:
        students = {work.student for download in self.downloads for work in download.works}
        earned = {(student, task): self._earned(student, task) for student in students for task in self.tasks}
        return earned | {key: points for key, points in self.corrections.items() if key[1] in self.tasks}

    def _earned(self, student: str, task: str) -> float:
        penalty = self.penalty or Penalty(grace_minutes=0, percent_per_day=0, last_day=0, if_time_unknown=1)
        days = {
            work: self._days_late(work, download.source, penalty)
            for download in self.downloads
            for work in download.works
            if work.student == student
        }
        on_time = sorted(work for work in days if days[work] == 0)
        late = sorted(work for work in days if 0 < days[work] <= penalty.last_day)
        counting = on_time + late if self.counts == "best" else on_time[-1:] + late
        percents = [100 - days[work] * penalty.percent_per_day for work in counting if task in work.solved]
        return round(self.weights.get(task, USUAL_POINTS) * max([0, *percents]) / 100, 2)

    def _days_late(self, work: Work, source: str, penalty: Penalty) -> int:
        due = max(self.deadline, self.extensions.get(work.student, self.deadline))
        if source == "plain":
            return 0
        if source == "Canvas":  # it only says LATE, and knows neither our extensions nor a new deadline
            return penalty.if_time_unknown if work.time > 0 and due == self.deadline else 0
        return math.ceil((work.time - due) / DAY) if work.time > due + penalty.grace_minutes else 0
