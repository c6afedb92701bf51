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


@pytest.mark.parametrize(("shop", "has_ticket"), [(Shop, False), (forgetting(current_term=0), True)])
def test_a_forgotten_term_lets_a_replaced_leader_sell_what_is_then_overwritten(shop, has_ticket):
    cluster = scenarios.led(3, shop)
    director = Director(cluster).elect("S3", "S2").lose_all()
    reboot(cluster, "S2")

    director.order("Ben", 14, "S1").ask("S1", "S2").heartbeat("S3")

    assert bool(cluster.world.customers.tickets("Ben")) == has_ticket
    assert [cluster[name].log.entry(2) for name in cluster] == [Entry(2, Noop())] * 3


def test_a_leaders_own_unsaved_copy_would_leave_one_copy_too_few():
    cluster = scenarios.led(3, Shop)
    cluster.swap(forgetting(log=cluster["S1"].log))  # the order never reaches S1's disk
    Director(cluster).order("Ben", 14, "S1").ask("S1", "S2").lose_all()

    reboot(cluster, "S1")

    assert cluster.world.customers.tickets("Ben")
    assert [name for name in cluster if cluster[name].log.last_index == 2] == ["S2"]


def test_a_winners_own_unsaved_vote_could_go_to_a_rival():
    start = Cluster(3)["S1"]
    cluster = Cluster(3, server=forgetting(current_term=0, voted_for=None, log=start.log))
    director = Director(cluster).elect("S1", "S2").lose_all()
    reboot(cluster, "S1")

    director.elect("S3", "S1")

    assert "Election Safety" in [violation.invariant for _, violation in cluster.violations]


def with_wrong_snapshots(**values):
    """Return a server whose snapshots have these values."""

    class Careless(Server):
        def on_compact(self):
            whole_log = self.log
            super().on_compact()
            self.log = whole_log.compact(replace(self.log.snapshot, **values))

    return Careless


@pytest.mark.parametrize(("server", "wins"), [(Server, False), (with_wrong_snapshots(configuration=THREE), True)])
def test_a_snapshot_without_the_new_list_would_make_two_votes_of_four_a_majority(server, wins):
    cluster = scenarios.led(3, server)
    cluster.run_until(cluster.reconfigure(learners={"S4"}))
    cluster.run_until(cluster.reconfigure(add={"S4"}))
    committed(cluster).compact("S2")
    reboot(cluster, "S2")

    Director(cluster).elect("S2", "S3")

    assert cluster["S2"].is_leader == wins


def test_a_snapshot_that_ends_one_entry_too_early_applies_that_entry_twice():
    cluster = committed(scenarios.led(3, with_wrong_snapshots(last_included_index=3)), "add x a", "add x b", "add x c")
    cluster.compact("S2")
    reboot(cluster, "S2")

    Director(cluster).heartbeat("S1")

    assert [cluster[name].machine.data["x"] for name in cluster] == ["abc", "abcc", "abc"]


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


def test_a_leader_sends_an_entry_while_it_saves_it_and_a_crash_costs_only_an_uncounted_copy():
    cluster = Cluster(3, server=Shop, rules=["slow disk"])
    cluster.run_until(leader=True)
    cluster.run(100)
    leader = cluster.leader
    cluster.order("Ben", seat=14)
    assert (cluster[leader].log.last_index, cluster[leader].on_disk.log.last_index) == (2, 1)
    first, _ = (message for message in cluster.messages if getattr(message, "entries", ()))

    cluster.deliver(first)
    cluster.write_disk(first.dst)
    cluster.deliver(first.dst, leader)
    assert cluster[leader].role.progress[first.dst].match_index == 2
    assert cluster[leader].commit_index == 1

    reboot(cluster, leader)
    assert cluster[leader].log.last_index == 1
    assert not cluster.violations
