"""Lesson 01: the leader crashes, and the timers of its two followers race.

The simulator draws a timeout as `low + hash % width`, which would jump about as the reader widens the spread. So this
script keeps the timers itself: it throws the same dice for every spread, and stretches them. The servers say when a
timer restarts.
"""

from collections.abc import Iterator
from typing import NamedTuple

from raft_lab import Cluster, RequestVote, RequestVoteReply, Shop, Timing
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Band, Bar, Message, Part, Timer
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, NEVER_MS, Race
from raft_lab.raft.messages import AppendEntries
from raft_lab.sim.schedule import DRAWS, draw as throw

SPREADS_MS, DELAYS_MS, SHORTEST_MS = range(0, 151, 10), (20, 50), 150
_DICE = 232  # with these, a wider spread never does worse
_LAST_HEARTBEAT_MS, _CRASH_MS = 150, 175  # since the cluster's start
_BEGIN_MS, _END_MS = -125, 445


class Countdown(NamedTuple):
    """One run of a follower's election timer."""

    begin: float
    due: float
    term: int
    is_candidate: bool


def scene() -> Scene:
    """Return the scene in which the reader spreads the election timeouts, for near servers and for far ones."""
    near, far = ([draw(spread, delay) for spread in SPREADS_MS] for delay in DELAYS_MS)
    task = f"A message takes {DELAYS_MS[0]} ms. *Drag the timeouts apart: can you replace S1 at the first try?*"
    second_task = f"Now a message takes {DELAYS_MS[1]} ms. *How far apart must the timeouts be?*"
    lanes = (
        Lane("S2", "follower", height=72, gap=46),
        Lane("S1", "old leader", height=48, gap=46),
        Lane("S3", "follower", height=72),
    )
    axis = Axis(_BEGIN_MS, _END_MS, [(-40, "heartbeats refill the timers")])
    sides = Side("Near servers", task, near), Side("Far servers", second_task, far)
    return Scene("Why are timeouts random?", lanes, axis, sides, invitation="Slow the network", goal="saved")


def odds(spread: float, delay: float) -> int:
    """Return how many of 100 first elections succeed: those in which the timers end more than a delay apart."""
    return round(100 * (1 - delay / spread) ** 2) if spread > delay else 0


def play(spread: float, delay: float) -> tuple[Race, dict[str, list[Countdown]]]:
    """Crash the leader, and return the run with each follower's timers. Time 0 is when the last heartbeat arrives."""
    cluster = Cluster(3, server=Shop, timing=Timing(election_timeout_ms=NEVER_MS, latency_ms=(delay, delay)))
    race = Race(cluster, zero_ms=_LAST_HEARTBEAT_MS + delay)
    timers: dict[str, list[Countdown]] = {"S2": [], "S3": []}
    cluster.elect("S1")
    seen = len(cluster.history)
    race.perform((_CRASH_MS - race.zero_ms, lambda: cluster.crash("S1")))
    while True:
        for step in cluster.history[seen:]:
            if step.transition and (name := step.transition.timer_reset) in timers:
                state, luck = step.world.servers[name], throw(_DICE, name, len(timers[name]) - 1) / DRAWS
                begin = step.time_ms - race.zero_ms
                due = begin + SHORTEST_MS + round(luck * spread)
                timers[name].append(Countdown(begin, due, state.current_term, state.voted_for == name))
        seen = len(cluster.history)
        due, name = min((started[-1].due, name) for name, started in timers.items() if name != cluster.leader)
        if race.now >= _END_MS:
            return race, timers
        if due > race.now:
            race.run_to(min(due, _END_MS))  # a message may restart that timer, so look again afterwards
        else:
            cluster.timeout(name)


def draw(spread: float, delay: float) -> Run:
    """Return what the picture shows if timeouts are up to `spread` ms longer than the shortest one."""
    race, timers = play(spread, delay)
    crashed, longest = _CRASH_MS - race.zero_ms, SHORTEST_MS + spread
    parts: list[Part] = [
        Band(SHORTEST_MS, longest, "the timers end in here"),
        Bar("S1", EARLIER, crashed, "solid", "leads", hue=0, has_crown=True),
        Bar("S1", crashed, LATER, "off", "crashed"),
        *_messages(race),
    ]
    for name, started in timers.items():
        parts += _lane_of(race, name, started)
    first, second = sorted(timer.due for started in timers.values() for timer in started if timer.begin == 0)
    handle = f"timeouts: {SHORTEST_MS} to {longest} ms" if spread else f"every timeout is {SHORTEST_MS} ms"
    return Run(longest, handle, parts, _ending(race.cluster, spread, delay, lead=second - first))


def _lane_of(race: Race, name: str, timers: list[Countdown]) -> Iterator[Part]:
    won = race.when_elected(name)
    restarts = [timer.begin for timer in timers[1:]]
    for (begin, due, term, is_candidate), end in zip(timers, [*restarts, won], strict=True):
        if is_candidate:
            yield Timer(name, begin, min(end, due), due, "votes for itself", note=f"term {term}", hue=term - 1)
        elif begin == 0:
            yield Timer(name, begin, end, due, "election timer", hue=term - 1, shows_due=True)
        else:
            yield Timer(name, begin, min(end, due), due, hue=term - 1)
    if won < LATER:
        term = race.cluster[name].current_term
        yield Bar(name, won, LATER, "solid", f"leads term {term}", hue=term - 1, has_crown=True)


def _messages(race: Race) -> Iterator[Message]:
    trips = [trip for trip in race.trips(since=EARLIER) if trip.message.dst != "S1" and trip.begin < _END_MS]
    replies = [trip.message for trip in trips if isinstance(trip.message, RequestVoteReply)]
    refusals = {(reply.src, reply.term) for reply in replies if not reply.vote_granted}
    words = "Vote for me?"  # once is enough
    for trip in trips:
        message = trip.message
        if isinstance(message, AppendEntries):
            yield Message(*trip.way, look="faint")
        elif isinstance(message, RequestVote) and message.term > 1:
            if (message.dst, message.term) in refusals:
                yield Message(*trip.way, words, "bold", fate="refused", verdict="no")
            else:
                yield Message(*trip.way, words, "bold")
            words = ""
        elif isinstance(message, RequestVoteReply) and message.vote_granted:
            yield Message(*trip.way, "yes", "bold")


def _ending(cluster: Cluster, spread: float, delay: float, lead: float) -> Ending:
    winner = cluster.leader
    # The picture shows one throw of the dice, so every caption also says how such throws go in general.
    in_general = f"With this spread, about {odds(spread, delay)} of 100 first tries succeed."
    if spread <= delay:
        in_general = "With this spread, a first try always fails."
    reason = f"The timers end {lead:.0f} ms apart, and a request takes {delay} ms. {in_general}"
    if not spread:
        reason = "The timers end together, so each server has voted for itself before the other’s request arrives."
    if not winner:
        ben = Person("Ben", "sad", says="Closed?")
        return Ending("stuck", "NO LEADER", [ben], "The votes split again and again.", reason)
    tries = cluster[winner].current_term - 1
    if tries > 1:
        headline = f"The first vote splits. With new timeouts, {winner} wins a later one."
        return Ending("stuck", f"TRY {tries} WINS", [Person("Ben", "waiting", says="At last.")], headline, reason)
    headline = f"{winner}’s request arrives before the other timer ends."
    return Ending("saved", "FIRST TRY", [Person("Ben", "happy", says="It’s open!")], headline, reason)
