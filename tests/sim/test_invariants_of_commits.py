"""The invariants about committed entries, in Raft and in Paxos, at their boundaries. See `made_up_states.py`."""

from dataclasses import replace
from types import SimpleNamespace

import pytest

from raft_lab import Command, Entry, Server, with_quorums
from raft_lab.sim.actions import Crash, Restart
from raft_lab.sim.invariants.reading import command_in_words
from raft_lab.sim.tape import ViolationKind
from sim.made_up_states import (
    Program,
    UsesCommittedConfiguration,
    disk,
    history,
    leader,
    log_of,
    matters,
    server,
    step,
    why,
    why_among,
    world,
)

# Each of Raft's invariants, and its counterpart that compares only the commands
same_commits = pytest.mark.parametrize("invariant", ["State Machine Safety", "Same Commands"])
complete_leaders = pytest.mark.parametrize("invariant", ["Leader Completeness", "Leader Has the Commands"])
lasting_commits = pytest.mark.parametrize("invariant", ["Committed Stays", "Committed Commands Stay"])
enough_copies = pytest.mark.parametrize("invariant", ["Commit Rule", "Enough Copies"])
quorums_have_it = pytest.mark.parametrize("invariant", ["A Quorum Has It", "A Quorum Has the Commands"])


@same_commits
def test_a_server_commits_only_what_was_committed_before(invariant):
    for log, committed in [
        ("1a 1x", "1a 1b"),
        ("1a 1x 1y", "1a 1b 1c"),
        ("1a | 1x 1c", "1a 1b 1c"),
        ("1a 1x 1c", "1a | 1b"),
        ("1a 1x", "1a 1b 1c"),
    ]:
        for commit in (2, 3):
            reason = why(invariant, server("S1", log, commit=commit, applied=0), history(committed))
            assert reason.startswith("At index 2, S1 committed set x x")
            assert "but set x b" in reason
        assert not why(invariant, server("S1", log, commit=1), history(committed))
    assert why(invariant, server("S1", "1x", commit=1), history("1a")).startswith("At index 1,")


@same_commits
def test_commits_are_compared_only_where_both_logs_have_entries(invariant):
    for log, committed in [("1a", "1a 1b"), ("1a 1b", "1a"), ("1a 1b |", "1a 1b"), ("1a", "1a 1b 1c |"), ("", "1a")]:
        assert not why(invariant, server("S1", log, commit=3), history(committed))
    assert not why(invariant, server("S1", "1a 2b", commit=2), history("1a 1b |"))
    assert not why(invariant, server("S1", "1a 2b |", commit=2), history("1a 1b"))


def test_only_paxos_may_commit_a_command_with_another_term():
    state, ghosts = server("S1", "2a 2b 2x", commit=2), history("1a 1b 1c")
    assert "set x a (term 2), but set x a (term 1)" in why("State Machine Safety", state, ghosts)
    assert not why("Same Commands", state, ghosts)
    assert not why("Leader Has the Commands", leader("S1", "2a 2b 2c"), ghosts)


@complete_leaders
def test_a_leader_has_what_was_committed_up_to_its_own_term(invariant):
    ghosts = history("1a 1b 1c", in_terms=[2, 3, 4])
    for term, log in ((1, ""), (2, "1a"), (2, "1a 2x"), (3, "1a 1b"), (3, "1a 1b 1c |"), (5, "1a | 1b 1c 5d")):
        assert not why(invariant, leader("S1", log, term=term), ghosts)
    for term, log, index in ((2, "", 1), (3, "1a", 2), (3, "1a |", 2), (4, "1a", 2), (5, "1a 1b", 3)):
        reason = why(invariant, leader("S1", log, term=term), ghosts)
        assert reason.startswith(f"S1 leads term {term}, but its log lacks entry {index}, set x {'abc'[index - 1]}")
    assert not why(invariant, server("S1", term=5), ghosts)


def test_a_leader_with_another_entry_in_its_place_lacks_the_committed_one():
    state, ghosts = leader("S1", "1a 2x"), history("1a | 1b 1c")
    reason = why("Leader Completeness", state, ghosts)
    assert (reason.servers, reason.entry) == (("S1",), Entry(1, Command("set x b")))
    reason = why("Leader Has the Commands", state, ghosts)
    assert reason == "S1 leads term 2 and has set x x at index 2, but set x b was already committed there."


@complete_leaders
def test_a_leader_is_not_compared_with_commits_whose_terms_a_long_run_has_forgotten(invariant):
    assert not why(invariant, leader("S1", "1a"), history("1a 1b | 3c"))
    assert not why(invariant, leader("S1", "1a"), history("1a 1b |"))


