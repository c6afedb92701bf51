"""The code on the page about own tasks runs as it is written. tests/manual runs its commands."""

import contextlib
import csv
import io
import json
import os
import pickle
import shlex
import shutil
import sys
from dataclasses import replace
from pathlib import Path

import nbformat
import pytest

import needs
from course.answer_cells import solved
from grading.own_tasks import EXAMPLE, LESSONS, filled_in, hand_in, kernel_in, write_example
from grading.term_files import read_settings, succeed, write_assignment
from grading.test_nbgrader import GENERATE, nbgrader, run
from raft_lab import RaftLabError
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.check_modes import briefly
from raft_lab.course.exercises.record import Record
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.tools.grading import grade, grader, known_names
from raft_lab.tools.grading.assign import assign
from raft_lab.tools.grading.marks.checking import mark_of
from raft_lab.tools.grading.marks.marking import FROM_THE_LAB, FROM_THE_RECORD, grade_answer
from raft_lab.tools.grading.marks.shown import shows_a_result
from raft_lab.tools.grading.own.loading import course_of
from raft_lab.tools.grading.register import OURS, POINTS
from raft_lab.tools.grading.submissions.forms import Cell
from raft_lab.tools.grading.submissions.notebooks import Notebook
from raft_lab.tools.grading.submissions.submission import Submission

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="answers are graded on Linux or macOS")]

HOMEWORK = "homework-1.ipynb"
RIGHT = {
    "majority": "return max(n for n in lengths if 2 * sum(other >= n for other in lengths) > len(lengths))",
    "campaign": "self.reset_election_timer()\nself.current_term, self.voted_for = self.current_term + 1, self.id\n"
    "self.role = Candidate(frozenset([self.voted_for]))",
    "four-servers": 'answer_four_servers = "b"',
    "on-disk": 'answer_on_disk = "C, A"',
}
WRONG = {
    "majority": "return sorted(lengths)[len(lengths) // 2]",
    "campaign": "self.current_term += 1\nself.role = Candidate(frozenset({self.id}))",
    "rivals": 'run_rivals = "nonsense"',
    "four-servers": 'answer_four_servers = "C"',
    "on-disk": 'answer_on_disk = "A"',
}
CLICKS = 'c = _.cluster; c.partition(["S1"], ["S2", "S3"]); c.run(60); c.timeout("S3"); c.run(100)'


def command(folder: Path, line: str) -> str:
    """Run a command of raft-lab in a folder, and return what it printed."""
    with contextlib.chdir(folder), contextlib.redirect_stdout(io.StringIO()) as printed:
        assert main(shlex.split(line.replace("\\\n", ""))[1:]) == 0
    return printed.getvalue()


def work_through(students: Path) -> dict:
    """Write right answers, solve the puzzle in its lab, and return the notebook as it is saved."""
    content = filled_in(students / HOMEWORK, RIGHT)
    with kernel_in(students) as kernel:
        for cell in content["cells"]:
            if cell["cell_type"] != "code" or cell["id"].endswith("-points"):
                continue
            if cell["id"] == "own-rivals-lab":
                cell["outputs"] = kernel.run(f"{cell['source'].replace('RIVALS_RUN.p', '_ = RIVALS_RUN.p')}")["outputs"]
                kernel.run(CLICKS)
            cell["outputs"] = kernel.run(cell["source"])["outputs"]
            assert kernel.error is None
        assert [record.warning for record in kernel.records] == ["", "", ""]
        assert "You chose B (One). Save the notebook." in kernel.text
    return content


