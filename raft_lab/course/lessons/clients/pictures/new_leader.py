"""Lesson 05: a new leader has Ben's order, but does not know yet that it is committed."""

from collections.abc import Iterator

from raft_lab import Shop, check_linearizable, without
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, Race, staged_shop

POSITIONS = range(15, 246, 10)
_DELAY_MS, _END_MS = 50, 400
_FIRST_CHECK_ONLY = without(Shop, "own-term commit before a read")


def scene() -> Scene:
    """Return the scene in which the reader drags Mia's question to the new leader."""
    hasty, careful = ([draw(asks, has_rule) for asks in POSITIONS] for has_rule in (False, True))
    task = "S2 answers when S3 replies “You lead”. *Drag Mia’s question: can you cause a stale read?*"
    second_task = "Now S2 answers only after it has committed its no-op. *Can you still fool it?*"
    lanes = (
        Lane("Mia", is_person=True, height=42, gap=32),
        Lane("S2", "new leader", height=54, gap=70),
        Lane("S3", "follower", height=54, gap=8),
        Lane("S1", "old leader", height=54),
    )
    sides = Side("First check", task, hasty), Side("Both checks", second_task, careful)
    axis, invitation = Axis(-2 * _DELAY_MS, _END_MS), "Add a check"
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
    parts: list[Part] = [
        Bar("S1", sold, LATER, "off", "crashed, and told nobody of the commit"),
        Mark("S1", sold, "sold", face="Ben", seat="14"),
        Bar("S2", sold, 0, "outline", "asks for votes"),
        Bar("S2", 0, applied, "solid", "Its table says “free”", note="the order is not applied", hue=1, has_crown=True),
        Bar("S2", applied, LATER, "solid", "Its table says “sold”", note="the order is applied", hue=1),
        Bar("S3", EARLIER, stored, "outline", "lacks Ben’s order", note="so it cannot store S2’s no-op yet"),
        Bar("S3", stored, LATER, "outline", "has caught up", note="and stores the no-op"),
        Bar("Mia", asks, heard, "outline", "waits"),
        Message("Mia", "S2", asks, asks, "Is seat 14 free?"),
        *_checks(race, asks, stored),
        Message("S2", "Mia", heard, heard, answer, "harmful" if is_stale else "plain"),
    ]
    return Run(asks, "Mia asks", parts, _ending(answer, is_stale, has_waited=heard > asks + 2 * _DELAY_MS))


def _checks(race: Race, asks: float, stored: float) -> Iterator[Message]:
    """Yield the messages of both checks: Mia's round, and the reply that commits the no-op."""
    for trip in race.trips():
        if trip.way[:3] == ("S2", "S3", asks):
            yield Message(*trip.way, "heartbeat")
        elif trip.way[:3] == ("S3", "S2", asks + _DELAY_MS):
            yield Message(*trip.way, "“You lead.”")
        elif trip.way[:3] == ("S3", "S2", stored):
            yield Message(*trip.way, "no-op stored", "bold")


def _ending(answer: str, is_stale: bool, has_waited: bool) -> Ending:
    if is_stale:
        people = Person("Ben", "worried", seat="14"), Person("Mia", "shocked", says=f"{answer}?")
        reason = "S3 confirms that S2 leads. But S2 does not know yet that Ben’s order is committed."
        return Ending("harm", "STALE READ", people, "The real leader calls a sold seat free.", reason)
    people = Person("Ben", "happy", seat="14"), Person("Mia", "calm", says=answer)
    if has_waited:
        reason = "The no-op comes after Ben’s order in the log. So when S2 commits it, S2 also applies his order."
        return Ending("saved", "NOT FOOLED", people, f"S2 waits for its no-op, and Mia hears {answer}.", reason)
    reason = "When S3’s reply arrives, S2 has already committed its no-op, and applied Ben’s order."
    return Ending("calm", "NOT STALE", people, f"Mia hears {answer}.", reason)
