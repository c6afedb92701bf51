"""The lab follows a class that has its own `has_quorum`, and a refusal names the method that is its reason."""

import re

import pytest

from raft_lab import ActionRefused, Cluster, Server, with_quorums
from raft_lab.base.errors import HandlerError
from raft_lab.sim.narration.stuck import why_stuck
from raft_lab.sim.own_quorums import quorums_in


class ByGroups(Server):
    """Commits by the same groups that elect."""

    def quorum_min(self, value):
        everyone = (self.id, *self.peers)
        return max(n for n in map(value, everyone) if self.has_quorum([s for s in everyone if value(s) >= n]))


class Weighted(ByGroups):
    weight = 3

    def has_quorum(self, servers):
        return 2 * sum(self.weight if name == "S1" else 1 for name in servers) > self.weight + 4


class Grid(ByGroups):
    """A quorum is a whole row and a whole column of nine servers."""

    def has_quorum(self, servers):
        places = [divmod(int(name[1]) - 1, 3) for name in servers]
        rows, columns = [row for row, _ in places], [column for _, column in places]
        return 3 in map(rows.count, rows) and 3 in map(columns.count, columns)


class NeedsS1(ByGroups):
    def has_quorum(self, servers):
        return "S1" in servers and len(servers) >= 2


class Unanimous(ByGroups):
    def has_quorum(self, servers):
        return set(servers) >= self.configuration.voters


class WeightedLater(Weighted):
    def has_quorum(self, servers):
        return super().has_quorum(servers) if self.current_term else Server.has_quorum(self, servers)


def split(server, side=("S1", "S2"), size=5):
    """S1 campaigns on one side of a partition, and the last server on the other."""
    cluster = Cluster(size, server=server)
    cluster.partition(side)
    cluster.timeout("S1")
    cluster.timeout(f"S{size}")
    cluster.deliver_all()
    return cluster


def all_words(steps):
    return " ".join(f"{s.sentence} {s.sentence.headline} {s.sentence.reason} {s.sentence.rule}" for s in steps)


@pytest.mark.parametrize("server", [Weighted, NeedsS1, WeightedLater])
def test_two_of_five_that_are_a_quorum_lead_and_commit(server):
    cluster = split(server)
    cluster.run_until(leader=True)
    write = cluster.propose("set x 1")
    cluster.run(400)
    assert (cluster.leader, write.status, list(cluster.violations)) == ("S1", "committed", [])
    assert cluster.tables.leaders.leader.iloc[-1] == "S1"
    assert not re.search(r"majority|needs \d|of the \d votes|None", all_words(list(cluster.history)[2:]))


def test_a_partition_names_the_side_with_the_quorum():
    [fact] = Cluster(5, server=Weighted).partition(["S1", "S2"]).sentence.facts
    assert fact.data["electing"] == fact.data["committing"] == "only {S1, S2} has"


@pytest.mark.parametrize(("server", "size", "side"), [(Unanimous, 3, "S1 S2"), (Grid, 9, "S1 S2 S3 S4 S5 S6")])
def test_a_majority_that_is_no_quorum_is_not_said_to_have_enough(server, size, side):
    cluster = split(server, side.split(), size)
    assert cluster.leader is None
    assert not re.search(r"majority|of the \d votes", all_words(cluster.history))


def test_a_stuck_cluster_names_the_missing_servers_but_no_number():
    cluster = Cluster(5, server=NeedsS1)
    cluster.crash("S1")
    cluster.crash("S2")
    assert "one or more of S1 and S2" in why_stuck(cluster.now)


def test_quorums_that_do_not_overlap_excuse_nothing():
    class Two(ByGroups):
        def has_quorum(self, servers):
            return len(servers) >= 2

    class OnlyElectsByWeight(Weighted):
        quorum_min = Server.quorum_min

    for server in (Two, OnlyElectsByWeight):
        assert "Elected by a Majority" in {violation.invariant for _, violation in split(server).violations}


