"""The examples with which lesson 03 argues for its rules."""

from dataclasses import replace

import pytest

from lessons.cells import run_alone, source_of
from raft_lab import Cluster, Configuration, Entry, InstallSnapshot, Log, Server, Shop, Snapshot, State
from raft_lab.raft import Noop
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed

THREE = Configuration(frozenset({"S1", "S2", "S3"}))
FOUR = Configuration(THREE.voters | {"S4"})


def forgetting(**initial_values):
    """Return a shop whose servers restart with these values."""

    class Forgetful(Shop):
        @classmethod
        def crashed(cls, state):
            return replace(super().crashed(state), **initial_values)

    return Forgetful


def reboot(cluster, *servers):
    for server in servers:
        cluster.crash(server)
        cluster.restart(server)


def entries(*terms):
    return tuple(Entry(term, Noop()) for term in terms)


@pytest.mark.parametrize(("shop", "leaders"), [(Shop, ["S1"]), (forgetting(voted_for=None), ["S1", "S3"])])
def test_a_forgotten_vote_gives_a_term_two_leaders(shop, leaders):
    cluster = Cluster(3, server=shop)
    Director(cluster).elect("S1", "S2").lose_all()
    reboot(cluster, "S2")
    cluster.timeout("S3")
    Director(cluster).ask("S3", "S2")

    assert [name for name in cluster if cluster[name].is_leader and cluster[name].current_term == 1] == leaders


@pytest.mark.parametrize(("shop", "customer"), [(Shop, "Cleo"), (forgetting(current_term=0), "Ben")])
def test_a_forgotten_term_lets_a_replaced_leader_overwrite_a_sale(shop, customer):
    cluster = scenarios.led(3, shop)
    director = Director(cluster).order("Mia", 7, "S1").order("Ben", 14, "S1").lose_all()
    director.elect("S3", "S2").ask("S3", "S2").order("Cleo", 14, "S3").ask("S3", "S2").lose_all()
    assert cluster["S3"].commit_index == 3
    reboot(cluster, "S2")
    cluster.crash("S3")
    cluster.heartbeat("S1")
    cluster.deliver_all()

    assert customer in str(cluster["S2"].log.entry(3))


def test_the_commit_index_returns_after_all_servers_have_restarted():
    cluster = committed(scenarios.led(3, Shop), "buy 14 Ben")
    reboot(cluster, *cluster)
    assert [cluster[name].commit_index for name in cluster] == [0, 0, 0]

    cluster.elect("S2")
    cluster.run(100)

    assert [list(cluster[name].machine.data.values()) for name in cluster] == [["Ben"]] * 3


def test_a_snapshot_describes_the_last_applied_entry():
    log = Log(Snapshot(THREE), (*entries(1, 1, 2, 2), Entry(3, FOUR)))
    server = Server(State("S2", current_term=3, voted_for=None, log=log, commit_index=4, last_applied=4))

    server.on_compact()

    assert server.configuration == FOUR
    assert server.log.snapshot == Snapshot(THREE, 4, 2)


@pytest.mark.parametrize(
    ("terms", "commit_index", "kept"),
    [((1, 2, 2, 2), 4, [1, 2, 3, 4]), ((1, 2, 2, 2), 1, [4]), ((1, 1, 1, 1, 1), 1, []), ((1,), 1, [])],
)
def test_a_follower_replies_to_a_snapshot_in_each_situation(terms, commit_index, kept):
    replies = []

    class Follower(Server):
        def send(self, message):
            replies.append(message)

    log = Log(Snapshot(THREE), entries(*terms))
    server = Follower(
        State("S3", current_term=2, voted_for=None, log=log, commit_index=commit_index, last_applied=commit_index)
    )

    server.on_install_snapshot(InstallSnapshot("S1", "S3", 2, Snapshot(THREE, 3, 2)))

    assert list(range(server.log.first_index, server.log.last_index + 1)) == kept
    assert [reply.match_index for reply in replies] == [3]


def test_a_voter_without_entries_compares_the_end_of_its_snapshot():
    cluster = committed(scenarios.led(3, Shop), "buy 14 Ben")
    cluster.crash("S3")
    Director(committed(cluster, "buy 7 Mia", "buy 15 Dan")).heartbeat("S1").lose_all()
    cluster.compact("S2")
    cluster.restart("S3")

    cluster.timeout("S3")
    Director(cluster).ask("S3", "S2")

    assert (cluster["S2"].log.first_index, cluster["S3"].log.last_index) == (5, 2)
    assert (cluster["S2"].current_term, cluster["S2"].voted_for) == (2, None)


def test_s2_loads_bens_seat_and_replays_mias_order(capsys):
    run_alone(source_of("l3-drive"))

    at_once, later = capsys.readouterr().out.splitlines()
    assert "Ben" in at_once
    assert "Mia" not in at_once
    assert "Mia" in later
