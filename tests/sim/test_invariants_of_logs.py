"""The invariants about logs, at their boundaries. `made_up_states.py` explains how the logs are written."""

from dataclasses import replace

import pytest

from raft_lab import Server
from raft_lab.raft.state import Leader, Progress
from sim.made_up_states import disk, leader, log_of, server, step, why

ABOUT_PROGRESS = ["Progress Is True", "Followers Have the Commands"]


def test_terms_never_decrease_along_a_log():
    assert not why("Log Terms", server("S1", "1a 1b 3c"))
    assert not why("Log Terms", server("S1", "", term=0))
    assert "entry of term 3, but a later entry or the server is in term 2" in why("Log Terms", server("S1", "3a 2b"))
    assert why("Log Terms", server("S1", "1a | 3b 2c", term=3))


def test_no_entry_has_a_higher_term_than_its_server():
    assert not why("Log Terms", server("S1", "1a 2b", term=3))
    assert why("Log Terms", server("S1", "1a 2b", term=1))


def test_the_entries_after_a_snapshot_have_at_least_its_term():
    assert not any(why("Log Terms", server("S1", log)) for log in ("2a |", "2a | 2b", "2a | 3b"))
    assert "continues in term 1 after a snapshot of term 2" in why("Log Terms", server("S1", "2a | 1b 3c 4d"))


def test_terms_are_checked_as_far_back_as_two_full_messages_reach():
    reach = 2 * Server.max_entries_per_message
    assert why("Log Terms", server("S1", "1a 3b" + " 2c" * (reach - 1)))
    assert not why("Log Terms", server("S1", "1a 3b" + " 2c" * reach))
    assert why("Log Terms", server("S1", "3a |" + " 2c" * reach))
    assert not why("Log Terms", server("S1", "3a |" + " 2c" * (reach + 1)))


def test_the_snapshot_the_applied_entries_the_committed_ones_and_the_log_end_in_this_order():
    for applied in range(6):
        for commit in range(6):
            reason = why("Index Order", server("S1", "1a 1b | 1c 1d", applied=applied, commit=commit))
            assert (reason is None) == ([2, applied, commit, 4] == sorted([2, applied, commit, 4]))


def test_wrong_indexes_are_named():
    reason = why("Index Order", server("S1", "1a 1b | 1c 1d", applied=1, commit=3))
    assert reason == "S1's snapshot ends with entry 2, but its last_applied is 1."
    reason = why("Index Order", server("S1", "1a 1b 1c 1d", applied=3, commit=1))
    assert reason == "S1's last_applied is 3, its commit_index is 1, and its log ends at entry 4."


@pytest.mark.parametrize(
    ("one", "other", "same_term_at", "differ_at"),
    [
        ("1a", "1b", 1, 1),
        ("1a 1b 3d", "1a 2c 3d 3e", 3, 2),
        ("1a 3b 3c 5d", "2a 3b 4c 4d", 2, 1),
        ("1a 2b", "1c 3b", 1, 1),
        ("1a | 1b", "1a 1c", 2, 2),
        ("1a 1b | 1c 2d", "1a | 1b 1e 3d", 3, 3),
    ],
)
def test_log_matching_names_the_last_common_term_and_the_first_difference(one, other, same_term_at, differ_at):
    for a, b in ((one, other), (other, one)):
        of_a, of_b = log_of(a), log_of(b)
        assert why("Log Matching", server("S1", a), server("S2", b)) == (
            f"S1 and S2 both have an entry of term {of_a.term(same_term_at)} at index {same_term_at}, "
            f"but different entries at index {differ_at}: {of_a.entry(differ_at)} and {of_b.entry(differ_at)}."
        )


def test_logs_may_differ_after_their_last_common_term():
    pairs = [("", "1a"), ("1a", "2b"), ("1a 2b", "1a 3c 3d"), ("1a 1b |", "1a"), ("1a | 2b", "1a 3b"), ("1a |", "2b")]
    for one, other in (*pairs, ("1a 1b 1c | 2d", "1a"), ("1a 1b | 2c", "1a 3b 3c")):
        for invariant in ("Log Matching", "One Command per Term"):
            assert not why(invariant, server("S1", one), server("S2", other))
            assert not why(invariant, server("S1", other), server("S2", one))


def test_in_paxos_only_the_entries_with_the_same_index_and_term_must_agree():
    assert not why("One Command per Term", server("S1", "1a 3c"), server("S2", "2b 3c"))
    for one, other in (("1a 1b 2c", "1a 1b 2d 2e"), ("1a 1b | 2c", "3a 3b 2d"), ("1a 1b 2c", "1a 1b | 2d")):
        reason = why("One Command per Term", server("S1", one), server("S2", other))
        assert reason.endswith("of term 2 at index 3, but with different commands: set x c and set x d.")
    assert why("One Command per Term", server("S1", "1b"), server("S2", "1a"))


