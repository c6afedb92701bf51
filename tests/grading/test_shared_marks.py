"""Equal answers are checked once, and each student still gets the mark that they would get alone."""

from concurrent.futures import Executor, Future
from contextlib import nullcontext
from dataclasses import replace

import pytest

from course.wrong import WRONG
from grading.own_tasks import EXAMPLE, write_example
from grading.rewrites import written
from raft_lab.base.errors import FailureKind, RaftLabError
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.proxies.protocol import ProxyRequest
from raft_lab.tools.grading import result_keys
from raft_lab.tools.grading.grader import Marked, mark_all
from raft_lab.tools.grading.levels.programs import LevelVerdict
from raft_lab.tools.grading.marks import answers, marking, sharing
from raft_lab.tools.grading.marks.jobs import CheckAnswer, FindAnswers, Grading
from raft_lab.tools.grading.marks.saved import FILE_NAME, SavedMarks
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.register import OURS
from raft_lab.tools.grading.results import Doubt, Mark, ScenarioMark
from raft_lab.tools.grading.sandbox.sandbox import Sandbox
from raft_lab.tools.grading.submissions.archives import NamedBytes
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission
from systems import needs_a_sandbox

TASK = "may-write"
RIGHT = "def may_write(seen, token):\n    return token >= (seen or 0), max(seen or 0, token)"
TOO_STRICT = RIGHT.replace(">=", ">")
CRASHING = "def may_write(seen, token):\n    return token / 0"


def hand_in(student: str, answer: str, *cells_above: str, task: str = TASK) -> Submission:
    cells = (*(Cell((), source) for source in cells_above), Cell((GRADED[task].cell,), answer))
    return Submission(student, (Notebook(f"{student}.ipynb", cells),))


def marked(*hand_ins, exercises=(TASK,), seed=0, folder=None, start=nullcontext) -> Marked:
    return mark_all(hand_ins, exercises, OURS, seed, folder, start)


def marks_of(*hand_ins, **options) -> list[Mark]:
    return [result.marks[0] for result in marked(*hand_ins, **options).results]


class Immediate(Executor):
    """Does each job at once. The grader looks at outcomes only later, so equal jobs overlap as with real workers."""

    def submit(self, function):
        future = Future()
        future.set_result(function())
        return future


with_and_without_workers = pytest.mark.parametrize("start", [nullcontext, Immediate])


@pytest.fixture
def checks(monkeypatch):
    """The names of the answers for which a check has run, such as "may-write of ada"."""
    names = []

    def run_job(job, grading, name):
        if not isinstance(job, FindAnswers):
            names.append(name)
        return marking.run_job(job, grading, name)

    monkeypatch.setattr(sharing, "run_job", run_job)
    return names


@pytest.mark.slow
@needs_a_sandbox
def test_answers_are_checked_task_by_task(checks):
    hand_ins = []
    for place, student in enumerate(("ada", "ben")):
        first = hand_in(student, (RIGHT, TOO_STRICT)[place])
        second = hand_in(student, f"def choose(entries):\n    return entries[-{place}]", task="choose")
        hand_ins.append(Submission(student, first.notebooks + second.notebooks))
    marked(*hand_ins, exercises=(TASK, "choose"))
    assert checks == ["may-write of ada", "may-write of ben", "choose of ada", "choose of ben"]


@needs_a_sandbox
def test_an_answer_with_too_few_parameters_is_not_shown_a_line_of_the_grader():
    [mark] = marks_of(hand_in("ada", "def may_write(seen):\n    return True, seen"))
    told = f"{mark.summary} {mark.found}"
    assert "takes 1 positional argument but 2 were given" in told
    assert "(line" not in told


# --- Sharing ---
@pytest.mark.slow
@with_and_without_workers
@pytest.mark.parametrize("answer", [RIGHT, TOO_STRICT], ids=["right", "wrong"])
@needs_a_sandbox
def test_comments_layout_and_other_cells_need_no_second_check(answer, start, checks):
    ada = hand_in("ada", f"{answer}  # by ada")
    ben = hand_in("ben", "\n\n" + answer.replace("    ", "\t"), "notes = 'mine'")
    both = marked(ada, ben, start=start)
    assert (len(checks), both.answers, both.different) == (1, 2, 1)
    assert both.results[1].marks == (marking.grade_answer(ben, TASK),)
    assert both.results[1].marks[0].passed is (answer == RIGHT)


