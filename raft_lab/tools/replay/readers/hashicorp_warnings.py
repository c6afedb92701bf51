"""Decide which warnings of Consul, Nomad and Vault say nothing new. All others stand in the way of an all-clear."""

from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from itertools import chain

from raft_lab.tools.replay.readers.hashicorp_lines import HashicorpLine, Reported
from raft_lab.tools.replay.readers.hashicorp_names import Names, Streams

HARMLESS = {
    r"cluster listener is already started": "Vault starts this listener early when it joins a cluster.",
    r"WARNING: mTLS is not configured - Nomad": "Nomad advises this at each start; Raft works without TLS.",
    r"serf: Shutdown without a Leave": "A server that is shut down stays a member, so that it can return.",
}

_NEAR_US = 15_000_000  # requests wait up to 10 s for an answer before they fail
_HAVE_SIDE_EFFECTS = (Reported.TIMES_OUT, Reported.CAMPAIGNS, Reported.FAILS, Reported.MISSES, Reported.STEPS_DOWN)
_SHOW_MEMBERSHIP = (
    Reported.LISTS,
    Reported.CAMPAIGNS,
    Reported.LACKS_ENTRIES,
)  # only a leader's request shows missing entries


class Surroundings:
    """Knows what happened before and after each warning."""

    def __init__(self, streams: Streams, names: Names) -> None:
        self._names = names
        lines = list(chain.from_iterable(streams.values()))
        self._trouble_us = _sorted_times(line for line in lines if line.event in _HAVE_SIDE_EFFECTS)
        self._victories_us = _sorted_times(line for line in lines if line.event is Reported.LEADS)
        self._last_reached_us: dict[str, int] = {}
        for line in lines:
            if line.event is Reported.REACHES and line.peer and line.time_us is not None:
                server = names.of_peer(line.peer)
                self._last_reached_us[server] = max(line.time_us, self._last_reached_us.get(server, 0))

    def explains(self, stream: Sequence[HashicorpLine]) -> Iterator[bool]:
        """Yield for each line of a stream whether it is a warning that other lines explain, or show to be over."""
        last_position = {line.event: position for position, line in enumerate(stream)}
        starts_us = _sorted_times(line for line in stream if line.event is Reported.STARTS)
        is_stopping = False
        for position, line in enumerate(stream):
            if line.event in (Reported.STARTS, Reported.STOPS):
                is_stopping = line.event is Reported.STOPS
            later_events = {event for event, last in last_position.items() if last > position}
            match line.event:
                case Reported.SIDE_EFFECT | Reported.KEEPS_LEADER:  # the report covers their cause
                    yield is_stopping or _is_near(line, self._trouble_us)
                case Reported.CORRECTS_GOSSIP:  # the others still remember the process before the restart
                    yield _is_near(line, starts_us)
                case Reported.INITIALIZES:
                    yield True
                case Reported.FAILS_TO_JOIN:  # the first server to start finds nobody
                    yield Reported.JOINS in later_events
                case Reported.MAY_NOT_VOTE:  # a new server waits until it is added
                    yield not later_events.isdisjoint(_SHOW_MEMBERSHIP) or self._is_reached_later(line)
                case (
                    Reported.LACKS_ENTRIES | Reported.RESENDS
                ):  # this is how a leader finds the end of a follower's log
                    yield self._is_reached_later(line)
                case _:
                    yield False

    def repeats_a_victory(self, line: HashicorpLine) -> bool:
        """Return whether a line spreads news that the logs probably have from the leader, under its address."""
        return line.event is Reported.HEARS_OF_LEADER and _is_near(line, self._victories_us)

    def _is_reached_later(self, line: HashicorpLine) -> bool:
        """Return whether the follower that a line is about confirms a leader's entries afterwards."""
        peer = line.peer if line.event is Reported.RESENDS else None
        follower = self._names.of_peer(peer) if peer else self._names.of_writer(line)
        return line.time_us is not None and self._last_reached_us.get(follower, -1) >= line.time_us


def _sorted_times(lines: Iterable[HashicorpLine]) -> list[int]:
    return sorted(line.time_us for line in lines if line.time_us is not None)


def _is_near(line: HashicorpLine, sorted_times_us: list[int]) -> bool:
    if line.time_us is None:
        return False
    index = bisect_left(sorted_times_us, line.time_us - _NEAR_US)
    return index < len(sorted_times_us) and sorted_times_us[index] <= line.time_us + _NEAR_US