def test_a_class_that_leads_with_fewer_votes_than_it_declares_is_not_said_to_have_enough():
    class LeadsWithThree(with_quorums(Server, elect=4, commit=2)):
        def has_quorum(self, servers):
            return len(servers) >= 3

    [(step, violation)] = split(LeadsWithThree, ("S1", "S2", "S3")).violations
    assert violation.invariant == "Elected by a Quorum"
    assert {fact.kind: fact.data for fact in step.sentence.facts}["leads_without_quorum"]["needed"] == "4 votes"


def test_a_class_that_commits_with_fewer_copies_than_it_declares_is_not_said_to_have_enough():
    class CommitsWithTwo(NeedsS1, with_quorums(Server, elect=2, commit=4)):
        pass

    facts = [fact for step in split(CommitsWithTwo).history for fact in step.sentence.facts]
    assert [fact.data["needed"] for fact in facts if fact.kind == "commits_without_quorum"] == ["4 copies"]


def test_a_class_that_needs_more_than_it_declares_is_still_asked():
    class AlsoNeedsS1(with_quorums(Server, elect=3, commit=3)):
        def has_quorum(self, servers):
            return "S1" in servers and super().has_quorum(servers)

    cluster = split(AlsoNeedsS1)
    assert cluster.leader is None
    assert not re.search(r"needs \d|of the \d votes", all_words(cluster.history))


def test_a_field_with_outdated_voters_excuses_nothing():
    class Outdated(ByGroups):
        volatile = {"counted": ("S1", "S2", "S3", "S4", "S5")}

        def on_election_timeout(self):
            self.counted = ("S1", "S2", "S3")
            super().on_election_timeout()

        def has_quorum(self, servers):
            return 2 * len(set(servers) & set(self.counted)) > len(self.counted)

    assert "Elected by a Majority" in {violation.invariant for _, violation in split(Outdated).violations}


def test_a_class_that_counts_majorities_in_its_own_way_keeps_rafts_words():
    class Mine(Server):
        def has_quorum(self, servers):
            return 2 * len(servers) > len(self.peers) + 1

    assert all_words(split(Mine).history) == all_words(split(Server).history)


def test_a_new_cluster_sees_new_weights(monkeypatch):
    monkeypatch.setattr(Weighted, "weight", 1)
    assert quorums_in(Cluster(5, server=Weighted).world).are_majorities
    monkeypatch.setattr(Weighted, "weight", 3)
    assert not quorums_in(Cluster(5, server=Weighted).world).are_majorities


def test_a_failing_method_is_reported_only_by_a_real_step(capsys):
    class Fails(Server):
        def has_quorum(self, servers):
            print("asked")
            return {}["S1"]

    cluster = Cluster(3, server=Fails)
    assert str(cluster.partition(["S1"]).sentence)
    assert "asked" not in capsys.readouterr().out
    with pytest.raises(HandlerError):
        cluster.timeout("S1")


# Refusals


class Patient(Server):
    volatile = {"silent": 0}
    patience = 3

    def on_election_timeout(self):
        self.silent = (self.silent + 1) % self.patience
        if self.silent == 0:
            super().on_election_timeout()


def test_elect_repeats_a_timeout_that_the_server_ignores():
    cluster = Cluster(3, server=Patient)
    cluster.elect("S1")
    assert (cluster.leader, cluster["S1"].current_term) == ("S1", 1)


def test_elect_says_that_a_server_has_asked_nobody(monkeypatch):
    monkeypatch.setattr(Patient, "patience", 100)
    with pytest.raises(ActionRefused, match="S1 starts no election"):
        Cluster(3, server=Patient).elect("S1")


def test_a_voter_that_may_not_campaign_is_not_called_a_non_voter():
    class Modest(Server):
        def may_campaign(self):
            return self.id != "S3"

    with pytest.raises(ActionRefused, match="may_campaign"):
        Cluster(3, server=Modest).timeout("S3")
