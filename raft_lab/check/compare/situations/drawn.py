"""Draw situations of all sizes from a seed: make runs of Raft, and keep the situations that show something new."""

import functools
import heapq
import pickle
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from operator import itemgetter
from typing import NamedTuple

from raft_lab.check.compare.situations.features import features_of
from raft_lab.check.compare.situations.other_messages import (
    candidacies_while_catching_up,
    next_candidacies,
    other_entries,
    other_snapshots,
    replies_to_fewer_entries,
)
from raft_lab.check.compare.situations.run_steps import Extent
from raft_lab.check.compare.situations.runs import PlannedRun
from raft_lab.check.compare.situations.situation import Crash, Situation, kind_of, size
from raft_lab.check.compare.situations.topics import Topic
from raft_lab.raft import Server
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, RequestVote
from raft_lab.raft.state import Candidate, Compact, Event, Receive, Restart, State
from raft_lab.sim import World
from raft_lab.sim.choices import Choices
from raft_lab.sim.schedule import draw
from raft_lab.sim.switches.switching import with_rules

_TOPICS = (Topic.SNAPSHOTS, Topic.MEMBERS, Topic.SESSIONS, Topic.READS)  # those that the runs can have
_HIGHEST_SHARED_NUMBER = 256  # up to here, Python has one object for each number, so `is` works like `==`
_FEW = 16  # see `_chosen_from`
_EXTENTS = (
    *[Extent(voters=3, elections=4, burst=1)] * 4,
    *[Extent(voters=3, elections=6, burst=3)] * 5,
    Extent(voters=3, elections=4, burst=14),
    *(Extent(voters, elections=4, burst=2) for voters in (1, 2, 4, 5, 5, 6)),
    *(Extent(voters, elections=2, burst=2) for voters in (7, 8, 9)),
    Extent(voters=11, elections=1, burst=2, duel="AB"),  # the name S11 begins with S1
    # Terms and indexes gain a digit in these runs, or pass the shared numbers.
    *(Extent(voters=3, elections=3, burst=3, age=age, duel="AB") for age in (4, _HIGHEST_SHARED_NUMBER)),
)
_ORDERS = ("AB", "AB", "AAB", "ABA", "ABB", "ABAB", "AABB", "ABAAB")
_SMALL_DUELS = tuple(Extent(voters=3, elections=1, burst=burst, duel=duel) for burst in (2, 4) for duel in _ORDERS)
_LARGE_DUELS = (
    *(Extent(voters=3, elections=1, burst=14, duel=duel) for duel in ("AB", "AAB", "BA")),
    *(Extent(voters=3, elections=1, burst=burst, duel="AB") for burst in (30, 120)),
    *(Extent(voters, elections=1, burst=2, duel="AB") for voters in (4, 5, 5, 5, 7, 7)),
    *(Extent(voters=3, elections=2, burst=3, age=age, duel="AB") for age in (6, 7, 96)),
)
_MORE_EXTENTS = {
    None: (*_SMALL_DUELS, *_LARGE_DUELS, *[Extent(voters=2, elections=5, burst=2)] * 2),
    Topic.SNAPSHOTS: (
        *_SMALL_DUELS,
        *_SMALL_DUELS[:6],
        *_LARGE_DUELS[:4],
        *[Extent(voters=3, elections=6, burst=2)] * 4,
    ),
    Topic.MEMBERS: (Extent(voters=2, elections=8, burst=1), Extent(voters=3, elections=8, burst=1)) * 4,
    Topic.SESSIONS: (
        *[Extent(voters=2, elections=0, burst=1, commands=10)] * 12,
        *(Extent(voters=2, elections=1, burst=burst, commands=30) for burst in (1, 2, 4, 14, 14)),
        Extent(voters=2, elections=0, burst=2, age=_HIGHEST_SHARED_NUMBER, commands=30),
    ),
    Topic.READS: (*[Extent(voters=3, elections=4, burst=1)] * 6, *_SMALL_DUELS[:10]),
}
"""Further runs for exercises on each subject. None stands for elections and replication."""


_Possible = tuple[int, State, Event | Crash]  # a position in a run, the state of a server there, and an event


