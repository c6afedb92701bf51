"""Turn the facts of `term_model.py` into real files and commands, and read the points back."""

import csv
import io
import zipfile
from collections.abc import Iterable
from contextlib import redirect_stderr, redirect_stdout
from datetime import datetime, timedelta
from pathlib import Path
from typing import NamedTuple

import tomlkit

from grading.handed_in import cell, notebook
from grading.term_model import STUDENTS, TASKS, Download, Facts, Points, Work
from raft_lab.cli.dispatch import main
from raft_lab.course.declarations.graded import GRADED
from raft_lab.tools.grading.assignment.settings.settings import THIS_VERSION, Settings
from raft_lab.tools.grading.assignment.settings.settings_file import read_text, settings_in

DEADLINE = datetime.fromisoformat("2026-10-05T23:59-05:00")
NOTEBOOK = "07-kubernetes.ipynb"
RIGHT = {
    "may-take-over": """
def may_take_over(record, observed_at, now):
    return not record.holder_identity or now > observed_at + record.lease_duration_seconds * 1_000_000
""",
    "may-write": "def may_write(seen, token):\n    return token >= (seen or 0), max(token, seen or 0)",
}
WRONG = {
    "may-take-over": "def may_take_over(record, observed_at, now):\n    return now % 2 == 0",
    "may-write": "def may_write(seen, token):\n    return token >= (seen or 0), None",
}


class Outcome(NamedTuple):
    """How a command ended, and all that it printed."""

    exit_code: int
    text: str


def raft_lab(*words: object) -> Outcome:
    """Run a command in this process."""
    arguments = [*map(str, words), *(["--workers", "1"] if words[0] == "grade" else [])]
    with redirect_stdout(io.StringIO()) as output, redirect_stderr(output):
        outcome = Outcome(main(arguments), output.getvalue())
    print("$ raft-lab", *arguments, f"\n{outcome.text}")  # a failed test shows the whole term
    return outcome


def succeed(*words: object) -> str:
    outcome = raft_lab(*words)
    assert outcome.exit_code == 0, outcome.text
    return outcome.text


def write_assignment(folder: Path | str = "hw1", **settings: object) -> Path:
    """Make an assignment's folder, or replace its settings. This is faster than `assign`, which copies the lessons.

    Unless a test says otherwise, the reports have all explanations.
    """
    Path(folder, "students").mkdir(parents=True, exist_ok=True)
    text = tomlkit.dumps(
        {"title": "Homework 1", "version": THIS_VERSION, "seed": 0, "release_answers": True, **settings}
    )
    Path(folder, "assignment.toml").write_text(text, encoding="utf-8")
    return Path(folder)


def read_settings(folder: Path) -> Settings:
    return settings_in(read_text(folder), folder / "assignment.toml")


def login_of(student: str) -> str:
    return student.split(maxsplit=1)[0].lower()


def _id_of(student: str) -> int:
    return 4100 + STUDENTS.index(student)


def _time(minutes: int) -> datetime:
    return DEADLINE + timedelta(minutes=minutes)


def write_class_list(file: Path) -> Path:
    lines = [f"{student},{_id_of(student)},{login_of(student)}@uni.edu" for student in STUDENTS]
    file.write_text("\n".join(["Name,ID,Email", *lines]), encoding="utf-8")
    return file


def _write_worksheet(file: Path, works: Iterable[Work]) -> Path:
    times = {work.student: f"{_time(work.time):%A, %d %B %Y, %I:%M %p}" for work in works}
    lines = [
        f'Participant {_id_of(student)},{student},{login_of(student)}@uni.edu,,100.00,"{times.get(student, "-")}"'
        for student in STUDENTS
    ]
    header = "Identifier,Full name,Email address,Grade,Maximum Grade,Last modified (submission)"
    file.write_text("\n".join([header, *lines]), encoding="utf-8-sig")
    return file


