"""The capstone earns the same points in the grader as in the notebook, and counts only if an instructor names it."""

import ast
import json
import os
import re
from dataclasses import replace
from html import unescape

import pytest

from course import answer_cells, pages
from course.judges import only_runs
from course.kernel import Kernel
from course.student import new_kernel
from grading.handed_in import cell, notebook
from grading.own_tasks import write_example
from grading.term_files import lines_of, succeed, write_assignment
from raft_lab.course import YOUR_RAFT, my_answer
from raft_lab.course.capstone.stages import STAGES
from raft_lab.course.declarations.answer_cells import between, solved, split
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.course.exercises.record import Record
from raft_lab.course.progress.answers import memory
from raft_lab.course.progress.notebooks import recorded_in
from raft_lab.tools.grading.grader import grade, known_names
from raft_lab.tools.grading.marks.marking import FROM_THE_RECORD, grade_answer
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.reporting.reports import student_page
from raft_lab.tools.grading.reporting.similar import published, same_answers
from raft_lab.tools.grading.results import Mark, Result, Results
from raft_lab.tools.grading.submissions.forms import code_cells
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

TASK = GRADED["your-raft"]
FILE = f"{TASK.lesson}.ipynb"
DRAFT = answer_cells.source(TASK)


def up_to(stage: int) -> str:
    """Return our page without the handlers of later stages. More methods can be appended to it."""
    later = {name for one in STAGES[stage:] for name in one.needs} | {"send_entries"}
    tree = ast.parse(TASK.solution)
    methods = [node for node in tree.body[-1].body if isinstance(node, ast.FunctionDef)]
    tree.body[-1].body = [method for method in methods if method.name not in later]
    return ast.unparse(tree) + "\n"


def mark_of(text: str, name: str = FILE) -> Mark:
    return grade_answer(Submission("ada", (Notebook(name, code_cells(name, text.encode())),)), TASK.name)


def lesson_with(source: str) -> str:
    cells = answer_cells.cells(TASK)
    return notebook([cell(one.id, source) if one.id == TASK.cell else one for one in cells])


def both_verdicts(page: str):
    """Check that the notebook and the grader agree about a page, and return what each says."""
    source = between(DRAFT, page)
    with Kernel() as kernel:
        kernel.run(source.replace("YOUR_RAFT.check(", "verdict = YOUR_RAFT.check("))
        verdict = kernel.shell.user_ns["verdict"]
    mark = mark_of(lesson_with(source))
    graders_words = mark.summary.partition("\nRemark: ")[0]
    if "The grader always checks them" in verdict.looked:  # the notebook has shown a slip at once
        assert (verdict.points, mark.passed, verdict.passed) == (0, False, False)
        stage, graders_stage = (re.match(r"Stage (\d)", words)[1] for words in (verdict.summary, graders_words))
        assert graders_words == verdict.summary or graders_stage < stage  # an earlier stage may meet the slip, too
    else:
        assert (mark.passed, graders_words) == (verdict.passed, verdict.summary)
        assert mark.points == verdict.points
    assert [record.warning for record in kernel.records] == ([""] if verdict.points else [])
    return verdict, mark


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    yield
    memory.clear()


@pytest.fixture
def _few_runs():
    with briefly():
        yield


def test_a_plain_file_earns_all_points_and_is_recognised_as_the_published_one():
    demo = "if __name__ == '__main__':\n    server = Raft('S1', [], None)\n    server.on_election_timeout()"
    with only_runs("rivals", "second_life"):
        mark = mark_of(TASK.solution + demo, "raft.py")
    assert (mark.passed, mark.points, mark.note) == (True, 20, ""), mark.summary
    assert mark.code == published(TASK.name)


UNFINISHED_FOLLOWERS = {
    "an empty method": "def on_append_entries(self, leader, m): pass",
    "a wrong signature": "def on_append_entries(self): pass",
    "a name that only the engine has": "def on_append_entries(self, leader, m): self.role = Follower",
    "a call of display": "def on_append_entries(self, leader, m): display(m)",
    "a breakpoint": "def on_append_entries(self, leader, m): breakpoint()",
    "random numbers": "def on_append_entries(self, leader, m): import random",
    "an endless loop": "def on_append_entries(self, leader, m):\n        while True: m = m",
}