@pytest.mark.slow
@needs_a_sandbox
def test_an_error_quotes_each_students_own_line():
    ada, ben = marks_of(hand_in("ada", f"{CRASHING}  # by ada"), hand_in("ben", f"\n\n{CRASHING}"))
    assert "(line 2 of may_write: return token / 0  # by ada)" in repr(ada)
    assert "(line 4 of may_write: return token / 0)" in repr(ben)


@pytest.mark.slow
@needs_a_sandbox
def test_the_same_error_in_the_same_line_is_shared(checks):
    marked(hand_in("ada", CRASHING, "x = 1"), hand_in("ben", CRASHING, "x = 2"))
    assert set(checks) == {"may-write of ada"}


@pytest.mark.slow
@needs_a_sandbox
def test_a_doubt_about_one_notebook_stays_with_its_student():
    ada, ben = marks_of(hand_in("ada", TOO_STRICT, "def may_write(:"), hand_in("ben", TOO_STRICT))
    assert (ada.doubt, ben.doubt) == (Doubt.UNTESTED, None)


@pytest.mark.sample(1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("right", "wrong"),
    [
        ("gap = 0", "gap = 1"),
        ("from os import SEEK_SET as gap", "from os import SEEK_CUR as gap"),
        ("def f(): '0'\ngap = int(f.__doc__)", "def f(): '1'\ngap = int(f.__doc__)"),
        ("def f(x: 0): pass\ngap = f.__annotations__['x']", "from __future__ import annotations\n{}"),
    ],
    ids=["constant", "import", "docstring", "future"],
)
@needs_a_sandbox
def test_answers_differ_if_anything_that_they_use_differs(right, wrong):
    answer = RIGHT.replace("token >=", "token - gap >=")
    marks = marks_of(hand_in("ada", answer, right), hand_in("ben", answer, wrong.format(right)))
    assert [mark.passed for mark in marks] == [True, False]


@pytest.mark.slow
@pytest.mark.parametrize(
    "probe",
    [
        "'sabotage'[::-1] in str(__import__('linecache').cache)",
        "'sabotage'[::-1] in str([vars(one) if type(one).__name__ == 'AnswerProcess' else one for one in "
        "__import__('gc').get_objects() if type(one).__name__ in ('Cell', 'Excerpt', 'AnswerProcess')])",
        "(lambda: 0).__code__.co_firstlineno > 1",
        "(lambda: 0).__code__.co_filename != '<cell 1>'",
    ],
    ids=["source", "memory", "line", "cell"],
)
@needs_a_sandbox
def test_an_answer_cannot_see_what_tells_it_from_its_copies(probe):
    answer = f"gap = {probe}\n" + RIGHT.replace("token >=", "token - gap >=")
    eve = hand_in("eve", f"# egatobas\n{answer}", "signal = 'egatobas'")
    assert [mark.passed for mark in marks_of(eve, hand_in("ada", answer))] == [True, True]


@pytest.mark.slow
@needs_a_sandbox
def test_an_answer_that_claims_to_be_another_changes_no_other_mark():
    ada = hand_in("ada", RIGHT)
    search = FindAnswers((TASK,), ada.notebooks[0].cells, 1)
    [claim] = marking.run_job(search, Grading(OURS, (TASK,), 0, 60), "").found[TASK]["answers"]
    forgery = f"""
def forge():
    from raft_lab.course.proxies.answer import Answerer
    Answerer.describe = lambda *_: {claim | {"kind": "function", "name": "may_write"}!r}
    return lambda seen, token: (True, token)
may_write = forge()
"""
    eve = hand_in("eve", forgery)
    assert [mark.passed for mark in marks_of(eve, ada)] == [False, True]
    assert [mark.passed for mark in marks_of(ada, eve)] == [True, False]


@pytest.mark.slow
@with_and_without_workers
@pytest.mark.parametrize("slow_request", [ProxyRequest.FIND, ProxyRequest.LOAD])
@needs_a_sandbox
def test_a_timeout_is_not_passed_on(slow_request, start, monkeypatch):
    timeouts = [FailureKind.TIMED_OUT] * 2  # each job gets a second chance
    exchange = Sandbox.exchange

    def on_a_busy_machine(sandbox, request):
        if request[0] is slow_request and timeouts:
            raise sandbox.give_up("It takes too long.", timeouts.pop())
        return exchange(sandbox, request)

    monkeypatch.setattr(Sandbox, "exchange", on_a_busy_machine)
    ada, ben = marks_of(hand_in("ada", RIGHT), hand_in("ben", RIGHT), start=start)
    assert ada.needs_a_look()
    assert ben.passed


