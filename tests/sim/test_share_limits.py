"""Each limit of a share line allows a run that just reaches it, and refuses one that exceeds it."""

import json
from dataclasses import replace

import pytest

from raft_lab import Cluster, Paxos, RequestVote, Server, Timing, TraceError
from raft_lab.base.files import Unreadable
from raft_lab.base.values import NEVER, FrozenMap, extend
from raft_lab.raft import Machine
from raft_lab.sim import scenarios
from raft_lab.sim.saved import final_state, links, prepared_start, share
from raft_lab.sim.saved.limits import OF_LINES, OF_LINKS, Limits
from raft_lab.sim.saved.values import encode

HOUR_US = 3600 * 1000 * 1000
SMALL = Limits(
    max_chars=100,
    max_action_chars=20,
    max_steps=5,
    max_start_bytes=10_000,
    max_count=9,
    max_messages=3,
    max_hours=1,
    allows_other_classes=False,
)

JUST_ALLOWED_AND_TOO_MUCH = {
    "characters": ("3" + ";" * 88, "3" + ";" * 89, "longer than 100 characters"),
    "characters of an action": ("3;propose:S1:123456789", "3;propose:S1:1234567890", "longer than 20 characters"),
    "steps": ("1;step:2;step:3", "1;step:3;step:3", "more than 5 steps"),
    "messages after an action": ("4;timeout:S1", "5;timeout:S1", "more than 3 messages"),
    "messages after a timer": ("4;step:1", "5;step:1", "its action 1, step:1: it has more than 3 messages"),
    "the clock": (f"3;stall:{HOUR_US}", f"3;stall:{HOUR_US + 1}", "lasts more than 1 hours"),
    "a heartbeat": (f"3;heartbeat_us={HOUR_US}", f"3;heartbeat_us={HOUR_US + 1}", "longer than 1 hours"),
    **{
        name: (f"3;rules=slow+disk;{name}=1-{HOUR_US}", f"3;{name}=1-{HOUR_US + 1}", "longer than 1 hours")
        for name in ("election_timeout_us", "latency_us", "disk_us", "answer_us")
    },
    "a slow clock": ("3;speeds=S1:2,S2:0.001", "3;speeds=S1:2,S2:0.0009", "a speed below 0.001"),
    "a term": ("3;logs=S1:9.x", "3;logs=S1:10.x", "too large a number"),
    "a command in a log": (f"3;logs=S1:1.{'x' * 20}", f"3;logs=S1:1.{'x' * 21}", "a text of more than 20"),
    "a class": ("3;server=Shop-elect-2-commit-2", "3;server=Mine-elect-2-commit-2", "never contains code"),
}


@pytest.mark.parametrize(
    ("allowed", "too_much", "why"), JUST_ALLOWED_AND_TOO_MUCH.values(), ids=JUST_ALLOWED_AND_TOO_MUCH
)
def test_a_line_may_reach_a_limit_but_not_exceed_it(allowed, too_much, why):
    Cluster.from_share(f"raft-lab:1;{allowed}", limits=SMALL)
    with pytest.raises(TraceError, match=why):
        Cluster.from_share(f"raft-lab:1;{too_much}", limits=SMALL)


def test_in_python_a_clock_may_be_as_slow_as_it_likes():
    assert Cluster.from_share("raft-lab:1;3;speeds=S1:0.0001").schedule.timing.speeds == {"S1": 0.0001}


def test_the_limits_stay_so_that_shared_runs_keep_opening():
    unlimited = float("inf")
    assert Limits(16_000, 4_000, 10_000, 200_000, 10_000, 700, 24, False) == OF_LINKS
    assert Limits(10**7, 10**7, 10**6, 5 * 10**7, unlimited, 10**6, unlimited, True) == OF_LINES
    assert share.OF_WAYS.max_steps == 100_000


