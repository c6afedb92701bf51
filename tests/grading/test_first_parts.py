"""An assignment can have one part of each lesson. In part 1, a finished shift earns its points."""

import copy
import json
import re
import shutil
from pathlib import Path

import nbformat
import pytest

from course.answer_cells import solved
from course.student import new_kernel
from grading.played import STATE, played
from grading.term_files import lines_of, raft_lab, succeed, waiting
from raft_lab.base.page_links import links_in
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.withholding import is_assigned
from raft_lab.course.progress import folder as progress_folder, outline, places
from raft_lab.tools.grading import grade, workers
from raft_lab.tools.grading.marks import sharing
from raft_lab.tools.grading.register import FIRST_PARTS
from raft_lab.tools.grading.results import Doubt, Guess, Result
from raft_lab.tools.grading.sandbox import consent
from systems import needs_a_sandbox

pytestmark = pytest.mark.slow

ELECTION = "01-leader-election.ipynb"
TICK = "lesson_01_shift_voter"


@pytest.fixture(scope="module")
def assigned(tmp_path_factory):
    """A folder with the assignments `first` and `second` for all lessons, and `prep` and `whole` for lesson 01."""
    folder = tmp_path_factory.mktemp("parts")
    succeed("assign", folder / "first", "--lessons", "all", "--part", 1, "--seed", 0)
    succeed("assign", folder / "second", "--lessons", "all", "--part", 2, "--seed", 0)
    succeed("assign", folder / "prep", "--lessons", "01", "--part", 1)
    succeed("assign", folder / "whole", "--lessons", "01", "--seed", 0)
    return folder


@pytest.fixture(scope="module")
def plays(assigned):
    """What Ada's notebook can be like."""
    file = assigned / "prep" / "students" / ELECTION
    return {
        "finished": played(file, {"old-term"}),
        "halfway": played(file, {"old-term", "new-term", "shorter-log"}, decisions=4),
        "opened": played(file, decisions=0),
        "repeated": played(file, {"old-term"}, repeats=True),
        "on the site": played(file, {"old-term"}, on_site=True),
        "halfway on the site": played(file, decisions=3, on_site=True),
    }


