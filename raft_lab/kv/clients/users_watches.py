"""The watches that users hold. Each belongs to the step that started it, and stays the same object after going back.

Before its step, a watch has not begun. If the run then takes another branch, the watch begins where the two branches
part, unless the user has canceled it. So a user who goes back too far does not lose the watch.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raft_lab.kv.clients.watch import BaseWatch, Watch
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Arguments, Instruct
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.programs import UnsavedProgram

if TYPE_CHECKING:
    from raft_lab.kv.clients.replaying import Replaying


class RecordedWatch(Watch):
    """A watch that a user has started. Get one from `KV.watch`, which has an example.

    It goes back with its cluster. `copy.deepcopy` and `pickle` give the same watch in a copy of the cluster.
    """

    def __init__(self, owner: UsersWatches, step: Step) -> None:
        assert isinstance(step.action, Instruct)
        request, self._wanted_server = step.action.how.by_place
        super().__init__(request, tuple(step.world.servers), step.world)
        self._has_one_member = bool(step.action.how.by_name.get("only_there") and self._wanted_server)
        self._owner = owner
        self._step_id = step.id
        self._last_step: int | None = None  # that of the instruction that has canceled it
        self._was_canceled = False  # on any branch
        self._is_abandoned = False

    def cancel(self) -> None:
        """Stop watching. This is a step of the cluster, so going back takes it back."""
        self._owner.cancel(self)

    def __reduce__(self) -> tuple[Any, ...]:
        if self._owner.clients.cluster.tape.first:
            raise ActionRefused("the beginning of this run was deleted, so its watches cannot be copied")
        return _watch_in, (self._owner.clients.cluster, self._step_id, self._was_canceled)


def abandon(watch: BaseWatch) -> None:
    """End a watch on all branches, without adding a step. A widget that closes must not change the run."""
    if isinstance(watch, RecordedWatch):
        watch._is_abandoned = watch._was_canceled = watch.ended = True
    else:
        watch.cancel()


def _watch_in(cluster: Cluster, step_id: int, was_canceled: bool) -> RecordedWatch:
    """Return the watch of a step in a copied cluster."""
    clients: Replaying = load_class("Clients")(cluster)
    watch = clients._users_watches.of_step(cluster.tape[step_id])
    watch._was_canceled = was_canceled
    if watch not in clients.watches:  # it is from another branch, so the copy has not met it
        clients._repeat_run()
    return watch


class UsersWatches:
    """All watches that users have started on one cluster.

    The tape names a watch by its number among those on the way to the present step. Unlike the number of its step, that
    is the same in a share line, which leaves out other branches.

    Attributes:
        clients: the cluster's clients.
    """

    def __init__(self, clients: Replaying) -> None:
        self.clients = clients
        self._by_step: dict[int, RecordedWatch] = {}
        self._begun: list[RecordedWatch] = []  # those whose steps are on the way to the present one
        self._ahead: dict[int, RecordedWatch] = {}  # those whose steps the run can still reach, by these steps

    def of_step(self, step: Step) -> RecordedWatch:
        """Return the watch that the instruction of this step starts."""
        if step.id not in self._by_step:
            self._by_step[step.id] = RecordedWatch(self, step)
        return self._by_step[step.id]

    def start_over(self) -> None:
        """Forget what all watches have received."""
        self._begun = []
        self._ahead = dict(self._by_step)
        for watch in self._by_step.values():
            watch.start_over()

    def begin(self, step: Step) -> RecordedWatch:
        """Start the watch of an instruction, and return it."""
        watch = self.of_step(step)
        self._ahead.pop(step.id, None)
        self._begun.append(watch)
        self._connect(watch)
        return watch

    def adopt_before(self, step: Step) -> None:
        """Start the watches whose own steps the run can no longer reach if it takes this step."""
        if not self._ahead or step.parent is None:
            return
        tape = self.clients.cluster.tape
        is_at_a_fork = len(tape.children(step.parent)) > 1
        if is_at_a_fork:
            for step_id in list(self._ahead):
                if step_id < tape.first or not _leads_to(step, tape[step_id]):
                    self._adopt(step_id)

    def are_open(self) -> bool:
        """Return whether a user's watch is running, or will begin further on."""
        return not all(watch.ended for watch in (*self._begun, *self._by_step.values()))

    def as_programs(self) -> list[UnsavedProgram]:
        """Return from which step to which each watch has run, on a tape whose beginning was deleted."""
        first = self.clients.cluster.tape.first
        programs = (
            UnsavedProgram("a watch", watch._step_id, watch._last_step).after_deleting_before(first)
            for watch in (*self._begun, *self._by_step.values())
            if not watch._is_abandoned
        )
        return list(filter(None, programs))

    def _adopt(self, step_id: int) -> None:
        watch = self._ahead.pop(step_id)
        if watch._was_canceled:
            watch.ended = True
        else:
            self._connect(watch)

    def let_go(self, start: Step) -> None:
        """Forget the steps before `start`. Their watches go on."""
        self._by_step = {step_id: watch for step_id, watch in self._by_step.items() if step_id >= start.id}

    def _connect(self, watch: RecordedWatch) -> None:
        self.clients.add_watch(watch.request, watch._wanted_server, watch)
        if watch._is_abandoned:
            watch.ended = True

    def number_of(self, watch: object) -> int | None:
        """Return the number by which the tape names a watch, from 1. Return None if its step is on another branch."""
        return self._begun.index(watch) + 1 if watch in self._begun else None

    def numbered(self, number: int) -> RecordedWatch:
        """Return the watch that the tape names by this number."""
        if not 1 <= number <= len(self._begun):
            raise ActionRefused(f"there is no watch number {number} at this step")
        return self._begun[number - 1]

    def cancel(self, watch: RecordedWatch) -> None:
        """Cancel a watch for its user."""
        with self.clients.cluster.lock:
            if self.clients._is_called_by_a_program():
                watch.ended = True
                return
            self.clients.catch_up()
            number = self.number_of(watch)
            if number is None:  # this branch does not know the watch, so it cannot record how long the watch lasted
                watch.start_over()
                watch.ended = True
            elif not watch.ended:
                self.clients.instruct("", "cancel", Arguments((number,)))
            watch._was_canceled = True

    def end(self, number: int) -> None:
        """Carry out the instruction "cancel"."""
        self.numbered(number).ended = True


def _leads_to(earlier: Step, later: Step) -> bool:
    while later.id > earlier.id and later.parent is not None:
        later = later.parent
    return later is earlier
