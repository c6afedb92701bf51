"""Lesson 05: a slow reply tells S1 that it leads, long after it has been replaced."""

from collections.abc import Iterator

from raft_lab import Shop, check_linearizable, without
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Band, Bar, Mark, Message, Part, Tear
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, Race, Trip, staged_shop
from raft_lab.raft.messages import AppendEntries, RequestVote, RequestVoteReply

POSITIONS = range(25, 566, 20)
_DELAY_MS, _SLOW_REPLY_MS = 20, 500
_HEARTBEAT_MS, _CUT_MS, _ELECTION_MS, _ORDER_MS, _END_MS = 40, 150, 152, 360, 680
_TRUSTS_ANY_REPLY = without(Shop, "ReadIndex: a new round")


def scene() -> Scene:
    """Return the scene in which the reader drags Mia's question to the old leader."""
    hasty, careful = ([draw(asks, has_rule) for asks in POSITIONS] for has_rule in (False, True))
    task = "S1 answers Mia after any reply. *Drag Mia’s question: can you cause a stale read?*"
    second_task = "Now a reply counts only if its heartbeat left after Mia asked. *Can you still fool S1?*"
    lanes = (
        Lane("Mia", is_person=True, height=42, gap=32),
        Lane("S1", "old leader", height=46, gap=84),
        Lane("S2", "follower", height=52, gap=30),
        Lane("S3", "follower", height=46),
    )
    sides = Side("Any reply", task, hasty), Side("New round", second_task, careful)
    return Scene("Am I still the leader?", lanes, Axis(-25, _END_MS), sides, start=16, guide_to="S1")


def play(asks: float, has_rule: bool) -> Race:
    """Let Mia ask S1, whose replies from S2 are slow. Meanwhile, S2 replaces S1, and sells seat 14."""
    cluster = staged_shop(Shop if has_rule else _TRUSTS_ANY_REPLY, _DELAY_MS)
    cluster.cut("S1", "S3")
    cluster.cut("S3", "S1")
    cluster.set_latency("S2", "S1", ms=_SLOW_REPLY_MS, one_way=True)
    race = Race(cluster)
    race.perform(
        (_HEARTBEAT_MS, lambda: cluster.heartbeat("S1")),
        (_CUT_MS, lambda: cluster.cut("S1", "S2")),
        (_CUT_MS + _SLOW_REPLY_MS, lambda: cluster.cut("S2", "S1")),  # only what S2 sent before the cut arrives
        (_ELECTION_MS, lambda: cluster.timeout("S2")),
        (_ORDER_MS, lambda: cluster.order("Ben", seat=14, server="S2")),
        (asks, lambda: cluster.ask("Mia", seat=14, server="S1")),
    )
    race.run_to(_END_MS)
    return race


def draw(asks: float, has_rule: bool) -> Run:
    """Return what the picture shows if Mia asks at this time."""
    race = play(asks, has_rule)
    sold, heard, answer = race.when_answered("Ben"), race.when_answered("Mia"), race.answer_to("Mia")
    is_stale = not check_linearizable(race.cluster)
    replies = [trip for trip in race.trips() if trip.way[:2] == ("S2", "S1") and trip.message.term == 1]
    reply = next((trip for trip in replies if trip.end == heard), replies[0])  # the one that matters
    parts: list[Part] = [
        Bar("S1", EARLIER, LATER, "solid", "believes all along that it leads", hue=0, has_crown=True),
        Tear("S1", "S2", _CUT_MS, "S1 is cut off"),
        *_the_other_side(race),
        *_heartbeats(race, asks, reply),
        Mark("S2", reply.begin, "replies here:", note="“You lead.”", look="dot"),
        Bar("Mia", asks, heard, "outline", "waits" if answer else "no answer"),
        Message("Mia", "S1", asks, asks, "Is seat 14 free?"),
    ]
    parts += [Message(*trip.way, look="faint") for trip in replies if trip != reply]
    if answer:
        parts += [
            Message(*reply.way, "slow reply", "harmful" if is_stale else "bold", fate="accepted", verdict="counts"),
            Message("S1", "Mia", heard, heard, f"“{answer}”", "harmful" if is_stale else "plain"),
        ]
        ending = _stale() if is_stale else _allowed(is_new_round=reply.begin == asks + _DELAY_MS)
        return Run(asks, "Mia asks", parts, ending)
    if asks < reply.end:
        parts.append(Message(*reply.way, "slow reply", "bold", fate="refused", verdict="too old"))
        return Run(asks, "Mia asks", parts, _not_counted(is_sold=sold < asks))
    parts.append(Message(*reply.way, "slow reply", "bold"))
    return Run(asks, "Mia asks", parts, _no_reply())


