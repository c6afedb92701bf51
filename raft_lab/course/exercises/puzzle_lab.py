"""The lab of a puzzle. It remembers a solution, and puts it into its cell's output, where the grader finds it."""

from dataclasses import replace
from typing import TYPE_CHECKING, Unpack

from raft_lab.base.browser import on_a_page
from raft_lab.course.declarations.catalog import imported_name_of
from raft_lab.course.exercises.record import Record
from raft_lab.course.exercises.record_keeper import RecordKeeper
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.progress.answers import remember
from raft_lab.sim import Cluster
from raft_lab.view.lab.widget import Lab
from raft_lab.view.questions import Progress

if TYPE_CHECKING:
    from raft_lab.course.exercises.puzzle import PlayOptions, Puzzle

_IS_KEPT = "Your solution is saved with the notebook."
_IS_KEPT_ON_A_PAGE = "“Download my work” includes your solution."
_WAS_SOLVED = "Your earlier solution still counts."


class PuzzleLab(RecordKeeper, Lab):
    """A lab that shows a puzzle's task, and how much of it is solved.

    Args:
        puzzle: that puzzle.
        cluster: a cluster from its `begin()`.
        shows_the_line: whether a solved lab offers its run as a line to hand in.
        task: the task for which it records a solution, or None.
        saved_line: an earlier solution of that task, or ''.
        **options: as for `cluster.lab()`.
    """

    def __init__(
        self,
        puzzle: "Puzzle",
        cluster: Cluster,
        shows_the_line: bool,
        task: Task | None,
        saved_line: str,
        **options: "Unpack[PlayOptions]",
    ) -> None:
        self._puzzle = puzzle
        self._shows_the_line = shows_the_line
        self._task = task
        self._line = saved_line
        if task:
            self._add_invisible_output()
        super().__init__(cluster, goal=self._judge, **options)
        if name := imported_name_of(puzzle):  # so that its link opens as a puzzle
            self.options = {**self.options, "link": f"puzzle={name}"}

    def _judge(self, cluster: Cluster) -> Progress:
        """Return the run's progress, and keep the run if it solves the puzzle."""
        progress = self._puzzle.progress(cluster)
        if progress.solved and progress.way != self._line:
            self._keep(progress.way, progress.summary)
        if self._task and self._line:
            is_kept = _IS_KEPT_ON_A_PAGE if on_a_page() else _IS_KEPT
            progress = replace(progress, summary=f"{progress.summary} {is_kept if progress.solved else _WAS_SOLVED}")
        return progress if self._shows_the_line else replace(progress, way="")

    def _keep(self, line: str, summary: str) -> None:
        self._line = line
        remember(self._task.exercise if self._task else self._puzzle, line, Verdict(True, summary))
        if self._task is None:
            return
        self._update_invisible_output()
        if hasattr(self, "_session"):  # otherwise the lab is only just opening, and will draw itself
            self._redraw()

    def _record_html(self) -> str:
        return Record(self._task.name, repr(self._line)).html() if self._task and self._line else ""