class Drawn(NamedTuple):
    """A situation, with the run in which it can occur after `position` actions."""

    situation: Situation
    run: PlannedRun
    position: int

    def world(self) -> World:
        """Return the whole cluster in this situation. If a message arrives, it is the only one in flight."""
        world, event = self.run.world_before(self.position), self.situation.event
        if not isinstance(event, Receive):
            return world
        is_sent = event.message.term <= world.servers[event.message.src].current_term  # or it must first time out
        return world.plus([event.message]) if is_sent else world


@functools.lru_cache(maxsize=64)
def drawn_situations(
    kinds: tuple[str, ...], taught: frozenset[Topic], subject: Topic | None, seed: int
) -> tuple[Drawn, ...]:
    """Return situations from runs of Raft, the smallest first. No two have the same features.

    Args:
        kinds: the kinds of their events.
        taught: the topics that may occur.
        subject: the topic that occurs in every run, if any.
        seed: chooses the runs.
    """
    possible = [drawn for run in _runs_of_raft(taught, subject, seed) for drawn in possible_in(run, kinds)]
    possible.sort(key=lambda drawn: size(drawn.situation))
    groups: dict[object, dict[tuple[object, ...], int]] = defaultdict(dict)
    for place, drawn in enumerate(possible):
        deciding, details = features_of(drawn.situation, subject)
        groups[deciding].setdefault(details, place)
    chosen = sorted(place for group in groups.values() for place in _chosen_from(group))
    return _with_separate_numbers([possible[place] for place in chosen])


