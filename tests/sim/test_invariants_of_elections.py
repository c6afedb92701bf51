"""The invariants about terms, votes, roles and crashes, at their boundaries. See `made_up_states.py`."""

from dataclasses import replace

import pytest

from raft_lab import Paxos, Server, with_quorums
from raft_lab.raft.messages import PreVote, PreVoteReply, RequestVote, RequestVoteReply
from raft_lab.raft.state import PreCandidate
from raft_lab.sim.actions import Crash, Restart
from sim.made_up_states import (
    Program,
    UsesCommittedConfiguration,
    candidate,
    disk,
    history,
    leader,
    matters,
    server,
    step,
    why,
    why_among,
    world,
)

CRASH, RESTART = Crash("S1"), Restart("S1")
UNUSED = "Candidate's Term Is Unused"


def test_only_the_first_leader_of_a_term_may_lead_it():
    ghosts = history(leader_of={1: "S1", 2: "S2"})
    assert not why("Election Safety", leader("S2", "1a", term=2), ghosts)
    assert not why("Election Safety", server("S1", term=2), ghosts)
    for name in ("S1", "S3"):
        reason = why("Election Safety", leader(name, "1a", term=2), ghosts)
        assert (reason, reason.servers) == (f"S2 and {name} both became leader of term 2.", ("S2", name))


def test_only_the_first_vote_of_a_term_is_allowed():
    ghosts = history(votes={("S4", 2): "S2"})
    for term, vote in ((2, "S2"), (2, None), (3, "S1")):
        assert not why("One Vote", server("S4", term=term, vote=vote), ghosts)
    for vote in ("S1", "S3"):
        reason = why("One Vote", server("S4", term=2, vote=vote), ghosts)
        assert (reason, reason.servers) == (f"In term 2, S4 voted for S2 and then for {vote}.", ("S4", "S2", vote))


def test_a_term_goes_back_only_in_a_crash_and_only_to_the_one_on_disk():
    old = server("S1", term=3, disk=disk(term=2))
    assert why("Terms Only Grow", step(old, server("S1", term=2))) == "S1 went back from term 3 to term 2."
    assert not any(why("Terms Only Grow", step(old, server("S1", term=term))) for term in (3, 4))
    assert not why("Terms Only Grow", step(old, server("S1", term=2), action=CRASH))
    assert why("Terms Only Grow", step(old, server("S1", term=1), action=CRASH))


def test_a_vote_stays_until_the_term_ends():
    old = server("S4", term=2, vote="S2")
    for vote in ("S1", "S3"):
        reason = why("Votes Stay", step(old, replace(old, voted_for=vote)))
        assert (reason, reason.servers) == (f"In term 2, S4 changed its vote from S2 to {vote}.", ("S4", "S2", vote))
    reason = why("Votes Stay", step(old, server("S4", term=2)))
    assert (reason, reason.servers) == ("In term 2, S4 forgot its vote for S2.", ("S4", "S2"))
    assert not any(why("Votes Stay", step(old, new)) for new in (old, server("S4", term=3), server("S4", term=1)))
    assert not why("Votes Stay", step(server("S4", term=2), old))


def test_only_a_crash_may_lose_a_vote_and_only_if_it_was_not_written():
    unwritten = server("S1", vote="S2", disk=disk())
    assert not why("Votes Stay", step(unwritten, server("S1"), action=CRASH))
    assert why("Votes Stay", step(unwritten, server("S1")))
    assert why("Votes Stay", step(server("S1", vote="S2"), server("S1"), action=CRASH))


@pytest.mark.parametrize(
    ("vote", "on_disk", "objection"),
    [
        ("S2", None, None),
        ("S2", disk(term=2, vote="S2"), None),
        ("S2", disk(term=3), None),
        ("S2", disk(term=2), "has not saved it to disk yet"),
        ("S2", disk(term=1, vote="S2"), "has not saved it to disk yet"),
        ("S1", None, "voted for S1 in that term"),
        ("S4", None, "voted for S4 in that term"),
        (None, None, "has not voted in that term"),
    ],
)
def test_a_candidate_counts_a_vote_only_if_a_crash_cannot_undo_it(vote, on_disk, objection):
    change = step(candidate("S2", term=2, votes="2"), candidate("S2", term=2, votes="23"))
    reason = why_among("Votes Are Real", change, server("S3", term=2, vote=vote, disk=on_disk))
    assert reason == (objection and f"S2 counts a vote from S3 in term 2, but S3 {objection}.")
    assert not reason or set(reason.servers) == {"S2", "S3", vote} - {None}