@pytest.mark.sample(2)
@pytest.mark.parametrize("title", UNFINISHED_FOLLOWERS)
@pytest.mark.usefixtures("_few_runs")
def test_an_unfinished_stage_keeps_the_earlier_points(title):
    _, mark = both_verdicts(f"{up_to(1)}    {UNFINISHED_FOLLOWERS[title]}")
    assert mark.points == 4
    assert not mark.needs_a_look()


GENEROUS_VOTER = """
    def on_request_vote(self, candidate, m):
        self.voted_for = candidate
        self.host.reset_election_timer()
        self.host.send(candidate, RequestVoteReply(self.current_term, 0 < 1))
"""


def test_the_student_gets_the_run_and_the_line():
    verdict, mark = both_verdicts(up_to(1) + GENEROUS_VOTER)
    result = Result("ada", "key", (mark,))
    assert "on_request_vote" in verdict.where
    assert mark.steps == tuple(sentence.strip() for sentence in verdict.counterexample.sentences())
    assert verdict.where in json.loads(result.gradescope())["tests"][0]["output"]
    page = student_page(result)
    assert verdict.where in unescape(page)
    assert "Play this run" in page
    assert not mark.needs_a_look()


def test_the_grader_makes_the_same_remark():
    with only_runs("rivals"):
        verdict, mark = both_verdicts(up_to(1).replace(" or self.voted_for == candidate", ""))
    assert "arrived again" in verdict.remark
    assert verdict.remark in mark.summary
    assert mark.points == 4


OWN_TYPES = """
from dataclasses import dataclass, field

@dataclass
class RequestVoteReply:
    term: int
    vote_granted: bool
    reasons: list = field(default_factory=list)

@dataclass
class Asked:
    by: set

class Raft(Raft):
    def __init__(self, id, peers, host):
        super().__init__(id, peers, host)
        self.asked = Asked(set())

    def on_request_vote(self, candidate, m):
        self.asked.by.add(candidate)
        super().on_request_vote(candidate, m)
"""


@pytest.mark.usefixtures("_few_runs")
def test_own_fields_and_classes_work_in_the_sandbox():
    _, mark = both_verdicts(up_to(1) + OWN_TYPES)
    assert mark.points == 4


@pytest.mark.nightly
@pytest.mark.at_night(1)
@pytest.mark.parametrize("name", pages.DESIGNS)
def test_every_safe_design_passes_in_the_grader_too(name):
    _, mark = both_verdicts(pages.edited(pages.DESIGNS[name]))
    assert mark.passed


@pytest.mark.nightly
@pytest.mark.at_night(3)
@pytest.mark.parametrize("name", pages.WRONG)
def test_every_mistake_gets_the_same_run_and_lines_in_the_grader(name):
    _, edits = pages.WRONG[name]
    verdict, mark = both_verdicts(pages.edited(edits))
    assert verdict.where in mark.found
    assert not mark.needs_a_look()


BORROWED = {
    "our page": "from raft_lab.one_page import Raft",
    "a subclass": "from raft_lab import one_page\nclass Raft(one_page.Raft): pass",
    "the engine": "from raft_lab import Server\nclass Raft(Server): pass",
    "a method": f"from raft_lab import one_page\n{up_to(1)}    on_request_vote = one_page.Raft.on_request_vote",
    "a call": f"""{up_to(1)}
    def on_request_vote(self, candidate, m):
        from raft_lab.one_page import Raft
        Raft.on_request_vote(self, candidate, m)""",
}


@pytest.mark.parametrize("title", BORROWED)
def test_our_code_earns_nothing(title):
    _, mark = both_verdicts(BORROWED[title])
    assert mark.points == 0
    assert "raft_lab" in mark.summary


