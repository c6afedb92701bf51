"""The map of the course says what is done, and where to continue."""

import re

import nbformat
import pytest

from course.answer_cells import LESSONS
from course.student import copy_lessons, new_kernel
from raft_lab.course import YOUR_RAFT, Verdict, course_map
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.declarations import catalog
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.progress import folder, outline, places, remember, tick

PASSED = Verdict(True, "Solved.", points=3)


@pytest.fixture(autouse=True)
def _in_no_lesson(monkeypatch):
    monkeypatch.delenv("JPY_SESSION_NAME", raising=False)


@pytest.fixture
def _student(tmp_path):
    with new_kernel(copy_lessons(tmp_path)):
        yield


def finish(*numbers, but=()):
    for stop in outline.stops():
        for item in stop.items if stop.number in numbers else ():
            if item.name in but:
                continue
            if exercise := item.task.exercise if item.task else catalog.declared(item.name):
                remember(exercise, "a line", PASSED)
            else:
                tick(stop.number, item.name)


def links():
    return re.findall(r'href="([^"]+)"', course_map()._repr_html_())


def test_the_stages_of_an_unfinished_capstone_are_kept_with_their_points(tmp_path):
    lessons = copy_lessons(tmp_path)
    with new_kernel(lessons):
        for stages in (1, 2, 0):  # a later slip takes nothing away
            remember(YOUR_RAFT, object, CapstoneVerdict(False, "", stages_passed=stages))

    with new_kernel(lessons):
        headline, task = repr(course_map("14")).splitlines()
        assert headline == "Lesson 14: 8 of 20 points"
        assert task.startswith("·")
        assert task.endswith("✓ voter, ✓ follower")
        assert "✓ voter, ✓ follower" in course_map("14")._repr_html_()

        finish("14")
        assert repr(course_map("14")).startswith("Lesson 14: 20 of 20 points")
        assert "voter" not in repr(course_map("14"))


def test_it_has_every_lesson_and_every_graded_exercise():
    notebooks = sorted(LESSONS.glob("[0-9][0-9]-*.ipynb"))
    assert [stop.notebook for stop in outline.stops()] == [path.stem for path in notebooks]
    assert {item.name for stop in outline.stops() for item in stop.items if item.task} == set(GRADED)


def test_every_lesson_can_be_finished():
    assert [stop.number for stop in outline.stops() if not (stop.items or stop.is_optional)] == []


@pytest.mark.slow
def test_every_exercise_and_puzzle_is_in_its_lesson():
    items = [item for stop in outline.stops() for item in stop.items if item.task or item.name.isupper()]
    assert [item.name for item in items if not places.heading_of(item)] == []


def test_every_tick_has_a_file_of_its_own():
    keys = [item.key for stop in outline.stops() for item in stop.items]
    assert len(keys) == len(set(keys))


