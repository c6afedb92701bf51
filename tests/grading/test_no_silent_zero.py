"""A right answer gets its points, or the instructor is told. Drafts and wrong answers are not listed."""

import os
import shutil
from dataclasses import replace

import pytest

from course.answer_cells import filled_in
from course.frames import framed
from grading.handed_in import VOTE, cell, notebook, submission
from grading.scored_files import due_at, scored_hand_ins
from raft_lab.course.declarations.answer_cells import between
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.marks.drafts import handed_out, is_the_draft
from raft_lab.tools.grading.marks.marking import grade_answer
from raft_lab.tools.grading.results import SKIPPED, Result, Results
from raft_lab.tools.grading.sandbox.definitions import NoAnswer, find
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission, submissions

TASK = GRADED["may-write"]
OWN = TASK.cell
OTHER = GRADED["may-take-over"].cell
DRAFT = handed_out(TASK.name).answer_cell
CHECKPOINT = ".ipynb_checkpoints/hw-checkpoint.ipynb"
OLD_CHECKPOINT = ".ipynb_checkpoints/old-checkpoint.ipynb"
needs_a_sandbox = pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")


def filled(line):
    return between(DRAFT, framed(TASK.name, line))


def cells_of(sources):
    return tuple(Cell((name,), source) for name, source in sources.items())


def saved(source):
    return notebook([cell(OWN, source)])


RIGHT = filled("allowed = token == max(seen or 0, token)")
WRONG = filled("allowed = False")
RENAMED = RIGHT.replace("may_write", "fence")
UNCHECKED = RENAMED.replace("MAY_WRITE.check", "# MAY_WRITE.check")
HELPED = filled("allowed = is_new(seen, token)")
HELPER = "def is_new(seen, token): return token >= (seen or 0)"
EARLY_RETURN = filled("return token >= (seen or 0), max(seen or 0, token)")


# --- Finding answers ---
@pytest.mark.parametrize("code", [RENAMED, RIGHT.replace("MAY_WRITE.check", "#")], ids=["checked", "defined"])
def test_an_answer_in_the_cell_of_another_task_is_found(code):
    found = find(cells_of({OWN: DRAFT, OTHER: code}), TASK, ())
    assert {answer.cell for answer in found.answers} == {0, 1}


def test_the_answer_to_another_task_with_the_same_name_is_not_taken():
    with pytest.raises(NoAnswer):
        find(cells_of({GRADED["has-quorum"].cell: "class Mine: pass"}), GRADED["request-vote"], ())


def test_a_renamed_answer_in_a_script_counts_as_started():
    with pytest.raises(NoAnswer, match="fence looks like an answer") as error:
        find(cells_of({"": UNCHECKED}), TASK, ())
    assert error.value.started


# --- Files that are not graded ---
def ada_with(folder, name, text, zipped=""):
    """Return the submission of a student who handed in the draft and one more file."""
    root = folder / "class"
    (root / "ada" / name).parent.mkdir(parents=True)
    (root / "ada" / name).write_text(text, encoding="utf-8")
    (root / "ada/hw.ipynb").write_text(saved(DRAFT), encoding="utf-8")
    if zipped == "student":
        shutil.make_archive(str(root / "ada"), "zip", root / "ada")
        shutil.rmtree(root / "ada")
    (ada,) = submissions(shutil.make_archive(str(root), "zip", root) if zipped == "class" else root)
    return ada


@pytest.mark.parametrize("zipped", ["", "student", "class"])
@pytest.mark.parametrize("name", ["answers.txt", "answers.md", "a.py.bak", "a.ipynb.bak", CHECKPOINT, OLD_CHECKPOINT])
def test_a_skipped_file_with_an_answer_is_named(tmp_path, name, zipped):
    ada = ada_with(tmp_path, name, saved(RIGHT) if ".ipynb" in name else RIGHT, zipped)
    mark = grade_answer(ada, TASK.name)
    assert mark.points == 0
    assert mark.shown.startswith(SKIPPED)
    assert name in mark.shown
    assert not grade_answer(ada, "may-take-over").needs_a_look()


ANSWERS = {
    "both.md": f"The task:\n```\n{DRAFT}\n```\nMy answer:\n```\n{RIGHT}\n```",
    "renamed.txt": RENAMED,
    "markdown.ipynb": notebook([cell(OWN, DRAFT), cell("new", RIGHT) | {"cell_type": "markdown"}]),
    "raw.ipynb": notebook([cell(OWN, DRAFT), cell("new", RIGHT) | {"cell_type": "raw"}]),
    CHECKPOINT: notebook([cell("new", RIGHT)]),
}


@pytest.mark.parametrize("name", ANSWERS)
def test_a_new_definition_outside_the_graded_code_is_named(tmp_path, name):
    assert name in grade_answer(ada_with(tmp_path, name, ANSWERS[name]), TASK.name).shown