def _the_other_side(race: Race) -> Iterator[Part]:
    """Yield the election and the sale, for which S2 and S3 are a majority."""
    voted = race.when(lambda world: world.servers["S3"].voted_for == "S2")
    yield Bar("S2", race.when_elected("S2"), LATER, "solid", "new leader", hue=1, has_crown=True)
    yield Bar("S3", voted, LATER, "outline", "makes a majority with S2")
    yield Mark("S2", race.when_answered("Ben"), "sold", face="Ben", seat="14")
    yield Band(race.when_answered("Ben"), LATER, "Ben has his ticket")
    for trip in race.trips():
        is_for_the_election = isinstance(trip.message, RequestVote | RequestVoteReply)
        is_for_the_sale = _ORDER_MS <= trip.begin < race.when_answered("Ben")
        if "S1" not in trip.way and (is_for_the_election or is_for_the_sale):
            yield Message(*trip.way, look="faint")


def _heartbeats(race: Race, asks: float, reply: Trip) -> Iterator[Message]:
    for trip in race.trips():
        if isinstance(trip.message, AppendEntries) and trip.way[:2] == ("S1", "S2"):
            words = "new heartbeat" if trip.begin == asks else "old heartbeat"
            if trip.is_lost:
                yield Message(*trip.way, words, fate="lost")
            elif trip.end == reply.begin:
                yield Message(*trip.way, words)
            else:
                yield Message(*trip.way, look="faint")


def _stale() -> Ending:
    people = Person("Ben", "worried", seat="14"), Person("Mia", "shocked", says="“free”?")
    reason = "S2’s reply arrives after her question, but S2 sent it before the election and the sale."
    return Ending("harm", "STALE READ", people, "Ben had seat 14 before Mia asked, but she hears “free”.", reason)


def _allowed(is_new_round: bool) -> Ending:
    people = Person("Ben", "happy", seat="14"), Person("Mia", "calm", says="“free”")
    reason = "When she asked, Ben had no ticket yet. That was luck: S1 cannot see when Ben buys."
    if is_new_round:
        reason = "S2 still followed S1 after she asked. So when she asked, there was no newer leader, and no sale."
    return Ending("calm", "NOT STALE", people, "Mia hears “free”, and that is allowed.", reason)


_MIA_WAITS = Person("Ben", "happy", seat="14"), Person("Mia", "waiting", says="Hello?")


def _not_counted(is_sold: bool) -> Ending:
    headline = "S1 does not count the old reply, so it tells Mia nothing wrong."
    reason = "That heartbeat left before she asked. The new one is lost, so Mia must ask another server."
    if is_sold:
        return Ending("saved", "NOT FOOLED", _MIA_WAITS, headline, reason)
    return Ending("calm", "NO ANSWER", _MIA_WAITS, headline, reason)


def _no_reply() -> Ending:
    headline = "No reply reaches S1 after Mia’s question, so S1 stays silent."
    reason = "Its new heartbeat is lost, and the old reply came too early to fool it."
    return Ending("calm", "NO ANSWER", _MIA_WAITS, headline, reason)