def test_the_vote_of_a_server_that_is_gone_still_counts():
    change = step(candidate("S1", votes="1"), candidate("S1", votes="12"), history(votes={("S2", 1): "S1"}))
    assert not why_among("Votes Are Real", change)


def test_votes_are_checked_again_when_a_candidates_votes_term_or_own_vote_change():
    old = candidate("S1", term=2, votes="1")
    for new in (candidate("S1", term=2, votes="12"), replace(old, current_term=3), replace(old, voted_for="S2")):
        assert matters("Votes Are Real", step(old, new))
    for new in (old, leader("S1", term=2)):
        assert not matters("Votes Are Real", step(old, new))
    assert not why("Votes Are Real", step(old, leader("S1")), world(old))


def wins(log="", *, voters, invariant="Elected by a Majority", behaviour=Server, commit=0, **fields):
    """Return why S1 must not become leader of term 2 with the votes of itself and these other servers."""
    old, new = candidate("S1", log, term=2, commit=commit), leader("S1", log, term=2, commit=commit, **fields)
    others = [server(f"S{digit}", term=2, vote="S1" if digit in voters else None) for digit in "2345"]
    return why_among(invariant, step(old, new, behaviour=behaviour), *others)


@pytest.mark.parametrize("invariant", ["Elected by a Majority", "Elected by a Quorum"])
def test_a_new_leader_needs_a_majority_of_its_latest_configuration(invariant):
    assert not wins(voters="2", invariant=invariant)
    assert not wins("1{1234}", voters="24", invariant=invariant)
    reason = wins("1{1234}", voters="2", invariant=invariant)
    assert reason == "S1 leads term 2 without a majority: it has votes from S1, S2."
    assert reason.servers == ("S1", "S2")
    assert wins(voters="", vote=None, invariant=invariant).endswith("it has votes from nobody.")
    assert not matters(invariant, step(leader("S1")))
    assert not matters(invariant, step(server("S1")))
    assert matters(invariant, step(leader("S1"), leader("S1", term=2)))


def test_a_class_that_waits_for_commits_may_also_win_in_its_committed_or_its_first_configuration():
    log, waits = "1{145} 1a 1{12345}", UsesCommittedConfiguration
    assert not wins(log, voters="2", commit=1, behaviour=waits)
    assert not wins(log, voters="4", commit=1, behaviour=waits)
    assert not wins(log, voters="4", commit=2, applied=0, behaviour=waits)
    assert wins(log, voters="4", commit=0, behaviour=waits)
    assert wins(log, voters="4", commit=3, behaviour=waits)
    assert wins(log, voters="4", commit=1)


def test_only_a_program_is_reminded_to_report_its_own_vote():
    reason = wins(voters="2", vote=None, behaviour=Program)
    assert "has not reported a vote for itself" in reason
    assert reason.servers == ("S1", "S2")
    assert "without a majority" in wins(voters="2", vote=None)
    assert "without a majority" in wins(voters="", vote=None, behaviour=Program)


def test_with_other_quorums_a_new_leader_needs_that_many_votes():
    all_three = with_quorums(Server, elect=3, commit=1)
    assert wins(voters="2", behaviour=all_three).endswith("from S1, S2, but it needs 3.")
    assert not wins(voters="23", behaviour=all_three)


def test_roles_change_only_as_in_figure_4():
    follows, campaigns, leads = (role("S1", term=2) for role in (server, candidate, leader))
    for old, new in ((follows, campaigns), (campaigns, leads), (leads, leads), (leads, follows), (follows, follows)):
        assert not why("Role Moves", step(old, new))
    for new in (campaigns, replace(follows, role=PreCandidate())):
        assert "from leader to candidate" in why("Role Moves", step(leads, new))
    for term in (1, 3):
        reason = why("Role Moves", step(leads, leader("S1", term=term)))
        assert reason == f"S1 went from leader of term 2 to leader of term {term}."
    assert why("Role Moves", step(follows, leads)) == "S1 became leader of term 2 without being a candidate first."


def test_a_single_server_may_campaign_and_win_in_one_step():
    assert not why("Role Moves", step(server("S1", term=1), leader("S1", term=2)))


def sends(message, behaviour=Server):
    return why("Message Terms", step(server("S1", term=2), behaviour=behaviour, sent=(message,)))


def test_no_message_has_a_higher_term_than_its_sender():
    assert sends(RequestVote("S1", "S2", 3, 0, 0)) == "S1 is in term 2, but its RequestVote says term 3."
    assert sends(RequestVoteReply("S1", "S2", 3, vote_granted=True))
    assert not any(sends(RequestVote("S1", "S2", term, 0, 0)) for term in (1, 2))
    assert not any(sends(RequestVote(other, "S2", 3, 0, 0)) for other in ("S0", "S3"))


