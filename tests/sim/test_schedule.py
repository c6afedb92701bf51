"""When messages and timers are due, in which order they happen, and the random numbers behind that."""

import random
from collections import Counter
from dataclasses import replace

import pytest

from raft_lab import Cluster, RequestVote, Server, Timing
from raft_lab.raft.state import ClientRequest
from raft_lab.sim import flights
from raft_lab.sim.actions import Deliver, Drop, Duplicate, Propose, Timeout
from raft_lab.sim.choices import Choices
from raft_lab.sim.flights import Backlog, Flight
from raft_lab.sim.regions import REGIONS, one_way_us
from raft_lab.sim.schedule import Draws, Schedule, draw


def exact(servers=2, **more) -> Cluster:
    """Return a cluster in which messages take 10 ms, and election timers 100 ms."""
    return Cluster(servers, timing=Timing(latency_ms=(10, 10), election_timeout_ms=(100, 100), **more))


def due_ms(cluster: Cluster) -> list[float]:
    return [flight.due_us / 1000 for flight in cluster.schedule.flights]


# --- Random numbers -------------------------------------------------------------------------------------


def test_the_draws_for_a_purpose_are_numbered_from_zero():
    draws = Draws(7)
    assert [draws.draw(purpose) for purpose in "aba"] == [draw(7, "a", 0), draw(7, "b", 0), draw(7, "a", 1)]
    assert Draws(7, draws.drawn).draw("a") == draw(7, "a", 2)


def test_a_range_includes_both_of_its_ends():
    draws, choices = Draws(1), Choices("task", 1)
    assert {draws.between("x", 3, 5) for _ in range(50)} == {3, 4, 5}
    assert {choices.between(3, 5) for _ in range(50)} == {3, 4, 5}
    assert {choices.one_of("abc") for _ in range(50)} == set("abc")
    assert {choices.up_to_digits(1) for _ in range(100)} == set(range(1, 10))


def test_something_happens_as_often_as_its_probability_says():
    draws, choices = Draws(1), Choices(1)
    assert 200 < sum(draws.happens("x", 0.25) for _ in range(1000)) < 300
    assert 200 < sum(choices.happens(0.25) for _ in range(1000)) < 300
    assert not draws.happens("never", 0)
    assert "never" not in draws.drawn


def test_short_numbers_are_as_likely_as_long_ones_and_a_key_decides_the_order():
    choices = Choices(1)
    lengths = Counter(len(str(choices.up_to_digits(3))) for _ in range(600))
    assert sorted(lengths) == [1, 2, 3]
    assert all(150 < count < 260 for count in lengths.values())
    one, again, other = (Choices(key).shuffled(range(20)) for key in "aab")
    assert one == again != other
    assert sorted(one) == list(range(20))


@pytest.mark.parametrize("setting", ["loss", "duplication"])
def test_loss_and_duplication_each_work_without_the_other(setting):
    cluster = exact(**{setting: 0.999})
    cluster.timeout("S1")
    [request] = cluster.messages
    if setting == "loss":
        assert cluster.step().action == Drop(request)
    else:  # the new copy is not duplicated again
        assert [cluster.step().action for _ in range(3)] == [Duplicate(request), Deliver(request), Deliver(request)]


def test_a_copy_that_a_user_makes_is_not_lost():
    cluster = exact(loss=0.999)
    cluster.timeout("S1")
    assert [flight.lost for flight in cluster.duplicate("S1", "S2").schedule.flights] == [True, False]


def test_the_usual_timing():
    assert Timing() == Timing(
        election_timeout_ms=(150, 300), heartbeat_ms=50, latency_ms=(5, 15), disk_ms=(1, 5), loss=0, duplication=0
    )


def test_a_server_without_a_region_has_the_usual_latency():
    schedule = Cluster(3, timing=Timing(regions={"S1": "Tokyo", "S2": "Sydney"})).schedule
    assert [schedule.latency_us(*link) for link in (("S2", "S1"), ("S1", "S3"), ("S3", "S1"))] == [52_500, None, None]


def test_the_round_trips_between_regions_stay_those_with_which_runs_were_saved():
    """They are Azure's medians; see `sim/regions.py`."""
    assert {a: [one_way_us(a, b) / 500 for b in REGIONS] for a in REGIONS} == {
        "Frankfurt": [1, 17, 265, 235, 95],
        "London": [17, 1, 260, 229, 79],
        "Sydney": [265, 260, 1, 105, 203],
        "Tokyo": [235, 229, 105, 1, 171],
        "Virginia": [95, 79, 203, 171, 1],
    }


