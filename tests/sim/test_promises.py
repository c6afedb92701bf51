"""A class says which invariants it promises, and those that count votes or copies use its own quorum sizes."""

from dataclasses import replace

import pytest

from raft_lab import INVARIANTS, Cluster, Command, Entry, Paxos, PaxosShop, Server, explore, invariant, with_quorums
from raft_lab.raft.relatives.paxos import OwnTerms
from raft_lab.raft.relatives.promises import OF_CONSENSUS, OF_PAXOS
from raft_lab.sim.invariants import Invariant, Scope
from raft_lab.sim.invariants.promised import not_promised_by
from raft_lab.sim.scenarios import Director, relatives
from raft_lab.sim.violations import broken_by, broken_in, promised_by
from relatives.stories import ben_loses_his_seat, half_proposed_again


def names(invariants) -> set[str]:
    return {known.name for known in invariants}


def reasons(cluster: Cluster) -> dict[str, str]:
    """Return the first reason of each invariant that the run has broken."""
    return {violation.invariant: violation.reason for _, violation in reversed(cluster.violations)}


def promising(promises, server=Server):
    return type("Mine", (server,), {"promises": promises})


def led_by_s1(server, size=3) -> Cluster:
    cluster = Cluster(size, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    Director(cluster).heartbeat("S1")
    return cluster


@pytest.fixture
def own_invariants():
    before = list(INVARIANTS)
    yield
    INVARIANTS[:] = before


# The attribute


def test_paxos_leaves_out_the_invariants_that_compare_terms():
    assert names(promised_by(Paxos)) == OF_PAXOS
    assert set(not_promised_by(Paxos)) == names(INVARIANTS) - OF_PAXOS
    assert OF_PAXOS.isdisjoint([
        "Log Terms", "State Machine Safety", "Leader Completeness", "Log Matching", "Progress Is True",
        "Committed Stays", "Commit Rule", "A Quorum Has It",
    ])  # fmt: skip


@pytest.mark.parametrize("kind", [set, frozenset, list, tuple])
def test_a_student_can_list_promises(kind):
    server = promising(kind(["One Vote", "Same Commands"]))
    assert names(promised_by(server)) == {"One Vote", "Same Commands"}
    assert not led_by_s1(server).violations


@pytest.mark.parametrize(
    ("promises", "error", "complaint"),
    [
        ({"Same Comands"}, ValueError, "Mine.promises lists 'Same Comands'.* Did you mean 'Same Commands'"),
        (frozenset({"election safety"}), ValueError, "Did you mean 'Election Safety'"),
        ({"xyz"}, ValueError, "no invariant has that name"),
        ("Same Commands", TypeError, "must be a set of names"),
        ({}, TypeError, "must be a set of names"),
        ([INVARIANTS[0]], TypeError, "must be a set of names"),
        (False, TypeError, "must be a set of names"),
    ],
)
def test_a_mistake_in_the_promises_is_an_error(promises, error, complaint):
    with pytest.raises(error, match=complaint):
        Cluster(3, server=promising(promises)).timeout("S1")
    with pytest.raises(error, match=complaint):
        explore(Cluster(3, server=promising(promises)))


@pytest.mark.usefixtures("own_invariants")
def test_your_own_invariants_are_checked_whatever_the_class_promises():
    invariant("No Terms", lambda world: world.servers["S1"].current_term == 0)
    INVARIANTS.append(Invariant("No Votes", Scope.SERVER, "", "", lambda state: state.voted_for and "It voted."))
    cluster = Cluster(3, server=Paxos)
    assert explore(cluster, invariants=["No Votes"]).counterexample.violation.invariant == "No Votes"
    cluster.timeout("S1")
    assert set(reasons(cluster)) == {"No Terms", "No Votes"}


# The invariants of consensus


@pytest.mark.parametrize("server", [Paxos, PaxosShop])
@pytest.mark.parametrize("story", [relatives.stale_candidate, relatives.figure_8_of_three, half_proposed_again])
def test_a_new_term_on_an_old_command_raises_no_alarm(story, server):
    cluster = story(server)
    assert not cluster.violations
    assert [broken_in(step.world) for step in cluster.history if broken_in(step.world)] == []


@pytest.mark.parametrize("story", [relatives.stale_candidate, relatives.figure_8_of_three])
def test_raft_keeps_the_promises_of_consensus_too(story):
    for step in story(Server).history[1:]:
        assert broken_by(step.parent.world, step.action, step.transition, also=OF_CONSENSUS) == []


def test_a_follower_with_another_command_breaks_the_invariants_about_states():
    world = led_by_s1(Paxos).world
    other_log = world.servers["S2"].log.truncate(1).append(Entry(1, Command("set x 9")))
    for name in ("S2", "S3"):
        world = replace(world, servers=world.servers.with_item(name, replace(world.servers[name], log=other_log)))
    assert {violation.invariant: violation.reason for violation in reversed(broken_in(world))} == {
        "Same Commands": "At index 1, S2 committed set x 9, but no-op was already committed there.",
        "Followers Have the Commands": "S1 believes that S2 stores its commands up to 1, but it does not.",
        "A Quorum Has the Commands": (
            "The commands up to entry 1 are committed, but a majority lacks some of them: S2, S3."
        ),
        "One Command per Term": (
            "S1 and S2 both have an entry of term 1 at index 1, but with different commands: no-op and set x 9."
        ),
    }


class DeletesTheRest(Paxos):
    store_entries = Server.store_entries


def test_a_follower_that_deletes_a_committed_command_is_caught_at_that_step():
    _, first = half_proposed_again(DeletesTheRest).violations[0]
    assert first.invariant == "Committed Commands Stay"
    assert "deleted entry 2" in first.reason


class SharesTerms(Paxos):
    def campaign(self, disrupt=False):
        super().campaign(disrupt)
        self.current_term = max(self.current_term, 3)


def test_two_candidates_in_one_term_are_a_mistake_in_paxos():
    cluster = Cluster(3, server=SharesTerms)
    cluster.timeout("S1")
    cluster.timeout("S2")
    assert reasons(cluster) == {"One Candidate per Term": "S1 and S2 both started an election in term 3."}


@pytest.mark.parametrize("server", [Server, Paxos])
def test_an_old_leader_may_overwrite_a_spare_copy_of_a_committed_entry(server):
    cluster = Cluster(5, server=server)
    director = Director(cluster).elect("S1", "S3", "S4").lose_all()
    cluster.propose("set x 1")
    director.deliver("S1", "S2").lose_all().elect("S5", "S3", "S4").lose_all()
    cluster.propose("set x 5", "S5")
    (delayed,) = (message for message in cluster.messages if message.dst == "S2")
    cluster.crash("S1")
    cluster.restart("S1")
    director.lose_all(lambda message: message != delayed).elect("S1", "S3", "S4")
    director.ask("S1", "S3", times=4).ask("S1", "S4", times=4)
    assert cluster["S2"].log.entry(2).value == cluster.world.ghosts.committed.entry(2).value

    cluster.deliver(delayed)

    assert cluster["S2"].log.entry(2).value.op == "set x 5"
    assert not cluster.violations


# Other quorums


@pytest.mark.parametrize("server", [Server, OwnTerms, Paxos])
@pytest.mark.parametrize(("elect", "commit"), [(4, 1), (3, 2), (2, 3), (1, 4), (2, 2), (3, 1)])
def test_only_unsafe_quorums_raise_an_alarm(server, elect, commit):
    broken = reasons(ben_loses_his_seat(with_quorums(server, elect=elect, commit=commit)))
    can_have_two_leaders = server is Server and 2 * elect <= 4
    if elect + commit <= 4:
        assert {"A Quorum Has It", "A Quorum Has the Commands"} & set(broken)
    elif can_have_two_leaders:
        assert "Election Safety" in broken
    else:
        assert broken == {}


@pytest.mark.parametrize(("server", "commit_rule"), [(Server, "Commit Rule"), (Paxos, "Enough Copies")])
def test_a_class_is_held_to_the_sizes_that_it_declares(server, commit_rule):
    class CountsMajorities(with_quorums(server, elect=3, commit=3)):
        def has_quorum(self, servers):
            return self.configuration.has_quorum(servers)

        def quorum_min(self, value):
            return self.configuration.quorum_min(value)

    cluster = Director(Cluster(3, server=CountsMajorities)).elect("S1", "S2").ask("S1", "S2").cluster
    assert reasons(cluster) == {
        "Elected by a Quorum": "S1 leads term 1 with votes from S1, S2, but it needs 3.",
        commit_rule: "S1 committed entry 1 when it was on S1, S2, but a commit needs 3 of the voters.",
    }


@pytest.mark.parametrize("server", [Server, Paxos])
def test_with_other_quorums_no_invariant_about_votes_or_copies_speaks_of_a_majority(server):
    promised = promised_by(with_quorums(server, elect=2, commit=3))
    speaking = [known.name for known in promised if "majority" in f"{known.name} {known.statement}".lower()]
    assert speaking == ["Configurations Overlap"]
