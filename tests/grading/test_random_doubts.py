"""Grade classes with random doubts, in random orders of commands.

The model knows when each file really came. Every imported grade must be the model's, unless the instructor has decided
otherwise. So no fact that arrives later can change it.
"""

import random
import re
import zipfile
from pathlib import Path

import pytest

from grading.prepared_marks import use_prepared_marks
from grading.term_files import (
    DEADLINE,
    lines_of,
    login_of,
    succeed,
    write_assignment,
    write_class_list,
    write_download,
    write_settings,
)
from grading.term_model import DAY, STUDENTS, TASKS, USUAL_POINTS, Download, Facts, Penalty, Work
from repetitions import repetitions

TIMES = (-DAY, -30, 10, DAY + 1, 9 * DAY)
KINDS = ("time", "untested", "file", "notebook", "typed", "platform")
BY_HAND = "12.34"


def edit_download(file: Path, student: str, old: str, new: str) -> None:
    with zipfile.ZipFile(file) as archive:
        texts = {name: archive.read(name).decode() for name in archive.namelist()}
    with zipfile.ZipFile(file, "w") as archive:
        for name, text in texts.items():
            archive.writestr(name, text.replace(old, new) if login_of(student) in name.lower() else text)


class Term:
    """A class, all commands that its instructor may run, and what they must have led to."""

    def __init__(self, seed: int, place: Path) -> None:
        self.chance = chance = random.Random(seed)
        self.source = ("Moodle", "Canvas", "plain")[seed % 3]
        self.folder = write_assignment(
            place / "hw1", exercises=list(TASKS), deadline=DEADLINE, class_list="class.csv", seed=7
        )
        write_class_list(self.folder / "class.csv")
        self.facts = Facts(
            penalty=chance.choice([None, Penalty(15, 10, 3, if_time_unknown=1)]),
            extensions={chance.choice(STUDENTS): DAY},
        )
        write_settings(self.folder, self.facts)
        settings = self.folder / "assignment.toml"
        settings.write_text(settings.read_text("utf-8").replace("if_time_unknown = 1", ""), "utf-8")

        self.works = tuple(map(self.random_work, STUDENTS))
        _, *self.fresh = write_download(Download(self.source, self.works), place / "all")
        self.download = place / "all/submissions.zip"
        untested, self.foreign, self.by_hand = (chance.choice(STUDENTS) for _ in range(3))
        edit_download(self.download, untested, "def may_write", "def  may_write")  # its prepared mark is "untested"
        solved = Work(self.foreign, -DAY, TASKS)
        [self.resit] = write_download(Download("Blackboard", (solved,)), place / "resit")
        edit_download(self.resit, self.foreign, "# Saved", "# raft_lab assignment 1111bbbb")
        self.emailed = self.random_work(chance.choice(STUDENTS))._replace(time=chance.choice(TIMES) + 1)
        self.email = write_download(Download("email", (self.emailed,)), place / "email")
        earlier = tuple(work._replace(time=-2 * DAY) for work in self.works[1:])
        _, *self.stale = write_download(Download(self.source, earlier), place / "stale")
        for worksheet in (*self.fresh[1:], *self.stale[1:]):
            address = f"{login_of(self.by_hand)}@uni.edu,"
            worksheet.write_text(worksheet.read_text("utf-8").replace(address, address + BY_HAND), "utf-8")
        self.decided: set[str] = set()

    def random_work(self, student: str) -> Work:
        return Work(student, self.chance.choice(TIMES), tuple(task for task in TASKS if self.chance.random() < 0.7))

    def grade(self, *words: object) -> str:
        return succeed("grade", self.folder, *words)

    def imported(self) -> dict[str, float]:
        """Return the imported points, out of those that the tasks are worth."""
        lines = lines_of(self.folder / "gradebook.csv")
        if lines and "Grade" in lines[0]:
            share = len(TASKS) * USUAL_POINTS / 100
            return {STUDENTS[int(line["Identifier"][-1])]: float(line["Grade"]) * share for line in lines}
        return {line["Name"]: float(line["Homework 1"]) for line in lines}

    def give_download(self) -> None:
        self.facts.downloads.append(Download("Moodle", self.works))  # the model takes the true times
        self.grade(self.download, *self.chance.choice([[], self.stale, self.fresh]))

    def give_worksheet(self) -> None:
        self.grade(*self.fresh)

    def give_email(self) -> None:
        self.facts.downloads.append(Download("email", (self.emailed,)))
        self.grade(*self.chance.choice([self.email, self.email[:3]]))

    def give_resit(self) -> None:
        self.grade(self.resit)

    def type_points(self) -> None:
        student, table = self.chance.choice(STUDENTS), self.folder / "grades.csv"
        table.write_text(re.sub(rf"{student},[\d.]+", f"{student},1.23", table.read_text("utf-8")), "utf-8")
        self.grade()
        assert student not in self.imported()

    def type_into_gradebook(self) -> None:
        table = self.folder / "gradebook.csv"
        if first := next(iter(self.imported()), ""):
            table.write_text(re.sub(r",[\d.]+\n", ",1.23\n", table.read_text("utf-8"), count=1), "utf-8")
            self.grade()
            assert first not in self.imported()

    def give_list_without_grades(self) -> None:
        older = self.folder.with_name("older.csv")
        older.write_text((self.folder / "class.csv").read_text("utf-8").replace(BY_HAND, ""), "utf-8")
        self.grade("--roster", older)

    def decide(self) -> None:
        student = self.chance.choice(STUDENTS)
        self.decided.add(student)
        self.grade("--import-anyway", *self.chance.sample(KINDS, 2), "--student", student)

    def check_import(self) -> None:
        imported, points = self.imported(), self.facts.points()
        has_worksheet = "Identifier" in (self.folder / "class.csv").read_text("utf-8")
        for student in imported.keys() - self.decided:
            assert not (has_worksheet and student == self.by_hand)
            assert imported[student] == pytest.approx(sum(points[student, task] for task in TASKS), abs=0.001)


@pytest.mark.parametrize("seed", [*range(6), *repetitions(*range(6, 30))])
def test_no_import_has_a_grade_that_a_later_fact_would_change(seed: int, tmp_path: Path, monkeypatch) -> None:
    use_prepared_marks(monkeypatch)
    term = Term(seed, tmp_path)
    steps = [term.give_download, term.give_worksheet, term.give_email, term.give_resit, term.type_points, term.decide]
    steps += [term.give_list_without_grades, term.type_into_gradebook]
    term.chance.shuffle(steps)
    for step in (term.give_download, *steps):
        step()
        term.check_import()

    assert "wait" not in term.grade("--import-anyway", *KINDS)
    assert term.imported().keys() == set(STUDENTS)
