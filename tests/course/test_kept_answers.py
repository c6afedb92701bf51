"""Answers that have passed are kept in `my_raft`, and are there on the next day."""

import json
import runpy

import pytest

from course.answer_cells import between, solved, source
from course.kernel import Kernel
from course.student import copy_lessons, new_kernel, solve
from course.wrong import WRONG
from raft_lab import RaftLabError
from raft_lab.base import files
from raft_lab.course import FIGURE_8_RUN, MAY_WRITE, TALLY, Verdict, course_map, my_answer
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.record import records_in
from raft_lab.course.missing_cells import EarlierCellNeeded
from raft_lab.course.progress import answers, remember, tick
from raft_lab.course.progress.answers import passed_answer

pytestmark = pytest.mark.slow

FILE = "my_raft/ticks/lesson_07_may_write.py"
PASSED = Verdict(True, "Solved.", points=3)


@pytest.fixture
def home(tmp_path):
    return copy_lessons(tmp_path / "lessons", "01", "07")


@pytest.fixture
def yesterday(home):
    """The folder of a student who has solved one exercise."""
    with new_kernel(home) as kernel:
        solve(kernel, "may-write")
    return home


def ticks():
    return [item.name for card in course_map().cards for item in card.done]


def test_an_answer_that_passed_is_there_on_the_next_day(yesterday):
    with new_kernel(yesterday):
        assert my_answer(MAY_WRITE)(2, 1) == (False, 2)
        assert ticks() == ["may-write"]


def test_the_file_is_a_module_that_runs_by_itself(yesterday):
    assert MAY_WRITE.check(runpy.run_path(str(yesterday / FILE))["answer"]).passed


def test_a_draft_is_my_answer_but_earns_nothing_and_replaces_nothing(yesterday):
    before = (yesterday / FILE).read_text(encoding="utf-8")
    with new_kernel(yesterday) as kernel:
        kernel.run(between(source(GRADED["may-write"]), "return True, token"))
        assert my_answer(MAY_WRITE)(2, 1) == (True, 1)
        assert passed_answer(MAY_WRITE)(2, 1) == (False, 2)
    assert (yesterday / FILE).read_text(encoding="utf-8") == before


def test_without_an_answer_the_error_names_lesson_heading_and_cell(home):
    with (
        new_kernel(home),
        pytest.raises(EarlierCellNeeded, match=r"In lesson 01, under “.+”, run the cell that defines Counts"),
    ):
        my_answer(TALLY)
    assert not (home / "my_raft").exists()


def test_what_passed_keeps_the_helpers_that_it_had(home):
    with new_kernel(home) as kernel:
        kernel.run("def is_new(seen, token): return seen is None or token >= seen")
        kernel.run(between(source(GRADED["may-write"]), "return is_new(seen, token), max(seen or 0, token)"))
        kernel.run("def is_new(*_): return True")
        assert passed_answer(MAY_WRITE)(2, 1) == (False, 2)


def test_lines_of_puzzles_and_goals_are_kept_as_data(home):
    with new_kernel(home):
        remember(FIGURE_8_RUN, "raft-lab-way:1;crash:S1", PASSED)
        tick(0, "sold twice")
    with new_kernel(home):
        assert passed_answer(FIGURE_8_RUN) == "raft-lab-way:1;crash:S1"
        assert ticks() == ["sold twice", "figure-8"]
    assert not list(home.rglob("*.py"))


def test_an_unknown_goal_is_refused():
    with pytest.raises(ValueError, match="lesson 00 has no goal 'sold once'"):
        tick(0, "sold once")


def test_nothing_is_written_outside_a_notebook(home, monkeypatch):
    monkeypatch.chdir(home)
    with Kernel() as terminal:
        terminal.run(solved(GRADED["may-write"]))
    assert not (home / "my_raft").exists()


def test_nbgrader_neither_reads_nor_writes_the_folder(yesterday, monkeypatch):
    monkeypatch.setenv("NBGRADER_EXECUTION", "autograde")
    with new_kernel(yesterday):
        assert passed_answer(MAY_WRITE) is None
        tick(0, "sold twice")
    assert not list((yesterday / "my_raft/ticks").glob("lesson_00*"))


def test_lessons_in_folders_of_their_own_find_each_other(tmp_path):
    with new_kernel(copy_lessons(tmp_path / "07-kubernetes", "07")) as kernel:
        solve(kernel, "may-write")
    with new_kernel(copy_lessons(tmp_path / "08-break-it", "08")):
        assert ticks() == ["may-write"]
        assert 'href="../07-kubernetes/07-kubernetes.ipynb"' in course_map()._repr_html_()


