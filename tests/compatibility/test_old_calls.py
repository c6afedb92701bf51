"""Calls that programs made at commit 96031e0 still do the same. The lists of names only show that they exist.

All these tests also pass with the raft_lab of that commit.
"""

from __future__ import annotations

import asyncio
import json
from pathlib import Path

import pytest
from raft_lab.recordings import Replay
from raft_lab.recordings.incidents import Incidents
from raft_lab.serve import Live

from check.broken import VotesTwice
from raft_lab import Cluster, Server, fuzz, replay
from raft_lab.check.fuzz import Plan, play
from raft_lab.kv import KVServer, Pause, Put, Range
from raft_lab.kv.clients import Clients, Program, clients_of

PATIENT = 60


class Restless(Server):
    """It restarts its election timer whenever anyone asks for its vote. That is wrong, but breaks no invariant."""

    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.reset_election_timer()


def test_a_report_about_raft_names_no_mistake() -> None:
    report = fuzz(Server, 2, actions=50, progress=False)
    assert (report.is_wrong, report.mistake()) == (False, [])


@pytest.mark.slow
def test_a_report_with_a_finding_tells_the_shortest_run() -> None:
    report = fuzz(VotesTwice, range(100), findings=1, progress=False)
    assert (report.is_wrong, report.mistake()) == (True, [str(report.counterexample)])
    (finding,) = report.findings
    assert play(Plan(VotesTwice, 400, None, None), finding.seed).violation == finding.violation


@pytest.mark.slow
def test_a_wrong_single_step_is_a_mistake_even_if_it_does_no_harm() -> None:
    report = fuzz(Restless, 1, actions=20, progress=False)
    (paragraph,) = report.mistake()
    assert report.is_wrong
    assert paragraph.startswith("This class differs from Raft in a single step.")
    assert paragraph.endswith("unless you chose this on purpose, it is a mistake.")


@pytest.fixture
def clients() -> Clients:
    cluster = Cluster(3, server=KVServer, seed=5)
    cluster.run_until(leader=True)
    return clients_of(cluster)


def naps(woken: list[int], *pauses_us: int) -> Program:
    for us in pauses_us:
        yield Pause(us)
        woken.append(us)


def test_the_next_process_is_the_one_that_is_due_first(clients: Clients) -> None:
    assert clients.next_process() is None
    _, early, _ = (clients.start(naps([], us)) for us in (9_000, 2_000, 5_000))
    assert clients.next_process() is early


def test_advance_ends_one_pause_and_no_time_passes(clients: Clients) -> None:
    woken, before_us = [], clients.cluster.schedule.now_us
    clients.advance(clients.start(naps(woken, 9_000, 2_000)))
    assert (woken, clients.cluster.schedule.now_us) == ([9_000], before_us)


def test_a_loop_of_ones_own_runs_programs_and_skips_no_pause(clients: Clients) -> None:
    cluster, times_us = clients.cluster, []

    def program() -> Program:
        yield Put(b"x", b"1")
        for _ in range(3):
            times_us.append(cluster.schedule.now_us)
            yield Pause(4_000)
        return (yield Range(b"x")).kvs[0].value

    process = clients.start(program())
    for _ in range(1_000):
        first = clients.next_process()
        if first is None:
            break
        if cluster.schedule.next(cluster.world)[0] < first.due_us:
            cluster.step()
        else:
            if first.due_us > cluster.schedule.now_us:
                cluster.wait((first.due_us - cluster.schedule.now_us) / 1000)
            clients.advance(first)
        clients.catch_up()
    assert process.result == b"1"
    assert [us - times_us[0] for us in times_us] == [0, 4_000, 8_000]


def test_the_pause_of_a_process_can_be_changed(clients: Clients) -> None:
    process = clients.start(naps([], 9_000))
    process.sleep(500, 10_000)
    assert process.due_us == 10_500
    process.wakes_by(2_000)
    assert process.due_us == 2_500
    process.wakes(None)
    assert process.due_us is None


def put(value: bytes) -> Program:
    yield Put(b"x", value)


def test_a_live_cluster_stops_calling_a_function_that_it_forgets() -> None:
    forgotten, kept = [], []

    async def follow() -> None:
        live.follow(forgotten.append)
        live.follow(kept.append)

    with Live(Cluster(1, server=KVServer), speed=20) as live:
        live.call(follow())
        live.run(put(b"1"), PATIENT)
        live.forget(forgotten.append)
        live.forget(forgotten.append)
        live.call(asyncio.sleep(0))  # now the live thread has done what was asked before
        counts = len(forgotten), len(kept)
        live.run(put(b"2"), PATIENT)
    live.forget(kept.append)
    assert len(forgotten) == counts[0] > 0
    assert len(kept) > counts[1]


@pytest.mark.slow
@pytest.mark.parametrize(("served", "is_written"), [(False, True), (True, False)])
def test_a_write_waits_for_the_next_leader_unless_it_is_served(served: bool, is_written: bool) -> None:
    cluster = Cluster(3, server=KVServer, seed=5)
    cluster.run_until(leader=True)
    cluster.run(100)
    leader = cluster.leader
    follower = next(name for name in cluster.servers if name != leader)

    async def write() -> Exception | None:
        ended = asyncio.Event()
        live.pause()
        cluster.crash(leader)
        process = live.begin(put(b"1"), follower, lambda _: ended.set(), served=served)
        while process.asked is None:  # it must begin while the follower still believes in the old leader
            await asyncio.sleep(0)
        live.resume()
        await ended.wait()
        return process.error

    with Live(cluster, speed=100) as live:
        assert (live.call(write()) is None) == is_written


def test_a_replay_can_be_made_from_a_run(tmp_path: Path) -> None:
    lines = [{"time": time, "server": name, "term": 4, "role": "leader"} for time, name in enumerate(("S1", "S2"))]
    log = tmp_path / "run.log"
    log.write_text("\n".join(map(json.dumps, lines)), encoding="utf-8")
    read = replay(log)
    heard_of = {(3, "S2"): "hearsay"}

    by_place = Replay(read.cluster, Incidents([]), heard_of)
    by_name = Replay(cluster=read.cluster, incidents=Incidents([]), heard_of=heard_of)

    assert by_place.violations == read.violations != []
    assert str(by_place) == str(by_name) == f"Term 3: S2 led (hearsay).\n{read}"
