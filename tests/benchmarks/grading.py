"""Grade a made-up class with an instructor's commands, and compare each grade with its answer's label.

    python -m benchmarks.grading 300                       # assign, grade, grade again, and correct one grade
    python -m benchmarks.grading 20 --other ../../before   # also grade the same download with another checkout

`made_up_class.py` describes the class. The processor time includes all workers and sandboxes, which needs Linux.
"""

import argparse
import contextlib
import csv
import ctypes
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from benchmarks.made_up_class import Class, made_up_class, write_download
from raft_lab.course.declarations.graded import GRADED

HERE = Path(__file__).parents[2]
MAIN = "import sys; from raft_lab.cli import main; sys.exit(main())"
PR_SET_CHILD_SUBREAPER = 36  # see prctl(2)


def processor_s() -> float:
    """Wait for all processes that the commands have left behind, and return the processor time of all so far."""
    with contextlib.suppress(ChildProcessError):
        while True:
            os.wait()
    times = os.times()
    return times.children_user + times.children_system


def timed(title: str, *arguments: str, checkout: Path = HERE) -> float:
    """Run `raft-lab` in a new process, print how long it took, and return its processor time."""
    used_before, start = processor_s(), time.perf_counter()
    subprocess.run([sys.executable, "-c", MAIN, *arguments], env=os.environ | {"PYTHONPATH": str(checkout)}, check=True)
    elapsed = time.perf_counter() - start
    used = processor_s() - used_before
    print(f"== {title}: {elapsed:.1f} s, and {used:.1f} s of processor time\n", flush=True)
    return used


def agrees_with_labels(table: Path, students: Class) -> bool:
    """Return whether exactly the right answers have full points, and print each exception."""
    rows = csv.DictReader(table.read_text(encoding="utf-8-sig").splitlines())
    exceptions = 0
    for row, (student, answers) in zip(rows, students.items(), strict=True):
        assert row["student"].startswith(student)
        for task, answer in answers.items():
            if (float(row[task]) == GRADED[task].points) != answer.is_right:
                print(f"{student} has {row[task]} points for {task}: {answer.title}")
                exceptions += 1
    print(f"== {exceptions} of {sum(map(len, students.values()))} grades contradict their labels\n", flush=True)
    return not exceptions


def measure(size: int, workers: int, other: Path | None, capstone: bool) -> bool:
    """Run all commands in the working folder. Return whether this checkout's grades are as expected."""
    tasks = [task for task in GRADED.values() if task.is_capstone == capstone and not task.is_challenge]
    settings = ("--exercises", ",".join(task.name for task in tasks), "--seed", "20261005")
    students = made_up_class(size, tasks)
    write_download(students, tasks, Path("submissions.zip"))
    table = Path("homework", "grades.csv")
    timed("assign", "assign", "homework", *settings)
    ours = timed("grade", "grade", "homework", "submissions.zip", f"--workers={workers}")
    is_as_expected = agrees_with_labels(table, students)
    first_table = table.read_bytes()
    timed("grade again", "grade", "homework")
    assert table.read_bytes() == first_table
    timed("correct", "correct", "homework", next(iter(students)), tasks[0].name, "0.5", "Explained in office hours")
    assert table.read_bytes() != first_table
    if other:
        timed("assign with the other checkout", "assign", "other", *settings, checkout=other)
        theirs = timed("grade with it", "grade", "other", "submissions.zip", f"--workers={workers}", checkout=other)
        agrees_with_labels(Path("other", "grades.csv"), students)
        print(f"== This checkout needs {ours / theirs:.0%} of the other's processor time")
    return is_as_expected


def main() -> None:
    """Print the commands' output and their times."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("students", type=int)
    parser.add_argument("--workers", type=int, default=2)
    parser.add_argument("--capstone", action="store_true", help="grade the capstone instead of the other tasks")
    parser.add_argument("--other", type=Path, metavar="CHECKOUT")
    parser.add_argument("--keep", type=Path, metavar="FOLDER", help="leave all files in this new folder")
    options = parser.parse_args()
    other = options.other and options.other.resolve()
    if options.keep:
        options.keep.mkdir(parents=True)
    # A fork server may outlive its worker. Adopt it, or the time of its sandboxes would be missing.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    with tempfile.TemporaryDirectory() as temporary, contextlib.chdir(options.keep or temporary):
        is_as_expected = measure(options.students, options.workers, other, options.capstone)
    sys.exit(0 if is_as_expected else 1)


if __name__ == "__main__":
    main()