# --- What is due next -----------------------------------------------------------------------------------


def test_messages_are_numbered_from_one_and_a_world_can_begin_with_some():
    cluster = exact(3)
    cluster.timeout("S1")
    cluster.duplicate("S1", "S2")
    schedule = Schedule.begin(cluster.world, 0, cluster.schedule.timing, now_us=5)
    assert [(f.serial, f.message.dst, f.sent_us, f.due_us) for f in schedule.flights] == [
        (1, "S2", 5, 10_005),
        (2, "S2", 5, 10_005),
        (3, "S3", 5, 10_005),
    ]
    assert {(timer.from_us, timer.due_us) for timer in schedule.timers.values()} == {(5, 100_005)}
    assert (Cluster.at(cluster.world).time_ms, Cluster.at(cluster.world).seed) == (0, 0)


def test_at_the_same_time_messages_come_before_timers_and_older_ones_first():
    cluster = exact(["S1", "S3", "S2"])
    assert cluster.next_due() == (100_000, Timeout("S1"))
    cluster.wait(90)
    cluster.timeout("S1")
    assert [cluster.step().action.actor for _ in range(2)] == ["S2", "S3"]
    assert (cluster.time_ms, cluster["S3"].voted_for) == (100, "S1")


def test_nothing_is_due_at_a_paused_server_and_it_happens_late_when_it_wakes():
    cluster = exact()
    cluster.timeout("S1")
    cluster.pause("S2")
    assert cluster.step().action == Timeout("S1")
    cluster.pause("S1")
    assert cluster.next_due() is None
    cluster.wake("S2")
    assert cluster.next_due() == (10_000, Deliver(RequestVote("S1", "S2", 1, 0, 0)))
    assert cluster.step().time_ms == 100


@pytest.mark.parametrize(("stall_ms", "delayed", "released"), [(4, 13, 10), (50, 53, 50)])
def test_a_delay_or_a_release_counts_from_now_if_the_message_is_overdue(stall_ms, delayed, released):
    cluster = exact(3)
    cluster.timeout("S1")
    cluster.hold("S1", "S3")
    cluster.stall(stall_ms)
    cluster.delay("S1", "S2", ms=3)
    cluster.release("S1", "S3")
    assert due_ms(cluster) == [delayed, released]


def test_of_several_copies_the_one_that_is_due_first_is_meant():
    cluster = exact()
    cluster.timeout("S1")
    first = cluster.messages[0]
    cluster.duplicate(first)
    cluster.timeout("S1")
    cluster.delay(first)
    assert due_ms(cluster) == [30, 10, 10]
    cluster.hold(cluster.messages[2])
    cluster.hold(first)
    cluster.hold(first)
    cluster.release(first)
    assert [flight.held for flight in cluster.schedule.flights] == [True, False, True]
    cluster.drop(first)
    assert [flight.serial for flight in cluster.schedule.flights] == [1, 3]


def test_a_release_is_for_the_held_copy_and_not_for_one_that_is_due_earlier():
    cluster = exact()
    cluster.timeout("S1")
    cluster.hold("S1", "S2")
    cluster.duplicate("S1", "S2")
    cluster.release("S1", "S2")
    assert [flight.held for flight in cluster.schedule.flights] == [False, False]


def test_releasing_a_message_that_is_not_held_changes_nothing():
    cluster = exact()
    before = cluster.timeout("S1").schedule
    assert cluster.release("S1", "S2").schedule == before


def test_a_timer_that_runs_out_begins_again_only_on_its_own_server():
    class Idle(Server):
        def on_election_timeout(self):
            pass

    cluster = Cluster(3, server=Idle)
    cluster.wait(1)
    cluster.timeout("S2")
    assert [timer.from_us for timer in cluster.schedule.timers.values()] == [0, 1000, 0]


def test_an_action_without_a_time_happens_at_time_zero():
    world = Timeout("S1").perform(Cluster(1).world).world
    for done in (Propose("S1", "a").perform(world), world.let("S1", ClientRequest("a"))):
        assert done.world.servers["S1"].log.entry(2).value.time_us == 0