def test_no_server_has_more_entries_of_a_term_than_its_leader():
    s1 = leader("S1", "1a 2b")
    for log in ("1a", "1a 2b", "1a 1c 1d", "1a 1c 1d 3e", "1a 2b 3c", "1a 1b 3c |"):
        assert not why("Leader Owns Its Term", s1, server("S2", log))
    assert not why("Leader Owns Its Term", server("S1", "1a 2b"), server("S2", "1a 2b 2c"))
    expected = "S2 has entry 3 of term 2, but the log of S1, the leader of that term, ends at entry 2."
    assert why("Leader Owns Its Term", s1, server("S2", "1a 2b 2c")) == expected
    assert why("Leader Owns Its Term", server("S2", "1a 2b 2c 3d"), s1) == expected
    assert why("Leader Owns Its Term", leader("S1", "1a 1b", term=2), server("S2", "1a 1b 2c")) == expected
    assert not why("Leader Owns Its Term", leader("S1", "1a", term=2), server("S2", "1a 1b"))


@pytest.mark.parametrize("invariant", ABOUT_PROGRESS)
def test_a_follower_has_on_its_disk_what_the_leader_counts(invariant):
    s1 = leader("S1", "1a 1b 1c", match={"S2": 2})
    for follower in (server("S2", "1a 1b"), server("S2", "1a 1b 1x"), server("S2", "1a 1b 1c", disk=disk("1a 1b"))):
        assert not why(invariant, s1, follower)
    for follower in (server("S2", "1a"), server("S2", "1a 1x 1c"), server("S2", "1a 1b", disk=disk("1a"))):
        assert "up to 2, but it does not" in why(invariant, s1, follower)
        assert why(invariant, follower, s1)
    assert why(invariant, leader("S1", "1a", match={"S2": 1}), server("S2"))
    assert why(invariant, leader("S1", "1a", match={"S2": 2}), server("S2", "1a 1b"))
    assert not why(invariant, leader("S1", "1a", match={"S2": 1}), server("S2", "1a"))
    assert not why(invariant, leader("S1", "1a", match={"S2": 0}), server("S2"))


@pytest.mark.parametrize("invariant", ABOUT_PROGRESS)
def test_progress_says_nothing_about_a_server_in_another_term_or_a_stranger(invariant):
    s1 = leader("S1", "1a", term=2, match={"S2": 1})
    assert why(invariant, s1, server("S2", term=2))
    for other in (server("S2", term=1), server("S2", term=3), server("S3", term=2)):
        assert not why(invariant, s1, other)


@pytest.mark.parametrize("invariant", ABOUT_PROGRESS)
def test_match_index_is_below_next_index(invariant):
    for next_index in (1, 2):
        s1 = leader("S1", "1a 1b", role=Leader({"S2": Progress(next_index, match_index=2)}))
        reason = why(invariant, s1, server("S2", "1a 1b"))
        assert (reason, reason.servers) == (f"For S2, match_index 2 is not below next_index {next_index}.", ("S2",))


def test_in_paxos_a_follower_may_have_the_leaders_commands_with_other_terms():
    s1, s2 = leader("S1", "2a 2b 2c", match={"S2": 2}), server("S2", "1a 2b 1x", term=2)
    assert [bool(why(invariant, s1, s2)) for invariant in ABOUT_PROGRESS] == [True, False]


def test_a_leader_only_appends_as_long_as_it_leads_its_term():
    old = leader("S1", "1a 1b", term=2)
    for log in ("1a 1b", "1a 1b 2c", "1a 1b |"):
        assert not why("Leader Append-Only", step(old, leader("S1", log, term=2)))
    for log in ("1a", "1a 1c"):
        assert "leader of term 2" in why("Leader Append-Only", step(old, leader("S1", log, term=2)))
    for new in (server("S1", "1a", term=2), leader("S1", "1a", term=3), leader("S1", "1a", term=1)):
        assert not why("Leader Append-Only", step(old, new))
    assert not why("Leader Append-Only", step(server("S1", "1a 1b"), leader("S1", "1a")))


def test_match_index_only_grows_within_a_term():
    old, lower = (leader("S1", "1a", term=2, match={"S2": 5, "S3": index}) for index in (2, 1))
    reason = why("Match Only Grows", step(old, lower))
    assert (reason, reason.servers) == ("S1's match_index for S3 went back from 2 to 1.", ("S1", "S3"))
    others = [replace(lower, current_term=1), replace(lower, current_term=3), server("S1", term=2)]
    for new in (old, leader("S1", term=2, match={"S2": 6, "S4": 0}), *others):
        assert not why("Match Only Grows", step(old, new))
    assert not why("Match Only Grows", step(server("S1", term=2), old))
