"""What a student sees of the verdict on a mistake: the harm at once, and the solution only on request."""

import re
from html import unescape

import pytest

from course import answer_cells
from course.wrong import TYPICAL
from raft_lab import InstallSnapshotReply, Log
from raft_lab.course import INSTALL_SNAPSHOT, LOG_IS_UP_TO_DATE
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.exercise import Exercise
from raft_lab.course.exercises.feedback import harms
from raft_lab.course.exercises.feedback.card import card_of, marked_up
from raft_lab.course.exercises.function import FunctionExercise, with_rule
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.sim.actions import Propose
from raft_lab.sim.shop.orders import order_of

HANDLERS = [name for name, task in GRADED.items() if isinstance(task.exercise, Exercise)]


def verdict_on(name):
    return answer_cells.verdict_on(name, TYPICAL.get(name))  # the draft of "back-up" is a mistake by itself


def text_of(html):
    return unescape(re.sub(r"<[^>]*>", "", html))


def unfolded_text(verdict):
    return text_of(re.sub(r"<details.*?</details>", "", card_of(verdict)))


@pytest.mark.parametrize("milestone", ["", "A leader is elected."])
def test_a_passed_verdict_says_what_it_has_earned(milestone):
    assert "earned 5 points." in unfolded_text(Verdict(True, "Right.", points=5.0)._showing(milestone=milestone))
    assert "earned" not in unfolded_text(Verdict(True, "Right.")._showing(milestone=milestone))


@pytest.mark.sample(5)
@pytest.mark.slow
@pytest.mark.parametrize("name", HANDLERS)
def test_what_raft_does_is_folded_but_plain_text_has_it(name):
    verdict = verdict_on(name)
    for solution in (
        (verdict.difference.expected.removesuffix(";"), verdict.difference.rule) if verdict.difference else ()
    ):
        assert solution not in unfolded_text(verdict)
        assert solution in text_of(card_of(verdict))
        assert solution in str(verdict)
    assert verdict.harm or not verdict.difference
    assert verdict.harm in unfolded_text(verdict)


@pytest.mark.slow
@pytest.mark.parametrize("name", HANDLERS)
def test_a_verdict_uses_the_names_of_the_code_and_no_invariant_in_its_headline(name):
    verdict = verdict_on(name)

    assert not re.search(r"[a-z](Index|Applied|Commit|Term|For)\b(?<!ReadIndex)|\[terms? ", str(verdict))
    assert "is broken" not in verdict.summary


@pytest.mark.sample(5)
@pytest.mark.slow
@pytest.mark.parametrize("name", HANDLERS)
def test_the_run_of_a_verdict_has_no_commands_without_meaning(name):
    run = verdict_on(name).counterexample
    worlds = [step.world for step in run.cluster().history] if run else []
    commands = {str(entry.value) for world in worlds for state in world.servers.values() for _, entry in state.log}

    assert [command for command in commands if re.fullmatch(r"(set|add) (x|stray) .*|[a-f]|old|other", command)] == []


@pytest.mark.slow
@pytest.mark.parametrize("name", ["append-entries", "compact"])
def test_a_random_run_has_orders_too(name):
    task = GRADED[name]
    run, _ = task.exercise.random_run(answer_cells.handed_in(task, TYPICAL[name]), seed=1)
    servers = run.cluster().world.servers.values()
    commands = {str(entry.value) for state in servers for _, entry in state.log} - {"no-op"}
    commands |= {action.op for action in run.actions if isinstance(action, Propose)}

    assert commands
    assert all(order_of(command) for command in commands)


@pytest.mark.slow
def test_a_lost_order_names_its_customer():
    assert harms.harm_of(verdict_on("commit-rule").counterexample.violation).startswith("Ben may already have")
    assert "Ben's order for seat 14" in verdict_on("commit-rule").summary


