"""Play random terms with the real commands: downloads in any order, corrections, new settings, slips and faults.

After each step, the table must have the points of `term_model.py`, and changes.csv must add up to them and name the
step as their cause. In the end, the table and the pages must equal those of a new folder with the same facts.

`RAFT_LAB_RUNS=200 pytest tests/grading/test_random_terms.py --nightly` plays more terms.
"""

import os
import random
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from grading.file_faults import KILL, KINDS, Fault, injected, state_of
from grading.term_files import (
    DEADLINE,
    lines_of,
    login_of,
    points_in_log,
    points_in_table,
    raft_lab,
    read_settings,
    succeed,
    write_class_list,
    write_download,
    write_settings,
)
from grading.term_model import DAY, STUDENTS, TASKS, Download, Facts, Penalty, Work
from raft_lab.tools.grading.assignment.publishing.transaction import Transaction
from raft_lab.tools.grading.assignment.settings.settings_file import read_text
from raft_lab.tools.grading.assignment.settings.settings_text import with_correction
from repetitions import repetitions

pytestmark = [pytest.mark.slow, pytest.mark.skipif(os.name != "posix", reason="grading needs the sandbox")]

TERMS = int(os.environ.get("RAFT_LAB_RUNS", "10"))
TERMS_THAT_ALWAYS_RUN = 6
SOURCES = ("Canvas", "Moodle", "Blackboard", "plain")
TIMES = (-2 * DAY, -30, 0, 1, 15, 16, DAY, DAY + 1, 2 * DAY + 5, 3 * DAY, 3 * DAY + 1)  # around each boundary
MAX_OPERATIONS = 45  # a command makes about this many file operations
MAX_REPLACEMENTS = 8  # and about this many of them replace a file
FIRST_DOWNLOAD = Download("plain", (Work(STUDENTS[0], 0, TASKS), Work(STUDENTS[1], 0, ())))