def test_a_missing_command_that_a_long_run_has_forgotten_is_named_by_its_index():
    reason = why("Leader Has the Commands", leader("S1", "1a"), history("1a 1b | 1c"))
    assert reason == "S1 leads term 1, but its log lacks entry 2, which is already committed."


def test_in_paxos_an_old_leaders_late_commit_counts_for_the_leaders_after_it():
    assert why("Leader Has the Commands", leader("S1", "1a", term=2), history("1a 1b 1c", in_terms=[3, 1, 3]))


@lasting_commits
def test_commit_index_and_last_applied_go_back_only_in_a_crash(invariant):
    old = server("S1", "1a 1b 1c 1d 1e", commit=4, applied=2)
    assert not why(invariant, step(old))
    assert not why(invariant, step(old, replace(old, commit_index=5, last_applied=3)))
    assert why(invariant, step(old, replace(old, commit_index=3))) == "S1's commit_index went back from 4 to 3."
    reason = why(invariant, step(old, replace(old, last_applied=1)))
    assert reason == "S1's last_applied went back from 2 to 1."
    assert (reason.servers, reason.kind) == (("S1",), ViolationKind.APPLIED_WENT_BACK)
    for action in (Crash("S1"), Restart("S1"), SimpleNamespace(restarts=True)):
        assert not why(invariant, step(old, server("S1"), action=action))


def rewrites(invariant, old, new, committed, *, commit=0, term=2, in_terms=()):
    states = (server("S1", log, term=term, commit=commit, applied=0) for log in (old, new))
    return why(invariant, step(*states, history(committed, in_terms=in_terms)))


@lasting_commits
@pytest.mark.parametrize("commit", [0, 2])
def test_a_server_keeps_committed_entries_whether_or_not_it_knows_of_the_commit(invariant, commit):
    for new in ("1a 1b", "1a 1b 2x", "1a 1b |", "1a | 1b", "1a 1b 1c 1d"):
        assert not rewrites(invariant, "1a 1b 1c", new, "1a 1b", commit=commit)
    for old, new, committed in [
        ("1a 1b 1c", "1a", "1a 1b"),
        ("1a 1b", "1a 2x", "1a 1b 1c"),
        ("1a 1b", "1a 1x", "1a | 1b"),
        ("1a | 1b", "1a |", "1a 1b"),
        ("1a 1b", "1a | 2x 2y", "1a 1b"),
    ]:
        assert "entry 2," in rewrites(invariant, old, new, committed, commit=commit)
    assert "entry 1," in rewrites(invariant, "1a", "", "1a", commit=commit)


@lasting_commits
def test_a_server_may_replace_an_entry_that_differs_from_the_committed_one(invariant):
    assert not rewrites(invariant, "1a 1x", "1a", "1a 2b")
    assert not rewrites(invariant, "1a 2x", "1a", "1a 2b")
    assert not rewrites(invariant, "1a", "2b", "")
    assert not rewrites(invariant, "1a 1b", "1a", "1a 1b 1c |")


@lasting_commits
def test_an_older_leader_may_overwrite_a_copy_unless_its_holder_knows_of_the_commit(invariant):
    assert not rewrites(invariant, "1a 1b", "1a 2x", "1a 1b", in_terms=[1, 3], commit=1)
    assert rewrites(invariant, "1a 1b", "1a 2x", "1a 1b", in_terms=[1, 3], commit=2)
    assert rewrites(invariant, "1a 1b", "1a 2x", "1a 1b", in_terms=[3, 3], commit=3)
    assert rewrites(invariant, "1a 3b", "1a", "1a 3b", term=3)


def test_raft_says_whether_the_server_knew_of_the_commit():
    assert "which it knew was committed" in rewrites("Committed Stays", "1a 1b", "1a", "1a 1b", commit=2)
    reason = rewrites("Committed Stays", "1a 1b 1c", "1a", "1a 1b 1c")
    assert reason == "S1 deleted entry 2, which was committed."
    assert (reason.servers, reason.kind) == (("S1",), ViolationKind.DELETED_UNKNOWINGLY)
    assert rewrites("Committed Stays", "1a 1b", "1a", "1a 1b | 1c")


def test_in_paxos_a_committed_command_may_get_a_new_term_but_must_stay():
    stay = "Committed Commands Stay"
    assert not rewrites(stay, "1a 1b", "2a 2b", "1a 1b", commit=2)
    assert rewrites(stay, "1a 2b 2c", "1a", "1a 1b 1c") == "S1 deleted entry 2, set x b, which was committed."
    assert rewrites(stay, "1a 1b", "1a 2x", "1a 1b") == "S1 overwrote entry 2, set x b, which was committed."
    assert not rewrites(stay, "1a | 1b 1c", "1a 1b | 2c", "1a 1b 1c")
    assert not rewrites(stay, "1a | 1b", "1a 2b", "1a 1b")


