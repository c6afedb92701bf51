"""The servers of etcd during an election: which one led, which were down, and which had stored each write."""

from bisect import bisect_right
from collections.abc import Iterator
from typing import NamedTuple

from raft_lab.raft import Candidate, State
from raft_lab.sim import Step, World
from raft_lab.view.payload import Json

# The states of a server. Each is drawn as a span of time.
LEADS = "leads"
STALE = "stale"  # it leads, and does not know yet that there is a newer leader
CANDIDATE = "candidate"
CRASHED = "crashed"
FOLLOWS = "follower"


class _UpToDate(NamedTuple):
    """The servers that had stored every committed entry from a certain time on. The leader comes first."""

    since_us: int
    servers: list[str]


class ServerHistory:
    """What happened to the servers since a step of their tape.

    Attributes:
        tip: the latest step that this history includes.
        open_spans: the states that have not ended yet, by server.
    """

    def __init__(self, start: Step) -> None:
        self.tip = start
        self.open_spans: dict[str, Json] = {}
        self._ended_spans: list[Json] = []
        self._up_to_date: list[_UpToDate] = []

    def advance_to(self, now: Step) -> list[Json]:
        """Include the steps up to this one. Return the spans that begin in them."""
        begun: list[Json] = []
        for step in reversed(list(steps_since(now, self.tip))):
            leader = _newest_leader(step.world)
            begun += self._update_spans(step.world, leader, step.schedule.now_us)
            if leader is not None:
                self._note_who_is_up_to_date(step.world, leader, step.schedule.now_us)
        self.tip = now
        return begun

    def take_ended_spans(self) -> list[Json]:
        """Return the spans that have ended since the last call."""
        ended = self._ended_spans
        self._ended_spans = []
        return ended

    def up_to_date_at(self, time_us: int) -> list[str]:
        """Return the leader at this time and, after it, the followers that had stored everything committed by then."""
        count = bisect_right(self._up_to_date, time_us, key=lambda change: change.since_us)
        return self._up_to_date[count - 1].servers if count else []

    def _update_spans(self, world: World, leader: State | None, now_us: int) -> list[Json]:
        """End the span of each server whose state or term has changed. Return the spans that begin."""
        begun = []
        for server in world.servers.values():
            what = _state_of(server, world, leader)
            term = server.current_term
            old_span = self.open_spans.get(server.id)
            if old_span is not None:
                if old_span["what"] == what and old_span["term"] == term:
                    continue
                self._ended_spans.append({**old_span, "to": now_us})
            text = f"{server.id}, term {term}" if what in (LEADS, STALE) else ""
            span = {"lane": server.id, "what": what, "from": now_us, "to": None, "text": text, "term": term}
            self.open_spans[server.id] = span
            begun.append(span)
        return begun

    def _note_who_is_up_to_date(self, world: World, leader: State, now_us: int) -> None:
        running = (other for other in world.servers.values() if other is not leader and other.id not in world.crashed)
        servers = [leader.id, *(other.id for other in running if other.log.last_index >= leader.commit_index)]
        if not self._up_to_date or self._up_to_date[-1].servers != servers:
            self._up_to_date.append(_UpToDate(now_us, servers))


def _newest_leader(world: World) -> State | None:
    leaders = (server for server in world.servers.values() if server.is_leader and server.id not in world.crashed)
    return max(leaders, key=lambda server: server.current_term, default=None)


def _state_of(server: State, world: World, newest_leader: State | None) -> str:
    if server.id in world.crashed:
        return CRASHED
    if server.is_leader:
        return LEADS if newest_leader and server.current_term == newest_leader.current_term else STALE
    return CANDIDATE if isinstance(server.role, Candidate) else FOLLOWS


def steps_since(latest: Step, known: Step) -> Iterator[Step]:
    """Yield the steps from `latest` back to `known`, without `known`."""
    step: Step | None = latest
    while step is not None and step.id > known.id:
        yield step
        step = step.parent