def test_a_change_of_directory_does_not_move_the_folder(home, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with new_kernel(home) as kernel:
        solve(kernel, "may-write")
    assert (home / FILE).exists()
    assert not (tmp_path / "my_raft").exists()


def test_if_the_folder_cannot_be_written_the_check_passes_and_the_map_says_so(home):
    (home / "my_raft").write_text("a file is in the way")
    with new_kernel(home) as kernel:
        solve(kernel, "may-write")
        assert "✓" in kernel.text
        assert ticks() == ["may-write"]
        assert "could not be saved" in repr(course_map())


def test_an_interrupted_write_leaves_the_earlier_answer(yesterday, monkeypatch):
    def interrupt(_):
        raise KeyboardInterrupt

    with new_kernel(yesterday) as kernel, monkeypatch.context() as patch:
        patch.setattr(files.os, "fsync", interrupt)
        kernel.run(between(source(GRADED["may-write"]), "return not token < (seen or 0), max(seen or 0, token)"))
    with new_kernel(yesterday):
        assert ticks() == ["may-write"]
    assert [file for file in yesterday.rglob("*") if "may_write" in file.name] == [yesterday / FILE]


@pytest.mark.parametrize(
    "change",
    [lambda data: data + b"raise SystemExit\n", lambda _: b"", lambda _: b"\xff\x00\xfe"],
    ids=["edited", "empty", "no text"],
)
def test_a_changed_file_does_not_count_and_is_kept_when_a_new_answer_passes(yesterday, change):
    changed = change((yesterday / FILE).read_bytes())
    (yesterday / FILE).write_bytes(changed)
    with new_kernel(yesterday) as kernel:
        assert ticks() == []
        assert "edited or damaged" in repr(course_map())
        with pytest.raises(RaftLabError, match="edited or damaged"):
            my_answer(MAY_WRITE)
        solve(kernel, "may-write")
    with new_kernel(yesterday):
        assert ticks() == ["may-write"]
    assert (yesterday / "my_raft/ticks/lesson_07_may_write_edited_1.py").read_bytes() == changed


@pytest.mark.parametrize("text", ["", "[]", '{"format": 1, "line": "", "checksum": "0"}', "[" * 100_000])
def test_a_damaged_tick_does_not_count_until_it_is_earned_again(home, text):
    (home / "my_raft/ticks").mkdir(parents=True)
    (home / "my_raft/ticks/lesson_00_sold_twice.json").write_text(text)
    with new_kernel(home):
        assert ticks() == []
        tick(0, "sold twice")
    with new_kernel(home):
        assert ticks() == ["sold twice"]


def test_the_line_ends_of_windows_are_no_change(yesterday):
    file = yesterday / FILE
    file.write_bytes(b"\xef\xbb\xbf" + file.read_bytes().replace(b"\n", b"\r\n"))
    with new_kernel(yesterday):
        assert my_answer(MAY_WRITE)(2, 1) == (False, 2)


def test_a_file_in_a_newer_format_is_left_alone(yesterday):
    newer = "# raft_lab answer, format 2\nanswer = 1\n"
    (yesterday / FILE).write_text(newer)
    with new_kernel(yesterday) as kernel:
        assert "A newer version" in repr(course_map())
        solve(kernel, "may-write")
        assert ticks() == ["may-write"]
    assert (yesterday / FILE).read_text() == newer


def test_files_in_the_first_format_still_open(home):
    (home / "my_raft/ticks").mkdir(parents=True)
    (home / "my_raft/ticks/lesson_02_figure_8.json").write_text(
        '{"format": 1, "line": "a run", "checksum": "75d365d3db40"}'
    )
    first_place = home / "my_raft/lesson_07_may_write.py"
    first_place.write_text("# raft_lab answer, format 1, checksum e356c67e5a81.\nanswer = max\n")
    with new_kernel(home):
        assert (passed_answer(FIGURE_8_RUN), passed_answer(MAY_WRITE)) == ("a run", max)


def test_the_map_runs_no_saved_code(yesterday, monkeypatch):
    monkeypatch.setattr(answers, "_run", pytest.fail)
    with new_kernel(yesterday):
        assert "✓" in course_map()._repr_html_()


def test_an_answer_in_a_saved_notebook_counts_and_then_survives_clearing_the_outputs(home):
    with Kernel() as earlier_version:
        cell = earlier_version.run(solved(GRADED["may-write"]))
    answers.memory.clear()
    (home / "07-kubernetes.ipynb").write_text(json.dumps({"cells": [cell]}))
    with new_kernel(home):
        assert ticks() == ["may-write"]
    copy_lessons(home, "07")
    with new_kernel(home):
        assert my_answer(MAY_WRITE)(2, 1) == (False, 2)


def test_an_answer_with_only_some_of_the_points_gets_no_tick(home):
    with new_kernel(home) as kernel:
        cell = kernel.run(between(source(GRADED["invariant"]), WRONG["invariant"]["terms only"]))
        assert "✗" in kernel.text
        assert records_in(json.dumps(cell))
        assert ticks() == []
    (home / "08-break-it.ipynb").write_text(json.dumps({"cells": [cell]}))
    with new_kernel(home):
        assert ticks() == []


def test_an_instructors_solutions_are_not_saved_where_nbgrader_would_hand_them_out(tmp_path):
    with new_kernel(copy_lessons(tmp_path / "source/07-kubernetes", "07")) as kernel:
        solve(kernel, "may-write")
    assert not list(tmp_path.rglob("my_raft"))


class TestTwoNotebooksInOneFolder:
    PLAY = "from raft_lab.course import FIGURE_8_RUN\nlab = FIGURE_8_RUN.play()"

    @pytest.fixture
    def opened(self, home, monkeypatch):
        """Alice has solved a puzzle without saving. This function starts a kernel for a notebook in her folder."""

        def open_notebook(name):
            (home / name).touch()
            monkeypatch.setenv("JPY_SESSION_NAME", f"lessons/{name}")
            return new_kernel(home)

        with open_notebook("alice.ipynb") as kernel:
            kernel.run(self.PLAY)
            kernel.run(f"{GRADED['figure-8'].solution}\nlab.cluster.follow_way(my_run)")
        return open_notebook

    def test_a_solution_stays_with_its_notebook(self, opened):
        with opened("alice.ipynb") as kernel:
            assert records_in(json.dumps(kernel.run(self.PLAY)))

    def test_running_another_notebook_earns_nothing(self, opened):
        with opened("bob.ipynb") as kernel:
            assert not records_in(json.dumps(kernel.run(self.PLAY)))

    def test_a_renamed_notebook_keeps_the_solution_that_it_has_saved(self, opened, home):
        with opened("alice.ipynb") as kernel:
            (home / "renamed.ipynb").write_text(json.dumps({"cells": [kernel.run(self.PLAY)]}))
        with opened("renamed.ipynb") as kernel:
            assert records_in(json.dumps(kernel.run(self.PLAY)))


@pytest.mark.parametrize(
    "place", ["lessons/07-kubernetes (1).ipynb", "lessons/07-kubernetes-2.ipynb", "07-kubernetes.ipynb"]
)
def test_an_uploaded_notebook_brings_its_ticks_back(home, tmp_path, place):
    (tmp_path / "raft_lab").mkdir()  # as on Binder, the lessons are in a checkout
    (tmp_path / "pyproject.toml").touch()
    with Kernel() as kernel:
        (tmp_path / place).write_text(json.dumps({"cells": [solve(kernel, "may-write")]}), encoding="utf-8")
    with new_kernel(home):
        assert ticks() == ["may-write"]


@pytest.mark.parametrize(
    ("memory", "is_shown", "earned"),
    [({"has_ended_story": True}, True, ["sold twice"]), ({}, True, []), ({"has_ended_story": True}, False, [])],
    ids=["played to the end", "only opened", "cleared"],
)
def test_a_saved_story_has_its_tick(home, memory, is_shown, earned):
    """This is version 1 of the ticks in a saved lab."""
    lab = {"state": {"_ticks": {"lesson_00_sold_twice": "has_ended_story"}, "_memory": memory}}
    widgets = {"application/vnd.jupyter.widget-state+json": {"state": {"a1b2": lab}}}
    outputs = [{"data": {"application/vnd.jupyter.widget-view+json": {"model_id": "a1b2"}}}] if is_shown else []
    notebook = {"cells": [{"outputs": outputs}], "metadata": {"widgets": widgets}}
    (home / "00-start-here (1).ipynb").write_text(json.dumps(notebook), encoding="utf-8")
    with new_kernel(home):
        assert ticks() == earned


def test_a_hand_in_of_another_student_gives_no_tick(home):
    with Kernel() as kernel:
        hand_in = json.dumps({"cells": [solve(kernel, "may-write")]})
    (home / "ben_07-kubernetes.ipynb").write_text(hand_in, encoding="utf-8")
    with new_kernel(home):
        assert ticks() == []
