"""Whole answers, written from the empty drafts: right ones pass under any seed, and the verdict names each mistake."""

import pytest

from course import answer_cells, from_empty
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.exercise import Exercise
from raft_lab.course.exercises.lesson_exercise import BasicExercise

pytestmark = pytest.mark.slow


def each(kind, tasks=from_empty.FILES):
    rows = [(name, title) for name in tasks for title in from_empty.written(name, kind)]
    return pytest.mark.parametrize(("name", "title"), rows, ids=[f"{name}: {title}" for name, title in rows])


def verdict_on(name, title):
    answers = from_empty.written(name, "right") | from_empty.written(name, "wrong")
    return answer_cells.verdict_on(name, answers[title]["code"])


def test_each_task_with_code_has_ten_answers_of_each_kind():
    tasks = {name for name, task in answer_cells.SHORT_TASKS.items() if task.defines != "my_run" and task.lesson < "08"}
    assert from_empty.FILES.keys() == tasks - {"back-up"}
    for name in from_empty.FILES:
        assert len(from_empty.written(name, "right")) >= 10
        assert len(from_empty.wrong(name)) >= 10
        for mistake in from_empty.written(name, "wrong").values():
            assert mistake["label"] in ("unsafe", "stuck", "error")
            assert mistake["label"] == "stuck" or "remark" not in mistake


@pytest.mark.sample(6)
@each("right")
def test_a_right_answer_passes(name, title):
    answer, verdict = from_empty.written(name, "right")[title], verdict_on(name, title)
    assert verdict.passed, verdict
    assert bool(verdict.remark) == ("remark" in answer), verdict


@pytest.mark.nightly
@pytest.mark.parametrize("name", from_empty.FILES)
def test_the_right_answers_pass_under_another_seed(name):
    for title, answer in from_empty.right(name).items():
        verdict = GRADED[name].exercise.check(answer, seed=7)
        assert verdict.passed, f"{title}: {verdict}"


@pytest.mark.sample(6)
@each("wrong")
def test_a_mistake_fails_unless_it_is_a_safe_habit(name, title):
    verdict, is_habit = verdict_on(name, title), "remark" in from_empty.written(name, "wrong")[title]
    assert (verdict.passed, bool(verdict.remark)) == (is_habit, is_habit), verdict
    assert "NameError" not in verdict.summary  # a change to the cell's imports would hide the mistake


@pytest.mark.nightly
@each("right", [name for name, task in GRADED.items() if isinstance(task.exercise, BasicExercise)])
def test_what_passes_without_all_searches_would_pass_them(name, title):
    verdict = Exercise._judge(GRADED[name].exercise, from_empty.right(name)[title], seed=0)
    assert verdict.passed, verdict


@pytest.mark.parametrize(
    ("name", "title"),
    [
        ("append-reply", "Figure 2 word for word"),
        ("heartbeats", "the leader restarts its own timer"),
        ("leave-joint", "waits for the heartbeat"),
        ("revisions", "returns a list"),
        ("may-write", "returns a list"),
        ("elector", "works for 10 s"),
    ],
)
def test_a_safe_choice_that_our_server_does_not_make_passes(name, title):
    assert verdict_on(name, title).passed


@pytest.mark.parametrize(
    ("name", "title", "said"),
    [
        ("start-election", "makes a set of the letters of its name", "counts votes from '1' and 'S'"),
        ("higher-term", "keeps its vote", "vote from term 1"),
        ("higher-term", "takes the sender for the leader", "takes S2 for the leader"),
        ("tally", "forgets the earlier votes", "forgets the vote"),
        ("send-entries", "any server takes an order", "is not the leader"),
        ("append-entries", "takes the leader's commit index", "only entries in its log"),
        ("append-reply", "accepts an old term's reply", "a message from term 1"),
        ("append-reply", "sends again after every reply", "never stop"),
        ("append-reply", "does not look at its role", "Your code failed while S1 was handling"),
        ("commit-rule", "does not apply", "does not apply it"),
        ("elector", "a plain put", "its write has no condition"),
        ("elector", "takes a timeout of its takeover for a success", "although the Lease names pod-a"),
        ("elector", "repeats a takeover without a condition", "its write has no condition"),
        ("elector", "renews without a condition after two failures", "its write has no condition"),
        ("elector", "erases its name after 100 renewals, and exits", "gives the Lease away"),
        ("elector", "a duration for a deadline", "was already past"),
        ("elector", "restarts its stopwatch at every read", "pod-a, which is gone"),
        ("elector", "catches nothing", "so catch it"),
        ("elector", "never renews", "must renew the Lease"),
        ("elector", "forgets to yield the pause", "floods etcd"),
    ],
)
def test_the_headline_names_the_mistake(name, title, said):
    verdict = verdict_on(name, title)
    assert not verdict.passed
    assert said in verdict.summary


@pytest.mark.parametrize(
    ("name", "code", "said"),
    [
        ("elector", 'lease = yield Range("lease").kvs[0]', "Parentheses are missing"),
        ("elector", "yield pod.work_until(0)", "`pod.work_until` needs no `yield`"),
        ("increment", "Range(key)", "no `yield`"),
        ("increment", "found = Range(key).kvs", "no `yield`"),
        ("revisions", "return {op.key: op.value for op in ops}, revision + 1", "must be a KeyValue("),
        ("revisions", "return keys", "returned only the keys."),
        ("revisions", "", "below “# YOUR CODE”"),
        (
            "may-take-over",
            "return not record.holder_identity or now - observed_at > record.lease_duration_seconds",
            "Check your units",
        ),
    ],
)
def test_a_first_attempt_gets_a_next_step(name, code, said):
    assert said in answer_cells.verdict_on(name, code).summary


def test_an_order_must_keep_the_fields_that_sessions_need():
    solution = GRADED["send-entries"].solution
    verdict = answer_cells.verdict_on("send-entries", solution.replace(", request.client, request.seq", ', "", 0'))
    assert not verdict.passed
    assert "client and seq" in verdict.summary


def test_an_entry_that_is_stored_again_is_called_so():
    solution = GRADED["append-entries"].solution
    always = solution.replace(
        "if index > self.log.last_index:", "if self.log.last_index < index or self.log.matches(index, entry.term):"
    )
    assert "twice" in answer_cells.verdict_on("append-entries", always).summary
