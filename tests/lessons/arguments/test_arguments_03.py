"""The examples with which lesson 03 argues for its rules."""

from dataclasses import replace

import pytest

from lessons.cells import run_alone, source_of
from raft_lab import Cluster, Configuration, Server, Shop, without
from raft_lab.sim import scenarios
from raft_lab.sim.scenarios import Director
from raft_lab.sim.scenarios.director import committed

THREE = Configuration(frozenset({"S1", "S2", "S3"}))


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


def test_entries_that_stay_behind_a_snapshot_break_an_invariant_until_the_next_entry_overwrites_them():
    cluster = scenarios.snapshot_over_a_stray_tail(without(Server, "a tail must fit the snapshot"))
    assert cluster.violations

    committed(cluster, "set x 1")

    assert cluster["S3"].log == cluster["S1"].log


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
