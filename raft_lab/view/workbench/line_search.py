"""Find the next step that runs a line. The search works in slices, so that the kernel stays free for other clicks."""

import time
from collections.abc import Iterator
from dataclasses import replace

from raft_lab.guard.tracing.source import Function
from raft_lab.guard.tracing.trace import Trace
from raft_lab.sim import Step
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.sim.why.hop import Hop
from raft_lab.sim.why.stayed import why_not
from raft_lab.sim.why.steps import trace_of

SLICE_S = 0.1
NEW_STEPS = 200  # how far the search looks beyond the end of the run


class LineSearch:
    """A search in the later steps of the run, in steps that have not happened yet, and then from the beginning.

    Args:
        cluster: the search begins after its current step.
        last: the last step of the branch on screen.
        function: the function with the line.
        number: the number of the line.
        stays_in_the_run: whether the beginning comes before new steps, as it should in a run that a check has found.

    Attributes:
        searched: how many steps have been searched.
        total: how many there are to search.
        found: the step and the visit of the line, or None.
        obstacle: the condition that last kept the line from running in the run, or None.
    """

    def __init__(
        self, cluster: BaseCluster, last: Step, function: Function, number: int, *, stays_in_the_run: bool
    ) -> None:
        self._cluster, self._last, self._function, self.number = cluster, last, function, number
        run, now = last.path(), cluster.now
        earlier = [step for step in run if step.id <= now.id]
        later = run[len(earlier) :]
        self._new = self._foreseen()
        order = [*later, *earlier, *self._new] if stays_in_the_run else [*later, *self._new, *earlier]
        self._steps: Iterator[Step] = iter(order)
        self.searched, self.total = 0, len(order)
        self.found: Hop | None = None
        self.obstacle: Hop | None = None

    @property
    def is_over(self) -> bool:
        """Whether the line was found, or all steps were searched."""
        return self.found is not None or self.searched == self.total

    def go_on(self) -> None:
        """Search for a moment. If the line runs in a new step, let the cluster run to that step."""
        deadline_s = time.monotonic() + SLICE_S
        for step in self._steps:
            self.searched += 1
            is_new = step.id > self._last.id
            if found := self.hop_in(step):
                self.found = self.hop_in(self._run_to(step)) if is_new else found
                if self.found:
                    return
            elif not is_new and (self.obstacle is None or self.obstacle.step.id < step.id):
                self.obstacle = self._obstacle_in(step) or self.obstacle
            if time.monotonic() > deadline_s:
                return

    def hop_in(self, step: Step, trace: Trace | None = None) -> Hop | None:
        """Return the first visit of the line in a step, or None. A step that fails brings its own trace."""
        for visit in (trace or trace_of(step)).visits:
            is_the_line = visit.number == self.number and visit.call.function.code == self._function.code
            if is_the_line and not visit.call.is_withheld:
                return Hop(step, f"line {self.number} ran", visit)
        return None

    def _obstacle_in(self, step: Step) -> Hop | None:
        hop = why_not(step, self._function, self.number)
        # The trail's sentence already begins with these words.
        return hop and replace(hop, words=hop.words.removeprefix(f"line {self.number} did not run, as "))

    def _foreseen(self) -> list[Step]:
        cluster, now = self._cluster, self._cluster.now
        if cluster.driver is not None:  # a live cluster runs by itself
            return []
        cluster.goto(self._last.id)
        try:
            return cluster.foresee(NEW_STEPS)
        finally:
            cluster.goto(now.id)

    def _run_to(self, foreseen: Step) -> Step:
        self._cluster.goto(self._last.id)
        return self._cluster.step(foreseen.id - self._new[0].id + 1)
