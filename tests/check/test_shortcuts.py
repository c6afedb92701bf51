"""A class that dares more than Raft beyond Figure 2 gets no all-clear, even if no run does harm."""

import pytest

from check.changes import changed
from raft_lab import Cluster, Server, fuzz, with_rules
from raft_lab.check.compare.shortcuts import shortcuts_in, shortcuts_of
from raft_lab.check.compare.situations.situation import Situation, make_state
from raft_lab.check.directed_runs import beyond, directed, restarts, troubles
from raft_lab.check.fuzz import what_if
from raft_lab.raft.messages import InstallSnapshot, TimeoutNow
from raft_lab.raft.state import ElectionTimeout, Receive

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _without_single_steps(monkeypatch):
    monkeypatch.setattr(what_if, "single_step_difference", lambda _server: None)  # it takes seconds


def test_the_report_describes_the_step(only_directed_runs):
    only_directed_runs(beyond.new_members_take_over, beyond.inherited_change)
    report = fuzz(changed("a learner grants votes without recording them"), 1, 0, progress=False)

    assert str(report).startswith("Undecided: no run did harm, but the class takes a shortcut.")
    assert "does not remember its vote" in report.lead in str(report)
    assert report.is_wrong


def test_a_standstill_does_not_hide_a_shortcut(only_directed_runs):
    sticky = with_rules(Server, "leader stickiness")  # without check-quorum, it can get stuck
    daring = with_rules(changed("a learner grants votes without recording them"), "leader stickiness")
    only_directed_runs(troubles.one_loyal_follower, beyond.new_members_take_over, beyond.inherited_change)
    only_stuck, also_daring = (str(fuzz(server, 1, 0, progress=False)) for server in (sticky, daring))

    assert only_stuck.startswith("Gets stuck")
    assert "shortcut" not in only_stuck
    assert also_daring.startswith("Gets stuck")
    assert "may be unsafe, too" in also_daring
    assert "does not remember its vote" in also_daring


def test_a_standstill_does_not_hide_a_shortcut_within_figure_2(only_directed_runs):
    class ConfirmsItsWholeLog(Server):
        def acknowledge(self, m, success, match_index=0, **conflict):
            super().acknowledge(m, success, self.log.last_index if success else match_index, **conflict)

    only_directed_runs(directed.stray_tail)
    report = str(fuzz(ConfirmsItsWholeLog, 1, 0, progress=False))

    assert report.startswith("Gets stuck")
    assert "may be unsafe, too" in report
    assert "confirms further entries" in report


def test_a_class_that_only_waits_longer_is_cleared(only_directed_runs):
    class Patient(Server):
        def waits_for_disk(self, message):
            return True

        def may_use_lease(self):
            return False

    only_directed_runs(restarts.takeover, restarts.busy_readers)

    assert str(fuzz(Patient, 2, progress=False)).startswith("No harm found")


def test_a_shortcut_within_figure_2_is_left_to_the_search(only_directed_runs):
    class CountsTheLeadersCopy(Server):
        def store_entries(self, m):
            super().store_entries(m)
            if m.entries and m.entries[-1].term == m.term and self.has_quorum({self.id, m.src}):
                self.commit_index = max(self.commit_index, self.known_match(m))

    only_directed_runs(troubles.at_work, troubles.all_compacted)

    assert str(fuzz(CountsTheLeadersCopy, 1, 0, progress=False)).startswith("No harm found")


class IgnoresSnapshots(Server):
    def on_install_snapshot(self, m):
        pass


class WritesAtOnce(Server):
    def on_install_snapshot(self, m):
        super().on_install_snapshot(m)
        self.on_disk_written()

    def on_election_timeout(self):
        super().on_election_timeout()
        self.on_disk_written()


class KeepsItsTimer(Server):
    def reset_election_timer(self):
        pass


class AlwaysDisrupts(Server):
    def campaign(self, disrupt=False):
        super().campaign(disrupt=True)


class Hello(TimeoutNow):
    pass


class Greeted(Server):
    def on_hello(self, m):
        pass


SNAPSHOT = Receive(InstallSnapshot("S2", "S1", 2, make_state(2, (1, 2), commit=2, snapshot=2).log.snapshot))


@pytest.mark.parametrize(
    ("server", "event", "deeds"),
    [
        (IgnoresSnapshots, SNAPSHOT, []),
        (with_rules(WritesAtOnce, "slow disk"), SNAPSHOT, []),
        (with_rules(WritesAtOnce, "slow disk"), ElectionTimeout(), []),
        (Greeted, Receive(Hello("S2", "S1", 2)), []),
        (with_rules(KeepsItsTimer, "leader stickiness"), SNAPSHOT, ["does not reset its election timer"]),
        (AlwaysDisrupts, ElectionTimeout(), ["asks for votes with disrupt=True"]),
    ],
)
def test_only_a_daring_step_is_a_shortcut(server, event, deeds):
    follower = make_state(2, (1, 1))
    shortcuts = shortcuts_in(server, Situation(follower, event), server.step(follower, event))

    assert [shortcut.deed.partition(",")[0] for shortcut in shortcuts] == deeds


def test_hurrying_only_a_learner_is_no_shortcut():
    cluster = Cluster(1)
    cluster.timeout("S1")
    cluster.reconfigure(learners=["S2"])
    server = with_rules(changed("a candidate asks learners for votes too, but counts only voters"), "slow disk")
    only_voter = server.crashed(cluster.world.servers["S1"])
    event = Receive(TimeoutNow("S2", "S1", 1))

    assert shortcuts_in(server, Situation(only_voter, event), server.step(only_voter, event)) == {}


class CommitsAtHeartbeats(Server):
    volatile = {"is_beating": False}

    def may_commit(self, index):
        return self.is_beating and super().may_commit(index)

    def on_heartbeat_timeout(self):
        self.is_beating = True
        self.advance_commit_index()
        self.is_beating = False
        super().on_heartbeat_timeout()


class CommitsAtEachRead(CommitsAtHeartbeats):
    def begin_read(self, role, id, follower=""):
        self.commit_index = self.log.last_index
        super().begin_read(role, id, follower)


def deeds_around_a_read(server):
    cluster = Cluster(3, server=server)
    cluster.elect("S1")
    for command in ("set x 1", "set x 2"):
        cluster.propose(command)
        cluster.read("S1")
        cluster.deliver_all()
        cluster.heartbeat("S1")
    steps = cluster.history[1:]
    return {found.deed for step in steps for found in shortcuts_of(step.parent.world, step.action, step.transition, 0)}


def test_committing_later_is_no_shortcut_but_committing_sooner_is():
    assert deeds_around_a_read(CommitsAtHeartbeats) == set()
    assert "commits further entries" in deeds_around_a_read(CommitsAtEachRead)


class AnswersAtHeartbeats(Server):
    volatile = {"is_beating": False}

    def answer_reads(self):
        if self.is_beating:
            super().answer_reads()

    def on_heartbeat_timeout(self):
        super().on_heartbeat_timeout()
        self.is_beating = True
        self.answer_reads()
        self.is_beating = False


def test_answering_reads_later_is_no_shortcut():
    assert deeds_around_a_read(AnswersAtHeartbeats) == set()