@pytest.mark.usefixtures("_few_runs")
def test_a_record_rescues_the_passed_stages_but_gives_no_tick(tmp_path):
    with new_kernel(tmp_path) as kernel:
        checked = kernel.run(between(DRAFT, up_to(1)), TASK.cell)
    saved = notebook([checked | {"source": f"{up_to(1)}    def on_append_entries(self,"}])
    mark = mark_of(saved)
    assert (mark.points, mark.note, mark.shown) == (4, FROM_THE_RECORD, "")
    (tmp_path / FILE).write_text(saved, encoding="utf-8")
    assert recorded_in(tmp_path / FILE) == {}
    assert not list(tmp_path.glob("my_raft/*.py"))


@pytest.mark.usefixtures("_few_runs")
def test_the_instructor_learns_if_the_notebook_showed_more_stages():
    output = {"data": {"text/html": Record(TASK.name, "", share=0.6).html()}}
    mark = mark_of(notebook([cell(TASK.cell, between(DRAFT, up_to(1))) | {"outputs": [output]}]))
    assert mark.points == 4
    assert "shows “12 points”" in mark.shown


@pytest.mark.usefixtures("_few_runs")
def test_a_whole_page_earns_the_tick_and_runs_again_after_a_restart(tmp_path):
    (tmp_path / FILE).write_text(lesson_with(DRAFT), encoding="utf-8")
    with new_kernel(tmp_path) as kernel:
        kernel.run(answer_cells.solved(TASK))
    with new_kernel(tmp_path):
        assert YOUR_RAFT.check(my_answer(YOUR_RAFT)).passed


def test_no_form_of_the_draft_counts_as_started():
    released = re.sub(r"(?s)# BEGIN SOLUTION.*# END SOLUTION", "raise NotImplementedError()", solved(TASK, DRAFT))
    assert "\nclass Raft" in released
    assert not mark_of(lesson_with(DRAFT)).started
    assert not mark_of(lesson_with(released)).started
    assert not mark_of("\n".join(split(DRAFT).draft), "raft.py").started


@pytest.fixture
def handed_in(tmp_path):
    """Ada has written the first stage, and Ben nothing."""
    for student, source in {"ada": between(DRAFT, up_to(1)), "ben": DRAFT}.items():
        (tmp_path / "class" / student).mkdir(parents=True)
        (tmp_path / "class" / student / FILE).write_text(lesson_with(source), encoding="utf-8")
    return tmp_path / "class"


def test_unless_it_is_named_the_total_stays_and_the_instructor_is_told(handed_in, capsys):
    results = grade(handed_in)
    assert (len(results.exercises), results.results[0].max_points, results.results[0].remarks) == (23, 91, ())
    assert "The capstone was started in 1 of 2 submissions" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("settings", "points", "most"),
    [
        ({"lessons": ["01"]}, None, "12"),
        ({"lessons": ["01", "14"]}, "4", "32"),
        ({"exercises": ["your-raft"]}, "4", "20"),
    ],
)
@pytest.mark.usefixtures("_few_runs")
def test_the_command_counts_it_or_says_how(handed_in, tmp_path, settings, points, most):
    for student in ("cleo", "dan"):  # a download with mostly capstones would be taken for another assignment's
        (handed_in / student).mkdir()
    said = succeed("grade", write_assignment(tmp_path / "hw1", extra_tasks=False, **settings), handed_in)
    ada, *_ = lines_of(tmp_path / "hw1/grades.csv")
    assert (ada.get(TASK.name), ada["max_points"]) == (points, most)
    assert ("name 14 among" in said) == (points is None)


def test_an_instructors_task_of_the_same_name_still_counts(tmp_path):
    file = write_example(tmp_path)
    before = known_names(None, course_of(file))
    file.write_text(file.read_text(encoding="utf-8").replace("on-disk", TASK.name), encoding="utf-8")
    assert known_names(None, course_of(file)) == tuple(name.replace("on-disk", TASK.name) for name in before)


@pytest.mark.parametrize(("points", "groups"), [(8, []), (12, [["ada", "ben"]])])
def test_equal_capstones_are_listed_from_the_third_stage_on(points, groups):
    mark = Mark(TASK.name, points, YOUR_RAFT.points, False, "")
    codes = {"ada": "the same", "ben": "the same", "noor": "another"}
    results = Results(tuple(Result(name, name, (replace(mark, code=code),)) for name, code in codes.items()))
    assert [group.students for group in same_answers(results)] == groups