def _chosen_from(group: Mapping[tuple[object, ...], int]) -> Iterator[int]:
    """Choose among situations that Raft decides alike. `group` has their places by their details, the smallest first.

    Keep each that has a new detail. A mistake may also depend on several details, or on something that no feature
    describes. So also keep the smallest few, and as many from all sizes.
    """
    seen: set[object] = set()
    stride = max(1, len(group) // _FEW)
    for number, (details, place) in enumerate(group.items()):
        if number < _FEW or number % stride == 0 or not seen.issuperset(enumerate(details)):
            seen.update(enumerate(details))
            yield place


def planned_runs(
    server: type[Server], taught: frozenset[Topic], subject: Topic | None, seed: int
) -> Iterator[PlannedRun]:
    """Yield a run of each extent with this class of servers. The other arguments are those of `drawn_situations`."""
    one_by_one = with_rules(server, "one entry a message")  # as in Figure 8, where a no-op stays behind
    for number, extent in enumerate((*_EXTENTS, *_MORE_EXTENTS.get(subject, ()))):
        always = {subject}
        if subject is Topic.READS and extent.burst == 1:  # changes of members decide who can confirm a read
            always.add(Topic.MEMBERS)
        topics = [topic for topic in _TOPICS if topic in always or draw(seed, number, topic.name) % 3 == 0]
        topics = [topic for topic in topics if topic in taught]
        sends_single_entries = number % 2 == 1 and not extent.age and extent.burst <= 2
        yield PlannedRun(Choices(seed, number), extent, topics, one_by_one if sends_single_entries else server)


@functools.lru_cache(maxsize=16)
def _runs_of_raft(taught: frozenset[Topic], subject: Topic | None, seed: int) -> Sequence[PlannedRun]:
    return list(planned_runs(Server, taught, subject, seed))


@functools.cache
def sample_runs() -> tuple[PlannedRun, ...]:
    """Return a few runs of Raft that are always the same, with none, one or all of the topics."""
    extent = Extent(voters=4, elections=3, burst=1)
    return tuple(
        PlannedRun(Choices("sample"), extent, topics, Server)
        for topics in ((), [Topic.SNAPSHOTS], [Topic.MEMBERS], _TOPICS)
    )


def possible_in(run: PlannedRun, kinds: Collection[str]) -> Iterator[Drawn]:
    """Yield the situations of these kinds in a run, in order, and some that could have happened in their place."""
    names = {kind.split()[0] for kind in kinds}  # of the classes of events and messages
    for position, state, event in heapq.merge(_events_in(run, names), _requests_in(run, names), key=itemgetter(0)):
        situation = Situation(state, event, run.time_at(position))
        if kind_of(situation) in kinds and not _trips_figure_2(state, event):
            yield Drawn(situation, run, position)


def _trips_figure_2(state: State, event: Event | Crash) -> bool:
    """Return whether step 5 of AppendEntries, taken word for word, would lower commit_index. No check asks that."""
    request = event.message if isinstance(event, Receive) else None
    if not isinstance(request, AppendEntries):
        return False
    return request.prev_log_index + len(request.entries) < state.commit_index < request.leader_commit


def _events_in(run: PlannedRun, names: Collection[str]) -> Iterator[_Possible]:
    """Yield each moment with its own event. If the server's state is new, also with a late message and the like."""
    at_any_time = [event for event in (Crash(), Compact()) if type(event).__name__ in names]
    places = {
        server: [place for place, message in enumerate(messages) if type(message).__name__ in names]
        for server, messages in run.sent_to.items()
    }
    previous_states: dict[str, State] = {}
    for position, state, event, messages_so_far in run.moments:
        message = event.message if isinstance(event, Receive) else None
        if type(message or event).__name__ in names:
            yield position, state, event
            if isinstance(message, AppendEntriesReply):
                yield from ((position, state, Receive(reply)) for reply in replies_to_fewer_entries(message))
        if state is previous_states.get(state.id) or isinstance(event, Restart):
            continue
        previous_states[state.id] = state
        yield from ((position, state, other) for other in at_any_time)
        if count := bisect_left(places[state.id], messages_so_far):
            # Take turns among the last few messages, which are usually of this term, and among all of them.
            how_far_back = position % (min(count, 4) if position % 3 else count)
            late = [places[state.id][count - 1 - how_far_back]]
            if isinstance(state.role, Candidate):  # the votes of its last election may still be on their way
                late += places[state.id][max(0, count - len(state.configuration.voters)) : count]
            yield from ((position, state, Receive(run.sent_to[state.id][place])) for place in late)


def _requests_in(run: PlannedRun, names: Collection[str]) -> Iterator[_Possible]:
    """Yield the requests that each server could get after a round of a leader's work."""
    requests = {name: [m for m in sent if isinstance(m, RequestVote)] for name, sent in run.sent_to.items()}
    for position, leader, followers in run.overviews:
        if "RequestVote" in names:
            for voter in (leader, *followers):
                of_its_term = [sent for sent in requests.get(voter.id, ()) if sent.term == voter.current_term]
                next_ones = next_candidacies(voter, [leader, *followers[:2]])
                midway = candidacies_while_catching_up(voter, leader, followers)
                yield from ((position, voter, Receive(sent)) for sent in (*of_its_term, *next_ones, *midway))
        if "AppendEntries" in names:
            for follower in followers:
                yield from ((position, follower, Receive(sent)) for sent in other_entries(leader, follower, position))
        if "InstallSnapshot" in names:
            yield from ((position, follower, Receive(sent)) for follower, sent in other_snapshots(leader, followers))


def _with_separate_numbers(chosen: Sequence[Drawn]) -> tuple[Drawn, ...]:
    """Copy the situations with high terms, as the grader does. Otherwise, comparing with `is` could work by luck."""
    low = [drawn for drawn in chosen if drawn.situation.state.current_term <= _HIGHEST_SHARED_NUMBER]
    high = [drawn for drawn in chosen if drawn.situation.state.current_term > _HIGHEST_SHARED_NUMBER]
    states = pickle.loads(pickle.dumps([drawn.situation.state for drawn in high]))  # noqa: S301  our own bytes
    events = pickle.loads(pickle.dumps([drawn.situation.event for drawn in high]))  # noqa: S301
    copies = [
        drawn._replace(situation=Situation(state, event, drawn.situation.now))
        for drawn, state, event in zip(high, states, events, strict=True)
    ]
    return (*low, *copies)


def forget_drawn_situations() -> None:
    """Empty the caches, because a handler has changed a message in them."""
    drawn_situations.cache_clear()
    _runs_of_raft.cache_clear()
    sample_runs.cache_clear()