def commits(invariant, log, indexes, *copies, old_log=None, ghosts=None, behaviour=Server, uses=("", ""), **fields):
    """Return why S1 must not move its commit index between these `indexes`, if S2, S3, … have these logs."""
    old = leader("S1", log if old_log is None else old_log, commit=indexes[0], applied=0, uses=uses[0], **fields)
    new = leader("S1", log, commit=indexes[1], applied=0, uses=uses[1], **fields)
    others = [server(f"S{number}", copy) for number, copy in enumerate(copies, start=2)]
    return why_among(invariant, step(old, new, ghosts, behaviour=behaviour), *others)


@enough_copies
def test_a_leader_commits_only_what_a_majority_stores(invariant):
    assert not commits(invariant, "1a 1b 1c", (0, 2), "1a 1b", "")
    assert not commits(invariant, "1a 1b 1c", (2, 2), "", "")
    assert not commits(invariant, "1a 1b 1c", (2, 1), "", "")
    assert not commits(invariant, "1a 1b", (0, 3), "", "")  # "Index Order" reports this
    for log, indexes in (("1a 1b", (0, 2)), ("1a 1b 1c", (1, 2)), ("1a 1b |", (0, 2))):
        reason = commits(invariant, log, indexes, "1a", "")
        assert (reason, reason.servers) == ("S1 committed entry 2 when only 1 of 3 voters had stored it.", ("S1",))
    assert commits(invariant, "1a 1b", (0, 2), "1a 1x", "")
    assert not why_among(invariant, step(server("S1", "1a"), server("S1", "1a", commit=1)))


@enough_copies
def test_only_copies_on_the_disks_of_voters_count(invariant):
    log = "1{123+4} 1a"
    assert "only 1 of 3 voters" in commits(invariant, log, (1, 2), "", "", log)
    reason = commits(invariant, "1a", (0, 1), "", "", disk=disk())
    assert reason == "S1 committed entry 1 without a majority of {S1, S2, S3}: it is on no server."
    assert reason.servers == ("S1", "S2", "S3")


@enough_copies
def test_with_other_quorums_a_commit_needs_that_many_copies(invariant):
    reason = commits(invariant, "1a", (0, 1), "", "1a", behaviour=with_quorums(Server, elect=1, commit=3))
    assert (reason.endswith("on S1, S3, but a commit needs 3 of the voters."), reason.servers) == (True, ("S1", "S3"))
    assert not commits(invariant, "1a", (0, 1), "", "", behaviour=with_quorums(Server, elect=3, commit=1))


def test_each_newly_committed_configuration_needs_its_own_quorum():
    joint = "1{123>145}"
    for before, after in (("", ""), ("1a", "1b"), ("1a |", "")):
        index = len(before.split()[:1]) + 1
        log = f"{before} {joint} 1{{145}} {after}"
        last = log_of(log).last_index
        reason = commits("Commit Rule", log, (index - 1, last), "", "", log)
        assert reason.startswith(f"S1 committed entry {index} without a majority of {{S1, S2, S3}} and {{S1, S4, S5}}")
        assert not commits("Commit Rule", log, (index, last), "", "", log)
        assert not commits("Commit Rule", log, (index - 1, last), f"{before} {joint}", "", log)


def test_a_leader_counts_in_its_latest_configuration_unless_it_appends_that_after_the_commit():
    assert not commits("Commit Rule", "1a 1{1234}", (0, 1), "1a", "", "", old_log="1a")
    assert not commits("Commit Rule", "1a 1b 1{1234}", (0, 1), "1a", "", "", old_log="1a 1b")
    assert commits("Commit Rule", "1a 1{1234}", (0, 1), "", "", "1a", old_log="1a")
    for log in ("1a 1{1234}", "1a 1b 1{1234}", "1a 1{1234} 1b"):
        assert "only 2 of 4 voters" in commits("Commit Rule", log, (0, 1), "1a", "", "")
    assert not commits("Commit Rule", "1a 1{12345}", (0, 1), "", "", "1a", "1a")
    log = "1{145} 1{12345}"
    assert not commits("Commit Rule", log, (0, 1), "", "", "1{145}", "", old_log="1{145}")
    log = "1{145} 1a"
    assert not commits("Commit Rule", f"{log} 1{{12345}}", (1, 2), "", "", log, "", old_log=log)


def test_a_class_that_waits_for_commits_may_count_in_an_earlier_configuration():
    def with_copies_on(digit, log, indexes):
        copies = (log if other == digit else "" for other in "2345")
        return commits("Commit Rule", log, indexes, *copies, behaviour=UsesCommittedConfiguration)

    assert not with_copies_on("2", "1a 1{1234}", (1, 2))
    assert with_copies_on("4", "1a 1{1234}", (1, 2))
    assert not with_copies_on("4", "1{145} 1{12345}", (0, 2))
    assert with_copies_on("2", "1{145} 1{12345}", (1, 2))


