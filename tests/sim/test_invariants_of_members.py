"""The invariants about changes of members, at their boundaries. See `made_up_states.py`."""

from dataclasses import replace

from raft_lab import Configuration, Server
from raft_lab.sim.actions import Crash
from sim.made_up_states import UsesCommittedConfiguration, candidate, leader, names, server, step, why


def test_a_server_uses_the_last_configuration_in_its_log():
    assert not why("Configuration in Use", server("S1", "1{1234} 1{124}", uses="124"))
    reason = why("Configuration in Use", server("S1", "1{124}", uses="123"))
    assert (reason, set(reason.servers)) == ("S1 uses {S1, S2, S3}, not {S1, S2, S4}.", names("1234"))


def test_a_leader_steps_down_once_its_removal_is_committed():
    for log, commit in (("1a 1{23}", 2), ("1{23} 1a 1b", 1), ("1{23+1} 1a", 2)):
        reason = why("Removed Leader Goes", leader("S1", log, term=2, commit=commit, applied=0))
        assert (reason.startswith("S1 still leads term 2,"), reason.servers) == (True, ("S1", "S2", "S3"))
    for log, commit in (("1a 1{23}", 1), ("1{12}", 1), ("1{23>234}", 1)):
        assert not why("Removed Leader Goes", leader("S1", log, commit=commit))
    assert not why("Removed Leader Goes", server("S1", "1{23}", commit=1))


def test_a_leader_that_became_a_learner_is_not_said_to_be_left_out():
    reason = why("Removed Leader Goes", leader("S1", "1{23+1}", commit=1))
    assert reason.endswith("{S2, S3}, learners {S1}, in which it no longer votes.")


def wins(name, log, behaviour=Server, **fields):
    old, new = candidate(name, log, term=2, **fields), leader(name, log, term=2, **fields)
    return why("Only Voters Lead", step(old, new, behaviour=behaviour))


def test_a_server_that_never_was_a_voter_must_not_become_leader():
    reason = wins("S4", "")
    assert reason == "S4 became leader of term 2, but it is not a member of {S1, S2, S3}."
    assert reason.servers == ("S4", "S1", "S2", "S3")
    assert "only a learner in" in wins("S4", "1{123+4}")
    assert not any(wins("S4", log) for log in ("1{1234}", "1a | 1{1234} 1{123}"))
    assert not why("Only Voters Lead", step(leader("S4")))


def test_a_former_voter_may_become_leader_until_it_has_applied_its_removal():
    assert not wins("S1", "1a 1{23}", commit=2, applied=1)
    assert wins("S1", "1a 1{23}", commit=2, applied=2)
    assert wins("S4", "1{1234} 1{123} 1a", commit=2)
    assert not wins("S1", "1{23}", UsesCommittedConfiguration, commit=1)


class Remembers(Server):
    """It uses {S1, S2, S3, S4}, whatever its log says."""

    configuration = property(lambda _: Configuration(names("1234")))


def truncates(old, new, behaviour=Remembers, commit=0, action=None):
    states = (server("S1", log, commit=commit, applied=0) for log in (old, new))
    return why("Configuration Rolls Back", step(*states, behaviour=behaviour, action=action))


def test_a_server_stops_using_a_configuration_whose_entry_it_deletes():
    reason = truncates("1{125} 1{1234}", "1{125}", commit=1)
    assert set(reason.servers) == names("12345")
    assert not truncates("1a 1{1234}", "1a", UsesCommittedConfiguration)
    assert not truncates("1a 1{1234}", "1a", Server)
    assert not truncates("1{12}", "")
    assert not truncates("1{1234} 1a", "1{1234}")
    assert not truncates("1{1234} 1a", "1{1234} |")
    assert not truncates("1a 1{1234}", "1a", action=Crash("S1"))
    assert not truncates("1{1234} 1{123}", "1{1234} 1{123} |", commit=1)


def test_an_error_in_a_classs_configuration_is_left_to_its_handlers():
    class Fails(Server):
        configuration = property(lambda _: 1 / 0)

    assert not truncates("1{1234}", "", Fails)


def appends(invariant, log, entries, commit, **fields):
    old, new = (leader("S1", text, term=2, commit=commit, applied=0, **fields) for text in (log, f"{log} {entries}"))
    return why(invariant, step(old, new))


def test_a_change_starts_only_after_the_last_one_is_committed():
    once = "One Change at a Time"
    reason = appends(once, "2a 2{1234} 2b", "2{12345}", commit=1)
    assert reason == "S1 appended {S1, S2, S3, S4, S5} before the change in entry 2 was committed."
    assert set(reason.servers) == names("12345")
    assert not any(appends(once, "2a 2{1234} 2b", "2{12345}", commit) for commit in (2, 3))
    assert not appends(once, "2a 2{1234}", "2b", commit=1)
    assert not why(once, step(server("S2", "1{1234}"), server("S2", "1{1234} 1{12345}")))


def test_only_its_new_half_may_follow_a_joint_configuration():
    once = "One Change at a Time"
    assert not appends(once, "2{123>145}", "2{145}", commit=1)
    for wrong in ("2{123}", "2{14}", "2{1456}", "2{123>145}"):
        reason = appends(once, "2{123>145}", wrong, commit=1)
        assert "as entry 2. But only the new list, {S1, S4, S5}, may follow" in reason
        assert set(reason.servers) >= names("12345")


def test_without_a_joint_configuration_at_most_one_voter_changes():
    overlap = "Configurations Overlap"
    for safe in ("2{1234}", "2{12}", "2{123+45}", "2{123>456}", "2b"):
        assert not appends(overlap, "2a", safe, commit=1)
    assert not appends(overlap, "2{123>456}", "2{456}", commit=1)
    for unsafe in ("2{12345}", "2{124}", "2{1}", "2{12>456}", "2{1234>456}"):
        reason = appends(overlap, "2a", unsafe, commit=1)
        assert reason.startswith("S1's entry 2 changes {S1, S2, S3} to ")
    assert set(appends(overlap, "2a", "2{145}", commit=1).servers) == names("12345")
    assert not appends(overlap, "2{1234}", "2{12345}", commit=1)
    assert not appends(overlap, "2{456} 2a", "2b", commit=1)  # an earlier step has reported that change
    assert not appends(overlap, "2{123>456} 2{456}", "2{456>123}", commit=2)


def test_a_single_voter_changes_only_after_the_leader_has_committed_in_its_term():
    own = "Own Commit Before Change"
    for change in ("2{1234}", "2{12}"):
        assert "as entry 3 before it had committed" in appends(own, "1a 2-", change, commit=1)
        assert not appends(own, "1a 2-", change, commit=2)
    assert set(appends(own, "1a", "2{1234}", commit=1).servers) == names("1234")
    for harmless in ("2{123+4}", "2{123>145}", "2b"):
        assert not appends(own, "1a 2-", harmless, commit=1)
    assert not appends(own, "1{123>145} 2-", "2{14}", commit=1)
    assert not appends(own, "1a 2-", "2{1234}", commit=1, uses="123")
    old = leader("S1", "1a 2-", commit=1)
    assert why(own, step(old, replace(leader("S1", "1a 2- 2{1234}"), commit_index=2)))
