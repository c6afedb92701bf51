"""The page on file formats names the versions that the code writes."""

import re
from pathlib import Path

import pytest

from raft_lab.course.exercises.record import Record, records_in
from raft_lab.course.own_raft import keeping
from raft_lab.course.progress import saving
from raft_lab.course.quiz import codes
from raft_lab.game import links
from raft_lab.histories.formats import own_json
from raft_lab.sim.saved import share, trace
from raft_lab.tools.grading import results
from raft_lab.tools.grading.assignment.received import downloads
from raft_lab.tools.grading.marks import saved
from raft_lab.tools.serve import journal

pytestmark = pytest.mark.slow

PAGE = (Path(__file__).parents[2] / "lessons" / "manual" / "reference" / "file-formats.md").read_text(encoding="utf-8")


def test_the_table_has_the_versions_of_the_code() -> None:
    assert dict(re.findall(r"(?m)^\| \[(.*?)\].*? \| (.*?) \|", PAGE)) == {
        "run file": str(trace.LATEST_VERSION),
        "share line": str(share.LATEST_VERSION),
        "link to the game": str(links.VERSION),
        "history": str(own_json.VERSION),
        "data folder": str(journal.VERSION),
        "settings": "that of raft_lab",
        "kept download": str(downloads.FORMAT.version),
        "saved marks": str(saved.VERSION),
        "grading result": str(results.VERSION),
        "answer or tick in `my_raft`": str(saving.FORMAT),
        "ledger of `my_raft.py`": str(keeping.FORMAT),
        "progress in practice": "2",  # names carry no number; tests/course/test_practice_progress.py reads both kinds
        "record in a notebook": re.search(r"record-(\d+)", Record("tally", "").html())[1],
        "quiz": str(codes.VERSION),
    }


def test_the_record_and_the_link_to_the_game_are_real() -> None:
    assert records_in(PAGE) == (Record("tally", "...", "3.13"),)
    assert links.read_link(re.search(r"game\.html#([\w;]+)", PAGE)[1]).win.won
