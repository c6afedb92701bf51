"""Every figure of `lease_report` holds for the lab's pods: they keep to it, and they reach it.

RAFT_LAB_RUNS=300 checks more settings.
"""

import os
import random
from math import inf

import pytest

from raft_lab import Cluster
from raft_lab.kube import Electors, Settings
from raft_lab.kv import KVServer
from raft_lab.sim import Timing
from raft_lab.tools.lease import figures

pytestmark = pytest.mark.slow

RUNS = int(os.environ.get("RAFT_LAB_RUNS", "2"))
MARGIN_S = 0.08  # for the time that requests take
QUIET = Timing(heartbeat_us=5_000_000, election_timeout_us=(20_000_000, 40_000_000))  # etcd needs few steps
KNOWN = [
    {"lease_duration": 15, "renew_deadline": 10, "retry_period": 2},
    {"lease_duration": 137, "renew_deadline": 107, "retry_period": 26},
    {"lease_duration": 15, "renew_deadline": 10, "retry_period": 2, "request_timeout": 0},
    {"lease_duration": 20, "renew_deadline": 10, "retry_period": 4, "request_timeout": 1},
    {"lease_duration": 100, "renew_deadline": 90, "retry_period": 20},  # another pod may take over before the deadline
    {"lease_duration": 11, "renew_deadline": 10.5, "retry_period": 5, "request_timeout": 3},
    {"lease_duration": 3.9, "renew_deadline": 2.6, "retry_period": 0.4},
]


def drawn(seed):
    chance = random.Random(seed)
    retry = chance.choice([0.4, 1, 1.5, 2, 5, 26])
    deadline = round(retry * chance.uniform(1.3, 6) + 0.5, 0) + 0.25
    lease = deadline + chance.choice([1, 1.5, 3, 30])
    timeout = chance.choice([None, None, 0, 1, 3])
    return {"lease_duration": lease, "renew_deadline": deadline, "retry_period": retry, "request_timeout": timeout}


EACH = pytest.mark.parametrize("given", [*KNOWN, *map(drawn, range(RUNS))], ids=lambda given: str([*given.values()]))


def just_after_a_renewal(given, seed=0, *, standby=None):
    """Return pods of which "leader" has just renewed its lease. The other one has the settings in `standby`."""
    cluster = Cluster(1, server=KVServer, timing=QUIET, seed=seed)
    cluster.run_until(leader=True)
    pods = Electors(cluster, latency=(0.0005, 0.001), work_every=0, **given)
    pods.start("leader")
    pods.run(random.Random(seed).uniform(0.1, 2.2) * given["retry_period"])
    if standby is not None:
        pods.start("standby", **standby)
    pods.run(random.Random(-seed).uniform(0.1, 2) * given["retry_period"])
    renewals = len(pods.leases)
    pods.run_until(lambda: len(pods.leases) > renewals, 1000)
    pods.run(0.01)
    return pods


def survives(pods, how, seconds, *, after):
    pods.run(after + 0.001)
    if how == "stalls":
        pods.cut("leader")
    else:
        pods.fail_api(seconds, {"refuses": "refuses", "drops": "hangs"}[how])
    pods.run(seconds)
    if pods["leader"].lives:
        pods.mend("leader")
    pods.run(pods.settings.renew_deadline + 2 * pods.settings.retry_period)
    return pods.workers == ("leader",) and pods.lease.leader_transitions == 0


@pytest.mark.sample(9)
@EACH
@pytest.mark.parametrize("how", ["refuses", "stalls", "drops"])
def test_a_leader_survives_the_outages_that_the_report_names(given, how):
    always, never = figures.outages(Settings(**given))[how]
    worst_moment = given["retry_period"] - MARGIN_S / 2

    for seed, after in enumerate([worst_moment, random.Random(how).uniform(0, worst_moment)]):
        if always > MARGIN_S:
            pods = just_after_a_renewal(given, seed, standby={"jitter": 0})
            assert survives(pods, how, always - MARGIN_S, after=after)
    assert not survives(just_after_a_renewal(given), how, never + MARGIN_S, after=0)
    expires_early = int(given["lease_duration"]) < given["retry_period"] + given["renew_deadline"]
    if expires_early and (Settings(**given).request_timeout_us or inf) / 1e6 < given["retry_period"]:
        return  # here, the figures are only bounds
    assert survives(just_after_a_renewal(given), how, never - MARGIN_S, after=0)
    if always == pytest.approx(never - given["retry_period"]):  # otherwise it takes a pod on standby with luck
        assert not survives(just_after_a_renewal(given), how, always + MARGIN_S, after=worst_moment)


def test_a_leader_whose_lease_has_expired_gets_a_later_chance():
    given = KNOWN[5]
    assert survives(just_after_a_renewal(given), "drops", 14.5, after=0)
    assert figures.outages(Settings(**given))["drops"].never_survived > 14.5


def test_with_a_short_lease_another_pod_takes_over_while_the_leader_still_tries():
    given = KNOWN[4]
    always, _ = figures.outages(Settings(**given))["stalls"]
    pods = just_after_a_renewal(given, standby={"retry_period": 0.5})

    assert always == 80
    assert not survives(pods, "stalls", always + 3, after=19.9)


def takeover(pods, end, *, after):
    pods.run(after + 0.001)
    ended_us = pods.now_us
    end("leader")
    pods.run_until(lambda: pods.leader == "standby", 1000)
    return (pods.now_us - ended_us) / 1e6


@pytest.mark.sample(9)
@EACH
@pytest.mark.parametrize(("end", "releases"), [("crash", True), ("stop", False), ("stop", True)])
def test_a_takeover_takes_as_long_as_the_report_says(given, end, releases):
    figure = figures.takeover_after_release if releases and end == "stop" else figures.takeover_after_crash
    shortest, longest = figure(Settings(**given))

    for seed, jitter in enumerate([None, 0, 1]):
        pods = just_after_a_renewal(given | {"release_on_cancel": releases}, seed, standby={"jitter": jitter})
        after = random.Random(seed).uniform(0, given["retry_period"] - MARGIN_S)
        assert shortest - MARGIN_S <= takeover(pods, getattr(pods, end), after=after) <= longest + MARGIN_S


def test_the_luckiest_and_the_unluckiest_takeover_reach_the_figures():
    given = {"lease_duration": 18, "renew_deadline": 10, "retry_period": 2}  # just over four of the longest pauses
    shortest, longest = figures.takeover_after_crash(Settings(**given))

    pods = just_after_a_renewal(given)
    pods.start("standby", jitter=0)
    assert takeover(pods, pods.crash, after=2 - MARGIN_S) == pytest.approx(shortest, abs=0.2)

    pods = just_after_a_renewal(given)
    pods.run(2 - MARGIN_S)
    pods.start("standby", jitter=1)  # it just misses the last renewal
    assert takeover(pods, pods.crash, after=MARGIN_S + 0.01) == pytest.approx(longest, abs=0.6)
