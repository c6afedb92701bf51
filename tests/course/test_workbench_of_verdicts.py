"""In a notebook, every verdict on Raft's code has a run for the workbench."""

import sys

import pytest

from course.answer_cells import filled_in, solved, verdict_on
from course.judges import only_runs, our_page_with, verdict_in
from course.pages import PLAIN
from course.student import copy_lessons, new_kernel
from course.wrong import WRONG
from raft_lab import Server, explore
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.fuzz.recovery.liveness import PROGRESS, recover
from raft_lab.check.fuzz.recovery.standstill import explain_standstill
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.feedback.card import card_of
from raft_lab.course.exercises.feedback.edits import finding_of
from raft_lab.course.exercises.feedback.outputs import appendix_of, display_verdict
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.guard.tracing import recording
from raft_lab.sim import Cluster
from view.test_workbench import Browser

pytestmark = pytest.mark.slow

RIGHT = "return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)"


@pytest.fixture
def check(tmp_path):
    """Return a function that runs a task's cell with these lines, or with its solution, and returns the verdict."""
    with new_kernel(copy_lessons(tmp_path, "01")) as kernel:
        kernel.run("from raft_lab import *\nfrom raft_lab.course import YOUR_RAFT")

        def run(task, lines=None):
            if task == "page":
                kernel.run(f"{lines}\nYOUR_RAFT.check(Raft)")
            else:
                kernel.run(solved(GRADED[task]) if lines is None else filled_in(GRADED[task], lines))
            assert kernel.error is None
            return kernel.shell.user_ns["_"]

        yield run


def lines_in(verdict, number):
    return str(verdict._shown.cluster.tape[number].lines)


def test_a_harmful_run_marks_the_wrong_step_and_replaces_the_listing(check):
    verdict = check("up-to-date", "return True")
    assert "return True" in lines_in(verdict, finding_of(verdict._shown.cluster).wrong_step)
    assert "raft-listing" not in appendix_of(verdict)
    assert "The lines that ran" in str(verdict)
    assert verdict.summary == verdict_on("up-to-date", "return True").summary


def test_the_verdict_and_its_workbench_give_the_same_answer(check):
    verdict = check("up-to-date", "is_long = last_log_index >= self.log.last_index\nreturn is_long")
    answer, notes = verdict.why(), Browser(verdict._shown.cluster).opening["notes"]
    assert answer.line.startswith("is_long =")
    assert str(answer) in str(verdict)
    assert notes["opens_at"] == answer.step.id == verdict.difference.step_number
    assert [tuple(mark["line"] for mark in cause["marks"]) for cause in notes["why"]["causes"]] == answer.marks


def test_an_error_stops_before_its_action(check):
    verdict = check("up-to-date", "return self.nothing")
    assert finding_of(verdict._shown.cluster).failing.message in verdict._shown.cluster.messages


def test_a_case_without_harm_gets_a_run_that_raises_no_false_alarm(check):
    verdict = check("leave-joint", WRONG["leave-joint"]["a removed leader goes too soon"])
    cluster = verdict._shown.cluster
    assert verdict.summary == "Your code gives up leadership before the configuration without S1 is committed."
    assert cluster.tape.start.world.servers["S1"] == verdict.difference.step.state
    assert [cluster[name].log.last_index for name in ("S2", "S3")] == [2, 2]
    assert (finding_of(cluster).wrong_step, cluster.leader, len(cluster.violations)) == (1, None, 0)


def test_a_missed_goal_is_a_stall_with_its_wrong_step(check):
    verdict = check("up-to-date", "return False")
    finding = finding_of(verdict._shown.cluster)
    assert finding.stall == "no server ever becomes leader"
    assert "return False" in lines_in(verdict, finding.wrong_step)


def test_a_pass_shows_the_code_at_work_and_names_only_lines_that_never_ran(check):
    lines = f"if last_log_term < 0 and (\n    last_log_index < 0\n):\n    return False\n{RIGHT}"
    verdict = check("up-to-date", lines)
    cell = filled_in(GRADED["up-to-date"], lines).splitlines()
    [(_, number)] = finding_of(verdict._shown.cluster).unreached
    assert cell[number - 1].strip() == "return False"
    assert f"No test has reached line {number} in" in verdict._content()
    assert RIGHT in str(verdict._shown.cluster.now.lines)
    assert finding_of(check("up-to-date", lines)._shown.cluster).unreached  # a second check finds the same
    assert sys.monitoring.get_tool(sys.monitoring.COVERAGE_ID) is None


def test_after_an_edit_the_old_step_still_shows_the_helper_as_it_was(check):
    cell = filled_in(GRADED["up-to-date"], "return helper(self, last_log_index, last_log_term)")
    helper = "def helper(self, last_log_index, last_log_term):\n    {}\n"
    wrong = check("up-to-date", helper.format("return True") + cell)
    edited = check("up-to-date", helper.format("return self.lacks") + cell)
    assert "return True" in lines_in(wrong, finding_of(wrong._shown.cluster).wrong_step)
    assert "previous failing run now stops with an error" in edited._shown.news


