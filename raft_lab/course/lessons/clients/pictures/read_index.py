"""Lesson 05: a slow reply tells S1 that it leads, long after it has been replaced.

The first side tells the story as the reader drags: it adds each event when Mia's question has passed it, and labels
only the latest one. The second side has the whole story, and labels only what the rule looks at.
"""

from collections.abc import Iterator

from raft_lab import Shop, check_linearizable, without
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Band, Bar, Mark, Message, Part, Tear
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, Race, Trip, staged_shop
from raft_lab.raft.messages import AppendEntries, RequestVote, RequestVoteReply

POSITIONS = range(25, 566, 20)
_DELAY_MS, _SLOW_REPLY_MS = 20, 460
_HEARTBEAT_MS, _CUT_MS, _ELECTION_MS, _ORDER_MS, _END_MS = 80, 140, 180, 360, 700
_QUESTION, _SLOW_REPLY = "Is seat 14 free?", "“You lead.”"
_TRUSTS_ANY_REPLY = without(Shop, "ReadIndex: a new round")


def scene() -> Scene:
    """Return the scene in which the reader drags Mia's question to the old leader."""
    hasty, careful = ([draw(asks, has_rule) for asks in POSITIONS] for has_rule in (False, True))
    task = "S1 answers after any reply. *Drag Mia’s question slowly: can you cause a stale read?*"
    second_task = "Now a reply counts only if its heartbeat left after Mia asked. *Can you still fool S1?*"
    lanes = (
        Lane("Mia", is_person=True, height=42, gap=32),
        Lane("S1", "leader", height=46, gap=84),
        Lane("S2", "follower", height=50, gap=32),
        Lane("S3", "follower", height=46),
    )
    sides = Side("Any reply", task, hasty), Side("New round", second_task, careful)
    return Scene("Am I still the leader?", lanes, Axis(-10, _END_MS), sides, guide_to="S1")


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
    elected = race.when_elected("S2")
    events = {"question": EARLIER, "heartbeat": _HEARTBEAT_MS, "cut": _CUT_MS, "election": elected, "sale": sold}
    shown = [event for event, time in events.items() if has_rule or time < asks]
    latest = "rule" if has_rule else shown[-1]
    belief = "believes that it leads" if "election" in shown else "leads"
    parts: list[Part] = [
        Bar("S1", EARLIER, LATER, "solid", belief, hue=0, has_crown=True),
        *_the_other_side(race, shown, latest),
        *_heartbeats(race, asks, reply, latest),
        Bar("Mia", asks, heard, "outline", "waits" if answer else "no answer"),
        Message("Mia", "S1", asks, asks, _QUESTION if latest == "question" else "", "dragged", spoken=_QUESTION),
    ]
    if answer:
        counted = Message(*reply.way, look="bold", fate="accepted", verdict="counts", spoken=_SLOW_REPLY)
        parts += [
            counted if has_rule else Message(*reply.way, _SLOW_REPLY, "harmful" if is_stale else "bold"),
            Message("S1", "Mia", heard, heard, f"“{answer}”", "harmful" if is_stale else "plain"),
        ]
        return Run(asks, "Mia asks", parts, _stale() if is_stale else _allowed(latest))
    if asks < reply.end:
        parts.append(Message(*reply.way, look="bold", fate="refused", verdict="too old", spoken=_SLOW_REPLY))
        return Run(asks, "Mia asks", parts, _not_counted(is_sold=sold < asks))
    parts.append(Message(*reply.way, _SLOW_REPLY, "bold"))
    return Run(asks, "Mia asks", parts, _no_reply())


def _the_other_side(race: Race, shown: list[str], latest: str) -> Iterator[Part]:
    """Yield the cut, the election and the sale, as far as they are shown. S2 and S3 are a majority for the last two."""
    trips, sold = [trip for trip in race.trips() if "S1" not in trip.way], race.when_answered("Ben")
    if "cut" in shown:
        yield Tear("S1", "S2", _CUT_MS, "S1 is cut off" if latest == "cut" else "")
    if "election" in shown:
        yield Bar("S2", race.when_elected("S2"), LATER, "solid", "new leader", hue=1, has_crown=True)
        for trip in trips:
            if isinstance(trip.message, RequestVoteReply) and latest == "election":
                yield Message(*trip.way, "S3 votes for S2")
            elif isinstance(trip.message, RequestVote | RequestVoteReply):
                yield Message(*trip.way, look="plain" if latest == "election" else "faint")
    if "sale" in shown:
        yield Mark("S2", sold, "sold", face="Ben", seat="14")
        yield Band(sold, LATER, "Ben has his ticket")
        yield from (Message(*trip.way, look="faint") for trip in trips if _ORDER_MS <= trip.begin < sold)


def _heartbeats(race: Race, asks: float, reply: Trip, latest: str) -> Iterator[Message]:
    """Yield the heartbeat that gets the reply and, if S1 waits for it, the one that Mia's question has caused."""
    for trip in race.trips():
        if not isinstance(trip.message, AppendEntries) or trip.way[:2] != ("S1", "S2"):
            continue
        if trip.begin == asks and (latest in ("question", "rule") or asks > reply.end):
            words, brief = ("heartbeat", "") if latest == "question" else ("new heartbeat", "new")
            yield Message(*trip.way, words, "dragged", fate="lost" if trip.is_lost else "", brief=brief)
        elif trip.end == reply.begin:
            yield Message(*trip.way, "old heartbeat" if latest == "heartbeat" else "", spoken="old heartbeat")


def _stale() -> Ending:
    people = Person("Ben", "worried", seat="14"), Person("Mia", "shocked", says="“free”?")
    reason = "S2’s reply arrives after her question, but S2 sent it before the election and the sale."
    return Ending("harm", "STALE READ", people, "Ben had seat 14 before Mia asked, but she hears “free”.", reason)


_STORY = {
    "question": (
        "S1 sends a heartbeat, and answers when S2 replies.",
        "S2’s reply is slow. But “free” is allowed, because it was true when Mia asked.",
    ),
    "heartbeat": (
        "S1 counts the reply to an old heartbeat.",
        "That heartbeat left before Mia asked. It does no harm yet, because seat 14 was still free.",
    ),
    "cut": (
        "S1 is cut off, but the old reply is still on its way.",
        "S1 counts it, and says “free”. That was still true when Mia asked.",
    ),
    "election": (
        "S2 has replaced S1, and S1 does not know.",
        "“Free” is right only by luck: when Mia asked, S2 had not sold anything yet.",
    ),
    "rule": (
        "Mia hears “free”, and that is allowed.",
        "S2 still followed S1 after she asked. So when she asked, there was no newer leader, and no sale.",
    ),
}
"""The headline and the reason of a right answer, by what the picture has added last."""


def _allowed(latest: str) -> Ending:
    ben = [Person("Ben", "happy", seat="14")] if latest == "rule" else []
    return Ending("calm", "NOT STALE", [*ben, Person("Mia", "calm", says="“free”")], *_STORY[latest])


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