@pytest.fixture(scope="module")
def term(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("term")
    write_example(folder)
    options = "--tasks my_tasks.py --lessons homework-1 --seed 20260901"
    with briefly():  # `assign` repeats each check several times, and the notebook and the grader make whole ones
        command(folder, f"raft-lab assign course/ {options}")
    students, submissions = folder / "course" / "students", folder / "submissions"
    saved = work_through(students)
    hand_in(submissions / "ada" / HOMEWORK, saved)
    hand_in(submissions / "ben" / HOMEWORK, filled_in(students / HOMEWORK, WRONG))
    shutil.copytree(students, submissions / "cleo", ignore=shutil.ignore_patterns("__pycache__"))  # untouched
    for cell in saved["cells"]:
        if cell["id"] in ("own-majority-answer", "own-campaign-answer"):
            cell["source"] = "# deleted after the check"
    hand_in(submissions / "dan_homework-1.ipynb", saved)
    printed = command(folder, "raft-lab grade course/ submissions/ --gradescope scope --release-answers --workers 1")
    (folder / "printed.txt").write_text(printed, encoding="utf-8")
    return folder


def rows(file: Path) -> dict[str, dict[str, str]]:
    return {row["student"]: row for row in csv.DictReader(file.read_text(encoding="utf-8-sig").splitlines())}


def feedback(term: Path, student: str) -> dict[str, str]:
    """Return what a student reads about each task."""
    tests = json.loads((term / "scope" / student / "results.json").read_bytes())["tests"]
    return {test["name"].split()[-1].strip("()"): test["output"] for test in tests}


def test_right_answers_earn_all_points_and_others_none(term):
    table = rows(term / "course/grades.csv")
    assert {student: row["points"] for student, row in table.items()} == {
        "ada": "13",
        "ben": "0",
        "cleo": "0",
        "dan": "13",
    }
    assert list(table["ada"].values())[1:8] == ["3", "5", "2", "1", "2", "13", "13"]
    assert table["ada"]["remarks"] == table["ben"]["remarks"] == ""


def test_an_untouched_folder_is_not_started(term):
    assert ["Not started" in text for text in feedback(term, "cleo").values()] == [True] * 5


def test_what_the_notebook_has_recorded_counts(term):
    assert FROM_THE_LAB in feedback(term, "ada")["rivals"]
    assert all(FROM_THE_RECORD in feedback(term, "dan")[task] for task in ("majority", "campaign"))


def test_the_reports_explain_own_tasks(term):
    page = (term / "course/reports" / "ben.html").read_text(encoding="utf-8")
    for text in ("The last entry on a majority", "but no majority has that entry", "A majority of four is three."):
        assert text in page
    assert "Start an election" in (term / "course/reports" / "index.html").read_text(encoding="utf-8")
    assert "A majority of four is three." not in (term / "course/reports" / "cleo.html").read_text(encoding="utf-8")


def test_students_get_no_solution_and_nothing_of_later_lessons(term):
    files = [file for file in (term / "course" / "students").iterdir() if file.is_file()]
    assert sorted(file.name for file in files if file.suffix != ".md") == ["checks_homework_1.py", HOMEWORK]
    text = "".join(file.read_text(encoding="utf-8") for file in files if file.suffix != ".md")
    secrets = (
        "longest_first",
        "voted_for =",
        "max(lengths)",
        "in_the_dark",
        "raft-lab-way",
        "of four is three",
        "20260901",
        "split",
        "HIDDEN",
    )
    assert [secret for secret in secrets if secret in text] == []
    nbformat.validate(nbformat.read(term / "course" / "students" / HOMEWORK, as_version=4))


def test_what_students_get_does_not_depend_on_the_right_answers(term, tmp_path):
    other = EXAMPLE.replace('right="One"', 'right="Two"').replace(
        'right=["Its term", "Its vote"]', 'right=["Who leads"]'
    )
    other = other.replace("longest_first", "in_order").replace(
        '"S3")\n    cluster.run(100)', '"S3")\n    cluster.run(120)'
    )
    assert course_of(write_example(tmp_path, other)).handouts == course_of(term / "my_tasks.py").handouts


def test_an_answer_cannot_find_the_solution_in_its_process(term):
    spy = """
def stored_on_majority(lengths):
    import gc
    tasks = [task for task in gc.get_objects() if type(task).__name__ == "Task" and not task.is_ours]
    raise ValueError([task.solution for task in tasks])
"""
    submission = Submission("eve", (Notebook(HOMEWORK, (Cell(("own-majority-answer",), spy),)),))
    mark = grade_answer(submission, "majority", course=course_of(term / "my_tasks.py"))
    assert "['', '', '', '', '']" in mark.summary


def test_the_instructors_copy_earns_all_points_and_is_counted(term, tmp_path):
    trial = write_assignment(
        tmp_path / "trial", own_tasks=str(term / "my_tasks.py"), exercises=["majority", "rivals", "on-disk"]
    )
    succeed("grade", trial, term / "course/source/homework-1", "--student", "Noor", "--gradescope", tmp_path / "scope")
    page = (trial / "reports/index.html").read_text(encoding="utf-8")
    assert "your model solution" in page
    assert ">1 of 1</td>" in page.partition("Answers that equal")[2].partition("</table>")[0]
    tests = json.loads((tmp_path / "scope/results.json").read_text(encoding="utf-8"))["tests"]
    assert [(test["name"], test["score"], test["visibility"]) for test in tests] == [
        ("The last entry on a majority (majority)", 3, "visible"),
        ("Two leaders (rivals)", 2, "visible"),
        ("After a restart (on-disk)", 2, "after_published"),
    ]


def test_corrections_and_the_gradebook_know_own_tasks(term, tmp_path):
    (tmp_path / "class.csv").write_text("Name\nada\nben\ncleo\ndan\n", encoding="utf-8")
    hw1 = write_assignment(
        tmp_path / "hw1",
        own_tasks=str(term / "my_tasks.py"),
        exercises=["on-disk"],
        stamps=list(read_settings(term / "course").stamps),
    )
    shutil.copytree(term / "course/students", hw1 / "students", dirs_exist_ok=True)  # cleo hands all of it back
    command(term, f"raft-lab grade {hw1} submissions --roster {tmp_path}/class.csv --workers 2")
    succeed("correct", hw1, "ben", "on-disk", 1, "half right")
    assert (hw1 / "gradebook.csv").read_text(encoding="utf-8").splitlines()[1:] == ["ada,2", "ben,1", "cleo,0", "dan,2"]


def test_tasks_that_the_grader_does_not_know_are_named(term, tmp_path):
    shutil.copytree(term / "submissions", tmp_path / "downloads/class")  # as a new download, it would be refused
    printed = succeed("grade", write_assignment(tmp_path, lessons=["01"]))
    assert "does not grade: majority (in 4 of 4), campaign (in 4 of 4), rivals (in 4 of 4)" in printed
    assert "--tasks FILE" in printed
    assert "does not know these tasks: majority, campaign, rivals" in rows(tmp_path / "grades.csv")["ada"]["remarks"]
    assert "does not know" not in (term / "printed.txt").read_text(encoding="utf-8")
    with pytest.raises(RaftLabError, match=r"no exercise 'majority'.*add --tasks"):
        known_names(["majority"])


def test_a_task_that_was_made_with_nbgrader_alone_is_named(tmp_path):
    metadata = {"nbgrader": {"grade_id": "essay", "solution": True, "grade": True}}
    hand_in(tmp_path / "ada" / "a.ipynb", {"cells": [{"cell_type": "markdown", "metadata": metadata, "source": "…"}]})
    [result] = grade(tmp_path, exercises=["tally"], progress=False).results
    assert result.remarks == ("Not graded, because the grader does not know these tasks: essay.",)


def test_a_tick_for_one_task_says_nothing_about_another_with_the_same_praise(term):
    course = course_of(term / "my_tasks.py")
    twin = replace(course.tasks["majority"], name="twin", cell="own-twin-answer")
    course = replace(course, tasks={**course.tasks, "twin": twin})
    cell = Cell(("own-majority-answer",), "", "✓ It finds the last entry on a majority.", (Record("majority", "1"),))
    assert [shows_a_result(task, Notebook(HOMEWORK, (cell,)), course) for task in (course.tasks["majority"], twin)] == [
        True,
        False,
    ]


def test_changed_tasks_are_graded_again_and_unchanged_ones_are_not(term, tmp_path, monkeypatch):
    def points(code: str) -> list[float]:
        tasks = write_example(tmp_path, code)
        options = {"exercises": ["four-servers"], "keep": tmp_path / "kept", "progress": False}
        return [result.points for result in grade(term / "submissions", tasks=tasks, **options).results]

    assert points(EXAMPLE) == [1, 0, 0, 1]
    changed = EXAMPLE.replace('right="One"', 'right="Two"')
    assert points(changed) == [0, 1, 0, 0]
    monkeypatch.setattr(grader, "work_for_mark", lambda *_, **__: pytest.fail("an answer was graded again"))
    assert points(changed) == [0, 1, 0, 0]


def test_a_whole_lesson_keeps_its_cells_without_their_outputs(tmp_path):
    assign(LESSONS, tmp_path / "course", ["elections"], seed=7, tasks=write_example(tmp_path))
    assign(LESSONS, tmp_path / "course", ["elections"], seed=7, tasks=tmp_path / "my_tasks.py")  # it can be repeated
    lesson = nbformat.read(tmp_path / "course" / "students" / "elections.ipynb", as_version=4)
    nbformat.validate(lesson)
    assert [cell.source.split("\n")[0] for cell in lesson.cells[:2]] == ["# Elections", "## A split vote (1 point)"]
    assert lesson.cells[-1].outputs == []
    with kernel_in(tmp_path / "course" / "students") as kernel:
        kernel.run(lesson.cells[-1].source)
        assert kernel.error is None
        assert "Can the others elect a leader?" in kernel.text


def test_other_points_reach_the_grades_and_nbgrader(tmp_path):
    tasks = tmp_path / "points.py"
    tasks.write_text('POINTS = {"may-write": 7.5, "invariant": 6, "level-1": 20}', encoding="utf-8")
    assign(LESSONS, tmp_path, ["07"], tasks=tasks)
    cells = nbformat.read(tmp_path / "students" / "07-kubernetes.ipynb", as_version=4).cells
    [points] = [cell for cell in cells if cell.id == "l7-fence-points"]
    assert points.metadata.nbgrader.points == 7.5
    assert points.source.startswith("MAY_WRITE.check(may_write).points / 3 * 7.5")

    course, task = course_of(tasks), GRADED["may-write"]
    submission = Submission("ada", (Notebook("a.ipynb", (Cell((task.cell,), solved(task)),)),))
    [result] = grade([submission], exercises=["may-write", "invariant"], tasks=tasks, progress=False).results
    assert (result.points, result.max_points) == (7.5, 13.5)
    assert mark_of(course.tasks["invariant"], Verdict(False, "Partly.", points=1)).points == 2
    assert mark_of("level-1", Verdict(True, "Right.", points=5), course).points == 20


def test_a_course_leaves_nothing_behind_and_can_go_to_another_process(tmp_path):
    course = course_of(write_example(tmp_path))
    pickled = pickle.dumps(course)
    (tmp_path / "my_tasks.py").unlink()

    assert pickle.loads(pickled).points == course.points
    assert pickle.loads(pickle.dumps(OURS)) is OURS
    assert (len(GRADED), POINTS["tally"], course.points["tally"]) == (len(course.tasks) - 6, 5, 2.5)
    assert [name for name in sys.modules if name.startswith(("checks_", "raft_lab_own"))] == []


@pytest.mark.nightly
def test_nbgrader_gives_the_same_points(term, tmp_path):
    needs.package("nbgrader")
    course = Path(shutil.copytree(term / "course", tmp_path / "course"))
    run(course, "-c", GENERATE, "homework-1")
    released = course / "release" / "homework-1"
    assert (released / "checks_homework_1.py").is_file()
    text = (released / HOMEWORK).read_text(encoding="utf-8")
    assert [
        secret
        for secret in ("longest_first", "voted_for =", "max(lengths)", "raft-lab-way", "letters_in", '"AC')
        if secret in text
    ] == []

    line = course_of(term / "my_tasks.py").tasks["rivals"].solution
    for student, answers in {"ada": RIGHT | {"rivals": line}, "ben": WRONG}.items():
        content = filled_in(course / "students" / HOMEWORK, answers)
        hand_in(course / "submitted" / student / "homework-1" / HOMEWORK, content)
    nbgrader(course, "autograde", "homework-1")
    nbgrader(course, "export")

    exported = csv.DictReader((course / "grades.csv").read_text(encoding="utf-8").splitlines())
    assert {row["student_id"]: (row["score"], row["max_score"]) for row in exported} == {
        "ada": ("13.0", "13.0"),
        "ben": ("0.0", "13.0"),
    }