@pytest.fixture
def prep(assigned, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    return shutil.copytree(assigned / "prep", Path("prep"))


def hand_in(files, folder="in/ada"):
    for name, notebook in files.items():
        Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
        Path(folder, name).write_text(notebook if isinstance(notebook, str) else json.dumps(notebook), encoding="utf-8")


def mark_for(notebook, others=()):
    hand_in({ELECTION: notebook, **dict(others)})
    [mark] = grade("in", exercises=["shift-voter"], progress=False).results[0].marks
    return mark


def row_after(*arguments):
    raft_lab("grade", *arguments)
    [row] = lines_of(Path(arguments[0], "grades.csv"))
    return row


def read(file):
    return json.loads(file.read_text(encoding="utf-8"))


def shift_cell(notebook):
    return next(cell for cell in notebook["cells"] if cell["id"] == "l1-shift-voter")


def ticks_in(notebook):
    return notebook["metadata"]["widgets"][STATE]["state"]["shift-voter"]["state"]["_ticks"]


# --- What students get ---


@pytest.mark.parametrize("lesson", FIRST_PARTS)
def test_each_part_has_only_its_own_tasks_and_no_way_to_what_is_missing(assigned, lesson):
    first, second = assigned / f"first/students/{lesson}.ipynb", assigned / f"second/students/{lesson}-part-2.ipynb"
    for part, file in enumerate((first, second), 1):
        notebook = nbformat.read(file, 4)
        nbformat.validate(notebook)
        text = "\n\n".join(cell.source for cell in notebook.cells if cell.cell_type == "markdown")
        assert [link.file for link in links_in(text, "") if not (file.parent / link.file).exists()] == []
        assert "](#Part" not in text
        assert "**part 2**" not in text
        assert text.count("points for taking part") == text.count("**Hand in your work.**") == (part == 1)
        ours = [task for task in GRADED.values() if task.lesson == lesson and not task.is_challenge]
        expected = {task.cell for task in ours if (task.name in FIRST_PARTS[lesson]) == (part == 1)}
        assert {cell.id for cell in notebook.cells} & {task.cell for task in ours} == expected
    assert is_assigned(first)
    assert is_assigned(second)  # so its checks offer no answers
    assert not (assigned / "second" / "source").exists()


@pytest.mark.parametrize(
    "lesson", [pytest.param(one, marks=[] if one[:2] == "04" else pytest.mark.nightly) for one in FIRST_PARTS]
)
def test_part_2_runs_alone(assigned, tmp_path, monkeypatch, lesson):
    monkeypatch.chdir(tmp_path)
    file = shutil.copy(assigned / f"second/students/{lesson}-part-2.ipynb", tmp_path)
    with new_kernel(tmp_path) as kernel:
        for cell in nbformat.read(file, 4).cells:
            if cell.cell_type == "code":
                last = kernel.run(cell.source)
                assert kernel.error is None
    assert f"Lesson {lesson[:2]}" in str(last["outputs"])


def test_with_both_parts_in_one_folder_the_map_links_each_task_to_its_file(assigned, tmp_path, monkeypatch):
    for name in ("first", "second"):
        shutil.copytree(assigned / name / "students", tmp_path, dirs_exist_ok=True)
    monkeypatch.setattr(progress_folder, "beside_the_notebooks", lambda: tmp_path)
    for item in (item for item in outline.stop_of("03").items if item.task and not item.task.is_challenge):
        file, _, anchor = places.address_of(item).partition("#")
        assert file == ("03-log-compaction.ipynb" if item.name == "left-behind" else "03-log-compaction-part-2.ipynb")
        assert anchor
        assert places.heading_of(item) in (tmp_path / file).read_text(encoding="utf-8")


@pytest.mark.parametrize(
    ("options", "complaint"),
    [
        (["--lessons", "14"], "14-your-raft has no parts"),
        (["--exercises", "tally"], "tally is not in part 1"),
        (["--program", "raft.py"], "leave out --part"),
    ],
)
def test_what_has_no_such_part_is_refused(tmp_path, options, complaint):
    assert complaint in raft_lab("assign", tmp_path / "out", "--part", 1, *options).text
    assert not (tmp_path / "out").exists()


def test_a_folder_keeps_its_part(prep):
    before = (prep / "students" / ELECTION).read_bytes()
    assert "has part 1 of lesson 01" in succeed("assign", prep, "--lessons", "01")
    refusal = raft_lab("assign", prep, "--lessons", "01", "--part", 2).text
    assert "Name a new folder" in refusal
    assert "part = 2" not in refusal  # that setting would replace the grades of part 1
    assert [file.read_bytes() for file in prep.glob("students/*.ipynb")] == [before]


def test_a_written_question_comes_with_the_part(tmp_path):
    succeed("assign", tmp_path, "--lessons", "06", "--part", 2, "--seed", 0, "--written", "Why a lease?")
    [file] = tmp_path.glob("students/*.ipynb")
    assert "Why a lease?" in file.read_text(encoding="utf-8")


# --- Points ---


@pytest.mark.usefixtures("prep")
@pytest.mark.parametrize("kind", ["finished", "halfway", "opened", "repeated", "on the site", "halfway on the site"])
def test_the_mark_tells_the_truth_and_only_a_finished_shift_earns_points(plays, kind):
    truth = plays[kind]
    mark = mark_for(truth.notebook)
    assert (mark.points, mark.passed, mark.shown) == (2 * len(truth.finished), bool(truth.finished), "")
    assert mark.started == bool(truth.met)
    assert {trap.trap: trap.was_right_at_first for trap in mark.traps} == {
        trap: trap not in truth.missed for trap in truth.met
    }


def test_an_untouched_notebook_gets_a_zero_without_a_doubt(prep):
    mark = mark_for(read(prep / "students" / ELECTION))
    assert (mark.points, mark.started, mark.shown) == (0, False, "")


def without_widgets(notebook):
    del notebook["metadata"]["widgets"]


def cleared(notebook):
    shift_cell(notebook).update(outputs=[], execution_count=None)


def stripped(notebook):
    without_widgets(notebook)
    cleared(notebook)


def with_only_the_tick(notebook):
    ticks_in(notebook).clear()
    ticks_in(notebook)[TICK] = True


@pytest.mark.parametrize("loss", [without_widgets, stripped, with_only_the_tick])
def test_a_grade_waits_if_the_notebook_has_lost_its_progress_until_a_new_file_has_it(prep, plays, loss):
    notebook = copy.deepcopy(plays["finished"].notebook)
    loss(notebook)
    assert mark_for(notebook).doubt is Doubt.UNSAVED
    assert "This grade is not final" in row_after(prep, "in")["remarks"]
    hand_in({ELECTION: plays["finished"].notebook}, "again/ada")
    row = row_after(prep, "again")
    assert row["shift-voter"] == "2"
    assert "not final" not in row.get("remarks", "")


@pytest.mark.usefixtures("prep")
def test_progress_that_outlasts_cleared_outputs_counts(plays):
    notebook = copy.deepcopy(plays["finished"].notebook)
    cleared(notebook)
    assert mark_for(notebook).points == 2


@pytest.mark.usefixtures("prep")
def test_an_exported_script_waits():
    hand_in({"01-leader-election.py": 'from raft_lab import course\ncourse.practice("voter")'})
    assert grade("in", exercises=["shift-voter"], progress=False).results[0].marks[0].doubt is Doubt.UNSAVED


def test_a_finished_shift_in_a_checkpoint_waits(prep, plays):
    checkpoint = {".ipynb_checkpoints/01-leader-election-checkpoint.ipynb": plays["finished"].notebook}
    assert mark_for(read(prep / "students" / ELECTION), checkpoint).doubt is Doubt.SKIPPED


@pytest.mark.usefixtures("prep")
def test_the_progress_of_several_notebooks_is_merged(plays):
    halves = [copy.deepcopy(plays["finished"].notebook) for _ in range(2)]
    for number, key in enumerate(list(ticks_in(halves[0]))):
        del ticks_in(halves[number % 2])[key]
    assert mark_for(halves[0]).points == 0
    assert mark_for(halves[0], {"copy.ipynb": halves[1]}).points == 2


@pytest.mark.usefixtures("prep")
@pytest.mark.parametrize("damage", [None, 7, "text", [], [None, {}], {"a": []}, {TICK + "\ud800": True}])
def test_damage_anywhere_in_the_progress_earns_nothing_and_stops_nothing(plays, damage):
    for kind, path in [
        ("finished", ["metadata", "widgets", STATE, "state", "shift-voter", "state", "_ticks"]),
        ("on the site", ["cells", -1, "metadata", "raft_lab_ticks"]),
    ]:
        for depth in range(2, len(path) + 1):
            inner = notebook = copy.deepcopy(plays[kind].notebook)
            for key in path[: depth - 1]:
                inner = inner[key]
            inner[path[depth - 1]] = damage
            assert mark_for(notebook).points == 0


@pytest.mark.usefixtures("prep")
def test_one_damaged_entry_hides_no_other(plays):
    notebook = copy.deepcopy(plays["finished"].notebook)
    state = notebook["metadata"]["widgets"][STATE]["state"]["shift-voter"]["state"]
    state["_ticks"] = {"damaged": [1], **state["_ticks"]}
    assert mark_for(notebook).points == 2


@pytest.mark.usefixtures("prep")
def test_predictions_of_part_1_are_kept_with_the_first_shift(plays, tmp_path):
    notebook = copy.deepcopy(plays["finished"].notebook)
    memories = {
        "l1-heal-ask": {"question": {"text": "Who steps down?", "result": {}}, "has_guessed_right": False},
        "l1-first-lab": {"question": {"text": "Who wins?"}, "has_guessed_right": False},  # it was never found out
    }
    for cell in notebook["cells"]:
        if memory := memories.get(cell["id"]):
            cell["outputs"] = json.loads(json.dumps(shift_cell(notebook)["outputs"]).replace("shift-voter", cell["id"]))
            notebook["metadata"]["widgets"][STATE]["state"][cell["id"]] = {"state": {"_memory": memory}}
    mark = mark_for(notebook)
    assert mark.guesses == (Guess("Who steps down?", is_right=False),)
    assert Result.load(Result("ada", "", (mark,)).save(tmp_path / "ada.json")).marks == (mark,)


# --- The assignment ---


def test_shifts_need_no_sandbox(prep, plays, monkeypatch):
    monkeypatch.delenv(consent.FOR_OUR_TESTS, raising=False)
    for module in (workers, sharing):
        monkeypatch.setattr(module, "unprotected", lambda: ["files", "network"])
    hand_in({ELECTION: plays["finished"].notebook})
    assert row_after(prep, "in")["points"] == "2"


def test_a_late_shift_earns_nothing_until_it_is_corrected(prep, plays):
    succeed("assign", prep, "--deadline", "2026-10-05T23:59Z")
    for kind, time in (("halfway", "2026-10-05T20:00Z"), ("finished", "2026-10-06T08:00Z")):
        hand_in({ELECTION: plays[kind].notebook}, kind)
        row = row_after(prep, Path(kind, ELECTION), "--student", "ada", "--handed-in", time)
    assert row["points"] == "0"
    succeed("correct", prep, "ada", "shift-voter", 2, "She was ill")
    assert row_after(prep)["points"] == "2"


def test_the_whole_public_lesson_counts_too(prep):
    played(Path(__file__).parents[2] / "lessons" / ELECTION).save(Path("in/ada") / ELECTION)
    row = row_after(prep, "in")
    assert (row["points"], row["max_points"], row.get("remarks")) == ("2", "2", None)


def test_a_first_part_of_another_assignment_waits(prep, plays):
    hand_in({ELECTION: re.sub(r"(assignment) \w{8}", r"\1 0000aaaa", json.dumps(plays["finished"].notebook))})
    succeed("grade", prep, "in")
    assert waiting(prep) == {"ada": ["notebook"]}


@needs_a_sandbox
@pytest.mark.parametrize("part", ["first", "second"])
def test_the_other_part_beside_it_causes_no_doubt_and_the_puzzle_counts_in_part_1(
    assigned, tmp_path, monkeypatch, part
):
    monkeypatch.chdir(tmp_path)
    shutil.copytree(assigned / part, part)
    notebook = played(assigned / "first/students/03-log-compaction.ipynb").notebook
    puzzle = GRADED["left-behind"]
    next(cell for cell in notebook["cells"] if cell["id"] == puzzle.cell)["source"] = puzzle.solution
    second = read(assigned / "second/students/03-log-compaction-part-2.ipynb")
    hand_in({"03-log-compaction.ipynb": notebook, "03-log-compaction-part-2.ipynb": second})
    row = row_after(part, "in")
    assert row["unread"] == ""
    assert all("01-leader-election" in line["why"] for line in lines_of(Path(part, "waiting.csv"))[1:])  # it is missing
    assert float(row["points"]) == (2 + puzzle.points if part == "first" else 0)
    assert ("left-behind" in row, "compact" in row) == (part == "first", part == "second")


@needs_a_sandbox
def test_a_played_shift_changes_nothing_in_an_assignment_of_whole_lessons(assigned, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    handed_out = assigned / "whole" / "students" / ELECTION
    tables = []
    for name, notebook in (("plain", read(handed_out)), ("played", played(handed_out).notebook)):
        hand_in({ELECTION: notebook}, f"{name}-in/ada")
        assert "shift-voter" not in row_after(shutil.copytree(assigned / "whole", Path(name)), f"{name}-in")
        tables.append(Path(name, ".saved", "table.json").read_text(encoding="utf-8"))
    digests = [re.findall(r"\b[0-9a-f]{64}\b", table) for table in tables]
    assert digests[0] == digests[1] != []


@needs_a_sandbox
def test_a_missing_second_part_has_the_name_of_its_file(assigned, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    shutil.copytree(assigned / "second", "second")
    notebook = read(assigned / "second/students/01-leader-election-part-2.ipynb")
    task = GRADED["up-to-date"]
    next(cell for cell in notebook["cells"] if cell["id"] == task.cell)["source"] = solved(task)
    hand_in({"01-leader-election-part-2.ipynb": notebook})
    succeed("grade", "second", "in")
    assert "03-log-compaction-part-2.ipynb is missing" in Path("second/reports/index.html").read_text(encoding="utf-8")