def test_a_program_counts_in_the_members_that_it_reports():
    def with_copies(log, indexes, *copies, uses=("123", "1234")):
        return commits("Commit Rule", log, indexes, *copies, uses=uses)

    change, more = "1a 1{1234}", "1a 1{1234} 1b"
    assert not with_copies(change, (1, 2), change, "", "")
    assert not with_copies(more, (1, 3), more, "", more)
    assert not with_copies(more, (1, 3), more, "", "")  # the old members may have committed both entries at once
    assert "entry 3 when only 2 of 4 voters" in with_copies(more, (1, 3), change, "", more)
    assert "entry 2 when only 1 of 3 voters" in with_copies(more, (1, 3), "1a", "", more, more, uses=("123", "145"))
    assert not with_copies(change, (0, 1), "1a", "", "", uses=("123", "123"))


def test_a_leader_that_removes_itself_is_checked_in_the_step_in_which_it_steps_down():
    def steps_down(log, role=leader, term=2):
        change = step(role("S1", log, term=2), server("S1", log, term=term, commit=1))
        return why_among("Enough Copies", change, server("S2", log), server("S3"))

    assert "only 1 of 2 voters" in steps_down("1{23}")
    assert not any(steps_down("1{23}", term=term) for term in (1, 3))
    assert not steps_down("1{23}", role=server)
    assert not steps_down("1{1234}")


def test_an_entry_of_another_term_is_committed_only_if_every_voter_stores_it():
    assert commits("Commit Rule", "1a 2b", (0, 1), "1a", "") == "S1 committed entry 1 of term 1, but it leads term 2."
    assert "of term 1, but it leads term 3" in commits("Commit Rule", "1a 1b", (0, 2), "1a 1b", "1a", term=3)
    assert "of term 2, but it leads term 1" in commits("Commit Rule", "2a", (0, 1), "2a", "", term=1)
    assert not commits("Commit Rule", "1a 2b", (0, 1), "1a", "1a", "")
    assert not commits("Commit Rule", "1a 2b", (0, 1), "1a")  # a recording may lack a server
    assert not commits("Commit Rule", "1a 2b", (0, 2), "1a 2b", "")
    assert not commits("Enough Copies", "1a 2b", (0, 1), "2a", "")


@pytest.mark.parametrize("behaviour", [Program, SimpleNamespace(is_recorded=True), Server])
def test_only_a_program_or_a_recording_may_learn_of_an_earlier_terms_commit_from_a_follower(behaviour):
    def repeats(index):
        ghosts = history("1a 1b 1c", in_terms=[1, 2, 3])
        return commits("Commit Rule", "1a 1b 1c", (0, index), "", "", term=3, ghosts=ghosts, behaviour=behaviour)

    assert [bool(repeats(index)) for index in (1, 2, 3)] == [behaviour is Server, behaviour is Server, True]


@quorums_have_it
def test_every_majority_has_a_server_with_all_committed_entries_on_disk(invariant):
    def among(s2, committed="1a 1b", behaviour=Server):
        states = server("S1", committed), s2, server("S3")
        return why(invariant, world(*states, ghosts=history(committed), behaviour=behaviour))

    assert not among(server("S2", "1a 1b"))
    assert not among(server("S2"), committed="")
    assert among(server("S2"), committed="1a")
    for s2 in (server("S2", "1a"), server("S2", "1a 1x"), server("S2", "1a 1b", disk=disk("1a"))):
        reason = among(s2)
        assert ("ntry 2 " in reason, "but a majority" in reason, reason.servers) == (True, True, ("S2", "S3"))
    assert not among(server("S2"), behaviour=with_quorums(Server, elect=3, commit=1))
    reason = among(server("S2", "1a 1b"), behaviour=with_quorums(Server, elect=1, commit=3))
    assert ("a group that can elect a leader" in reason, reason.servers) == (True, ("S3",))


@quorums_have_it
def test_copies_are_counted_again_when_a_log_a_disk_or_a_commit_index_changes(invariant):
    old = server("S1", "1a 1b", commit=1, applied=0)
    for changes in ({"log": log_of("1a")}, {"disk": disk()}, {"commit_index": 2}, {"commit_index": 0}):
        assert matters(invariant, step(old, replace(old, **changes)))
    assert not matters(invariant, step(old, replace(old, current_term=2)))


@pytest.mark.parametrize("op", ["show 14 Ben", "buy any Ben", "set x 1"])
def test_only_an_order_for_a_numbered_seat_is_named_after_its_customer(op):
    assert command_in_words(log_of("").append(Entry(1, Command(op))), 1) == op