@pytest.mark.usefixtures("_student")
class TestWhereToContinue:
    @pytest.mark.slow
    def test_a_new_student_begins_with_the_first_lesson(self):
        assert course_map().summary.current.stop.number == "00"
        assert "✓" not in course_map()._repr_html_()

    @pytest.mark.slow
    def test_after_a_finished_lesson_comes_the_next(self):
        finish("00", "01")
        assert links()[-1] == "02-log-replication.ipynb"
        assert "19 of 138 points" in course_map().summary.totals

    @pytest.mark.slow
    def test_an_open_exercise_is_linked_and_so_is_the_next_lesson(self):
        finish("01", but=["tally"])
        assert GRADED["tally"].title in course_map().summary.headline
        assert links()[-2].startswith("01-leader-election.ipynb#")
        assert links()[-1] == "02-log-replication.ipynb"

    @pytest.mark.slow
    def test_a_skipped_exercise_waits_until_the_end(self):
        finish("00", "01", "02", but=["tally"])
        assert course_map().summary.current.stop.number == "03"
        finish(*(stop.number for stop in outline.stops()), but=["tally"])
        assert course_map().summary.current.stop.number == "01"

    @pytest.mark.slow
    def test_a_reader_without_ticks_is_not_sent_back_to_the_start(self, monkeypatch):
        monkeypatch.setenv("JPY_SESSION_NAME", "lessons/03-log-compaction.ipynb")
        assert links()[-1] == "04-membership-changes.ipynb"

    def test_the_course_has_an_end(self):
        finish(*(stop.number for stop in outline.stops()))
        assert course_map().summary.headline == "You have finished the course."
        assert "continue here" not in course_map()._repr_html_()

    def test_a_lesson_is_finished_without_its_shifts(self):
        finish("01", "02", but=["shift-voter", "shift-follower", "shift-leader"])
        assert [card.stop.number for card in course_map().cards if card.is_finished] == ["01", "02"]

    def test_the_path_needs_no_optional_lesson_and_no_extra_task(self):
        finish("00", "01", "02", "03", "04", "05", "06", "07", but=["back-up"])
        assert course_map().summary.headline == "You have finished the course."

    @pytest.mark.slow
    def test_optional_work_keeps_its_ticks_and_points(self):
        finish("02", "08")
        assert "36 of 138 points" in course_map().summary.totals
        assert course_map()._repr_html_().count("✓") == 10
        assert course_map().summary.current.stop.number == "03"

    @pytest.mark.slow
    def test_practice_in_an_early_lesson_does_not_skip_to_the_proof(self):
        finish("00", "01")
        tick(13, "practice-win")
        assert course_map().summary.current.stop.number == "02"

    @pytest.mark.slow
    def test_the_game_is_linked_but_is_never_the_place_to_continue(self, monkeypatch):
        finish("00", "01", "02", but=["tally"])
        monkeypatch.setenv("JPY_SESSION_NAME", "lessons/12-sell-seat-14-twice.ipynb")
        assert "12-sell-seat-14-twice.ipynb" in links()
        assert course_map().summary.current.stop.number == "03"


def test_the_course_can_be_finished_in_a_folder_without_the_optional_lessons(tmp_path):
    numbers = [stop.number for stop in outline.stops() if not stop.is_optional]
    with new_kernel(copy_lessons(tmp_path, *numbers)):
        finish(*numbers)
        assert course_map().summary.headline == "You have finished the course."


@pytest.mark.slow
def test_lessons_that_were_not_assigned_have_no_link_and_do_not_count(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "01", "04")):
        finish("01")
        assert set(links()) == {"01-leader-election.ipynb", "04-membership-changes.ipynb"}
        assert course_map().summary.current.stop.number == "04"
        assert "19 of 32 points" in course_map().summary.totals


@pytest.mark.slow
def test_an_optional_lesson_that_was_assigned_is_not_called_finished(tmp_path):
    with new_kernel(copy_lessons(tmp_path, "08")):
        assert course_map().summary.current.stop.number == "08"
    with new_kernel(copy_lessons(tmp_path, "07")):
        finish("07")
        assert course_map().summary.headline == "You have finished lessons 00 to 07, as far as you have them here."


def test_it_has_the_times_of_both_parts():
    assert "{} + {} min".format(*outline.stop_of("01").parts) in course_map()._repr_html_()


def test_it_is_light_and_says_when_it_was_made():
    html = course_map()._repr_html_()
    assert len(html) < 720 * sum(len(card.stop.items) for card in course_map().cards)
    assert re.search(r"As of \d+ \w+ \d{4}", html)
    assert not re.search(r"<(script|style|svg)", html)  # JupyterLab removes them from untrusted notebooks