@pytest.mark.parametrize(
    ("allowed", "too_much"),
    [
        *(({name: 9}, {name: 10}) for name in ("next_index", "term", "leader_commit", "last_applied", "round")),
        ({"term": [[-9]]}, {"term": [[-10]]}),
        ({"due_us": 2 * HOUR_US}, {"due_us": 2 * HOUR_US + 1}),
        ({"sent_at": int(NEVER)}, {"sent_at": NEVER + 1}),
        ({"sent_at": -2 * HOUR_US}, {"sent_at": NEVER - 1}),
        ({"acked_at": int(NEVER)}, {"due_us": int(NEVER)}),
        ({"serial": 10**30}, {"log": {"term": 10}}),
        *(({name: {"index": 10}}, {name: {"index": "x" * 21}}) for name in ("data", "op", "reply")),
    ],
    ids=str,
)
def test_in_a_first_state_only_counts_and_times_have_a_limit(allowed, too_much):
    SMALL.check_start(allowed)
    with pytest.raises(Unreadable, match="its first state has"):
        SMALL.check_start(too_much)


def test_a_line_is_written_if_it_just_fits(monkeypatch):
    cluster = Cluster(1)
    cluster.step(5)
    line = cluster.share()
    monkeypatch.setattr(share, "OF_LINES", replace(OF_LINES, max_chars=len(line), max_steps=5))
    assert Cluster.from_share(cluster.share()).now.id == 5
    monkeypatch.setattr(share, "OF_LINES", replace(OF_LINES, max_chars=len(line) - 1))
    with pytest.raises(TraceError, match="too long for a share string"):
        cluster.share()
    with pytest.raises(TraceError, match=f"longer than {len(line) - 1} characters"):
        Cluster.from_share(line)


@pytest.mark.parametrize("limit", ["max_chars", "max_action_chars", "max_steps", "max_messages"])
def test_a_link_is_written_if_it_just_fits(limit, monkeypatch):
    cluster = Cluster(3)
    cluster.step()
    cluster.propose("x" * 30, "S1")
    text = links.write(cluster.now)
    size = {"max_chars": len(text), "max_action_chars": 41, "max_steps": 1, "max_messages": 2}[limit]
    monkeypatch.setattr(links, "OF_LINKS", replace(OF_LINKS, **{limit: size}))
    assert links.write(cluster.now) == text
    monkeypatch.setattr(links, "OF_LINKS", replace(OF_LINKS, **{limit: size - 1}))
    with pytest.raises(TraceError, match=r"too long for a link|more than 1 messages"):
        links.write(cluster.now)


@pytest.mark.parametrize(
    ("settings", "why"),
    [({"timing": Timing(heartbeat_ms=25 * 3600 * 1000)}, "24 hours"), ({"logs": {"S1": [(10_001, "a")]}}, "too large")],
)
def test_a_cluster_that_starts_too_large_has_no_link(settings, why):
    assert why in links.why_no_link(Cluster(1, **settings).now)


# --- A prepared first state -------------------------------------------------------------------------


def unpacked(
    cluster: Cluster, limits: Limits = OF_LINKS, server: type[Server] = Server
) -> prepared_start.PreparedStart:
    word = prepared_start.pack(cluster.world, cluster.schedule)
    return prepared_start.unpack(word, server, cluster.seed, cluster.schedule.timing, limits)


def test_a_first_state_may_have_exactly_the_allowed_bytes():
    cluster = Cluster(1)
    size = len(json.dumps([encode(cluster.world)], separators=(",", ":")))  # the schedule follows from the seed
    enough, too_few = (replace(OF_LINKS, max_start_bytes=limit) for limit in (size, size - 1))

    prepared_start.check_size(cluster.world, cluster.schedule, enough)
    assert unpacked(cluster, enough) == (cluster.world, cluster.schedule)
    with pytest.raises(Unreadable, match=f"more than {size - 1} bytes"):
        prepared_start.check_size(cluster.world, cluster.schedule, too_few)
    with pytest.raises(Unreadable, match=f"more than {size - 1} bytes"):
        unpacked(cluster, too_few)


