"""`fuzz` ends soon for a class that never ends a step, or that floods its peers, and says why."""

import pytest

from raft_lab import Cluster, Entry, Envelope, Leader, Server, fuzz, with_rules, without
from raft_lab.check.directed_runs import beyond, directed, floods, troubles
from raft_lab.raft import Noop


class NeverEnds(Server):
    def on_install_snapshot(self, m):
        while m.term > 0:
            pass


class Echo(Server):
    """Each reply causes two more messages."""

    def on_append_entries(self, m):
        super().on_append_entries(m)
        super().on_append_entries(m)

    def on_append_entries_reply(self, m):
        super().on_append_entries_reply(m)
        if self.hear(m) is not None:
            self.send_append_entries(m.src)


class Restless(Server):
    """Each commit causes another entry."""

    def after_commit(self):
        super().after_commit()
        if isinstance(self.role, Leader) and self.peers:
            self.log = self.log.append(Entry(self.current_term, Noop()))
            for peer in self.peers:
                self.send_append_entries(peer)


def flood_after_an_election(server):
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    if cluster["S1"].disk:
        cluster.write_disk("S1")
    return floods.flood_among(cluster.servers, cluster.world, cluster.messages, 0)


@pytest.fixture
def short_floods(monkeypatch):
    monkeypatch.setattr(floods, "FLOOD", 200)
    monkeypatch.setattr(floods, "STEPS_AFTER_A_FLOOD", 300)


@pytest.mark.usefixtures("short_floods")
def test_a_flood_is_described_by_its_messages_and_entries():
    assert flood_after_an_election(Server) == flood_after_an_election(with_rules(Server, "slow disk")) == ""
    assert "200 messages arrived without any timer or request" in flood_after_an_election(Echo)
    assert "a log grew by 1 entry" in flood_after_an_election(with_rules(Echo, "slow disk"))
    assert "a log grew by 34 entries" in flood_after_an_election(Restless)


@pytest.mark.slow
@pytest.mark.usefixtures("short_floods")
@pytest.mark.parametrize("server", [Echo, Restless])
def test_a_search_that_a_flood_cuts_short_is_undecided(server):
    report = fuzz(server, progress=False)

    verdict, flood, *_ = str(report).splitlines()
    assert verdict == "Undecided: a flood of messages made the search stop early."
    assert "on_append_entries_reply" in flood
    assert (report.runs, report.stopped, report.is_wrong) == (0, True, True)
    assert flood in report.summary()


class Ping(Envelope):
    until: int


class MeasuresRoundTrips(Server):
    def become_leader(self):
        super().become_leader()
        self.send(Ping(self.id, self.peers[0], self.current_term, until=self.now + 20_000))

    def on_ping(self, m):
        if self.now < m.until:
            self.send(Ping(self.id, m.src, m.term, m.until))


def test_messages_that_end_at_a_deadline_are_no_flood():
    assert flood_after_an_election(MeasuresRoundTrips) == ""


@pytest.mark.slow
def test_a_flood_does_not_count_if_only_taking_away_the_no_op_causes_it(only_directed_runs):
    class Insistent(Server):
        def on_append_entries_reply(self, m):
            super().on_append_entries_reply(m)
            if isinstance(self.role, Leader) and self.log.last_term != self.current_term:
                self.send_append_entries(m.src)

    only_directed_runs(directed.ordinary_day)

    assert flood_after_an_election(without(Insistent, "no-op")) != ""
    assert "flood" not in str(fuzz(Insistent, 1, 0, progress=False))


@pytest.mark.slow
def test_a_flood_does_not_hide_harm():
    assert str(fuzz(without(Echo, "election restriction"), progress=False)).startswith("Not safe")


@pytest.mark.slow
def test_an_all_clear_after_a_whole_search_still_reports_the_flood(only_directed_runs):
    only_directed_runs(troubles.leader_down)

    verdict, *lines = str(fuzz(Echo, 1, 0, progress=False)).splitlines()

    assert verdict.startswith("No harm found, but")
    assert any(line.startswith("The servers flood each other.") for line in lines)


@pytest.mark.slow
def test_the_first_endless_loop_ends_the_search(only_directed_runs, monkeypatch):
    monkeypatch.setattr("raft_lab.guard.work_limit.MAX_WORK", 2_000)
    only_directed_runs(beyond.snapshot_overtaken, beyond.snapshot_over_a_stray_tail)

    report = fuzz(NeverEnds, progress=False)

    assert str(report).startswith("Undecided: the code fails")
    assert "on_install_snapshot" in report.counterexample.violation.reason
    assert (report.search.beginnings, report.runs) == (1, 0)


@pytest.mark.slow
def test_a_loop_that_needs_clocks_which_stand_still_also_ends_the_search(monkeypatch):
    class Doubling(Server):
        def become_leader(self):
            time = self.now
            while time < 1000:
                time *= 2
            super().become_leader()

    monkeypatch.setattr("raft_lab.guard.work_limit.MAX_WORK", 2_000)

    report = fuzz(Doubling, progress=False)

    assert str(report).startswith("Undecided: an endless loop made the search stop early. Doubling takes too long")
    assert (report.search.beginnings, report.runs) == (1, 0)


@pytest.mark.slow
@pytest.mark.usefixtures("short_floods")
def test_repeating_a_directed_run_by_its_seed_reports_its_flood():
    report = fuzz(Restless, [-4], mix="lead", progress=False)

    assert str(report).startswith("Undecided: a flood of messages")
    assert report.is_wrong
