"""What a client or an administrator knows about a request, at each step of its way."""

import pytest

from raft_lab import Cluster, Command, Entry, Paxos, Server
from raft_lab.sim.cluster.descent import comes_from
from raft_lab.sim.copies import Copy
from raft_lab.sim.scenarios import Director


def led(servers: int = 3, **options) -> Cluster:
    cluster = Cluster(servers, **options)
    cluster.elect("S1")
    cluster.deliver_all()
    return cluster


def known(proposal) -> tuple:
    return proposal.status, proposal.result, proposal.is_answered


def test_each_proposal_gets_its_own_result_as_soon_as_its_entry_is_committed():
    cluster = led()
    first, second = cluster.propose("add x a"), cluster.propose("add x a")
    assert known(first) == known(second) == ("pending", None, False)
    assert repr(first) == "<'add x a' at S1: pending, entry 2 of term 1>"

    Director(cluster).ask("S1", "S2")
    assert (known(first), known(second)) == (("committed", "a", True), ("pending", None, False))
    cluster.deliver_all()
    assert (known(first), known(second)) == (("committed", "a", True), ("committed", "aa", True))
    assert repr(second) == "<'add x a' at S1: committed, entry 3 of term 1>"

    cluster.crash("S1")
    assert first.is_answered
    cluster.goto(first.step.parent)
    assert known(first) == ("unknown", None, False)


def test_a_command_that_is_committed_together_with_a_later_one_is_answered():
    cluster = led()
    first, _ = cluster.propose("a"), cluster.propose("b")
    Director(cluster).lose_all().heartbeat("S1")
    assert {step.world.servers["S1"].commit_index for step in cluster.history} == {0, 1, 3}
    assert first.is_answered


def test_a_refusal_is_an_answer():
    proposal = led().propose("set x 1", "S2")
    assert known(proposal) == ("rejected", None, True)
    assert repr(proposal) == f"<'set x 1' at S2: rejected ({proposal.reply.reason})>"


@pytest.mark.parametrize("fate", ["crash", "step down", "lead again"])
def test_a_command_that_the_next_leader_commits_has_a_result_but_no_answer(fate):
    cluster = led()
    proposal = cluster.propose("set x 1")
    director = Director(cluster).deliver("S1", "S2").lose_all()
    if fate != "step down":
        director.attempt("crash", "S1").attempt("restart", "S1")
    cluster.elect("S1" if fate == "lead again" else "S2")
    assert known(proposal) == ("unknown", None, False)

    director.heartbeat(cluster.leader).heartbeat(cluster.leader)
    assert cluster["S1"].commit_index == 3
    assert known(proposal) == ("committed", "1", False)
    assert repr(proposal) == "<'set x 1' at S1: committed, entry 2 of term 1, but its client has no answer>"


def test_a_command_is_lost_once_a_later_term_is_committed_at_or_before_its_index():
    cluster = led()
    cluster.partition({"S1"})
    replaced, beyond = cluster.propose("a"), cluster.propose("b")
    cluster.elect("S2")
    assert (replaced.status, beyond.status) == ("pending", "pending")
    cluster.deliver_all()
    assert cluster.world.ghosts.committed.last_index == 2
    assert known(replaced) == known(beyond) == ("lost", None, False)
    assert repr(beyond).endswith("lost, entry 3 of term 1, but its client has no answer>")


def test_a_command_of_a_later_term_is_not_lost_because_an_earlier_term_is_committed():
    cluster = led()
    cluster.elect("S2")
    assert cluster.propose("a").status == "pending"


def test_in_paxos_a_command_beyond_the_committed_entries_may_still_be_proposed_again():
    cluster = led(server=Paxos)
    cluster.partition({"S1"})
    _, beyond = cluster.propose("a"), cluster.propose("b")
    cluster.elect("S2")
    cluster.deliver_all()
    assert (cluster.world.ghosts.committed.last_term, beyond.status) == (2, "pending")


def test_an_entry_is_followed_back_through_two_elections_to_its_proposal():
    cluster = led(server=Paxos)
    director = Director(cluster).heartbeat("S1")
    cluster.propose("a")
    director.lose_all().elect("S2", "S1").lose_all().elect("S3", "S2")
    entry, path = cluster["S3"].log.entry(2), cluster.history
    assert (entry.term, entry.value.op) == (3, "a")
    assert comes_from(entry, 2, Entry(1, entry.value), path)
    assert not comes_from(entry, 2, Entry(1, Command("b")), path)
    assert not comes_from(entry, 2, Entry(4, entry.value), path)
    assert comes_from(Entry(9, entry.value), 2, Entry(1, entry.value), path)  # nothing points to another proposal


def test_an_entry_that_skips_a_term_does_not_come_from_a_proposal_of_that_term():
    cluster = led(5, server=Paxos)
    director = Director(cluster).heartbeat("S1")
    cluster.propose("first")
    cluster.propose("a")
    director.lose_all().elect("S2", "S4", "S5").lose_all().elect("S3", "S1", "S4")
    entry = cluster["S3"].log.entry(3)
    assert [comes_from(entry, 3, Entry(term, entry.value), cluster.history) for term in (1, 2)] == [True, False]


def test_a_server_without_raft_is_done_at_once():
    cluster = Cluster(2, server=Copy)
    first, second = cluster.propose("add x a", "S1"), cluster.propose("add x a", "S1")
    assert (known(first), known(second)) == (("done", "a", True), ("done", "aa", True))


def test_a_server_that_says_nothing_leaves_the_status_unknown():
    silent = type("Silent", (Server,), {"on_client_request": lambda self, request: None})
    assert known(Cluster(1, server=silent).propose("a", "S1")) == ("unknown", None, False)


