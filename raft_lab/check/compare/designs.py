"""Make the Raft with which a class is compared. Where Raft leaves a choice to the whole class, it chooses the same."""

import functools
from collections.abc import Callable
from dataclasses import replace

from raft_lab.check.compare.situations.situation import JOINT, THREE, entries, make_state
from raft_lab.raft import Configuration, Entry, Event, Log, Outcome, Server, Snapshot, State
from raft_lab.sim.switches.switching import with_rules


class _CountsWhenCommitted(Server):
    """A configuration takes effect once it is committed, as in etcd. A crash must therefore not erase commit_index."""

    @property
    def configuration(self) -> Configuration:
        return self.log.configuration_at(self.commit_index)

    @classmethod
    def crashed(cls, state: State) -> State:
        after = super().crashed(state)
        return replace(after, commit_index=max(after.commit_index, state.commit_index))

    def on_restart(self) -> None:
        super().on_restart()
        self.apply_committed()

    def after_commit(self) -> None:
        self.adopt_configuration()
        super().after_commit()


def uses_committed_configuration(server: type[Server]) -> bool:
    """Return whether a class uses a configuration only once it is committed."""
    if server.configuration is Server.configuration:  # the class has not overridden this property
        return False
    with_uncommitted_change = Log(Snapshot(THREE), [*entries((1,)), Entry(1, JOINT)])
    return server(make_state(1, log=with_uncommitted_change)).configuration == THREE


def alike(server: type[Server]) -> type[Server]:
    """Return Raft with the choices of `server`: its optional rules, when it compacts, and when configurations count."""
    design = _CountsWhenCommitted if uses_committed_configuration(server) else Server
    return plain_raft(server.rules_on, server.compact_above, design)


@functools.cache
def plain_raft(rules: tuple[str, ...], compact_above: int | None, design: type[Server] = Server) -> type[Server]:
    """Return Raft with these optional rules, and with this value of `Server.compact_above`."""
    raft = with_rules(design, *rules)
    if compact_above is None:
        return raft
    return type("Raft", (raft,), {"compact_above": compact_above})


def step_of_free_leader(raft: type[Server], state: State, event: Event, now: int, commit_limit: int) -> Outcome:
    """Return the step of a leader that takes two safe liberties, and otherwise does what `raft` does.

    It commits only up to `commit_limit`, because a leader may commit, apply and answer as late as it likes. And its
    reads do not wait for its no-op if all entries of earlier terms are committed.
    """
    leader = raft(state, now)

    def quorum_min(value: Callable[[str], int]) -> int:
        reached = raft.quorum_min(leader, value)
        return min(reached, commit_limit) if value == leader.match_index else reached

    def may_take_read_index() -> bool:
        return raft.may_take_read_index(leader) or leader.log.matches(leader.commit_index + 1, leader.current_term)

    vars(leader).update(quorum_min=quorum_min, may_take_read_index=may_take_read_index)  # only for this one step
    leader._handle(event)
    leader.advance_commit_index()  # it may catch up on what it has put off in earlier steps
    leader.apply_committed()
    leader.answer_reads()
    return leader._outcome(state)
