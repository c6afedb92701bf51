"""The check of `elector` fails each elector with which two pods can work at once, and draws the run."""

import os

import pytest

from course.answer_cells import handed_in, solved, source
from grading.handed_in import submission
from raft_lab.course import ELECTOR, HANDOVER
from raft_lab.course.challenges.python_mistakes import advice_on
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.lessons.kubernetes.pictures.own_shop import our_elector
from raft_lab.course.pictures.lanes.parts import Bar
from raft_lab.tools.grading.marks.marking import grade_answer

pytestmark = pytest.mark.slow
TASK = GRADED["elector"]
NO_CONDITION = ('[mod_revision("lease") == seen]', "[]")
FROM_THE_ANSWER = ("now + 12", "pod.clock() + 12")


def code_with(*changes):
    code = TASK.solution
    for old, new in changes:
        assert code.count(old) == 1
        code = code.replace(old, new)
    return code


def ours_with(*changes):
    return handed_in(TASK, code_with(*changes))


def working_on_after(error):
    """Let a leader move its deadline when a renewal ends in this error, but not when a read does."""
    write = 'write = yield Txn(compare=[mod_revision("lease") == seen], success=[Put("lease", pod.name)])'
    lines = ["try:", f"    {write}", f"except {error}:", "    if holder == pod.name:"]
    lines += ["        pod.work_until(deadline := now + 12)", "    raise"]
    return write, "\n            ".join(lines)


def test_our_answer_earns_five_points_as_an_ordinary_task():
    assert ELECTOR.check(ours_with()).points == 5
    assert not TASK.is_challenge


@pytest.mark.parametrize(
    "changes",
    [
        [working_on_after("Unknown")],
        [working_on_after("EtcdError")],
        [FROM_THE_ANSWER, ("write.succeeded and", "write.succeeded and pod.clock() - now < 4 and")],
        [("now + 12", "now + 13")],
        [("pod.may_take_over(holder, seen_at)", "not holder or now - seen_at > 13")],
        [('mod_revision("lease") == seen', 'mod_revision("lease") > 0')],
    ],
    ids=["lost renewal", "refused renewal", "slow answer", "long deadline", "early", "weak condition"],
)
def test_a_mistake_that_seldom_shows_fails(changes):
    verdict = ELECTOR.check(ours_with(*changes))
    assert (verdict.passed, verdict.failure_kind) == (False, None)
    assert "Your code fails" not in verdict.summary


@pytest.mark.parametrize(
    ("code", "is_a_mistake"),
    [
        ("holder = lease.value\nmine = holder == pod.name", True),
        ("holder, now = lease.value, 0\nmine = holder in ('', pod.name)", True),
        ("mine = pod.name != found.kvs[0].value", True),
        ('free = lease.value == ""', True),
        ('free = lease.value == b""', False),
        ("holder = lease.value\nmine = holder == pod.name.encode()", False),
        ("holder = lease.value\nholder = holder.decode()\nmine = holder == pod.name", False),
        ("mine = pod.name == lease.value.decode()", False),
        ('condition = value("lease") == pod.name', False),
    ],
)
def test_bytes_that_are_compared_with_a_str_get_advice(code, is_a_mistake):
    assert ("bytes never equal a str" in advice_on(handed_in(TASK, code))) == is_a_mistake


def test_the_elector_that_stands_in_is_right_but_no_answer_may_use_it():
    assert ELECTOR._judge(ELECTOR._contestant(our_elector), seed=0).passed
    imports = "from raft_lab.course.lessons.kubernetes.pictures import own_shop\n"
    assert not ELECTOR.check(handed_in(TASK, imports + "yield from own_shop.our_elector(pod)")).passed


@pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")
def test_the_grader_agrees():
    assert grade_answer(submission("elector", solved(TASK)), "elector").points == 5
    mark = grade_answer(submission("elector", between(source(TASK), code_with(NO_CONDITION))), "elector")
    assert mark.points == 0
    assert mark.summary.startswith(ELECTOR.check(ours_with(NO_CONDITION)).summary)


def test_a_wrong_verdict_shows_both_pods_working_and_the_line_of_each_request():
    answer = ours_with(FROM_THE_ANSWER)
    run = ELECTOR._run_of_programs(ELECTOR.check(answer), answer, 0)

    bars = [part for part in run.picture.parts if isinstance(part, Bar)]
    first, second = (bar for bar in bars if bar.has_crown)
    assert max(first.begin, second.begin) < min(first.end, second.end)
    assert [bar.lane for bar in bars if bar.words == "frozen"] == ["pod-a"]
    labels = [label for _, label in run.picture.axis.ticks]
    assert len(set(labels)) == len(labels)
    writes = [step for step in run.steps if step.turn.request.startswith("txn")]
    assert {step.lane for step in writes} == {"pod-a", "pod-b"}
    assert all("yield Txn" in step.turn.waiting[0].text for step in writes)


@pytest.mark.parametrize(
    ("changes", "guilty"),
    [
        ([FROM_THE_ANSWER], "pod.clock() + 12"),
        ([("lease = (", "t = pod.clock()\n        lease = ("), ("mod_revision, now", "mod_revision, t")], "t = pod"),
        (
            [("write = yield", 'seen = (yield Range("lease")).kvs[0].mod_revision\n            write = yield')],
            "kvs[0].mod",
        ),
        ([('mod_revision("lease") == seen', 'mod_revision("lease") > 0')], "> 0"),
        ([("pod.may_take_over(holder, seen_at)", "not holder")], "not holder"),
    ],
    ids=["late deadline", "time before the read", "fresh revision", "weak condition", "never takes over"],
)
def test_why_marks_the_guilty_line_at_once_and_the_verdict_lists_it(changes, guilty):
    verdict = ELECTOR.check(ours_with(*changes))

    [number] = {line.number for line in verdict.code if guilty in line.text}
    assert number in verdict.why().marks[0]


def test_the_empty_challenge_gets_a_reminder():
    assert HANDOVER.check(handed_in(GRADED["handover"], "pass")).is_reminder