def test_a_checkpoint_in_a_shared_folder_belongs_only_to_its_notebook(tmp_path):
    (tmp_path / ".ipynb_checkpoints").mkdir()
    for name in ("ada.ipynb", "ben.ipynb", ".ipynb_checkpoints/ben-checkpoint.ipynb", OLD_CHECKPOINT):
        (tmp_path / name).write_text(saved(RIGHT), encoding="utf-8")
    assert [len(student.skipped) for student in submissions(tmp_path)] == [0, 1]


NO_ANSWERS = {
    "notes.txt": "I had no time for may_write.",
    "README.md": "MAY_WRITE.check(may_write) does not pass, sorry.",
    "draft.txt": DRAFT,
    "quote.md": DRAFT.replace("MAY_WRITE.check(may_write)", "What does this do?"),
    "draft.py.bak": DRAFT,
    CHECKPOINT: saved(f"{DRAFT}\n# later"),
}


@pytest.mark.parametrize("name", NO_ANSWERS)
def test_a_skipped_file_without_an_answer_is_not_named(tmp_path, name):
    assert not grade_answer(ada_with(tmp_path, name, NO_ANSWERS[name]), TASK.name).needs_a_look()


def test_a_skipped_file_that_came_too_late_is_not_named(tmp_path):
    ada = ada_with(tmp_path, "answers.txt", RIGHT)
    late = replace(ada, notebooks=(), skipped=(replace(ada.skipped[0], handed_in="2026-10-06 08:00"),))
    work = [replace(ada, skipped=()), late]
    assert not scored_hand_ins(work, due_at("2026-10-05 23:59", TASK.name)).to_check()
    assert scored_hand_ins(work, due_at("2026-10-06 23:59", TASK.name)).to_check()


# --- A class ---
PASSING = {
    "guess fails": {OWN: EARLY_RETURN, "a": "import missing\nexec(missing.code)"},
    "copied cell": {OTHER: RIGHT},
    "remembers infinity": {OWN: filled("seen = [*(seen or [-1e999]), token]; return token == max(seen), seen")},
}
LISTED = {  # each with words from its reason
    "renamed": ({OWN: UNCHECKED}, "should define may_write"),
    "renamed beside draft": ({OWN: DRAFT, "a": UNCHECKED}, "fence looks like an answer"),
    "helper in a broken cell": ({"a": f"{HELPER}\nIt works.", OWN: HELPED}, "is_new, which is not defined"),
    "misspelt, without an output": ({OWN: filled("allowed = tokn >= seen")}, "tokn, which is not defined"),
    "pass, without an output": ({OWN: filled("pass")}, "allowed, which is not defined"),
    "helper from another file": ({"a": "%run helpers.py", OWN: HELPED}, "is_new, which is not defined"),
    "hides max": ({"a": "max = 14", OWN: RIGHT}, "Python's max"),
    "hides max without an error": ({"a": "max = min", OWN: RIGHT}, "without the notebook's other cells"),
    "hides max, and has a helper": (
        {"a": f"max = 14\n{HELPER}", OWN: filled("allowed = is_new(seen, max([token]))")},
        "max",
    ),
    "waits in its cell": ({OWN: "import asyncio\nn = await asyncio.sleep(0, 0)\n" + filled("allowed = n")}, "waits"),
    "uses a cluster": (
        {OWN: "c = Cluster(3)\nc.run_until(leader=True)\nn = c.leader.id\n" + filled("allowed = n")},
        "",
    ),
    "overwritten helper": ({"a": HELPER, "b": "is_new = is_new(1, 2)", OWN: HELPED}, "cell 2 gives that name"),
    "overwritten module": ({"a": "import math", "b": "math = 3", OWN: filled("allowed = math.e")}, "uses math"),
    "invalid helper": ({"a": HELPER.replace(">=", ">"), "b": f"{HELPER}\nIt works.", OWN: HELPED}, "is_new again"),
    "star import": (
        {"a": "from numpy import *", OWN: filled("allowed = all(token >= n for n in [seen or 0])")},
        "Python's all",
    ),
    "slow": ({OWN: filled("allowed = token not in [old for old in range(seen or 0)]")}, "grader's limit"),
    "refused beside draft": ({OWN: DRAFT, "a": "import scipy\n" + filled("allowed = scipy.ok")}, "Not allowed"),
    "remembers a function": ({OWN: filled("return True, lambda: token")}, "cannot be sent"),
}
NOT_LISTED = {
    "draft": {OWN: DRAFT},
    "note": {OWN: f"{RIGHT}\nI worked with Ben."},
    "slip beside draft": {OWN: DRAFT, "a": filled("allowed = (")},
    "breaks outside a loop": {OWN: "def may_write(seen, token):\n    break"},
    "wrong": {OWN: WRONG},
    "wrong with a star import": {"a": "from math import *", OWN: WRONG},
    "wrong helper": {"a": f"{HELPER} +", "b": HELPER.replace(">=", ">"), OWN: HELPED},
    "wrong in a mess": {"a": "max = 14", "b": "may_write(1,", OWN: filled("return False, max")},
    "wrong with a hidden max": {"a": "max = 14", OWN: filled("allowed = max(token, 0) < 0")},
    "hides max itself": {OWN: f"max = 14\n{RIGHT}"},
    "fails while it is defined": {OWN: "limit = 1 / 0\n" + filled("allowed = token > limit")},
    "compares with None": {OWN: filled("return token >= seen, token")},
    "forgets a branch": {OWN: filled("if seen: allowed = True")},
    "endless": {OWN: filled("while True: pass")},
}


