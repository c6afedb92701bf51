"""The tape: every step of a run. An action in the past adds a branch, unless it does the same as before.

Only a cluster that runs for hours deletes its oldest steps (`let_go`). The others keep their numbers, and the
first of them keeps what the deleted ones had broken, and which rules they had switched.
"""

import itertools
import textwrap
from collections.abc import Callable, Iterable, Iterator
from dataclasses import field, replace
from enum import StrEnum, auto
from typing import TYPE_CHECKING, Any

from raft_lab.base.errors import FailureKind
from raft_lab.base.guesses import guides_guesses
from raft_lab.base.showing import print_lines
from raft_lab.base.usage_warnings import is_called_by_user, warn
from raft_lab.base.values import Value, is_same
from raft_lab.raft.derived_classes import modifications, modified
from raft_lab.raft.log import Entry
from raft_lab.sim.actions import Action, Instruct, Propose, Read, Swap, Wait
from raft_lab.sim.same_outcome import have_same_servers, is_same_outcome, outcome_of
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.world import Transition, World

if TYPE_CHECKING:
    from raft_lab.guard.tracing.listing import Lines
    from raft_lab.sim.narration.wording import Sentence

UNTIL_STEP = " until step "  # in `Step.modified`, between an earlier modification and its end
_WHERE_THE_TIME_IS = "Its time is step.time_ms, and the present time is cluster.time_ms"
_LINE_IN_A_CELL = 88  # characters


class ViolationKind(StrEnum):
    """In which way an invariant is broken, for the few whose cases are treated differently."""

    APPLIED_WENT_BACK = auto()
    DELETED_UNKNOWINGLY = auto()  # a server deleted an entry without knowing that it was committed
    VOTE_NOT_SAVED = auto()  # the vote that is missing was cast, but is not on the voter's disk
    ANSWERED_EARLY = auto()  # the reply may be right, but its command is not committed
    ONLY_SESSIONS_DIFFER = auto()  # the state machine's data is right
    ONLY_REPLIES_DIFFER = auto()  # the servers have the same data
    NO_LEADER = auto()
    NO_COMMIT = auto()
    MEMBERS_BEHIND = auto()
    STAYS_JOINT = auto()
    NOT_APPENDED = auto()  # a program that leads has neither appended a write at once, nor refused it


class Violation(Value):
    """A broken invariant. Violations are equal if they have the same name and reason, and files keep only these two.

    Attributes:
        invariant: its name, such as "Election Safety".
        reason: how it is broken, in words.
        servers: the servers that it is about, if a step broke one of our invariants.
        kind: which of the invariant's cases it is, such as "no_leader"; or None.
        entry: the committed entry that a leader lacks, or None.
        failure_kind: if a handler or a program failed, the `kind` of its `HandlerError`.
    """

    invariant: str
    reason: str
    servers: tuple[str, ...] = field(default=(), compare=False, repr=False)
    kind: ViolationKind | None = field(default=None, compare=False, repr=False)
    entry: Entry | None = field(default=None, compare=False, repr=False)
    failure_kind: FailureKind | None = field(default=None, compare=False, repr=False)

    def __str__(self) -> str:
        return f"{self.invariant} is broken: {self.reason}"


class DeletedSteps(Value):
    """What remains of the beginning of a run after `let_go`.

    Attributes:
        violations: the first violation of each invariant in the deleted steps, with its step.
        modifications: each way in which the servers differed from Raft before a swap, with the number of that swap.
    """

    violations: tuple[tuple["Step", Violation], ...] = ()
    modifications: tuple[tuple[str, int], ...] = ()


class _WeaklyReferable:
    """Lets views keep what they have worked out about a step for as long as the step exists."""

    __slots__ = ("__weakref__",)


