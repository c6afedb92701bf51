"""Grade the first parts of a made-up class, and compare each grade with what the student has played.

    python -m benchmarks.first_parts 300

Each student hands in part 1 of lesson 01 or 02, with its pictures. Twelve notebooks are really played: with different
beliefs, to the end or halfway, in JupyterLab or on the site. Each student has a copy of one, at other times. A text in
the widgets' states stands in for the saved labs of a student who has run every cell.
"""

import argparse
import contextlib
import csv
import json
import random
import sys
import tempfile
import zipfile
from pathlib import Path

from benchmarks.grading import timed
from grading.played import STATE, Played, played
from raft_lab.course.shifts.roles import role_named

LABS_KB = 1000


def plays_of(notebooks: list[Path]) -> list[tuple[str, Played]]:
    """Return six ways to play each notebook, each with its file's name."""
    traps = [trap.id for role in ("voter", "follower", "leader") for trap in role_named(role).traps]
    plays = []
    for notebook in notebooks:
        for seed in range(6):
            beliefs = random.Random(seed).sample(traps, 6)
            play = played(notebook, beliefs, decisions=4 if seed < 2 else None, on_site=seed % 3 == 0, seed=seed)
            if widgets := play.notebook["metadata"].get("widgets"):
                steps = [
                    {"step": step, "text": f"S{step % 5} sends a heartbeat."} for step in range(LABS_KB * 1000 // 55)
                ]
                widgets[STATE]["state"]["labs"] = {"state": {"tape": steps}}
            plays.append((notebook.name, play))
    return plays


def measure(size: int) -> bool:
    """Run the commands in the working folder. Return whether all grades are right."""
    timed("assign", "assign", "prep", "--lessons=01,02", "--part=1")
    plays = plays_of(sorted(Path("prep", "students").glob("*.ipynb")))
    texts = [json.dumps(play.notebook) for _, play in plays]
    expected = {}
    with zipfile.ZipFile("submissions.zip", "w", zipfile.ZIP_DEFLATED, compresslevel=1) as download:
        for number in range(size):
            name, play = plays[number % len(plays)]
            student = f"student {number:03}"
            download.writestr(f"{student}/{name}", texts[number % len(plays)].replace("_at_1", f"_at_{number + 1}"))
            expected[student] = 2 * len(play.finished)
        print(f"== A notebook has {sum(file.file_size for file in download.infolist()) // size // 1000} kB on average")
    timed("grade", "grade", "prep", "submissions.zip")
    timed("grade again", "grade", "prep")
    rows = csv.DictReader(Path("prep", "grades.csv").read_text(encoding="utf-8-sig").splitlines())
    points = {row["student"]: float(row["points"]) for row in rows}
    print(f"== {sum(points.get(student) == expected[student] for student in expected)} of {size} grades are right")
    return points == expected


def main() -> None:
    """Print the commands' output and their times."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("students", type=int)
    size = parser.parse_args().students
    with tempfile.TemporaryDirectory() as temporary, contextlib.chdir(temporary):
        is_right = measure(size)
    sys.exit(0 if is_right else 1)


if __name__ == "__main__":
    main()