@pytest.mark.slow
@needs_a_sandbox
def test_the_instructor_is_told_of_exactly_the_zeros_that_no_case_explains():
    everyone = PASSING | NOT_LISTED | {student: sources for student, (sources, _) in LISTED.items()}
    marks = {
        student: grade_answer(Submission(student, (Notebook("hw.ipynb", cells_of(sources)),)), TASK.name)
        for student, sources in everyone.items()
    }
    (line,) = Results(tuple(Result(student, "key", (mark,)) for student, mark in marks.items())).to_check()

    assert {student for student, mark in marks.items() if mark.points} == set(PASSING)
    assert {student for student, mark in marks.items() if mark.needs_a_look()} == set(LISTED)
    assert "because they got no points although no case showed a mistake" in line
    for student, (_, reason) in LISTED.items():
        assert reason in f"{marks[student].shown} {marks[student].summary}"


@pytest.mark.slow
@needs_a_sandbox
def test_a_slip_is_listed_only_if_a_tick_contradicts_it_or_the_notebook_never_ran_it():
    def is_listed(*cells):
        return grade_answer(Submission("ada", (Notebook("hw.ipynb", cells),)), TASK.name).needs_a_look()

    assert not is_listed(Cell((OWN,), HELPED, failed_with=("is_new",)))
    assert not is_listed(Cell((OWN,), filled("allowed = tokn >= seen"), failed_with=("tokn",)))
    assert not is_listed(Cell((OWN,), filled("pass"), failed_with=("allowed",)))
    assert is_listed(Cell((OWN,), HELPED))  # the helper may be in the student's file
    assert is_listed(Cell((OWN,), HELPED, shown="✓ It works.", failed_with=("is_new",)))
    assert is_listed(Cell((OWN,), filled("allowed = ("), shown="✓ It works."))
    assert is_listed(Cell((OWN,), f"```python\n{RIGHT}\n```", is_text=True))
    assert is_listed(Cell((), f"{RIGHT}\nIn [2]: the next cell of a script"))
    assert grade_answer(submission("request-vote", VOTE.format("helper()")), "request-vote").needs_a_look()


@pytest.mark.slow
@needs_a_sandbox
def test_a_method_without_its_class_is_listed():
    task = GRADED["up-to-date"]
    cells = cells_of({task.cell: handed_out(task.name).answer_cell, "a": "def log_is_up_to_date(self, i, t): ..."})
    assert "looks like an answer" in grade_answer(Submission("ada", (Notebook("hw.ipynb", cells),)), task.name).shown


NO_BUG = (
    "class Mine(Server):\n    def may_vote_for(self, candidate):\n        return self.voted_for in (None, candidate)"
)
FAILING_ALONE = {
    "no bug": ("hide-a-bug", NO_BUG),
    "the letters of a name": ("start-election", GRADED["start-election"].solution.replace("{self.id}", "set(self.id)")),
    "chance": ("request-vote", VOTE.format("import random; random.random()")),
    "a misspelt method": ("request-vote", VOTE.format("pass").replace("on_request_vote", "on_vote_request")),
}


@pytest.mark.slow
@needs_a_sandbox
@pytest.mark.parametrize(("task", "code"), FAILING_ALONE.values(), ids=FAILING_ALONE)
def test_a_zero_is_final_if_the_answer_fails_alone_unless_a_tick_contradicts_it(task, code):
    def mark(shown):
        cells = (Cell(("imports",), "from raft_lab import Server"), Cell((GRADED[task].cell,), source, shown=shown))
        return grade_answer(Submission("ada", (Notebook("hw.ipynb", cells),)), task)

    source = f"{filled_in(GRADED[task], code)}\n{GRADED[task].called}.check({GRADED[task].defines})"
    zero = mark("")
    assert (zero.points, zero.started, zero.needs_a_look()) == (0, True, False)
    assert task == "hide-a-bug" or mark("✓ It works.").needs_a_look()  # its searches take too long to repeat


def test_a_placeholder_between_the_marks_counts_as_the_draft():
    assert is_the_draft("hide-a-bug", between(handed_out("hide-a-bug").answer_cell, "pass"))


@pytest.mark.slow
@needs_a_sandbox
def test_a_handler_that_never_ends_is_not_listed():
    assert not grade_answer(submission("request-vote", VOTE.format("while True: pass")), "request-vote").needs_a_look()


@pytest.mark.slow
@needs_a_sandbox
def test_an_answer_that_applies_a_command_twice_gets_its_run_and_is_not_listed():
    cells = cells_of({GRADED["sessions"].cell: handed_out("sessions").answer_cell.replace("# YOUR CODE", "pass")})
    mark = grade_answer(Submission("ada", (Notebook("hw.ipynb", cells),)), "sessions")
    assert mark.run
    assert not mark.needs_a_look()