@guides_guesses(is_in_every_step=True)
class Step(Value, _WeaklyReferable):
    """One step of a run: an action, and the world that it led to. It prints as a sentence.

    Attributes:
        id: the number of the step, in the order in which steps were added. 0 is the beginning.
        parent: the step before it, or None.
        action: the action, or None at the beginning.
        timed: whether the action happened because it was due, also for a client, and not because a user chose it.
        transition: the effect of the action, such as the messages that were sent (`transition.sent`).
        schedule: the clock, messages and timers after the step.
        violations: the invariants that this step broke.
        deleted_before: if `let_go` has deleted the steps before this one, what remains of them. Otherwise None.
    """

    id: int
    parent: "Step | None"
    action: Action | None
    timed: bool
    transition: Transition
    schedule: Schedule
    violations: tuple[Violation, ...] = ()
    deleted_before: DeletedSteps | None = None

    @property
    def time_ms(self) -> float:
        """When the step happened, in milliseconds on the cluster's clock."""
        return self.schedule.now_us / 1000

    @property
    def world(self) -> World:
        """The world after the step."""
        return self.transition.world

    @property
    def sentence(self) -> "Sentence":
        """What happened, in plain English."""
        from raft_lab.sim.narration.narrator import narrate, opening  # only runs that are shown need words
        from raft_lab.sim.narration.wording import Sentence

        if self.id < 0:  # see `restore_deleted_steps`
            return Sentence("This step was deleted before the run was saved.")
        if self.parent is None or self.action is None:
            return opening(self.world, self.schedule.timing.regions)
        return narrate(self.parent.world, self.action, self.transition, self)

    @property
    def lines(self) -> "Lines":
        """The lines of code that ran in this step, with their values. Print them to read them.

        Example:
            >>> from raft_lab import Cluster
            >>> step = Cluster(3).timeout("S1")
            >>> [line.values for line in step.lines if "current_term" in line.effects]
            ['self.next_election_term() = 1 → self.current_term = 1']
        """
        from raft_lab.guard.tracing.listing import lines_of  # only runs whose code is shown need these
        from raft_lab.sim.why.steps import trace_of

        return lines_of(trace_of(self))

    @property
    def modified(self) -> str:
        """How the servers differed from standard Raft at any time up to here, in words, or ''."""
        return self._modified_by(self.path())

    def _modified_by(self, steps: Iterable["Step"]) -> str:
        """Return `modified`, given at least the first step and those up to here that have swapped the class."""
        at_present = modified(self.world.behaviour)
        earlier: dict[int, list[str]] = {}
        for modification, step_id in _modifications_before_swaps(steps).items():
            if modification not in modifications(self.world.behaviour):
                earlier.setdefault(step_id, []).append(modification)
        periods = [f"{', '.join(ended)}{UNTIL_STEP}{step_id}" for step_id, ended in earlier.items()]
        return "; ".join(words for words in (at_present, *periods) if words)

    def _known_violations(self) -> list[tuple["Step", Violation]]:
        """Return what remains of the violations in deleted steps before this one, and then its own."""
        earlier = self.deleted_before.violations if self.deleted_before else ()
        return [*earlier, *((self, violation) for violation in self.violations)]

    def path(self) -> list["Step"]:
        """Return all steps from the beginning to this one."""
        steps = [self]
        while (parent := steps[-1].parent) is not None:
            steps.append(parent)
        return steps[::-1]

    @property
    def is_by_servers(self) -> bool:
        """Whether the servers alone would do this again: it was due, and no client caused it."""
        # If one of these three actions was due, it was due for a client: servers have no timers for them.
        return self.timed and not isinstance(self.action, Wait | Propose | Read)

    def moves(self, with_clients: bool = False) -> Iterator["Step | int"]:
        """Yield how to get here from the beginning: each step that a user chose, and numbers of timed steps.

        Args:
            with_clients: whether clients will be there to repeat their part. If not, their requests are like those of
                a user, and what users asked of them is left out.
        """

        def happens_by_itself(step: Step) -> bool:
            return step.timed if with_clients else step.is_by_servers

        path = self.path()[1:]
        if not with_clients:
            path = [step for step in path if not isinstance(step.action, Instruct)]
        for by_itself, steps in itertools.groupby(path, key=happens_by_itself):
            if by_itself:
                yield len(list(steps))
            else:
                yield from steps

    def __str__(self) -> str:
        return f"step {self.id}: {self.sentence}"

    __repr__ = __str__

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        """Break the line between words. JupyterLab would break it anywhere."""
        print_lines(printer, textwrap.wrap(str(self), _LINE_IN_A_CELL, break_on_hyphens=False))

    if not TYPE_CHECKING:  # type checkers should still reject these operations

        def __float__(self, *_other: object) -> float:
            """Refuse to be a number. In other simulators, `now` is the time."""
            raise TypeError(f"a step is not a number. {_WHERE_THE_TIME_IS}")

        __add__ = __radd__ = __sub__ = __rsub__ = __truediv__ = __lt__ = __le__ = __gt__ = __ge__ = __float__
        __int__ = __round__ = __mul__ = __rmul__ = __rtruediv__ = __floordiv__ = __mod__ = __float__

        def __format__(self, spec: str) -> str:
            if spec:
                raise TypeError(f"a step is neither a number nor text, so it has no format. {_WHERE_THE_TIME_IS}")
            return str(self)

    def __eq__(self, other: object) -> bool:
        if type(other) in (int, float) and is_called_by_user():
            warn(f"A step never equals a number. {_WHERE_THE_TIME_IS}.")
        is_its_twin = isinstance(other, Step) and other is not self and other.id == self.id
        if is_its_twin and is_called_by_user():
            warn("Steps of different clusters are never equal. Compare their parts, as in one.world == other.world.")
        return self is other

    __hash__ = object.__hash__