def test_a_proposal_shows_the_result_of_your_own_program():
    class Counter(Server):
        def apply(self, data, op):
            return data, len(op)

    cluster = led(2, server=Counter)
    proposal = cluster.propose("abc")
    assert "result" not in repr(proposal)
    cluster.deliver_all()
    assert repr(proposal) == "<'abc' at S1: committed, entry 2 of term 1, result 3>"


def test_after_lost_disks_two_commands_can_be_committed_at_one_index():
    cluster = led(2)
    old = cluster.propose("old")
    cluster.deliver_all()
    for name in cluster:
        cluster.crash(name)
        cluster.wipe(name)
    cluster.timeout("S1")
    cluster.drop("S1")
    cluster.elect("S1")
    new = cluster.propose("new")
    assert (old.reply.index, new.reply.index, new.reply.term) == (2, 2, 2)
    cluster.run_until(committed="new")
    assert (cluster["S1"].commit_index, old.status, new.status) == (2, "committed", "committed")
    for op in ("later", "even later"):
        cluster.propose(op)
        assert new.status == "committed"
        cluster.run_until(committed=op)
        assert new.status == "committed"


def test_a_vote_tells_a_paxos_leader_whose_entry_it_proposes_again():
    """S1 and S2 each append "a" at index 3, in terms 1 and 2. S3 hears of S2's, in a vote with a longer log."""
    cluster = led(5, server=Paxos)
    director = Director(cluster).heartbeat("S1")
    cluster.propose("first")
    of_s1 = cluster.propose("a")
    director.lose_all().elect("S2", "S4", "S5").lose_all()
    of_s2 = cluster.propose("a", "S2")
    cluster.propose("last", "S2")
    director.lose_all().elect("S3", "S1", "S2").heartbeat("S3")
    assert (of_s1.reply.index, of_s2.reply.index, cluster.world.ghosts.committed.term(3)) == (3, 3, 3)
    assert (of_s1.status, of_s2.status) == ("lost", "committed")


def test_a_proposal_that_a_snapshot_has_replaced_at_once_is_still_committed():
    cluster = led(1, server=type("Eager", (Server,), {"compact_above": 0}))
    proposal = cluster.propose("set x 1")
    assert (cluster["S1"].log.first_index, known(proposal)) == (3, ("committed", "1", True))


# --- Transfers ------------------------------------------------------------------------------------------


def transfer_after(*calls: str) -> str:
    cluster = led()
    transfer = cluster.transfer_leadership("S2")
    cluster.drop("S1")
    for call in calls:
        method, *names = call.split()
        getattr(cluster, method)(*names)
    assert repr(transfer) == f"<hand over from S1 to S2: {transfer.status}>"
    return transfer.status


@pytest.mark.parametrize(
    ("calls", "status"),
    [
        ([], "pending"),
        (["check_quorum S1"], "given up"),
        (["check_quorum S1", "transfer_leadership S3"], "given up"),
        (["elect S2"], "done"),
        (["elect S2", "deliver_all", "elect S3"], "done"),
        (["elect S3"], "overtaken"),
        (["elect S3", "deliver_all", "elect S2"], "overtaken"),
        (["crash S1"], "unknown"),
        (["timeout S3", "deliver S3 S1"], "unknown"),
        (["back", "back", "back", "back"], "unknown"),
    ],
    ids=str,
)
def test_a_transfer_is_judged_by_the_next_leader(calls, status):
    assert transfer_after(*calls) == status


def test_a_transfer_to_a_server_with_an_earlier_name_can_be_overtaken_too():
    cluster = led()
    cluster.elect("S2")
    cluster.deliver_all()
    transfer = cluster.transfer_leadership("S3")
    cluster.drop("S2")
    assert transfer.status == "pending"
    cluster.elect("S1")
    assert transfer.status == "overtaken"


def test_a_follower_rejects_a_transfer():
    assert led().transfer_leadership("S3", server="S2").status == "rejected"


# --- Reads ----------------------------------------------------------------------------------------------


def test_each_read_gets_its_own_answer():
    cluster = led()
    cluster.propose("set x 1")
    middle = cluster.read(name="b")
    earlier, later = cluster.read(how="local", name="a"), cluster.read(how="local", name="c")
    assert (middle.status, middle.data, repr(middle)) == ("pending", None, "<read at S1: pending>")
    assert (earlier.status, earlier.data, later.data) == ("done", {}, {})
    cluster.deliver_all()
    assert repr(middle) == "<read at S1: done, {'x': '1'}>"
    cluster.goto(middle.step.parent)
    assert (middle.status, middle.data) == ("unknown", None)


def test_a_read_is_unknown_once_its_server_has_crashed_or_forgotten_it():
    cluster = led(rules=["follower reads"])
    at_leader, at_follower = cluster.read(), cluster.read("S2")
    assert (at_leader.id, at_follower.id) == (f"r{at_leader.step.id}", f"r{at_follower.step.id}")
    cluster.crash("S2")
    assert (at_leader.status, at_follower.status) == ("pending", "unknown")
    cluster.timeout("S3")
    cluster.deliver("S3", "S1")
    assert at_leader.status == "unknown"


def test_a_follower_rejects_a_read():
    assert led().read("S2").status == "rejected"


def test_two_requests_have_two_handles_even_if_they_are_the_same_step():
    cluster = led()
    start = cluster.now
    for request in (lambda: cluster.propose("a"), cluster.read, lambda: cluster.transfer_leadership("S2")):
        handles = [cluster.goto(start) and request() for _ in range(2)]
        assert handles[0].step is handles[1].step
        assert len(set(handles)) == 2
