"""Arguments at the edges of what is allowed, and warnings that must appear only when they apply."""

import math
import warnings
from fractions import Fraction

import numpy as np
import pytest

from raft_lab import ActionRefused, Cluster, RaftLabError, Server, Shop, Timing
from raft_lab.sim import arguments, questions
from raft_lab.sim.timing import AS_ETCD


def test_a_long_argument_is_shortened_to_100_characters():
    assert arguments.shown("x" * 98) == repr("x" * 98)
    assert arguments.shown("x" * 99) == "'" + "x" * 98 + "…"


def test_a_number_from_a_table_becomes_a_plain_one():
    given = [True, np.int64(2**60 + 1), np.float64(3), Fraction(1, 2), 2.0**53 - 1, -(2.0**53), 2.0**54, "3"]
    plain = [True, 2**60 + 1, 3, 0.5, 2**53 - 1, -(2.0**53), 2.0**54, "3"]
    assert [repr(arguments.plain_number(value)) for value in given] == list(map(repr, plain))


def test_a_number_of_steps_is_whole_and_at_least_one():
    assert (arguments.step_count(1), arguments.step_count(2.0)) == (1, 2)
    for count in (0, -1, 1.5, True):
        with pytest.raises(ActionRefused):
            arguments.step_count(count)


def test_a_duration_is_rounded_to_microseconds_and_is_below_a_billion_milliseconds():
    assert [arguments.microseconds(ms, "run") for ms in (0.0016, 1, 999_999_999)] == [2, 1000, 999_999_999_000]
    assert arguments.microseconds(0, "run", may_be_zero=True) == 0
    for ms in (10**9, 10**9 + 1):
        with pytest.raises(ActionRefused, match="wait takes fewer than 1,000,000,000 milliseconds"):
            arguments.microseconds(ms, "wait")
    for ms in (0, -0.5, True):
        with pytest.raises(ActionRefused, match="wait takes a number of milliseconds above 0"):
            arguments.microseconds(ms, "wait")


def test_names_come_as_a_collection_or_as_a_text_with_commas():
    assert arguments.rule_names("pre-vote, slow disk,") == arguments.rule_names(["pre-vote", "slow disk"])
    assert arguments.server_set("a, b") == arguments.server_set(("a", "b")) == {"a", "b"}
    assert (arguments.server_set("a, b", ["a, b"]), arguments.server_set(" a")) == ({"a, b"}, {" a"})
    for wrong in (3, ["a", 1], {"a": 1}):
        with pytest.raises(ValueError, match="give rules by name"):
            arguments.rule_names(wrong)
        with pytest.raises(ActionRefused, match="give servers by name"):
            arguments.server_set(wrong)


def test_a_cluster_has_five_servers_unless_it_is_given_1_to_25():
    assert len(Cluster().servers) == 5
    assert [len(arguments.server_names(servers)) for servers in (1, 25, "+2", ["x" * 40], "a,b")] == [1, 25, 2, 1, 2]
    assert arguments.server_names(frozenset("edcba")) == tuple("abcde")
    assert arguments.server_names(iter("ba")) == ("b", "a")
    for wrong, why in [([], "a list of different names"), ([1], "a list of different names"), ("-1", "not -1")]:
        with pytest.raises(ValueError, match=why):
            arguments.server_names(wrong)


def warns(call, *given) -> bool:
    with warnings.catch_warnings(record=True, action="always") as caught:
        call(*given)
    return len(caught) > 0


def test_a_heartbeat_gets_a_warning_if_it_is_below_a_millisecond_and_a_tenth_of_the_latency():
    for heartbeat_us, latency_us, is_suspicious in [
        (999, 50_000, True),
        (1000, 50_000, False),
        (1001, 50_000, False),
        (100, 1001, True),
        (100, 1000, False),
        (100, 999, False),
    ]:
        timing = Timing(heartbeat_us=heartbeat_us, latency_us=(latency_us, 10**6))
        assert warns(arguments.check_timing, timing) == is_suspicious, timing


def test_a_region_for_a_server_that_does_not_exist_is_refused():
    with pytest.raises(ValueError, match=r"regions=…\) names 'S8'"):
        Cluster(1, timing=Timing(regions=dict.fromkeys(["S1", "S8", "S9"], "Tokyo")))


def test_only_a_near_miss_of_a_standard_command_gets_a_warning():
    fine = ["set x 1", "add x a b c", "get x", "set", "first entry", "", 5]
    near = ["set x", "add x", "get x y", "SET x 1", "Get x"]
    assert [op for op in fine + near if warns(arguments.check_command, op, Server)] == near
    assert not warns(arguments.check_command, "set x", Shop)