FindViolations = Callable[[Step], tuple[Violation, ...]]


class _FoundWhenRead:
    """Lets a step be created with a `FindViolations` in place of its violations. The first reader calls it.

    Worlds are values, so the result is the same at any time. Most steps of an experiment are never asked.
    """

    def __init__(self, slot: Any) -> None:
        self._slot = slot

    def __get__(self, step: Step | None, _owner: type) -> Any:
        if step is None:
            return self._slot
        violations = self._slot.__get__(step)
        if callable(violations):
            violations = violations(step)
            self._slot.__set__(step, violations)
        return violations

    def __set__(self, step: Step, violations: tuple[Violation, ...] | FindViolations) -> None:
        self._slot.__set__(step, violations)


_stored_violations: Any = Step.violations
Step.violations = _FoundWhenRead(_stored_violations)  # type: ignore[assignment]


def _contents_of(step: Step) -> tuple[Any, ...]:
    """Return the fields of a step after its parent. Violations that nobody has asked for are not looked for."""
    return (
        step.action,
        step.timed,
        step.transition,
        step.schedule,
        _stored_violations.__get__(step),
        step.deleted_before,
    )


def _did_the_same(one: Step, other: Step) -> bool:
    """Return whether two steps from the same parent have the same action, effect and violations."""
    if one is other:
        return True
    if one.action is None or one.timed != other.timed or not is_same(one.action, other.action):
        return False
    if (one.schedule.now_us, one.schedule.timers) != (other.schedule.now_us, other.schedule.timers):
        return False
    outcomes = (outcome_of(one.action, one.transition), outcome_of(one.action, other.transition))
    if not is_same_outcome(*outcomes, one.world.behaviour):
        return False
    is_first_step = one.parent is not None and one.parent.parent is None
    if is_first_step and not have_same_servers(one.world, other.world):  # see `Simulation._todays_start`
        return False
    wait_for_same_check = _stored_violations.__get__(one) is _stored_violations.__get__(other)
    return wait_for_same_check or one.violations == other.violations


def _modifications_before_swaps(steps: Iterable[Step]) -> dict[str, int]:
    """Return each way in which the servers differed from Raft before a swap, with the last such swap."""
    ended_at: dict[str, int] = {}
    for step in steps:
        if step.deleted_before:
            ended_at.update(step.deleted_before.modifications)
        if step.parent is not None and isinstance(step.action, Swap):
            ended_at |= dict.fromkeys(modifications(step.parent.world.behaviour), step.id)
    return ended_at


def _first_violations(steps: Iterable[Step]) -> tuple[tuple[Step, Violation], ...]:
    """Return the first violation of each invariant, with its step."""
    first: dict[str, tuple[Step, Violation]] = {}
    for later in steps:
        for step, violation in later._known_violations():
            first.setdefault(violation.invariant, (step, violation))
    return tuple(first.values())


