"""Put a cluster's run into a file, and a file's run into a cluster. `sim/saved/trace.py` knows the format."""

import contextlib
import io
from collections.abc import Iterator, Sequence
from os import PathLike
from pathlib import Path

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.errors import HandlerError
from raft_lab.base.files import read_whole
from raft_lab.sim.actions import Instruct
from raft_lab.sim.cluster.history import TimeTravel
from raft_lab.sim.cluster.long_runs import with_progress
from raft_lab.sim.earlier_rules import NEEDS_1_7
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.saved import own_values, trace
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.playing import Player
from raft_lab.sim.saved.programs import unsavable_instructions
from raft_lab.sim.saved.server_classes import ServerClasses, server_classes_in
from raft_lab.sim.saved.values import decode
from raft_lab.sim.saved.violations import restore_deleted_steps


def save(cluster: TimeTravel, path: str | PathLike[str], with_clients: bool) -> None:
    """Write a cluster's run, with as much of its clients as a file can keep."""
    tape = cluster.tape
    unsaved = cluster._programs_that_stay_behind() if with_clients else ()
    if with_clients and cluster.clients is not None and not tape.first:
        left_out, programs = unsavable_instructions(tape, cluster.clients._end_of)
        clients = trace.SavedClients(True, left_out, [*unsaved, *programs])
    else:
        instructions = {step.id for step in tape if isinstance(step.action, Instruct)}
        clients = trace.SavedClients(False, instructions, unsaved)
    trace.save(path, tape, cluster.now, cluster.origin, clients)


def read(path: Path) -> str:
    """Return the text of a file, or raise a `TraceError`."""
    with trace.explained(path):
        return read_whole(path)


@contextlib.contextmanager
def opening(path: Path, servers: Sequence[type]) -> Iterator[None]:
    """Within this block, read the values of these classes, and turn each error about the file into a `TraceError`."""
    with trace.explained(path), own_values.reading(servers), _without_prints(servers):
        yield


def _without_prints(servers: Sequence[type]) -> contextlib.AbstractContextManager[None]:
    """Hide what a user's handlers print while they are compared with a file. Nobody has asked for these steps."""
    if not servers:
        return contextlib.nullcontext()
    from raft_lab.guard.printing import printing_to  # only a user's code needs the guard

    return printing_to(io.StringIO())


class RunFile:
    """The run in the text of a file.

    Args:
        text: that text.
        known: the classes of servers that the run may use.

    Attributes:
        start: the arguments of `Cluster.resume` for the cluster into which the run fits.
        has_only_actions: whether it lacks their outcomes, so that the handlers must repeat them.
    """

    def __init__(self, text: str, known: ServerClasses) -> None:
        self._content = trace.content_of(text)
        self._known = known
        world, schedule, origin = trace.start_of(self._content, known)
        self._player = Player(self._content, is_from_1_7=origin.endswith(NEEDS_1_7))
        self.start = (self._player.first_world(world, schedule, origin), schedule, origin)
        self.has_only_actions = self._content["version"] == 1

    def restore(self, cluster: TimeTravel) -> None:
        """Add the steps, the names and the clients to a new cluster, and go to the step at which the run was saved.

        If a step cannot be repeated, the run ends before it, and `differs` says why.
        """
        content = self._content
        restore_deleted_steps(cluster.tape.start, content)
        failure = self._add_steps(cluster)
        names = decode(content.get("names", []), tuple[tuple[int, str], ...])
        cursor = decode(content["cursor"], int)
        if failure:
            names = [(number, name) for number, name in names if number < len(cluster.tape)]
            cursor = min(cursor, len(cluster.tape) - 1)
        for number, name in names:
            cluster.name(name, number)
        cluster.goto(cursor)
        cluster.differs = failure or self._player.difference or trace.difference(cluster.now, content)

        cluster._unsaved_programs = trace.unsaved_programs(content)
        if trace.has_clients(content):
            cluster.was_live = True  # the file does not say whether it was, so assume it
            load_class("Clients")(cluster)  # they attach themselves to the cluster

    def has_more_than(self, cluster: TimeTravel) -> bool:
        """Return whether a cluster lacks steps of the file, or may have other data than the run had."""
        if len(cluster.tape) <= len(self._content["steps"]):
            return True
        is_old = self._content["version"] < trace.WITH_PATCHES  # then today's class has computed the data
        return is_old and bool(cluster.differs) and not all(map(is_all_ours, server_classes_in(cluster.tape)))

    def _add_steps(self, cluster: TimeTravel) -> str:
        """Add the steps, as far as possible. Return why one could not be repeated, or '' if all could."""
        steps = self._content["steps"]
        try:
            for step in with_progress(steps, len(steps)):
                self._add_step(cluster, trace.step_of(step, len(cluster.tape), self._known))
        except (ActionRefused, HandlerError) as error:
            return f"Step {len(cluster.tape)} can no longer be repeated: {error}"
        return ""

    def _add_step(self, cluster: TimeTravel, recorded: trace.Recorded) -> None:
        """Add a step as it was recorded, or with today's handlers if the file has only its action."""
        number = len(cluster.tape)
        parent = cluster.tape[recorded.parent]
        action = recorded.action(parent)
        if recorded.now_us < parent.schedule.now_us:
            raise UnknownName(f"time goes back at step {number}")
        if recorded.outcome is None:
            cluster.now = parent
            step = cluster._do(action, timed=recorded.timed, now_us=recorded.now_us)
            if step.id != number:  # `_do` found this action on the tape, and added nothing
                raise UnknownName(f"step {number} repeats another one")
        else:
            cluster.tape.add(self._player.step(number, parent, action, recorded))