def write_download(download: Download, folder: Path) -> list[object]:
    """Write a download into a new folder, and return the arguments with which `grade` takes it."""
    folder.mkdir()
    if download.source == "email":
        [work] = download.works
        (folder / NOTEBOOK).write_text(_notebook_of(work), encoding="utf-8")
        return [folder / NOTEBOOK, "--student", login_of(work.student), "--handed-in", _time(work.time).isoformat()]
    with zipfile.ZipFile(folder / "submissions.zip", "w") as archive:
        for work in download.works:
            archive.writestr(_name_of(work, download.source), _notebook_of(work))
        if download.source == "plain":
            archive.extractall(folder / "submissions")
            return [folder / "submissions"]
    if download.source == "Moodle":
        return [folder / "submissions.zip", "--roster", _write_worksheet(folder / "worksheet.csv", download.works)]
    return [folder / "submissions.zip"]


def _name_of(work: Work, source: str) -> str:
    login, number = login_of(work.student), _id_of(work.student)
    last_name_first = "".join(reversed(work.student.lower().split()))
    late = "LATE_" if work.time > 0 else ""
    return {
        "Canvas": f"{last_name_first}_{late}{number}_{900_000 + work.time}_{NOTEBOOK}",
        "Moodle": f"{work.student}_{number}_assignsubmission_file_/{NOTEBOOK}",
        "Blackboard": f"Homework 1_{login}_attempt_{_time(work.time):%Y-%m-%d-%H-%M-%S}_{NOTEBOOK}",
        "plain": f"{login}/{NOTEBOOK}",
    }[source]


def _notebook_of(work: Work) -> str:
    answers = [cell(GRADED[task].cell, RIGHT[task] if task in work.solved else WRONG[task]) for task in TASKS]
    return notebook([*answers, cell("notes", f"# Saved at minute {work.time}")])


def write_settings(folder: Path, facts: Facts, with_corrections: bool = False) -> None:
    """Edit assignment.toml. Unless `with_corrections`, the corrections stay as `raft-lab correct` has left them."""
    file = folder / "assignment.toml"
    settings = tomlkit.parse(file.read_text(encoding="utf-8")).unwrap() | {
        "deadline": _time(facts.deadline),
        "counts": facts.counts,
        "points": facts.weights,
        "late": facts.penalty._asdict() if facts.penalty else None,
        "extensions": {f"{login_of(student)}@uni.edu": _time(due) for student, due in facts.extensions.items()},
    }
    # Corrections stay last, as in a new file. Otherwise, repeating `correct` would reorder the tables.
    settings["corrections"] = settings.pop("corrections", None)
    if with_corrections:
        settings["corrections"] = [
            {"student": student, "task": task, "points": points, "reason": "Explained"}
            for (student, task), points in facts.corrections.items()
        ]
    file.write_text(tomlkit.dumps({key: value for key, value in settings.items() if value}), encoding="utf-8")


def lines_of(file: Path) -> list[dict[str, str]]:
    return list(csv.DictReader(io.StringIO(file.read_text(encoding="utf-8-sig")))) if file.exists() else []


def points_in_table(folder: Path) -> Points:
    lines = lines_of(folder / "grades.csv")
    return {(line["student"], task): float(line[task]) for line in lines for task in TASKS if task in line}


def points_in_log(folder: Path) -> Points:
    """Add up changes.csv, and check that each line changes the points that the lines before it have left."""
    points: dict[tuple[str, str], str] = {}
    for line in lines_of(folder / "changes.csv"):
        key = line["student"], line["task"]
        assert points.get(key, "") == line["old"] != line["new"], line
        points[key] = line["new"]
    return {key: float(text) for key, text in points.items() if text}


def waiting(folder: Path | str = "hw1") -> dict[str, list[str]]:
    """Return the reasons for which each student waits. The table's first line is an example."""
    reasons: dict[str, dict[str, None]] = {}
    for line in lines_of(Path(folder, "waiting.csv"))[1:]:
        reasons.setdefault(line["student"], {})[line["reason"]] = None
    return {student: list(own) for student, own in reasons.items()}


def enter(student: str, about: str = "", folder: Path | str = "hw1", **cells: str) -> None:
    """Fill in a student's only line of waiting.csv, or the only one that is `about` this task or file."""
    file = Path(folder, "waiting.csv")
    lines = lines_of(file)
    [line] = [line for line in lines if line["student"] == student and about in ("", line["task or file"])]
    line.update({column.replace("_", " "): text for column, text in cells.items()})
    with file.open("w", encoding="utf-8", newline="") as table:
        csv.writer(table).writerows([line.keys(), *(one.values() for one in lines)])
