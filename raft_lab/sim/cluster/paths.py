"""The steps that lead to the present one, and what has been worked out from them.

A program may look at its cluster after every step, so a look must read only the steps that are new. All that is kept
here are facts about a certain step. They stay true when the cluster goes elsewhere, and each is stored with a single
assignment. So readers need no lock, and an interrupt cannot leave half a change behind.
"""

from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator
from operator import attrgetter
from typing import Any, Protocol
from weakref import WeakSet

from raft_lab.base.values import Chain
from raft_lab.sim.tape import Step

_number_of = attrgetter("id")

type Collect[T] = Callable[[tuple[T, ...], Iterable[Step]], tuple[T, ...]]
"""Takes the findings of some steps, and the steps that follow. Returns the findings of them all."""


class StepPath:
    """The steps from the start of a tape to one step. It never changes, and shares its list with longer paths."""

    def __init__(self, steps: Chain[Step]) -> None:
        self._steps = steps
        self.first = steps.shared[0]
        self.last = steps.item

    def __len__(self) -> int:
        return self._steps.length

    def __reversed__(self) -> Iterator[Step]:
        return map(self._steps.shared.__getitem__, reversed(range(len(self))))

    def copy_into(self, empty: list[Step]) -> list[Step]:
        """Fill a list with the steps, and return it. A slice would copy them twice."""
        empty.extend(self._steps.shared)
        del empty[len(self) :]
        return empty

    def has(self, number: int) -> bool:
        """Return whether the path passes through the step with this number."""
        return number <= self.last.id and self._steps.shared[self._count_before(number)].id == number

    def after(self, number: int) -> Iterator[Step]:
        """Yield the steps with higher numbers."""
        positions = range(self._count_before(number + 1), len(self))
        return map(self._steps.shared.__getitem__, positions)

    def rerouted_to(self, end: Step) -> "StepPath":
        """Return the path to another step of the tape. Only the steps that this path lacks are visited."""
        missing = []
        fork = end
        while not self.has(fork.id) and fork.parent is not None:
            missing.append(fork)
            fork = fork.parent
        # The paths always meet, unless another thread has just deleted old steps.
        steps = self._steps.prefix(self._count_before(fork.id) + 1) if self.has(fork.id) else Chain(fork, None)
        for step in reversed(missing):
            steps = Chain(step, steps)
        return StepPath(steps)

    def _count_before(self, number: int) -> int:
        return bisect_left(self._steps.shared, number, hi=len(self), key=_number_of)


class _NeedsOldSteps(Protocol):
    def _remember(self, path: StepPath) -> None:
        """Keep what these steps show, because all but the last will be deleted."""


class PathCache:
    """The path that was asked for last, and the findings along it.

    Attributes:
        handles: the handles that are still in use. They must read old steps before these are deleted.
    """

    def __init__(self) -> None:
        self.handles: WeakSet[_NeedsOldSteps] = WeakSet()
        self._path: StepPath | None = None
        self._findings: dict[Collect[Any], tuple[StepPath, tuple[Any, ...]]] = {}

    def between(self, start: Step, end: Step) -> StepPath:
        """Return the path from the start of the tape to `end`."""
        path = self._path
        if path is None or path.first is not start:
            path = StepPath(Chain(start, None))
        if path.last is not end:
            path = path.rerouted_to(end)
        self._path = path
        return path

    def findings[T](self, collect: Collect[T], path: StepPath) -> tuple[T, ...]:
        """Return what `collect` finds along a path. Each such function has its own entry, so it must be no closure."""
        read, found = self._findings.get(collect, (None, ()))
        if read is not None and read.first is path.first and path.has(read.last.id):
            found = collect(found, path.after(read.last.id))
        else:
            found = collect((), path.copy_into([]))
        self._findings[collect] = (path, found)
        return found

    def prepare_to_delete(self, start: Step, new_start: Step) -> None:
        """Let the handles read the steps before `new_start`, and keep none of these steps in memory."""
        for handle in list(self.handles):
            handle._remember(self.between(start, new_start))
        self._path = None
        self._findings = {}
