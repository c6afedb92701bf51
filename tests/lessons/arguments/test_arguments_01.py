"""The examples with which lesson 01 argues for its rules."""

import pytest

from raft_lab import Candidate, Cluster, Server, Shop
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director


def with_logs(*logs):
    """Return a cluster whose logs have entries of these terms."""
    entries = [[(int(term), f"set x {term}") for term in log.split()] for log in logs]
    return Cluster(len(logs), logs={f"S{number}": log for number, log in enumerate(entries, start=1)})


def leaders(cluster):
    return [(name, cluster[name].current_term) for name in cluster if cluster[name].is_leader]


@pytest.mark.parametrize(
    ("candidate", "voter", "wins"),
    [("1 1 1 1", "1 2 2", False), ("1 2", "1 1 1 1", True), ("1 2", "1 2 2", False), ("1 2 2", "1 2 2", True)],
)
def test_the_table_of_votes(candidate, voter, wins):
    cluster = Director(with_logs(candidate, voter, "1 2 2")).elect("S1", "S2").cluster

    assert cluster["S1"].is_leader == wins


def test_the_second_best_log_can_win_and_overwrites_the_entry_with_one_copy():
    cluster = Director(with_logs("1 1 1", "1 1", "1")).elect("S2", "S1", "S3").heartbeat("S2").cluster

    assert [entry.term for _, entry in cluster["S1"].log] == [1, 1, 2]
    assert not cluster.violations


class ObeysOldLeaders(Shop):
    def on_append_entries(self, m):
        self.current_term = min(self.current_term, m.term)
        super().on_append_entries(m)


@pytest.mark.parametrize(("server", "customer"), [(Shop, "Cleo"), (ObeysOldLeaders, "Ben")])
def test_a_late_message_of_the_old_leader_would_overwrite_cleos_order(server, customer):
    cluster = scenarios.led(5, server)
    director = Director(cluster).order("Ben", 14, "S1").elect("S3", "S4", "S5").order("Cleo", 14, "S3")
    director.ask("S3", "S4", times=2).ask("S3", "S5", times=2)
    assert cluster.world.customers.tickets("Cleo")

    cluster.deliver("S1", "S4")

    log = cluster["S4"].log
    assert log.entry(log.last_index).value.op == f"buy 14 {customer}"


class CountsOldVotes(Server):
    def on_request_vote_reply(self, m):
        if isinstance(self.role, Candidate) and m.vote_granted:
            self.become_leader()  # with three servers, one vote besides its own is a majority


@pytest.mark.parametrize(("server", "winners"), [(Server, ["S2"]), (CountsOldVotes, ["S1", "S2"])])
def test_a_slow_vote_from_term_1_would_give_term_2_two_leaders(server, winners):
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    director = Director(cluster).deliver("S1", "S3").deliver("S1", "S2")
    cluster.timeout("S1")

    director.elect("S2", "S3").deliver("S3", "S1")

    assert leaders(cluster) == [(name, 2) for name in winners]


class ClearsItsVote(Server):
    def on_append_entries(self, m):
        super().on_append_entries(m)
        self.voted_for = None


@pytest.mark.parametrize(
    ("server", "is_behind", "winners"),
    [(Server, True, ["S1"]), (ClearsItsVote, True, ["S1", "S3"]), (ClearsItsVote, False, ["S1"])],
)
def test_a_vote_that_a_heartbeat_clears_would_elect_a_second_leader(server, is_behind, winners):
    orders = [(1, "set x 1")]
    cluster = Cluster(3, server=server, logs={"S1": orders, "S2": [] if is_behind else orders, "S3": orders})
    director = Director(cluster).elect("S1", "S2").deliver("S1", "S2")

    director.elect("S3", "S2", tries=1)

    assert leaders(cluster) == [(name, 2) for name in winners]


@pytest.mark.parametrize(("rules", "term", "is_unseated"), [([], 10, True), (["pre-vote"], 1, False)])
def test_a_server_that_was_cut_off_unseats_the_leader_unless_it_asks_first(rules, term, is_unseated):
    cluster = Cluster(5, rules=rules)
    cluster.elect("S1")
    cluster.partition({"S5"})
    cluster.run(2000)
    assert cluster["S5"].current_term == pytest.approx(term, rel=0.1)

    cluster.heal()
    cluster.run(100)

    assert (("S1", 1) not in leaders(cluster)) == is_unseated
