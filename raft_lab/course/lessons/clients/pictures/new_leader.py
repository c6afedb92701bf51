"""Lesson 05: a new leader has Ben's order, but does not know yet that it is committed."""

from collections.abc import Iterator

from raft_lab import Shop, check_linearizable, without
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, Race, staged_shop
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.view.lab.encoding.slips import encode_entry

POSITIONS = range(15, 226, 10)
_DELAY_MS, _END_MS = 50, 400
_QUESTION, _CONFIRMATION = "Is seat 14 free?", "“You lead.”"
_FIRST_CHECK_ONLY = without(Shop, "own-term commit before a read")


def scene() -> Scene:
    """Return the scene in which the reader drags Mia's question to the new leader."""
    hasty, careful = ([draw(asks, has_rule) for asks in POSITIONS] for has_rule in (False, True))
    task = "S2 answers when S3 replies “You lead”. *Drag Mia’s question: can you cause a stale read?*"
    second_task = "Now S2 answers only after it has committed its no-op. *Can you still fool it?*"
    lanes = (
        Lane("Mia", is_person=True, height=38, gap=28),
        Lane("S2", "new leader", height=54, gap=80),
        Lane("S3", "follower", height=54, gap=6),
        Lane("S1", "old leader", height=46),
    )
    sides = Side("First check", task, hasty), Side("Both checks", second_task, careful)
    axis, invitation = Axis(-_DELAY_MS, _END_MS), "Add a check"
    return Scene(
        "Is the real leader always right?", lanes, axis, sides, start=-1, invitation=invitation, guide_to="Mia"
    )


def play(asks: float, has_rule: bool) -> Race:
    """Crash S1 as soon as Ben has his ticket, elect S2, and let Mia ask it. Time 0 is S2's election."""
    cluster = staged_shop(Shop if has_rule else _FIRST_CHECK_ONLY, _DELAY_MS)
    cluster.cut("S1", "S3")
    cluster.run_until(cluster.order("Ben", seat=14))
    cluster.crash("S1")
    for message in cluster.messages:
        cluster.drop(message)
    cluster.timeout("S2")
    cluster.run_until(lambda: cluster["S2"].is_leader)
    race = Race(cluster)
    race.perform((asks, lambda: cluster.ask("Mia", seat=14, server="S2")))
    race.run_to(_END_MS)
    return race


def draw(asks: float, has_rule: bool) -> Run:
    """Return what the picture shows if Mia asks at this time."""
    race = play(asks, has_rule)
    sold, heard, answer = race.when_answered("Ben"), race.when_answered("Mia"), f"“{race.answer_to('Mia')}”"
    stored = race.when(lambda world: world.servers["S3"].log.last_term == 2)
    applied = race.when(lambda world: world.servers["S2"].machine.data)
    is_stale = not check_linearizable(race.cluster)
    both = [encode_entry(race.cluster["S2"].log.entry(index), race.cluster.world.behaviour) for index in (2, 3)]
    parts: list[Part] = [
        Bar("S1", sold, LATER, "off", "crashed, and told nobody of the commit"),
        Mark("S1", sold, "sold", face="Ben", seat="14"),
        Bar("S2", 0, applied, "solid", "table: “free”", hue=1, has_crown=True, entries=both),
        Bar("S2", applied, LATER, "solid", "table: “sold”", hue=1, entries=both, is_committed=True),
        Bar("S3", EARLIER, stored, "outline", "lacks Ben’s order", note="so it refuses the no-op"),
        Bar("S3", stored, LATER, "outline", "stored", entries=both),
        Bar("Mia", asks, heard, "outline", "waits"),
        Message("Mia", "S2", asks, asks, _QUESTION if applied < asks else "", "dragged", spoken=_QUESTION),
        *_messages(race, asks, is_round_alone=applied < asks),
        Message("S2", "Mia", heard, heard, answer, "harmful" if is_stale else "dragged"),
    ]
    return Run(asks, "Mia asks", parts, _ending(answer, is_stale, has_waited=heard > asks + 2 * _DELAY_MS))


def _messages(race: Race, asks: float, is_round_alone: bool) -> Iterator[Message]:
    """Yield Mia's round, and the two tries that it takes to get the no-op into S3's log.

    The round has words only where no other arrow could claim them. The picture opens there.
    """
    for trip in race.trips():
        message = trip.message
        if trip.way[:3] == ("S2", "S3", asks):
            yield Message(*trip.way, look="dragged", spoken="heartbeat")
        elif trip.way[:3] == ("S3", "S2", asks + _DELAY_MS):
            yield Message(*trip.way, _CONFIRMATION if is_round_alone else "", "dragged", spoken=_CONFIRMATION)
        elif isinstance(message, AppendEntries) and message.dst == "S3" and message.entries:
            entries = [encode_entry(entry, race.cluster.world.behaviour) for entry in message.entries]
            yield Message(*trip.way, entries=entries)
        elif isinstance(message, AppendEntriesReply):
            yield Message(*trip.way, look="plain" if message.success else "faint")


def _ending(answer: str, is_stale: bool, has_waited: bool) -> Ending:
    if is_stale:
        people = Person("Ben", "worried", seat="14"), Person("Mia", "shocked", says=f"{answer}?")
        reason = "S3 confirms that S2 leads. But S2 does not know yet that Ben’s order is committed."
        return Ending("harm", "STALE READ", people, "The real leader calls a sold seat free.", reason)
    people = Person("Ben", "happy", seat="14"), Person("Mia", "calm", says=answer)
    if has_waited:
        reason = "The no-op comes after Ben’s order in the log. So when S2 commits it, S2 also applies his order."
        return Ending("saved", "NOT FOOLED", people, f"S2 waits for its no-op, and Mia hears {answer}.", reason)
    reason = "The no-op reached S3’s log on the second try. So S2 has committed it, and applied Ben’s order."
    return Ending("calm", "NOT STALE", people, f"Mia hears {answer}.", reason)
