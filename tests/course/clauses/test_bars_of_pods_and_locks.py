"""The time axes of the strips about etcd's leases and about the pods show what has happened in their runs."""

import functools
from itertools import combinations

import pytest

from raft_lab.course.clauses.catalogue import course_rules, find
from raft_lab.course.clauses.twins import play_both
from raft_lab.course.lessons.etcd.clauses.lock_script import LockScript
from raft_lab.course.lessons.kubernetes.clauses.pod_script import PodScript

pytestmark = pytest.mark.slow

WITH_AN_AXIS = [
    rule.name_of(clause)
    for rule in course_rules()
    for clause in rule.clauses
    if issubclass(clause.director, PodScript | LockScript)
]


@functools.cache
def twins(name):
    return play_both(*find(name))


def lane(script, name, panel=3):
    """Return the words and the simulated whole seconds of each bar in a lane."""
    bars = script.moments[panel - 1].stopwatches.bars
    return [(bar.words, round(bar.start), round(bar.end)) for bar in bars if bar.lane == name]


@pytest.mark.parametrize("name", WITH_AN_AXIS)
def test_the_bars_of_a_lane_never_cover_each_other(name):
    for moment in (moment for script in twins(name) for moment in script.moments):
        for one, other in combinations(moment.stopwatches.bars, 2):
            assert one.lane != other.lane or one.end <= other.start or other.end <= one.start


@pytest.mark.parametrize(
    ("name", "timer", "overlap_end"),
    [
        ("Giving up: leaving a gap", [("deadline: 14 s", 2, 16)], 16),
        ("Exiting: ending the process", [("deadline: 10 s", 2, 12), ("stopping", 12, 22)], 22),
        ("Releasing: a release that hangs", [("deadline: 10 s", 2, 12), ("release", 12, 17)], 17),
    ],
)
def test_the_timer_shows_why_a_leader_works_beyond_the_gap(name, timer, overlap_end):
    whole, struck = twins(name)

    assert lane(struck, "its timer") == timer
    assert lane(struck, "pod-b") == [("waited 15 s", 0, 15), ("works", 15, 22)]
    assert lane(struck, "shop") == [("overlap", 15, overlap_end)]
    assert [words for words, _, _ in lane(whole, "shop")] == ["closed"]


def test_the_gap_stays_open_if_nobody_takes_over():
    whole, struck = twins("Taking over: after a silence")

    assert (lane(whole, "shop"), lane(struck, "shop")) == ([("closed", 1, 15)], [("closed", 1, 31)])


def test_a_frozen_leader_does_not_work():
    assert lane(twins("Fencing: on disk").struck, "pod-a", panel=1) == [("", 0, 1), ("frozen", 1, 18)]


def test_a_lock_ends_with_its_lease_only_if_it_is_attached():
    whole, struck = twins("Leases: attached keys")

    assert (lane(whole, "lease", panel=2), lane(whole, "lock", panel=2)) == ([("with key", 0, 5)], [("Ben", 0, 5)])
    assert (lane(struck, "lease"), lane(struck, "lock")) == ([("key not attached", 0, 5)], [("Ben", 0, 16)])


def test_a_new_leader_extends_the_lease_or_ends_it_early():
    whole, struck = twins("Leases: the full TTL again")

    assert (lane(whole, "lease")[-1], lane(struck, "lease")[-1]) == (("with key", 6, 12), ("ended early", 6, 6))
