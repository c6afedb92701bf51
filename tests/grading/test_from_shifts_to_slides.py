"""A class of 27 hands in part 1. The report's counts equal the truth, and the slides show the commonest beliefs."""

import re
from html import unescape
from pathlib import Path

import pytest

from grading.played import played
from grading.test_beliefs import BELIEF_OF, beliefs_on
from raft_lab.cli.dispatch import main

pytestmark = pytest.mark.slow

ONLY_LENGTH = {"longer-older-log", "shorter-newer-log"}
KINDS = [  # how many students there are of each kind, and how they play. To play a shift takes seconds.
    (9, {"beliefs": ONLY_LENGTH | {"older-entry"}}),
    (5, {"beliefs": ONLY_LENGTH | {"conflict"}, "on_site": True}),
    (4, {"beliefs": {"older-entry", "conflict"}, "repeats": True}),
    (3, {"beliefs": {"new-term"}}),
    (3, {"beliefs": {"old-term", "gap"}, "decisions": 4}),
    (2, {"beliefs": {"own-copy", "equal-logs"}, "decisions": 3, "on_site": True}),
    (1, {"decisions": 0}),
]


def test_the_report_and_the_slides_show_what_a_class_believes(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    assert main(["assign", "prep", "--lessons", "01,02", "--part", "1"]) == 0
    handed_out = sorted(Path("prep/students").glob("0[12]*.ipynb"))
    truth = []  # about each notebook
    for kind, (count, way) in enumerate(KINDS):
        for file in handed_out:
            notebook = played(file, seed=kind, **way)
            truth += [notebook] * count
            for number in range(count):
                notebook.save(Path("class", f"Zelda {kind}-{number}", file.name))

    assert main(["grade", "prep", "class", "--release-answers", "--workers", "1"]) == 0

    assert "lecture.html" in capsys.readouterr().out
    report = Path("prep/reports/index.html").read_text(encoding="utf-8")
    rows = re.findall(r"(?s)<strong>(\d+) of (\d+)</strong> missed.*?<code>(.+?)</code>", report)
    assert {trap: (int(missed), int(met)) for missed, met, trap in rows} == {
        trap: (sum(trap in one.missed for one in truth), sum(trap in one.met for one in truth))
        for trap in set().union(*(one.met for one in truth))
    }
    assert re.findall(r"<summary>(\d+)</summary>", report) == ["21", "5", "1"] * 3

    slides = Path("prep/lecture.html").read_text(encoding="utf-8")
    assert beliefs_on(slides) == [BELIEF_OF[trap] for trap in ("longer-older-log", "older-entry", "conflict")]
    assert re.findall(r"\((\d+)\sof\s\d+\)", unescape(slides)) == ["14", "13", "9"]
    assert "Zelda" not in slides

    (own_report,) = Path("prep/reports").glob("Zelda?3-0.html")
    assert beliefs_on(own_report.read_text(encoding="utf-8")) == [BELIEF_OF["new-term"]]