class Tape:
    """A tree of steps.

    Attributes:
        steps: all steps that were not deleted, in the order in which they were added.
        first: the number of the first of them.
        names: the names of branches, by the number of a step that the branch ends with or passes through.
    """

    def __init__(self, world: World, schedule: Schedule) -> None:
        self.steps = [
            Step(id=0, parent=None, action=None, timed=False, transition=Transition(world), schedule=schedule)
        ]
        self.first = 0
        self.names: dict[int, str] = {}
        self._children: dict[int, list[Step]] = {}
        self._latest: dict[int, Step] = {}  # for each step, the child that was visited last

    @property
    def start(self) -> Step:
        """The first step that was not deleted."""
        return self.steps[0]

    def __getitem__(self, number: int) -> Step:
        if not self.first <= number < len(self):
            raise IndexError(f"the tape holds steps {self.first} to {len(self) - 1}")
        return self.steps[number - self.first]

    def children(self, step: Step) -> list[Step]:
        """Return the steps that follow `step`, in the order in which they were added."""
        return self._children.get(step.id, [])

    def twin_of(self, step: Step) -> Step | None:
        """Return the step of the tape that did the same as a new one, from the same parent; or None."""
        assert step.parent is not None
        return next((child for child in self.children(step.parent) if _did_the_same(child, step)), None)

    def take(self, step: Step) -> Step:
        """Add a step and return it. If the tape has its twin, return that instead, and remember it for `onward`."""
        parent = step.parent
        assert parent is not None
        if parent.id in self._children and (twin := self.twin_of(step)):  # nearly every step lacks children
            self._latest[parent.id] = twin
            return twin
        return self.add(step)

    def add(self, step: Step) -> Step:
        """Add a step after its parent, and return it. Its number must be the next one."""
        parent = step.parent
        assert parent is not None
        position = len(self.steps)
        assert step.id == self.first + position
        children = [*self._children.get(parent.id, ()), step]
        try:
            self._link(parent, children, position)
        except BaseException:  # an interrupt must not leave half a change
            self._link(parent, children, position)
            raise
        return step

    def _link(self, parent: Step, children: list[Step], position: int) -> None:
        """Store the last of a parent's `children`, which is new. It does no harm to repeat this."""
        self.steps[position:] = children[-1:]
        self._children[parent.id] = children
        self._latest[parent.id] = children[-1]

    def let_go(self, start: Step, now: Step) -> bool:
        """Delete the steps before `start`, and the old ghosts of `now`. Return whether that was possible.

        If a later step branches off before `start`, nothing is deleted, because that step would lose its parent.
        """
        kept = self.steps[start.id - self.first :]
        after_start = kept[1:]
        all_keep_their_parent = all(step.parent is not None and step.parent.id >= start.id for step in after_start)
        if not all_keep_their_parent:
            return False
        for step in kept:
            _ = step.violations  # find them now, because the check may need what is deleted below
        path = start.path()
        deleted = DeletedSteps(_first_violations(path[:-1]), tuple(_modifications_before_swaps(path).items()))
        try:
            self._keep_only(kept, deleted)
        except BaseException:  # an interrupt must not leave half a change
            self._keep_only(kept, deleted)
            raise
        object.__setattr__(now, "transition", replace(now.transition, world=now.world.without_old_ghosts()))
        return True

    def _keep_only(self, kept: list[Step], deleted: DeletedSteps) -> None:
        """Delete the steps before these. It does no harm to repeat this."""
        start = kept[0]
        if start.id == self.first and start.parent is None:
            return
        object.__setattr__(start, "deleted_before", deleted)
        for by_step in (self._children, self._latest, self.names):
            for number in range(self.first, start.id):
                by_step.pop(number, None)
        self.steps = kept
        self.first = start.id
        # Otherwise, all deleted steps would stay in memory. A step needs only the one before it for its sentence.
        for step, _ in deleted.violations:
            if step.parent is not None:
                object.__setattr__(step, "parent", Step(step.parent.id, None, *_contents_of(step.parent)))
        object.__setattr__(start, "parent", None)

    def enter(self, step: Step) -> None:
        """Remember for `onward` that the branch of `step` was visited last."""
        for node in step.path()[1:]:
            assert node.parent is not None
            self._latest[node.parent.id] = node

    def onward(self, step: Step) -> Step | None:
        """Return the child of `step` that was visited last, or None."""
        return self._latest.get(step.id)

    def branches(self) -> list[Step]:
        """Return the last step of every branch, in the order in which they were added."""
        return [step for step in self.steps if step.id not in self._children]

    def copy(self) -> "Tape":
        """Return a tape with equal steps of its own. They share their worlds, which never change."""
        other = Tape.__new__(Tape)
        other.first, other.names, other.steps = self.first, dict(self.names), []
        for step in self.steps:
            parent = None if step.parent is None else other[step.parent.id]
            other.steps.append(Step(step.id, parent, *_contents_of(step)))
        other._children = {number: [other[step.id] for step in steps] for number, steps in self._children.items()}
        other._latest = {number: other[step.id] for number, step in self._latest.items()}
        return other

    def __iter__(self) -> Iterator[Step]:
        return iter(self.steps)

    def __len__(self) -> int:
        """Return the number of all steps, including deleted ones."""
        return self.first + len(self.steps)