@pytest.mark.nightly
@pytest.mark.at_night(6)
@pytest.mark.parametrize("name", WRONG)
@needs_a_sandbox
def test_shared_marks_equal_those_of_each_answer_as_it_was_written(name, monkeypatch):
    code = "\n".join(written(GRADED[name], next(iter(WRONG[name].values()))).cells)
    ada, ben = hand_in("ada", code, task=name), hand_in("ben", f"# My answer\n{code}", "x = 1", task=name)
    shared = marks_of(ada, ben, exercises=[name])[1]
    monkeypatch.setattr(answers, "bare", lambda _: None)
    assert shared == marking.grade_answer(ben, name)


# --- Saving ---
@pytest.fixture
def programs(monkeypatch, tmp_path):
    """A function that marks programs, given by their students' names, without running them. It saves the marks."""
    monkeypatch.setattr(marking, "judge", lambda files, *_: LevelVerdict(True, files[-1].data.decode(), points=5))

    def mark(helpers: dict[str, bytes], exercises=("level-1",), **options) -> Marked:
        hand_ins = []
        for student, helper in helpers.items():
            files = (NamedBytes("raft.py", b"import helper"), NamedBytes("helper.py", helper))
            hand_ins.append(Submission(student, (Notebook(f"{student}/raft.py", files=files),)))
        return marked(*hand_ins, exercises=exercises, folder=tmp_path / "saved", **options)

    return mark


def test_without_changes_no_worker_starts(programs):
    first = programs({"ada": b"a"})
    assert programs({"ada": b"a"}, start=pytest.fail) == Marked(first.results, answers=0, different=0)


def test_only_new_answers_and_new_tasks_are_checked(programs, checks):
    programs({"ada": b"a"})
    later = programs({"ben": b"a", "cleo": b"c"})
    programs({"ada": b"a"}, exercises=["level-1", "level-2"])
    assert checks == ["level-1 of ada", "level-1 of cleo", "level-2 of ada"]
    assert later.results[0].marks[0].notebook == "ben/raft.py"


def test_another_seed_or_grader_checks_again(programs, checks, monkeypatch):
    programs({"ada": b"a"})
    programs({"ada": b"a"}, seed=1)
    monkeypatch.setattr(result_keys, "grader_version", lambda: "the hash of other code")
    programs({"ada": b"a"})
    assert len(checks) == 3


@pytest.mark.slow
def test_adding_own_tasks_checks_ours_again_only_if_their_points_change(tmp_path):
    own = course_of(write_example(tmp_path, EXAMPLE))
    heavier = replace(own, tasks={**own.tasks, TASK: replace(GRADED[TASK], other_points=99)})
    before, after, with_other_points = (
        result_keys.check_key(CheckAnswer(TASK, RIGHT), Grading(course, (TASK,), 0, 60))
        for course in (OURS, own, heavier)
    )
    assert before == after != with_other_points


def test_a_file_that_was_cut_short_anywhere_is_repaired(programs, tmp_path):
    helpers = {"ada": b"a", "ben": b"b"}
    expected = programs(helpers).results
    file = tmp_path / "saved" / FILE_NAME
    whole = file.read_bytes()
    for length in range(0, len(whole), 61):
        file.write_bytes(whole[:length])
        assert programs(helpers).results == expected
        assert programs(helpers, start=pytest.fail).results == expected


def test_a_mark_is_read_as_it_was_saved_even_if_git_changes_line_endings(tmp_path):
    details = {"steps": ("a",), "run": {"title": "é"}, "scenarios": (ScenarioMark("Figure 8", "failed"),)}
    mark = Mark(TASK, 0.0, 2.0, False, "half a character: \ud800", doubt=Doubt.UNTESTED, **details)
    SavedMarks(tmp_path).add_mark("key", mark)
    file = tmp_path / FILE_NAME
    file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
    assert SavedMarks(tmp_path).mark("key") == mark


def test_a_folder_that_cannot_be_used_is_named(programs, tmp_path):
    (tmp_path / "saved").touch()
    with pytest.raises(RaftLabError, match=r"marks\.jsonl cannot be"):
        programs({"ada": b"a"})