def test_only_a_shop_warns_of_an_unknown_order_but_not_if_it_opens_a_session():
    def propose(server, op, client="", seq=0):
        return warns(lambda: Cluster(1, server=server).propose(op, "S1", client=client, seq=seq))

    assert propose(Shop, "sell")
    assert propose(Shop, "sell", "Ben", 1)
    assert not propose(Shop, "hello", "Ben", 0)
    assert not propose(Shop, "buy 14 Ben")
    assert not propose(Server, "sell")


@pytest.mark.parametrize("setting", ["timing", "loss", "logs", "server", "rules", "without"])
def test_a_setting_cannot_be_assigned_except_in_a_subclass(setting):
    cluster, own = Cluster(1), type("Mine", (Cluster,), {})(1)
    with pytest.raises(AttributeError, match=f"cluster.{setting}"):
        setattr(cluster, setting, 1)

    setattr(own, setting, 1)
    cluster.note = 2
    assert (getattr(own, setting), cluster.note) == (1, 2)


# --- Conditions -----------------------------------------------------------------------------------------


def test_a_result_that_python_would_count_as_true_by_mistake_is_no_answer():
    async def later():
        return True

    coroutine = later()
    assert "coroutine" in questions.why_no_answer(coroutine)
    assert coroutine.cr_frame is None  # it was closed
    assert "all(…)" in questions.why_no_answer((True, False))
    assert [questions.why_no_answer(result) for result in (True, 0, None, "S1", [], [True, 1], {True})] == [""] * 7


def test_a_condition_gets_the_cluster_if_it_can_take_it():
    assert questions.condition_of(lambda subject=0: subject, 5, "cluster", "")() is True
    assert questions.condition_of(lambda: 0, 5, "cluster", "")() is False
    assert questions.takes_arguments(type, 1)  # Python cannot tell
    with pytest.raises(RaftLabError, match="returned an iterator"):
        questions.condition_of(lambda: iter([]), 5, "cluster", "")()


# --- Timing ---------------------------------------------------------------------------------------------

EDGES = {
    "heartbeat_us": ([1], [0, -1, 1.0]),
    "heartbeat_ms": ([0.001, 1e12], [0.0009, 1.1e12, "1"]),
    "latency_us": ([(1, 1), [1, 2]], [(2, 1), (1,), (1, 2, 3), (1, 2.0), (True, 2), "12", {1, 2}]),
    "disk_ms": ([(1, 1), [0.5, 2]], [(2, 1), (1,), (1, 2, 3), (1, math.nan)]),
    "answer_us": ([None, (1, 2)], [(0, 2)]),
    "loss": ([0, 0.999, np.float32(0.5)], [-0.5, 1, 1.5, None]),
    "speeds": (
        [{"S1": 0.5}, {"S1": 999.5}, {"S1": np.int64(2)}],
        [{"S1": s} for s in (0, -0.5, 1000, 1001, True, "1")],
    ),
    "regions": ([{"S1": "Virginia"}], [{1: "Tokyo"}, {"S1": ["Tokyo"]}, ["S1"]]),
}


@pytest.mark.parametrize("setting", EDGES)
def test_each_setting_of_a_timing_ends_where_its_message_says(setting):
    allowed, refused = EDGES[setting]
    for value in allowed:
        hash(Timing(**{setting: value}))
    for value in refused:
        with pytest.raises(ValueError, match=setting):
            Timing(**{setting: value})


def test_a_timing_prints_as_the_call_that_creates_it():
    timing = Timing(heartbeat_us=20_500, latency_us=(1001, 2000), loss=0.1, speeds={"S1": 2})
    assert repr(timing) == "Timing(heartbeat_ms=20.5, latency_ms=(1.001, 2), loss=0.1, speeds={'S1': 2})"
    assert repr(Timing()) == "Timing()"
    assert repr(AS_ETCD) == "Timing(election_timeout_ms=(1000, 2000), heartbeat_ms=100, latency_ms=(0.1, 0.3))"


def test_on_a_fast_clock_a_timer_still_takes_a_microsecond():
    timing = Timing(speeds={"S1": 4})
    assert [timing.lasts("S1", local_us) for local_us in (1, 8)] == [1, 2]
    assert (timing.local("S1", 8), timing.local("S2", 8), timing.lasts("S2", 8)) == (32, 8, 8)
