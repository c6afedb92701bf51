"""A student's Raft follows them: from one homework's folder to the next, and in one download."""

import json
import shutil

import pytest

from course.answer_cells import LESSONS
from course.student import copy_lessons, new_kernel, solve
from raft_lab import course
from raft_lab.course.own_raft import other_folders
from raft_lab.course.progress import carrying

pytestmark = pytest.mark.slow

EDIT = "# terms first!"


@pytest.fixture(scope="module")
def first_homework(tmp_path_factory):
    """A folder in which one task of lesson 01 has passed, and the file was then edited by hand."""
    home = copy_lessons(tmp_path_factory.mktemp("first"), "01")
    with new_kernel(home) as kernel:
        solve(kernel, "up-to-date")
    file = home / "my_raft/my_raft.py"
    edited = file.read_text(encoding="utf-8").replace("self.log.last_index)\n", f"self.log.last_index)  {EDIT}\n")
    file.write_text(edited, encoding="utf-8")
    return home


@pytest.fixture
def offers(monkeypatch):
    """The widgets with which cells have offered another folder."""
    made, offer = [], other_folders.offer

    def noting(*arguments):
        made.append(offer(*arguments))
        return made[-1]

    monkeypatch.setattr(other_folders, "offer", noting)
    return made


def handout(folder, lesson):
    from raft_lab.tools.grading.assign import assign

    assign(LESSONS, folder, [lesson])
    return folder / "students"


def text_in(home):
    return (home / "my_raft/my_raft.py").read_text(encoding="utf-8")


@pytest.mark.tools
class TestSeparateFolders:
    @pytest.fixture
    def second(self, first_homework, tmp_path):
        shutil.copytree(first_homework, tmp_path / "ada/hw1/students")
        return handout(tmp_path / "ada/hw2", "07")

    def test_the_lesson_offers_the_earlier_raft_and_runs_nothing_of_it_before_the_click(self, second, offers):
        earlier = second.parents[1] / "hw1/students/my_raft"
        with (earlier / "my_raft.py").open("a", encoding="utf-8") as file:
            file.write("\nprint('it ran')\n")
        with new_kernel(second) as kernel:
            solve(kernel, "may-write")
            [offer] = offers
            button, words = offer.children[1].children
            assert f"{earlier.resolve()}</code> has 1 of your answers" in words.value
            assert "it ran" not in text_in(second)
            assert "log_is_up_to_date" in course.my_shop().borrowed

            button.click()
            assert "log_is_up_to_date" in course.my_shop().written
            kernel.run("from raft_lab import course; course.my_shop()")
        assert EDIT in text_in(second)
        assert "def may_write" in text_in(second)

    def test_a_student_can_start_afresh(self, second, offers):
        with new_kernel(second) as kernel:
            solve(kernel, "may-write")
            offers.pop().children[-1].click()
            solve(kernel, "may-take-over")
            assert course.my_shop().written == ()
        assert offers == []

    def test_edits_in_both_folders_are_both_kept(self, second, offers):
        with new_kernel(second) as kernel:
            solve(kernel, "may-write")
            (second / "my_raft/my_raft.py").write_text(text_in(second) + "# mine\n", encoding="utf-8")
            offers[0].children[1].children[0].click()
            assert "log_is_up_to_date" in course.my_shop().written
        [other] = (second / "my_raft/earlier").iterdir()
        assert other.name in offers[0].children[0].value
        assert EDIT in other.read_text(encoding="utf-8")
        assert text_in(second).endswith("# mine\n")

    def test_a_second_handout_in_the_same_folder_needs_no_offer_and_replaces_no_work(self, second, offers):
        home = second.parents[1] / "hw1/students"
        work = {file: file.read_bytes() for file in home.rglob("*") if file.is_file()}
        shutil.copytree(second, home, dirs_exist_ok=True)
        assert {file: file.read_bytes() for file in work} == work
        assert "one folder" in (home / "where-to-unpack.md").read_text(encoding="utf-8")
        with new_kernel(home) as kernel:
            solve(kernel, "may-write")
            assert course.my_shop().written == ("log_is_up_to_date",)
        assert offers == []


def test_plain_lessons_in_a_new_folder_start_over_without_an_offer(first_homework, tmp_path, offers):
    shutil.copytree(first_homework, tmp_path / "first-try")
    with new_kernel(copy_lessons(tmp_path / "second-try", "07")) as kernel:
        solve(kernel, "may-write")
    assert offers == []


def test_the_search_does_not_leave_the_users_home(first_homework, tmp_path, monkeypatch):
    for folder in ("home/ben/hw1", "home/ada/hw1"):
        shutil.copytree(first_homework, tmp_path / folder)
    (tmp_path / "home/ada/hw2").mkdir()
    for variable in ("HOME", "USERPROFILE"):
        monkeypatch.setenv(variable, str(tmp_path / "home/ada"))
    assert carrying.folders_near(tmp_path / "home/ada/hw2/my_raft") == [tmp_path.resolve() / "home/ada/hw1/my_raft"]


def upload(home, files, name="07-kubernetes (1).ipynb"):
    (home / name).write_text(json.dumps({"cells": [], "metadata": {"raft_lab_files": files}}), encoding="utf-8")


def test_one_upload_brings_back_the_answers_and_edits_of_other_lessons_once(first_homework, tmp_path):
    upload(copy_lessons(tmp_path, "01", "07"), carrying.files_of(first_homework / "my_raft"))
    with new_kernel(tmp_path):
        assert course.my_shop().written == ("log_is_up_to_date",)
    assert text_in(tmp_path) == text_in(first_homework)

    (tmp_path / "my_raft/my_raft.py").write_text(text_in(tmp_path).replace(f"  {EDIT}", ""), encoding="utf-8")
    with new_kernel(tmp_path):
        course.my_shop()
    assert EDIT not in text_in(tmp_path)


def test_an_upload_can_add_only_progress(tmp_path):
    paths = ("checks.py", "my_raft/../x.py", "my_raft/ticks/../../lesson_01_x.py", "/lesson_01_x.py", "my_raft/x.py")
    upload(copy_lessons(tmp_path / "lessons", "07"), dict.fromkeys(paths, "") | {"my_raft/lesson_01_tally.py": 7})
    with new_kernel(tmp_path / "lessons"):
        course.course_map()
    assert list(tmp_path.rglob("*.py")) == []