def test_sources_are_links():
    card = card_of(Verdict(False, "No.", rule="Look at §5.4.1, Figure 2, Figure 13 and dissertation 6.4."))

    assert re.findall(r'href="[^"]*?([^/"]+)"[^>]*>([^<]+)', card) == [
        ("raft.pdf", "§5.4.1"),
        ("figure-2.md", "Figure 2"),
        ("raft.pdf", "Figure 13"),
        ("dissertation", "dissertation 6.4"),
    ]


@pytest.mark.tools
def test_the_rule_of_a_function_is_folded_and_reaches_the_report():
    from raft_lab.tools.grading.marks.checking import mark_of

    exercise = FunctionExercise("f", lambda _: iter([lambda _: with_rule("Wrong.\nDetails.", "Add <1>.")]), "Right.")
    verdict = exercise.check(lambda: None)

    assert (verdict.summary, verdict.looked, verdict.rule) == ("Wrong.", "Details.", "Add <1>.")
    assert "Add" not in unfolded_text(verdict)
    assert "Add &lt;1&gt;." in card_of(verdict)
    assert mark_of("may-write", verdict).rule == "Add <1>."


@pytest.mark.tools
def test_the_grader_finds_exactly_the_praise_in_a_card():
    from raft_lab.tools.grading.submissions.forms import result_shown

    praise = "Your on_request_vote does what Figure 2 says."

    assert result_shown("", card_of(Verdict(True, praise, points=5))) == f"✓ {praise}"


@pytest.mark.slow
def test_what_the_code_did_is_in_the_open_and_its_lines_follow():
    verdict = verdict_on("compact")

    assert verdict.difference.what_the_code_does() in unfolded_text(verdict)
    assert {line.function for line in verdict.code} == {"on_compact"}


@pytest.mark.slow
def test_an_answer_that_writes_more_than_figure_2_is_told_what_would_be_enough():
    task = GRADED["persist"]
    more = 'return {name: getattr(self, name) for name in ("log", "commit_index", "current_term", "voted_for")}'
    verdict = task.exercise.check(answer_cells.handed_in(task, more))

    assert verdict.passed
    assert "needs only the term, the vote and the log" in unfolded_text(verdict)


class _NoneForNo(LOG_IS_UP_TO_DATE.base):
    def log_is_up_to_date(self, last_log_index, last_log_term):
        return True if (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index) else None


class _KeepsItsEntries(INSTALL_SNAPSHOT.base):
    def on_install_snapshot(self, m):
        index = m.snapshot.last_included_index
        if m.term < self.current_term:
            self.send(InstallSnapshotReply(self.id, m.src, self.current_term, 0))
            return
        self.follow(m.src)
        if index > self.commit_index:
            if not self.log.matches(index, m.snapshot.last_included_term):
                self.log, self.machine, self.last_applied = Log(m.snapshot), m.snapshot.machine, index
            self.commit_index = index
            self.apply_committed()
        self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index, m.round, m.sent_at))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("exercise", "answer"), [(LOG_IS_UP_TO_DATE, _NoneForNo), (INSTALL_SNAPSHOT, _KeepsItsEntries)]
)
def test_a_safe_answer_that_differs_from_ours_gets_all_points(exercise, answer):
    verdict = exercise.check(answer)
    assert (verdict.passed, verdict.points) == (True, exercise.points), verdict
    assert not verdict.remark


@pytest.mark.parametrize(
    ("sentence", "code"),
    [
        ("Call {} first.", "self.log.term_at(index - 1)"),
        ("Then {} is too high.", "next_index[peer]"),
        ("It has “{}” in line 3.", "self.voted_for = m.src"),
        ("It counts {}, and stops.", "len(self.votes)"),
        ("It sets {} (as in Raft).", "commit_index"),
    ],
)
def test_quoted_code_has_the_code_font_from_end_to_end(sentence, code):
    assert marked_up(sentence.format(code)) == sentence.format(f'<span class="rl-verdict-code">{code}</span>')
