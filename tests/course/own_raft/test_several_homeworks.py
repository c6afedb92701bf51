"""A student's Raft follows them: from one homework's folder to the next, and in one download."""

import json
import os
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

    def test_the_fullest_folder_comes_first_and_makes_the_others_needless(self, second, offers):
        ada = second.parents[1]
        with new_kernel(shutil.copytree(ada / "hw1/students", ada / "fuller")) as kernel:
            solve(kernel, "tally")
        os.utime(ada / "fuller/my_raft/ticks", (1, 1))
        with new_kernel(second) as kernel:
            solve(kernel, "may-write")
            button, words = offers[0].children[1].children
            assert "has 2 of your answers" in words.value
            button.click()
        [news] = offers[0].children
        assert "✓" in news.value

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


ANSWER = "my_raft/ticks/lesson_01_up_to_date.py"


@pytest.mark.parametrize("text", ["def (", "x = 1", "1 / 0", "# \ud800", "\0", "-" * 100_000 + "1"], ids=range(6))
def test_a_broken_program_is_kept_but_does_not_replace_this_one(first_homework, tmp_path, text):
    upload(copy_lessons(tmp_path, "07"), carrying.files_of(first_homework / "my_raft") | {"my_raft/my_raft.py": text})
    with new_kernel(tmp_path):
        assert course.my_shop().written == ("log_is_up_to_date",)
    assert len(list(tmp_path.glob("my_raft/earlier/*"))) == 1


def test_a_damaged_answer_does_not_hide_an_intact_one(first_homework, tmp_path):
    files = carrying.files_of(first_homework / "my_raft")
    carrying.add_ticks(tmp_path, {ANSWER: files[ANSWER][:-20]})
    carrying.add_ticks(tmp_path, files)
    assert carrying.files_of(tmp_path)[ANSWER] == files[ANSWER]


def test_an_old_download_that_is_uploaded_last_does_not_win(first_homework, tmp_path):
    old = carrying.files_of(first_homework / "my_raft")
    text = old["my_raft/my_raft.py"].replace(EDIT, "# a later edit")
    upload(copy_lessons(tmp_path, "07"), old | {"my_raft/my_raft.py": text, "my_raft/ticks/lesson_02_x.json": "{}"})
    os.utime(tmp_path / "07-kubernetes (1).ipynb", (1, 1))
    upload(tmp_path, old, "01-leader-election.ipynb")
    with new_kernel(tmp_path):
        course.my_shop()
    assert text_in(tmp_path) == text


def test_a_download_with_absurdly_many_files_is_ignored(tmp_path):
    upload(tmp_path, {f"my_raft/ticks/part_01_{number}.json": "" for number in range(50_000)})
    assert carrying.downloads_beside(tmp_path / "my_raft") == {}


@pytest.mark.skipif(os.name == "nt", reason="links need special rights")
def test_the_search_follows_no_links_and_leaves_out_the_trash(tmp_path, monkeypatch):
    for folder in ("ben/hw1/my_raft", "ada/hw1/my_raft", "ada/.Trash/hw1/my_raft", "ada/hw2", "ada/hw3"):
        (tmp_path / folder).mkdir(parents=True)
    for link, target in {"shared": "ben", "again": "ada/hw1", "hw3/my_raft": "ben/hw1/my_raft"}.items():
        (tmp_path / "ada" / link).symlink_to(tmp_path / target)
    monkeypatch.setenv("HOME", str(tmp_path / "ada"))
    assert carrying.folders_near(tmp_path / "ada/hw2/my_raft") == [tmp_path.resolve() / "ada/hw1/my_raft"]