def test_a_heartbeat_that_changes_no_state_still_resets_the_timer():
    cluster = exact()
    cluster.elect("S1")
    for _ in range(2):
        cluster.run(60)
    cluster.heartbeat("S1")
    before = cluster["S2"]
    cluster.deliver("S1", "S2")
    assert (cluster["S2"], cluster.schedule.timers["S2", "election"].from_us) == (before, 120_000)


def test_a_latency_replaces_only_that_of_its_own_links_and_is_at_least_a_microsecond():
    cluster = Cluster(3)
    cluster.set_latency("S1", "S2", 5)
    cluster.set_latency("S1", "S3", 0.0001, one_way=True)
    cluster.set_latency("S2", "S1", None, one_way=True)
    assert cluster.schedule.latencies == {("S1", "S2"): 5000, ("S1", "S3"): 1}


# --- Many messages --------------------------------------------------------------------------------------

LINKS = [("S1", "S2"), ("S2", "S1"), ("S1", "S3"), ("S3", "S2")]
MANY = tuple(Flight(n, RequestVote(*LINKS[n % 4], n, 0, 0), 0, 0) for n in range(52))


def test_flights_become_a_backlog_when_there_are_more_than_32_and_two_for_each_link():
    assert [type(flights.with_sent(MANY[:49], MANY[49:end], 3)) for end in (50, 51)] == [tuple, Backlog]
    assert flights.with_sent(MANY, (), 3) is MANY


def test_a_backlog_behaves_like_the_tuple_of_its_flights():
    backlog = flights.with_sent(flights.with_sent((), MANY[:40], 1), MANY[40:45], 1)
    backlog = flights.with_sent(backlog, MANY[45:], 1)
    assert type(backlog) is Backlog
    assert (tuple(backlog), list(reversed(backlog)), backlog[7], len(backlog)) == (MANY, list(MANY[::-1]), MANY[7], 52)
    assert (hash(backlog), repr(backlog)) == (hash(MANY), repr(MANY))
    assert backlog == MANY
    assert backlog not in (MANY[:-1], (*MANY, MANY[0]), list(MANY))
    assert [item for _, item in backlog._parts().items] == list(MANY)

    held = replace(MANY[5], held=True)
    for kind in (MANY, backlog):
        assert tuple(flights.on_link(kind, "S1", "S2")) == MANY[::4]
        assert tuple(flights.on_link(kind, "S2", "S3")) == ()
        assert tuple(flights.on_open_links(kind, lambda src, _: src == "S1")) == MANY[::2]
        assert flights.with_replaced(kind, MANY[5], held) == (*MANY[:5], held, *MANY[6:])
        assert flights.with_replaced(kind, MANY[5], None) == (*MANY[:5], *MANY[6:])


def test_a_long_backlog_keeps_each_link_in_the_order_of_arrival():
    chance = random.Random(1)
    plain = [Flight(n, RequestVote(*LINKS[n % 2], n, 0, 0), 0, due_us=chance.randrange(300)) for n in range(600)]
    backlog = flights.with_sent((), plain, 1)
    while plain:
        by_arrival = sorted(plain, key=lambda flight: (flight.held, flight.due_us, flight.serial))
        to_s2 = [flight for flight in by_arrival if flight.message.dst == "S2"]
        assert list(backlog) == plain
        assert list(flights.on_link(backlog, "S1", "S2")) == to_s2
        assert flights.count_on_link(backlog, "S1", "S2") == len(to_s2)
        assert flights.first_to_arrive(backlog, paused=()) is by_arrival[0]
        assert flights.first_to_arrive(backlog, paused={"S1"}) is next(iter(to_s2), None)
        old = chance.choice(plain)
        new = chance.choice([None, None, None, replace(old, held=not old.held)])
        backlog = flights.with_replaced(backlog, old, new)
        plain = [new if flight is old else flight for flight in plain if new or flight is not old]


def test_a_backlog_becomes_a_tuple_again_below_32_flights():
    backlog, kinds = flights.with_sent((), MANY[:35], 1), []
    for flight in MANY[:4]:
        backlog = flights.with_replaced(backlog, flight, None)
        kinds.append(type(backlog))
    assert (kinds, backlog) == ([Backlog, Backlog, Backlog, tuple], MANY[4:35])
