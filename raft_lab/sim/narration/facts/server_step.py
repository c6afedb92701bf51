"""One server before and after a step, and the questions that several kinds of facts ask about it."""

from dataclasses import replace

from raft_lab.raft import Entry, Log, State
from raft_lab.raft.messages import Message
from raft_lab.raft.state import MEMBERS_IN_USE
from raft_lab.sim.actions import Action, Deliver
from raft_lab.sim.narration.wording import Fact
from raft_lab.sim.own_quorums import quorums_in
from raft_lab.sim.state_diff import StateDiff
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World


class ServerStep:
    """A step in which one server handles an event.

    Attributes:
        before: the world before the step.
        action: what was done.
        done: the effect of the action, with the world after it.
        name: the name of the server.
        old: its state before the step.
        new: its state after the step.
        diff: what changed between these two states.
        message: the message that it receives, or None.
        traits: the traits of its class.
        quorums: how many votes make it leader, and how many copies commit an entry.
    """

    def __init__(self, before: World, action: Action, done: Transition) -> None:
        self.before = before
        self.action = action
        self.done = done
        self.name = action.actor
        self.old = before.servers[self.name]
        self.new = done.world.servers[self.name]
        self.diff = StateDiff(self.old, self.new)
        self.message = action.message if isinstance(action, Deliver) else None
        self.traits = ServerTraits(before.behaviour)
        self.quorums = quorums_in(done.world)
        if self.traits.lacks_clause_on_lists:
            self.old, self.new = map(self._with_configuration_in_use, (self.old, self.new))

    def _with_configuration_in_use(self, state: State) -> State:
        return replace(state, extra=state.extra.with_item(MEMBERS_IN_USE, self.traits.configuration_of(state)))

    def fact(self, kind: str, **data: object) -> Fact:
        """Return a fact about this server. `kind` is a key in wording.toml, and `data` fills the gaps in its text."""
        return Fact(kind, self.name, data)

    def state_is_unchanged(self) -> bool:
        """Return whether nothing changed, except for what waits for the disk."""
        new = replace(self.new, waiting=self.old.waiting, disk=self.old.disk)
        if self.traits.reports_own_state or self.traits.is_page:  # its extra state may change with every message
            new = replace(new, extra=self.old.extra)
        return new == self.old

    def changes_data_without_log(self) -> bool:
        """Return whether the server's data changed although it applied no log entry, as in simple copies."""
        if self.new.last_applied != self.old.last_applied:
            return False
        old_data, new_data = self.old.machine.data, self.new.machine.data
        # The data may be a map of the library rpds, for which `!=` gives wrong results.
        return new_data is not old_data and not new_data == old_data  # noqa: SIM201

    def outgoing(self) -> tuple[Message, ...]:
        """Return the messages of this step, including those that still wait for the disk."""
        newly_waiting = self.new.waiting[len(self.old.waiting) :]
        return (*self.done.sent, *newly_waiting)

    def holders(self, index: int) -> frozenset[str]:
        """Return the servers that have this server's log up to `index` on their disks."""
        return holders_of(self.done.world, self.name, index)


def holders_of(world: World, name: str, index: int) -> frozenset[str]:
    """Return the servers that have the log of the server `name` up to `index` on their disks.

    In Paxos, only the commands must be the same, because each new leader may have given them another term.
    A witness has only the terms.
    """
    log = world.servers[name].log
    if index > log.last_index:
        return frozenset()
    states = world.servers.values()
    if ServerTraits(world.behaviour).rewrites_terms:
        return frozenset(state.id for state in states if _has_same_commands(log_on_disk(state), log, index))
    on_disk = [state for state in states if state.durable_index >= index]
    holders = {state.id for state in on_disk if state.log.same_prefix(log, index)}
    if ServerTraits(world.behaviour).may_rewrite_entries and index >= log.first_index:
        holders |= {state.id for state in on_disk if state.log.matches(index, log.term(index))}
    return frozenset(holders)


def log_on_disk(state: State) -> Log:
    """Return the log that a server would have after a crash."""
    return state.log if state.disk is None else state.disk.log


def entry_at(log: Log, index: int) -> Entry | None:
    """Return the entry at an index, or None if the log does not have it."""
    return log.entry(index) if log.first_index <= index <= log.last_index else None


def _has_same_commands(one: Log, other: Log, index: int) -> bool:
    if one.same_prefix(other, index):  # the usual case, which is quick to check
        return True
    return [entry.value for entry in one.after(0, index)] == [entry.value for entry in other.after(0, index)]