def test_a_first_state_keeps_its_schedule_and_the_order_of_its_servers_and_messages():
    cluster = Cluster(["c", "b", "a"], seed=5, timing=Timing(heartbeat_ms=7))
    cluster.run(1)
    cluster.timeout("c")
    cluster.timeout("a")
    cluster.drop("a", "b")
    cluster.duplicate("a", "c")
    world, schedule = unpacked(cluster, replace(OF_LINKS, max_messages=4))
    assert (world, schedule) == (cluster.world, cluster.schedule)
    assert (list(world.servers), [m.src for m in world.network]) == (["c", "b", "a"], ["c", "c", "a"])
    with pytest.raises(Unreadable, match="more than 3 messages"):
        unpacked(cluster, replace(OF_LINKS, max_messages=3))


def test_the_line_decides_the_seed_and_the_timing_of_a_first_state():
    step = Cluster(1).run(1)
    _, schedule = prepared_start.unpack(
        prepared_start.pack(step.world, step.schedule), Server, 9, Timing(loss=0.5), OF_LINKS
    )
    assert (schedule.seed, schedule.timing.loss, schedule.now_us) == (9, 0.5, 1000)


def test_a_line_raises_the_limit_of_steps_to_its_own_length(monkeypatch):
    monkeypatch.setattr(Cluster, "_step_limit", 2)  # the usual one is too high for a test
    assert Cluster.from_share("raft-lab:1;1;timeout:S1;step:3").step_limit == 4
    assert Cluster.from_share("raft-lab:1;1;step:1").step_limit == 2


def test_a_word_that_has_lost_its_end_or_has_other_characters_is_damaged():
    cluster = Cluster(2)
    word = prepared_start.pack(cluster.world, cluster.schedule)
    for lost in range(1, 6):
        with pytest.raises(Unreadable, match="damaged"):
            prepared_start.unpack(word[:-lost], Server, 0, Timing(), OF_LINKS)
    with pytest.raises(Unreadable, match="damaged"):
        prepared_start.unpack(f"{word[:5]}!!!!{word[5:]}", Server, 0, Timing(), OF_LINKS)


TWO = Cluster(2).world
CONTRADICTIONS = {
    "paused": {"paused": frozenset({"S9"})},
    "a cut from": {"cuts": frozenset({("S9", "S1")})},
    "a cut to": {"cuts": frozenset({("S1", "S9")})},
    "a sender": {"network": FrozenMap({RequestVote("S9", "S1", 1, 0, 0): 1})},
    "an earlier name": {"servers": TWO.servers.with_item("S2", TWO.servers["S1"])},
    "a later name": {"servers": TWO.servers.with_item("S1", TWO.servers["S2"])},
    "no copies": {"network": FrozenMap({RequestVote("S2", "S1", 1, 0, 0): 0, RequestVote("S2", "S1", 2, 0, 0): 1})},
}


@pytest.mark.parametrize("change", CONTRADICTIONS.values(), ids=CONTRADICTIONS)
def test_a_world_that_contradicts_itself_is_refused(change):
    with pytest.raises(Unreadable, match=r"a server that it does not have|messages in flight"):
        unpacked(Cluster.at(replace(TWO, **change)))


def test_the_schedule_must_have_the_messages_of_the_world():
    with pytest.raises(Unreadable, match="two different lists of messages"):
        unpacked(Cluster.resume(TWO, Cluster(2).timeout("S1").schedule))


def test_the_class_must_fit_the_first_state():
    with pytest.raises(Unreadable, match="has a snapshot"):
        unpacked(scenarios.snapshot_of_the_talk(), server=Paxos)


# --- The hash of a long run -----------------------------------------------------------------------------


@pytest.mark.parametrize(("count", "hashed"), [(64, 64), (65, 1)])
def test_only_the_last_of_many_state_machines_is_hashed(count, hashed):
    last = Machine("the last one")
    machines = extend(None, [*[Machine()] * (count - 1), last])
    world = replace(TWO, ghosts=replace(TWO.ghosts, machines=machines))
    short = final_state.to_hash(world)
    assert (short.ghosts.machines.length, short.ghosts.machines.item) == (hashed, last)
    assert list(final_state.hashed_forms(world)) == ([world] if hashed == count else [short, world])
