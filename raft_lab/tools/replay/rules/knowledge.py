"""Keep track of what the lines have not told about each server, so that the lab does not draw placeholders as facts."""

from collections.abc import Collection, Iterable, Mapping

from raft_lab.base.values import FrozenMap
from raft_lab.raft import Candidate, State
from raft_lab.sim.recording import UNKNOWABLE
from raft_lab.tools.replay.observation import NOBODY, Observation


class Knowledge:
    """What the lines so far have told about the servers' roles, votes and logs.

    Args:
        servers: the names of all servers.
        with_own_lines: those that have written lines. The others are known only from hearsay.
    """

    def __init__(self, servers: Iterable[str], with_own_lines: Collection[str]) -> None:
        self._told: dict[str, set[str]] = {name: set() for name in servers}
        self._with_own_lines = with_own_lines
        self._latest: Mapping[str, tuple[str, ...]] = FrozenMap()

    def note(self, line: Observation) -> None:
        """Record what a line tells about its server."""
        reported, told = line.reported, self._told[line.server]
        votes_for_another = reported.vote not in (None, NOBODY, line.server)
        has_role_without_term = reported.leader == line.server or reported.asks_for_votes
        if reported.role is not None or reported.restarts or votes_for_another:
            told.add("role")
        elif reported.unknown_role or has_role_without_term:  # the state keeps a role that has ended
            told.discard("role")
        if reported.vote is not None:
            told.add("votes")
        if reported.log is not None:
            told.add("log")
        elif reported.last_index is not None:
            told.discard("log")

    def unknown(self, states: Mapping[str, State]) -> Mapping[str, tuple[str, ...]]:
        """Return which of `UNKNOWABLE` is unknown about each server, if the servers are in these `states`."""
        unknown = FrozenMap({name: self._unknown_about(state, states.values()) for name, state in states.items()})
        if unknown != self._latest:  # steps share an unchanged result, to save memory
            self._latest = unknown
        return self._latest

    def _unknown_about(self, state: State, everyone: Iterable[State]) -> tuple[str, ...]:
        known = set(self._told[state.id])
        if isinstance(state.role, Candidate):  # lines tell who has voted, but not which votes the candidate has counted
            known.discard("votes")
        if state.id not in self._with_own_lines and any(_is_ahead(other, state) for other in everyone):
            known -= {"role", "votes"}  # nobody has reported on it since
        return tuple(part for part in UNKNOWABLE if part not in known)


def _is_ahead(other: State, state: State) -> bool:
    """Return whether the `other` server is in a later term, or has won the election in which this one stands."""
    if other.current_term == state.current_term:
        return other.is_leader and isinstance(state.role, Candidate)
    return other.current_term > state.current_term