def test_a_pass_after_a_failure_shows_one_workbench_and_says_that_the_run_is_repaired(check, monkeypatch):
    check("up-to-date", "return True")
    right = check("up-to-date", RIGHT)
    outputs = []
    monkeypatch.setattr("IPython.display.display", lambda *shown, raw=False: outputs.extend(shown))
    display_verdict(right)

    card, lab, _appendix = outputs
    assert card["text/html"] == card_of(right)
    assert "repairs your previous failing run" in lab.options["banner"]["html"]


def test_a_run_that_ends_with_a_wait_opens_at_a_step_with_code():
    cluster = Cluster(3)
    cluster.run_until(leader=True)
    with_code = cluster.now.id
    cluster.wait(0.001)
    display_verdict(Verdict(True, "Right.")._showing(cluster=cluster))

    assert finding_of(cluster).opens_at == with_code < cluster.now.id


def test_a_repaired_run_is_no_pass(check):
    check("up-to-date", "return True")
    verdict = check("up-to-date", "return last_log_index >= self.log.last_index")
    assert not verdict.passed
    assert verdict._shown.cluster.violations
    assert "repairs that run, but the check has found another one" in verdict._content()


def test_the_same_code_again_is_no_edit(check):
    check("up-to-date", "return True")
    verdict = check("up-to-date", "return True  # why?")
    assert (verdict._shown.news, finding_of(verdict._shown.cluster).edit) == ("", None)


def test_a_page_gets_its_error_its_edit_and_its_pass(check):
    voter = PLAIN.partition("    def on_election_timeout")[0]
    with only_runs("rivals"):
        error = check("page", voter.replace("if granted:", "if grunted:"))
        wrong = check("page", voter.replace("and is_free ", ""))
        repaired, again = check("page", voter), check("page", voter)
    assert finding_of(error._shown.cluster).failing
    assert finding_of(repaired._shown.cluster).edit.now == wrong.wrong_step
    assert "on_request_vote" in str(again._shown.cluster.now.lines)


def test_a_recording_that_is_cut_short_changes_no_verdict(check, monkeypatch):
    usual = verdict_on("up-to-date", "return True")
    monkeypatch.setattr(recording, "MAX_VISITS", 1)
    verdict = check("up-to-date", "return True")
    assert (verdict.summary, verdict.difference) == (usual.summary, usual.difference)
    assert check("up-to-date").points == GRADED["up-to-date"].points


def test_a_script_makes_no_run():
    assert verdict_on("up-to-date")._shown.cluster is None


def test_the_headline_says_that_an_entry_is_stored_twice():
    appends_always = """
if m.prev_log_index > self.log.last_index or self.log.term(m.prev_log_index) != m.prev_log_term:
    self.refuse_entries(m)
    return
for i, e in enumerate(m.entries, start=m.prev_log_index + 1):
    if i <= self.log.last_index and self.log.term(i) != e.term:
        self.log = self.log.truncate(i)
    self.log = self.log.append(e)
"""
    assert "stores entry 1 twice" in verdict_on("append-entries", appends_always).summary


@pytest.mark.parametrize(
    ("old", "new", "run"),
    [
        (
            "if self.is_majority([self.id, *followers]) and",
            "if index == self.last_index and self.is_majority([self.id, *followers]) and",
            "too_few_copies",
        ),
        (
            "if answers_latest_request and m.prev_log_index > self.match_index[peer]:",
            "if self.next_index[peer] > 1:",
            "repeated_refusals",
        ),
    ],
    ids=["commits only the last entry", "believes a late refusal"],
)
def test_a_stall_of_a_page_shows_the_line_that_causes_it(old, new, run):
    verdict = verdict_in(our_page_with([[old, new]]), run)
    assert verdict._stall
    assert new in str(verdict.counterexample.cluster().tape[verdict.wrong_step].lines)
    assert verdict.wrong_step < len(verdict.counterexample.actions)


class NeverGoesBack(Server):
    def on_append_entries_reply(self, m):
        if m.success:
            super().on_append_entries_reply(m)


def test_a_stall_of_fuzz_goes_on_to_a_mistake_after_the_last_fault():
    cluster = Cluster(3, server=NeverGoesBack, logs={"S1": [(1, "set x 1")], "S2": [(1, "set x 1")]})
    violation = recover(Stepper(cluster.world), PROGRESS).violation
    run = explain_standstill(Counterexample(cluster.world, (), violation, shortest=False), NeverGoesBack, True)
    shown = run.cluster()
    assert "if m.success" in str(shown.tape[finding_of(shown).wrong_step].lines)
    assert "never learns what is committed" in finding_of(shown).stall


class VotesForAll(Server):
    def may_vote_for(self, *_):
        return True


def test_a_counterexample_of_a_users_class_opens_the_workbench_unless_show_is_given(monkeypatch):
    run = explore(Cluster(3, server=VotesForAll)).counterexample
    monkeypatch.setattr(Cluster, "lab", lambda _, show=None: show)
    assert (run.lab(), run.lab(show="ring")) == ("code", "ring")