@pytest.fixture(scope="module")
def assigned(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """An assignment with a fixed seed, for the tests to copy."""
    place = tmp_path_factory.mktemp("assigned")
    folder, class_list = place / "hw1", write_class_list(place / "class.csv")
    succeed(
        "assign", folder, "--exercises", ",".join(TASKS), "--seed", 7, "--roster", class_list, "--deadline", DEADLINE
    )
    for path in folder.iterdir():
        if path.is_dir():  # grading does not need the lessons, which would only slow down each comparison
            shutil.rmtree(path)
    return folder


def random_downloads(source: str, chance: random.Random) -> list[Download]:
    """Return a platform's downloads from three moments, and an email. Each download lacks a student."""
    works = [
        Work(student, time, tuple(task for task in TASKS if chance.random() < 0.6))
        for student in STUDENTS
        for time in sorted(chance.sample(TIMES, 3))
    ]
    downloads = [Download("email", (works.pop(chance.randrange(len(works))),))]
    for moment in (*chance.sample(TIMES, 2), max(TIMES)):
        students = chance.sample(STUDENTS, len(STUDENTS) - 1)
        latest = {work.student: work for work in works if work.student in students and work.time <= moment}
        downloads.append(Download(source, tuple(latest.values())))
    return [download for download in dict.fromkeys(downloads) if download.works]


class Term:
    """An instructor who takes random steps. Each step changes the folder, and the facts in the same way."""

    def __init__(self, seed: int, assigned: Path, place: Path) -> None:
        self.chance = random.Random(seed)
        self.source = SOURCES[seed % len(SOURCES)]
        self.folder = shutil.copytree(assigned, place / "hw1")
        self.facts = Facts()
        self.arguments = {
            download: write_download(download, place / f"download-{number}")
            for number, download in enumerate(random_downloads(self.source, self.chance))
        }
        self.copies: dict[Download, str] = {}  # their names in downloads/

    def play(self) -> None:
        usual = [self.download] * 3 + [self.correct, self.set_penalty, self.extend, self.slip]
        others = [
            *(self.correct, self.remove_correction, self.remove_download, self.download_again, self.grade_one_student),
            *(self.set_penalty, self.set_weight, self.move_deadline, self.count_the_latest),
            *(self.type_into_table, self.lose_saved_files, self.move_folder),
        ]
        steps = usual + self.chance.sample(others, 7)
        self.chance.shuffle(steps)
        for step in (self.download, *steps):
            print(f"# {step.__name__}")
            step()
            nothing = {(student, task): 0 for student in STUDENTS for task in self.facts.tasks}
            assert points_in_table(self.folder) == nothing | self.facts.points()
            assert points_in_log(self.folder) == self.facts.points()

    def run(self, command: str, *arguments: object, cause: str | None) -> None:
        """Run a command, often after a failed try. It must print or count each change, and name its `cause`."""
        words = (command, self.folder, *arguments)
        known_changes = len(lines_of(self.folder / "changes.csv"))
        old = state_of(self.folder)
        if self.chance.random() < 0.4:
            self.try_with_fault(words)
        after_fault = state_of(self.folder)
        text = succeed(*words)
        if after_fault != old:
            assert after_fault == state_of(self.folder)
        new_lines = lines_of(self.folder / "changes.csv")[known_changes:]
        for line in new_lines:
            assert cause is not None, line
            without_penalty = re.sub(r"; [\d.]+ points?, \d days? late$", "", line["cause"])
            assert re.fullmatch(cause, without_penalty), line
        if known_changes and after_fault == old:
            unnamed = {line["student"] for line in new_lines if line["student"] not in text}
            only_counted = re.search(r"and (\d+) more, which are in \S+changes.csv", text)
            assert len(unnamed) <= (int(only_counted[1]) if only_counted else 0)

    def try_with_fault(self, words: tuple[object, ...]) -> None:
        kind = self.chance.choice(KINDS)
        anywhere = Fault(kind, self.chance.randrange(MAX_OPERATIONS))
        around_the_commit = Fault(kind, self.chance.randrange(1, MAX_REPLACEMENTS), counts_only="replace")
        fault = self.chance.choice([anywhere, around_the_commit])
        print(f"# {fault}")
        with injected(fault, self.folder):
            assert raft_lab(*words).exit_code == 0 or fault.has_happened
        if fault.kind == KILL:
            with Transaction(self.folder / ".saved"):  # this is how the next command begins
                pass

    def edit_settings(self, cause: str, with_corrections: bool = False) -> None:
        write_settings(self.folder, self.facts, with_corrections)
        self.run("grade", cause=cause)

    def download(self) -> None:
        if waiting := [download for download in self.arguments if download not in self.facts.downloads]:
            download = self.chance.choice(waiting)
            self.facts.downloads.append(download)
            self.run("grade", *self.arguments[download], cause="a new file|(handed in|on time|[0-9.]+ points?,)[^;]*")
            [self.copies[download]] = {copy.name for copy in self.folder.glob("downloads/*")} - {*self.copies.values()}

    def download_again(self) -> None:
        self.run("grade", *self.arguments[self.chance.choice(self.facts.downloads)], cause=None)

    def remove_download(self) -> None:
        if len(self.facts.downloads) > 1:
            download = self.facts.downloads.pop(self.chance.randrange(len(self.facts.downloads)))
            shutil.rmtree(self.folder / "downloads" / self.copies.pop(download))
            self.run("grade", cause="a file was removed or replaced")

    def grade_one_student(self) -> None:
        self.run("grade", "--student", login_of(self.chance.choice(STUDENTS)), cause=None)

    def correct(self) -> None:
        student, task = self.chance.choice(STUDENTS), self.chance.choice(self.facts.tasks)
        points = self.facts.corrections[student, task] = self.chance.choice([0, 0.5, 2])
        name = self.chance.choice([student, login_of(student), f"{login_of(student)}@uni.edu"])
        self.run("correct", name, task, points, "Explained", cause="a correction")

    def remove_correction(self) -> None:
        if self.facts.corrections:
            del self.facts.corrections[self.chance.choice(list(self.facts.corrections))]
            self.edit_settings("a correction was removed", with_corrections=True)

    def set_penalty(self) -> None:
        choices = ([0, 15], [10, 25, 40], [2, 3], [1, 2])
        self.facts.penalty = Penalty(*map(self.chance.choice, choices))
        self.edit_settings("the rules for late work have changed")

    def extend(self) -> None:
        self.facts.extensions[self.chance.choice(STUDENTS)] = self.chance.choice([DAY, 3 * DAY])
        self.edit_settings("an extension until [68] October")

    def move_deadline(self) -> None:
        self.facts.deadline = self.chance.choice([-DAY, 10, 2 * DAY])
        self.edit_settings("another deadline")

    def set_weight(self) -> None:
        task, weight = self.chance.choice(TASKS), self.chance.choice([0, 2, 7])
        self.facts.weights = {task: weight}
        self.edit_settings(f"{task} is now worth {weight} points" if weight else f"{task} no longer counts")

    def count_the_latest(self) -> None:
        if self.source in ("Moodle", "Blackboard"):  # the model needs the time of each file for this
            self.facts.counts = "latest"
            self.edit_settings("the rule for which answer counts has changed")

    def slip(self) -> None:
        task = self.facts.tasks[0]
        email = next(arguments[0] for download, arguments in self.arguments.items() if download.source == "email")
        slips = [
            ("grade", "--student", "bne"),
            ("grade", email, "--student", "bne"),
            ("grade", email, "--student", "ben", "--handed-in", "yesterday"),
            ("grade", self.folder / "missing.zip"),
            ("grade", self.folder.parent),
            ("correct", "bne", task, 1, "Explained"),
            ("correct", "ben", "may-wirte", 1, "Explained"),
            ("correct", "ben", task, 100, "Explained"),
        ]
        old = state_of(self.folder)
        for command, *arguments in self.chance.sample(slips, 3):
            assert raft_lab(command, self.folder, *arguments).exit_code != 0
            assert state_of(self.folder) == old

    def type_into_table(self) -> None:
        table = self.folder / "grades.csv"
        edited = re.sub(rb"Ben Okafor,[\d.]+", b"Ben Okafor,1.23", table.read_bytes())
        table.write_bytes(edited)
        self.run("grade", cause=None)
        assert [copy.read_bytes() for copy in self.folder.glob("grades-edited-*")] == [edited]

    def lose_saved_files(self) -> None:
        shutil.rmtree(self.folder / ".saved")
        self.run("grade", cause=None)

    def move_folder(self) -> None:
        self.folder = self.folder.rename(self.folder.with_name("moved"))
        self.run("grade", cause=None)

    def grade_in_new_folder(self, folder: Path) -> None:
        """Grade the same facts without any history. Only downloads with their own options need their own command."""
        write_settings(folder, self.facts)
        # Only the saved corrections say which answers they were about. `run` has compared their points with the model.
        text = read_text(folder)
        for correction in read_settings(self.folder).corrections:
            text = with_correction(text, correction)
        (folder / "assignment.toml").write_text(text, encoding="utf-8")
        downloads = [arguments for download, arguments in self.arguments.items() if download in self.facts.downloads]
        for arguments in downloads:
            if len(arguments) > 1:
                succeed("grade", folder, *arguments)
        succeed("grade", folder, *(arguments[0] for arguments in downloads if len(arguments) == 1))


@pytest.mark.sample(1)
@pytest.mark.parametrize("seed", [*range(TERMS_THAT_ALWAYS_RUN), *repetitions(*range(TERMS_THAT_ALWAYS_RUN, TERMS))])
def test_a_random_term_ends_like_a_clean_run(seed: int, assigned: Path, tmp_path: Path) -> None:
    term = Term(seed, assigned, tmp_path)
    term.play()
    succeed("grade", term.folder, "--import-anyway", "typed")  # typed points wait again after each new file
    clean = shutil.copytree(assigned, tmp_path / "clean")
    term.grade_in_new_folder(clean)
    for name in ("grades.csv", "mistakes.csv"):
        assert lines_of(term.folder / name) == lines_of(clean / name)
    pages, clean_pages = state_of(term.folder / "reports"), state_of(clean / "reports")
    del pages["index.html"], clean_pages["index.html"]  # it names the answers that came after a correction
    assert pages == clean_pages


PAUSING_COMMAND = """
import os, sys
from raft_lab.cli.dispatch import main

def replace(source, target, real=os.replace):
    if os.path.basename(target) == sys.argv[1]:
        print("paused", flush=True)
        sys.stdin.readline()
    real(source, target)

os.replace = replace
sys.exit(main(sys.argv[2:]))
"""


@contextmanager
def correction_paused_before(file_name: str, folder: Path) -> Iterator[subprocess.Popen]:
    """Give Ben a point in another process, which waits for a line before it replaces the file with this name."""
    words = [sys.executable, "-c", PAUSING_COMMAND, file_name, "correct", folder, "ben", "may-write", "1", "Explained"]
    with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
        assert "paused\n" in process.stdout
        yield process


@pytest.fixture
def graded(assigned: Path, tmp_path: Path) -> Path:
    folder = shutil.copytree(assigned, tmp_path / "hw1")
    succeed("grade", folder, *write_download(FIRST_DOWNLOAD, tmp_path / "download"))
    return folder


@pytest.mark.parametrize(("file_name", "points"), [("committed.json", 0), ("grades.csv", 1)])
def test_the_next_command_discards_or_finishes_a_killed_one(graded: Path, file_name: str, points: int) -> None:
    files = state_of(graded).keys()
    with correction_paused_before(file_name, graded) as process:
        process.kill()
    text = succeed("grade", graded)
    assert ("was interrupted" in text) == bool(points)
    assert points_in_table(graded)["Ben Okafor", "may-write"] == points
    assert points_in_log(graded)["Ben Okafor", "may-write"] == points
    assert state_of(graded).keys() == files


def test_neither_a_second_command_nor_a_signal_disturbs_a_command_that_is_saving(graded: Path) -> None:
    with correction_paused_before("grades.csv", graded) as first:
        second = raft_lab("correct", graded, "ada", "may-write", 2, "Explained")
        first.terminate()
        first.communicate("\n")
    assert (first.returncode, second.exit_code) == (-signal.SIGTERM, 1)
    assert "Another raft-lab command" in second.text
    points = points_in_table(graded)
    assert (points["Ada Lee", "may-write"], points["Ben Okafor", "may-write"]) == (3, 1)
