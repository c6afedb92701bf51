"""Slow links and clusters across regions."""

import json

import pytest

from raft_lab import Cluster, Timing
from raft_lab.sim import scenarios
from sim.told import opens

WORLD = {"S1": "Frankfurt", "S2": "Frankfurt", "S3": "Tokyo"}


def takes_ms(cluster, src, dst):
    """How long the latest message from `src` to `dst` travels."""
    flights = [f for f in cluster.schedule.flights if (f.message.src, f.message.dst) == (src, dst)]
    return (flights[-1].due_us - flights[-1].sent_us) / 1000


def test_a_slow_link_is_slow_both_ways_until_it_has_its_usual_latency_again():
    cluster = Cluster(3, seed=1)
    cluster.set_latency("S1", "S2", ms=100)
    cluster.timeout("S1")
    cluster.timeout("S2")
    assert takes_ms(cluster, "S1", "S2") == takes_ms(cluster, "S2", "S1") == 100
    cluster.set_latency("S1", "S2", ms=None)
    cluster.timeout("S1")
    assert 5 <= takes_ms(cluster, "S1", "S2") <= 15


def test_one_direction_can_be_slow_alone():
    cluster = Cluster(3, seed=1)
    cluster.set_latency("S1", "S2", 100, one_way=True)
    cluster.timeout("S1")
    cluster.timeout("S2")
    assert takes_ms(cluster, "S1", "S2") == 100
    assert takes_ms(cluster, "S2", "S1") <= 15


def test_messages_in_flight_keep_their_time():
    cluster = Cluster(3, seed=1)
    cluster.timeout("S1")
    flights = cluster.schedule.flights
    cluster.set_latency("S1", "S2", ms=100)
    assert cluster.schedule.flights == flights


def test_a_slow_link_leaves_the_times_of_all_others_as_they_were():
    usual, slow = Cluster(3, seed=1), Cluster(3, seed=1)
    slow.set_latency("S1", "S2", ms=100)
    for cluster in (usual, slow):
        cluster.timeout("S1")
        cluster.timeout("S3")
    for link in (("S1", "S3"), ("S3", "S1"), ("S3", "S2")):
        assert takes_ms(usual, *link) == takes_ms(slow, *link)


def test_going_back_takes_a_latency_back():
    cluster = Cluster(3, seed=1)
    cluster.set_latency("S1", "S2", ms=100)
    cluster.back()
    cluster.timeout("S1")
    assert takes_ms(cluster, "S1", "S2") <= 15


def test_between_regions_a_message_takes_half_of_the_round_trip():
    cluster = Cluster(3, timing=Timing(regions=WORLD))
    cluster.timeout("S1")
    assert takes_ms(cluster, "S1", "S2") == 0.5
    assert takes_ms(cluster, "S1", "S3") == 117.5
    frankfurt = opens("in_region_together", names="S1 and S2", region="Frankfurt")
    assert str(cluster.tape.start.sentence).endswith(f"{frankfurt} {opens('in_region', names='S3', region='Tokyo')}")


def test_the_usual_latency_of_a_far_server_is_that_of_its_region():
    cluster = Cluster(3, timing=Timing(regions=WORLD))
    cluster.set_latency("S1", "S3", ms=500)
    cluster.set_latency("S1", "S3", ms=None)
    cluster.timeout("S1")
    assert takes_ms(cluster, "S1", "S3") == 117.5


def test_a_far_leader_makes_every_commit_wait_for_a_far_round_trip():
    steps = scenarios.far_leader().history
    asked = [s.schedule.now_us for s in steps if s.action and s.action.verb == "propose"]
    done = [next(s.schedule.now_us for s in steps if s.world.ghosts.committed.last_index >= n) for n in (2, 4)]
    assert [(end - begin) / 1000 for begin, end in zip(asked, done, strict=True)] == [260, 17]


def test_latencies_survive_files_and_share_lines(tmp_path):
    cluster = Cluster(3, seed=2, timing=Timing(regions=WORLD))
    cluster.set_latency("S1", "S2", ms=0.25, one_way=True)
    cluster.run_until(leader=True)
    cluster.set_latency("S2", "S3", ms=None)
    cluster.save(tmp_path / "run.json")
    for again in (Cluster.load(tmp_path / "run.json"), Cluster.from_share(cluster.share())):
        assert (again.schedule, again.world, again.code()) == (cluster.schedule, cluster.world, cluster.code())


def test_a_run_without_latencies_is_saved_as_before(tmp_path):
    Cluster(3, timing=Timing(loss=0.1)).save(tmp_path / "run.json")
    schedule = json.loads((tmp_path / "run.json").read_text(encoding="utf-8"))["schedule"]
    assert "latencies" not in schedule
    assert "regions" not in schedule["timing"]


def test_an_unknown_region_is_named():
    with pytest.raises(ValueError, match="it cannot map 'S3' to 'Paris'"):
        Timing(regions={**WORLD, "S3": "Paris"})
