"""Lesson 05: Dan hears nothing, so his app sends his order again."""

from collections.abc import Iterator
from functools import partial

from raft_lab import Shop, without
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene
from raft_lab.course.staging.race import EARLIER, LATER, Race, staged_shop
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply
from raft_lab.sim.shop.orders import owners
from raft_lab.sim.world import World

POSITIONS = range(25, 206, 15)
_DELAY_MS = 40
_ORDER_MS, _ELECTION_MS, _RETRY_MS, _END_MS = 20, 210, 420, 680
_IGNORES_NUMBERS = without(Shop, "session de-duplication")


def scene() -> Scene:
    """Return the scene in which the reader drags the leader's crash along Dan's order."""
    careless, careful = ([draw(crash, has_rule) for crash in POSITIONS] for has_rule in (False, True))
    task = "Dan’s app tries again if it hears nothing. *Drag the crash: can you make him pay twice?*"
    second_task = "Now the servers remember the number of Dan’s order. *Can he still pay twice?*"
    lanes = (
        Lane("Dan", is_person=True, height=48, gap=42),
        Lane("S1", "old leader", height=46, gap=42),
        Lane("S2", "follower", height=54, gap=14),
        Lane("Dan’s bill", "committed", height=52),
    )
    sides = Side("No sessions", task, careless), Side("Sessions", second_task, careful)
    axis = Axis(-30, _END_MS)
    return Scene("Dan gets no reply", lanes, axis, sides, start=-1, invitation="Number the orders", guide_to="S1")


def play(crash: float, has_rule: bool) -> Race:
    """Crash S1 while Dan orders. The simulator delivers a customer's request at once, so the script delays it."""
    cluster = staged_shop(Shop if has_rule else _IGNORES_NUMBERS, _DELAY_MS)
    cluster.run_until(cluster.propose("hello", "S1", client="Dan", seq=0))  # number 0 opens the session
    order = partial(cluster.order, "Dan", seat="any", client="Dan", seq=1)
    race = Race(cluster)
    if crash > _ORDER_MS + _DELAY_MS:
        race.perform((_ORDER_MS + _DELAY_MS, lambda: order(server="S1")))
    race.perform((crash, lambda: cluster.crash("S1")), (_ELECTION_MS, lambda: cluster.timeout("S2")))
    if not cluster.world.customers.tickets("Dan"):
        race.perform((_RETRY_MS + _DELAY_MS, lambda: order(server="S2")))
    race.run_to(_END_MS)
    return race


def draw(crash: float, has_rule: bool) -> Run:
    """Return what the picture shows if S1 crashes at this time."""
    race = play(crash, has_rule)
    [ticket] = race.cluster.world.customers.tickets("Dan")
    told, seats = race.when_answered("Dan"), _seats_sold(race.cluster.world)
    arrives = _ORDER_MS + _DELAY_MS
    has_arrived, has_retried = arrives < crash, told > crash
    order = "order no. 1" if has_rule else "order"
    parts: list[Part] = [
        Bar("S1", EARLIER, crash, "solid", "leads", hue=0, has_crown=True),
        Bar("S1", crash, LATER, "off", "crashed"),
        Bar("S2", race.when_elected("S2"), LATER, "solid", "leads", note="commits its log", hue=1, has_crown=True),
        Bar("Dan", _ORDER_MS, told + _DELAY_MS, "outline", "waits, and hears nothing" if has_retried else "waits"),
        Message("Dan", "S1", _ORDER_MS, arrives, order, fate="" if has_arrived else "lost"),
        *_first_copy(race, order),
        *_bill(race, has_rule),
        Message("S2" if has_retried else "S1", "Dan", told, told + _DELAY_MS, "ticket"),
        Mark("Dan", told + _DELAY_MS, seat=ticket.seat),
    ]
    if has_retried:
        note = "a repeat" if has_rule and has_arrived else "in its log"
        parts += [
            Message("Dan", "S2", _RETRY_MS, _RETRY_MS + _DELAY_MS, f"{order}, again", "bold"),
            Mark("S2", _RETRY_MS + _DELAY_MS, order, note=note, face="Dan"),
        ]
    return Run(crash, "S1 crashes", parts, _ending(ticket.seat, seats, has_arrived, has_retried))


def _seats_sold(world: World) -> list[str]:
    """Return the seats that any server has sold. A server applies only committed orders."""
    return sorted({seat for state in world.servers.values() for seat in owners(state.machine.data)})


def _first_copy(race: Race, order: str) -> Iterator[Part]:
    for trip in race.trips(since=_ORDER_MS + _DELAY_MS):
        if isinstance(trip.message, AppendEntries) and trip.way[:2] == ("S1", "S2") and trip.message.entries:
            yield Message(*trip.way, "copy")
            yield Mark("S2", trip.end, order, note="in its log", face="Dan")
        elif isinstance(trip.message, AppendEntriesReply) and trip.way[:2] == ("S2", "S1"):
            yield Message(*trip.way, "stored", fate="lost" if trip.is_lost else "")


def _bill(race: Race, has_rule: bool) -> Iterator[Bar]:
    """Yield what Dan has to pay, which changes only when a server applies an order."""
    seats = _seats_sold(race.cluster.world)
    first = race.when(_seats_sold)
    second = race.when(lambda world: len(_seats_sold(world)) > 1)
    note = f"no. 1 got seat {seats[0]}" if has_rule else f"seat {seats[0]}"
    yield Bar("Dan’s bill", EARLIER, first, "outline", "nothing yet")
    yield Bar("Dan’s bill", first, second, "solid", "1 seat", note=note)
    if len(seats) > 1:
        yield Bar("Dan’s bill", second, LATER, "harmful", "2 seats", note=" and ".join(seats))


def _ending(ticket: str, seats: list[str], has_arrived: bool, has_retried: bool) -> Ending:
    if len(seats) > 1:
        headline = f"Dan has one ticket, but he has paid for seats {' and '.join(seats)}."
        reason = "S1 copied the order, but never answered. S2 commits it, and takes the retry for a second order."
        return Ending("harm", "PAID TWICE", [Person("Dan", "shocked", seat=ticket)], headline, reason)
    dan = [Person("Dan", "happy", seat=ticket)]
    if not has_retried:
        reason = "His app has an answer, so it does not try again."
        return Ending("calm", "PAID ONCE", dan, "Dan’s ticket leaves before the crash.", reason)
    if not has_arrived:
        reason = "S1 crashed before the order arrived. Dan hears only silence, so he cannot know that."
        return Ending("calm", "PAID ONCE", dan, "The first order is lost, so Dan needs the retry.", reason)
    reason = "The order is in the log twice. But every server stores Dan’s latest number and its reply."
    return Ending("saved", "PAID ONCE", dan, "S2 knows order no. 1, and only repeats its answer.", reason)