def test_a_pre_vote_may_name_the_senders_next_term():
    assert [bool(sends(PreVote("S1", "S2", term, 0, 0))) for term in (3, 4)] == [False, True]
    assert [bool(sends(PreVote("S1", "S2", term, 0, 0), Paxos)) for term in (4, 5)] == [False, True]  # S1 owns 1, 4, …
    assert sends(PreVote("S1", "S2", 4, 0, 0), behaviour=object())
    assert not sends(PreVoteReply("S1", "S2", 9, vote_granted=True))
    assert sends(PreVoteReply("S1", "S2", 3, vote_granted=False))


def test_a_candidate_must_not_be_able_to_win_a_term_that_has_entries():
    def with_s3(log, vote="S2", role=candidate):
        return why(UNUSED, world(server("S1", term=2, vote=vote), role("S2", term=2, vote="S2"), server("S3", log)))

    reason = with_s3("1a 2b 2c 3d")
    assert reason == "S3 has entry 3 of term 2, but S2 can still win that term's election."
    assert reason.servers == ("S3", "S2")
    assert with_s3("2a")
    assert not any(with_s3(log) for log in ("", "1a", "1a 3b", "2a | 3b"))
    assert not any(with_s3("2a", vote=vote) for vote in (None, "S1", "S3"))
    assert not with_s3("2a", role=leader)


def test_unused_terms_are_checked_again_when_a_log_a_term_a_vote_or_a_role_changes():
    old = server("S1", "1a", term=2)
    for new in (server("S1", "1a 2b"), server("S1", "1a", term=3), replace(old, voted_for="S2")):
        assert matters(UNUSED, step(old, new))
    assert matters(UNUSED, step(old, candidate("S1", "1a", term=2, vote=None)))
    assert matters(UNUSED, step(old, server("S1", "1a", term=1)))
    assert not matters(UNUSED, step(old, replace(old, commit_index=1)))


def test_in_paxos_no_two_servers_vote_for_themselves_in_a_term():
    def campaigns(*others, old_term=1, vote="S2"):
        change = step(server("S2", term=old_term), candidate("S2", "1a", term=2, vote=vote))
        return why_among("One Candidate per Term", change, *others)

    for name in ("S1", "S3"):
        assert campaigns(candidate(name, term=2)).servers == (name, "S2")
    assert not campaigns(candidate("S1", term=1), server("S3", term=2, vote="S2"))
    assert not campaigns(server("S1", term=2, vote="S2"))
    rival = candidate("S3", term=2)
    assert not any(campaigns(rival, old_term=term) for term in (2, 3))
    assert not any(campaigns(rival, vote=vote) for vote in ("S1", "S3"))


# Crashes


def after(action, old, new):
    return why("Crash Keeps the Disk", step(old, new, action=action))


@pytest.mark.parametrize("action", [CRASH, RESTART], ids=str)
def test_a_crash_leaves_exactly_the_term_the_vote_and_the_log_on_disk(action):
    old = server("S1", "1a 3b", disk=disk("1a", term=2, vote="S2"))
    assert not after(action, old, server("S1", "1a", term=2, vote="S2"))
    for log, term, vote in (("1a", 1, "S2"), ("1a", 2, None), ("", 2, "S2"), ("1a 3b", 2, "S2")):
        assert "is not what it had on disk" in after(action, old, server("S1", log, term=term, vote=vote))
    assert not after(None, old, server("S1"))


def test_a_server_may_campaign_as_it_restarts_if_it_keeps_its_log():
    old = server("S1", "1a 1b")
    assert not after(RESTART, old, candidate("S1", "1a 1b", term=2))
    assert not after(RESTART, old, leader("S1", "1a 1b 2-"))
    assert after(RESTART, old, candidate("S1", "1a", term=2))
    assert after(CRASH, old, candidate("S1", "1a 1b", term=2))


def test_a_crashed_server_may_remember_its_commit_index_but_nothing_more():
    old = leader("S1", "1a 1b 1c", commit=2, applied=1)
    assert not any(after(CRASH, old, server("S1", "1a 1b 1c", vote="S1", commit=commit)) for commit in (0, 2))
    assert "remembers more" in after(CRASH, old, server("S1", "1a 1b 1c", vote="S1", commit=3, applied=0))
    assert "remembers more" in after(CRASH, old, old)


def test_a_remembered_commit_index_must_not_cover_entries_that_were_replaced_in_memory():
    old = server("S1", "1a 2c", commit=2, disk=disk("1a 1b"))
    assert not after(CRASH, old, server("S1", "1a 1b", commit=1))
    assert "remembers more" in after(CRASH, old, server("S1", "1a 1b", commit=2, applied=0))
