"""What a student reads: the case by its name, the student's own line, and the rule."""

import pytest

from course import answer_cells
from course.answer_cells import verdict_on
from course.frames import framed
from course.wrong import TYPICAL, WRONG
from raft_lab.course.declarations.graded import GRADED
from raft_lab.sim.switches.names import quote
from sim.told import S1

_A_REVISION_FOR_EACH_OPERATION = """
for op in ops:
    revision += 1
    if isinstance(op, Put):
        keys[op.key] = KeyValue(op.key, op.value, revision, revision, 1)
    else:
        del keys[op.key]
return keys, revision
"""


def test_an_answer_that_fails_at_a_key_that_is_not_there_first_fails_at_its_revisions():
    said = verdict_on("revisions", _A_REVISION_FOR_EACH_OPERATION).summary
    assert said.startswith(
        "After put seat14 Ben and put seat15 Ben in one transaction: the store is at revision 2, but yours is at 3."
    )


@pytest.mark.slow
def test_a_leader_that_commits_backwards_is_told_the_rule():
    found = verdict_on("commit-rule", WRONG["commit-rule"]["may go back (26)"])
    assert found.layer == "small situations"
    assert "commit_index should now be 2; with your code, S1's commit_index is 1." in str(found.difference)
    assert "N > commit_index" in found.difference.rule


def test_an_answer_that_asks_for_a_missing_entry_is_told_its_own_line():
    written = "committed = self.log.entry(n).term == self.current_term and n > self.commit_index"
    found = verdict_on("commit-rule", framed("commit-rule", written))
    cell = answer_cells.filled_in(GRADED["commit-rule"], framed("commit-rule", written))
    line = cell[: cell.index(written)].count("\n") + 1
    assert f"no entry 0; the first entry of a log has index 1 (line {line} of advance_commit_index" in str(found)
    assert "_upto" not in str(found)


@pytest.mark.slow
def test_a_configuration_that_is_never_left_comes_with_the_reason():
    found = verdict_on("leave-joint", WRONG["leave-joint"]["only at that very entry"])
    assert found.summary.startswith("With your handler, after a change of leaders, the cluster never leaves joint")
    assert "append C_new" in str(found)


@pytest.mark.slow
def test_forgotten_learners_are_named():
    found = verdict_on("leave-joint", WRONG["leave-joint"]["forgets the learners"]).difference
    assert (found.expected, found.found) == (
        "Entry 3 should now be {S1, S2}, learners {S4} (term 1);",
        "with your code, entry 3 is {S1, S2} (term 1).",
    )


@pytest.mark.slow
def test_a_command_that_was_sent_again_is_called_so():
    said = verdict_on("sessions", WRONG["sessions"]["applies twice (51)"]).summary
    assert said == (
        "With your handler, S1 replied with a ticket for seat 15 to the command in entry 4, "
        "but this command was sent before, in entry 3, and returned a ticket for seat 14."
    )


@pytest.mark.slow
def test_of_a_read_that_nobody_was_asked_for_it_is_not_said_that_the_leader_is_its_own_quorum():
    [sentence] = verdict_on("answer-reads", WRONG["answer-reads"]["at once (53)"]).counterexample.sentences()
    assert S1.reads_unasked().text in sentence


@pytest.mark.slow
def test_what_is_lost_in_a_crash_is_told_in_words():
    found = verdict_on("persist", WRONG["persist"]["the role"]).difference
    assert found.found == "with your code, S1 is a candidate with 1 vote (from S1)."


@pytest.mark.slow
def test_a_vote_that_came_late_is_told_with_the_rule_about_old_terms():
    found = verdict_on("tally", TYPICAL["tally"]).difference
    assert found.situation.endswith("S3's reply from term 1 arrives: vote granted.")
    assert found.rule == quote("Older terms are refused")


@pytest.mark.slow
def test_a_wrong_step_without_a_message_is_found_in_the_run():
    found = verdict_on("compact", TYPICAL["compact"])
    assert "S1's snapshot ends with entry 3, but its last_applied is 2." in found.summary
    assert found.difference.situation.startswith("Step ")


@pytest.mark.slow
def test_a_snapshot_with_the_latest_configuration_is_explained_without_the_words_of_lesson_04():
    written = TYPICAL["compact"].replace(
        "self.log.last_index, self.current_term)", "self.last_applied, self.log.term(self.last_applied), self.machine)"
    )
    said = str(verdict_on("compact", written))
    assert "with your code, the snapshot's configuration is {S1, S2}" in said
    assert "joint" not in said
    assert "two lists" not in said


@pytest.mark.slow
def test_an_old_snapshot_that_erases_an_entry_is_told_by_the_copies_that_are_left():
    found = verdict_on("install-snapshot", TYPICAL["install-snapshot"])
    assert found.summary == "With your handler, S1 committed entry 4 when only 1 of 3 voters had stored it."


@pytest.mark.slow
def test_who_is_elected_by_one_half_is_told_that_it_takes_both():
    found = verdict_on("has-quorum", TYPICAL["has-quorum"]).difference
    assert "needs a majority of each list" in found.rule


@pytest.mark.slow
def test_a_reply_that_is_not_the_first_one_is_told_with_the_rule_about_replies():
    found = verdict_on("sessions", framed("sessions", "if command.seq <= known.seq:\n    return None")).difference
    assert (found.expected, found.found) == (
        "In Raft, the client gets a ticket for seat 14 for entry 4;",
        "with your code, the client gets None for entry 4.",
    )
    assert "If that number comes again, it repeats the reply" in found.rule


@pytest.mark.slow
def test_a_read_that_is_answered_too_early_is_told_with_the_rule_about_reads():
    found = verdict_on("answer-reads", TYPICAL["answer-reads"]).difference
    assert found.rule == quote("ReadIndex")


def test_a_forgotten_return_is_named_instead_of_the_message_that_it_spoiled():
    forgotten = "(last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)"
    assert verdict_on("up-to-date", forgotten).summary == (
        'Your code failed while S3 was handling RequestVote: log_is_up_to_date returned None. Did you forget "return"?'
    )


@pytest.mark.slow
def test_a_return_that_is_missing_in_one_case_only_counts_as_no():
    found = verdict_on("up-to-date", "if last_log_term > self.log.last_term:\n    return True\n")
    assert found.difference.what_the_code_does() == "Your code refuses the vote."


def test_a_none_in_a_message_counts_as_no():
    found = verdict_on("request-vote", framed("request-vote", "granted = None"))
    assert found.difference.what_the_code_does() == "Your code refuses the vote."


@pytest.mark.slow
def test_none_means_no_where_raft_only_asks_whether_something_is_true():
    halves = "halves = (self.configuration.voters, self.configuration.old)\n"
    enough = "if all(len(half & set(servers)) > len(half) / 2 for half in halves if half):\n    return True"
    assert verdict_on("has-quorum", halves + enough).passed