@pytest.mark.usefixtures("_student")
class TestTheEndOfALesson:
    @pytest.mark.slow
    def test_it_has_the_lessons_ticks_in_the_order_of_its_cells(self):
        finish("01", but=["up-to-date"])
        assert repr(course_map("01")).splitlines() == [
            "Lesson 01: 17 of 19 points",
            "✓ Your shift as a voter",
            "✓ Start an election",
            "✓ Move to a higher term",
            "✓ Answer a RequestVote",
            "✓ Count the votes",
            "✓ Keep the leader",
            "· Whose log is up-to-date",
            "Next: 02 Log replication",
        ]

    @pytest.mark.slow
    def test_a_task_that_an_older_copy_lacks_is_not_missing(self):
        file = folder.beside_the_notebooks() / "01-leader-election.ipynb"
        older = nbformat.read(file, as_version=4)
        older.cells = [cell for cell in older.cells if cell.id != "l1-heartbeats-answer"]
        nbformat.write(older, file)
        finish("01", but=["heartbeats"])
        assert repr(course_map("01")).startswith("Lesson 01: 17 of 17 points")

    @pytest.mark.slow
    def test_it_links_an_open_task_and_names_the_levels_of_the_game(self):
        finish("02", but=["commit-rule"])
        above_the_map = course_map(2)._repr_html_().partition("<details")[0]
        assert above_the_map.partition("More:")[0].count("02-log-replication.ipynb#") == 1
        assert "levels 9, 13, 14" in above_the_map

    @pytest.mark.slow
    @pytest.mark.parametrize(("lesson", "following"), [(6, "Next: 07"), (7, "The capstone: 14"), (14, "· Your own")])
    def test_after_the_course_it_points_to_the_capstone(self, lesson, following):
        assert repr(course_map(lesson)).splitlines()[-1].startswith(following)

    @pytest.mark.slow
    def test_the_link_to_practice_leads_to_its_heading_in_lesson_13(self):
        assert re.search(r'href="13-[\w.-]+#[^>]+>practise', course_map(1)._repr_html_())
        assert "practise" not in course_map(6)._repr_html_()

    @pytest.mark.slow
    def test_a_first_part_has_its_shift_and_leads_to_part_2_and_to_the_next_lesson(self):
        end = course_map("01", part=1)
        assert repr(end).splitlines() == [
            "Lesson 01: end of part 1",
            "· Your shift as a voter",
            f"Go on to part 2 ({outline.stop_of('01').parts[1]} min)",
            "Or skip to 02 Log replication, part 1",
        ]
        part_2, following = re.findall(r'href="([^"]+)"', end._repr_html_().partition("<details")[0])
        assert part_2.startswith("01-leader-election.ipynb#Part-2:-")
        assert following == "02-log-replication.ipynb"

    @pytest.mark.slow
    @pytest.mark.parametrize("number", ["01", "02", "03", "04", "05", "06", "07"])
    def test_the_end_of_a_first_part_lists_each_task_above_it_and_calls_none_extra(self, number):
        stop = outline.stop_of(number)
        above = (LESSONS / f"{stop.notebook}.ipynb").read_text(encoding="utf-8").partition("-part-1-map")[0]
        puzzles = [catalog.declared(name) for name in re.findall(r"course\.([A-Z_]+)\.(?:play|check)\(", above)]
        names = {*re.findall(r'"id": "l\d-(shift-\w+)"', above), *(outline.item_of(one).name for one in puzzles)}
        end = course_map(number, part=1)

        listed = {line.removeprefix("· ") for line in repr(end).splitlines() if line.startswith("· ")}
        assert listed == {item.title for item in stop.items if item.name in names}
        assert "an extra task" not in end._repr_html_().partition("<details")[0]

    @pytest.mark.slow
    def test_jupyter_can_follow_each_link_to_a_second_part(self):
        """It does not find a heading whose anchor has an escaped character, such as "·"."""
        addresses = [places.address_of_part_2(stop.notebook) for stop in outline.stops() if stop.has_two_parts]
        assert [address for address in addresses if "#" not in address or "%" in address] == []

    def test_an_unknown_part_is_refused(self):
        with pytest.raises(ValueError, match="lesson 01 has no part 3"):
            course_map(1, part=3)

    def test_an_unknown_lesson_is_refused(self):
        with pytest.raises(ValueError, match="no lesson 99; the lessons are 00 to 14"):
            course_map(99)


@pytest.mark.slow
@pytest.mark.usefixtures("_student")
def test_a_goal_of_an_earlier_edition_is_shown_only_with_its_tick():
    finish("10")
    assert repr(course_map("10")).count("✓") == 2
    assert "partial partition" not in repr(course_map("10"))
    tick(10, "10-check-quorum")
    assert "✓ Predict who ends a partial partition" in repr(course_map("10"))
