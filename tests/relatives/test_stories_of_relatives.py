"""Each story of `scenarios.relatives` shows what its docstring says, for Raft and for Paxos."""

from itertools import product

import pytest

from raft_lab import Cluster, Paxos, PaxosShop, Server, Shop, with_quorums
from raft_lab.sim.scenarios import relatives
from relatives.stories import ben_loses_his_seat, half_proposed_again

STORIES = [
    relatives.stale_candidate,
    relatives.rivals,
    relatives.figure_8_of_three,
    half_proposed_again,
    relatives.one_cut_link,
    ben_loses_his_seat,
]


class KeepsOldTerms(PaxosShop):
    def choose(self, entries):
        return max(entries, key=lambda entry: entry.term)


class DeletesTheRest(PaxosShop):
    store_entries = Server.store_entries


def ticket_holders(cluster: Cluster) -> list[str]:
    return sorted(ticket.customer for ticket in cluster.world.customers.tickets())


def broken(cluster: Cluster) -> list[str]:
    return [violation.invariant for step in cluster.now.path() for violation in step.violations]


@pytest.mark.parametrize("story", STORIES)
def test_correct_servers_keep_their_promises_and_reach_the_same_moments(story):
    runs = [story(server) for server in (Shop, PaxosShop, Server, Paxos)]
    assert [broken(run) for run in runs] == [[], [], [], []]
    assert len({tuple(run.tape.names.values()) for run in runs}) == 1


def test_only_paxos_elects_the_stale_candidate():
    assert relatives.stale_candidate(Shop).leader is None
    assert str(relatives.stale_candidate(PaxosShop)["S3"].log.entry(2)) == "buy 14 Ben (term 3)"


@pytest.mark.parametrize(
    ("server", "holders"), [(Shop, ["Cleo"]), (PaxosShop, ["Ben"]), (KeepsOldTerms, ["Ben", "Cleo"])]
)
def test_who_gets_the_seat_in_figure_8(server, holders):
    halfway = relatives.figure_8_halfway(server)
    assert [str(halfway[name].log.entry(2).value) for name in halfway.servers] == ["buy 14 Ben", "buy 14 Ben", "no-op"]
    assert ticket_holders(relatives.figure_8_of_three(server)) == holders


@pytest.mark.parametrize(
    ("server", "holders"), [(Shop, ["Ben"]), (PaxosShop, ["Ben"]), (DeletesTheRest, ["Ben", "Cleo"])]
)
def test_a_paxos_follower_that_deletes_like_rafts_loses_bens_order(server, holders):
    assert ticket_holders(half_proposed_again(server)) == holders


@pytest.mark.slow
def test_with_one_cut_link_only_raft_calms_down():
    raft, paxos = (relatives.one_cut_link(server).world.ghosts.leader_of for server in (Shop, PaxosShop))
    assert list(raft.values()) == ["S3", "S2"]
    assert len(paxos) > 5


@pytest.mark.sample(2)
@pytest.mark.slow
@pytest.mark.parametrize("server", [Shop, PaxosShop])
@pytest.mark.parametrize("servers", [3, 4, 5])
def test_the_seat_is_sold_twice_with_exactly_the_unsafe_sizes(server, servers):
    for elect, commit in product(range(1, servers + 1), repeat=2):
        cluster = ben_loses_his_seat(with_quorums(server, elect=elect, commit=commit), servers)
        is_safe = elect + commit > servers and (server is PaxosShop or 2 * elect > servers)
        assert (len(ticket_holders(cluster)), not broken(cluster)) == (1 if is_safe else 2, is_safe), (elect, commit)
