"""A program that fails a level can earn some of its points, for the named scenarios that it passes."""

import json
from pathlib import Path

import pytest

from grading.term_files import lines_of, succeed, write_assignment
from raft_lab.cli.dispatch import main
from raft_lab.tools.grading.levels import programs
from raft_lab.tools.grading.levels.partial_credit import with_partial_credit
from raft_lab.tools.grading.levels.programs import LevelVerdict
from raft_lab.tools.grading.marks import marking
from raft_lab.tools.grading.results import FAILED, NOT_REACHED, PASSED, Mark, Result, ScenarioMark
from raft_lab.tools.programs.attempts import Attempt
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.scenarios.results import ScenarioResult
from systems import needs_a_sandbox

NAMES = ("Figure 8", "Second <reign>", "Late reply")


def scenarios(*outcomes):
    return tuple(ScenarioMark(name, outcome) for name, outcome in zip(NAMES, outcomes, strict=False))


VERDICTS = {
    "right": LevelVerdict(True, "It is right.", points=5, scenarios=scenarios(PASSED, NOT_REACHED, PASSED)),
    "nearly": LevelVerdict(False, "It is wrong.", scenarios=scenarios(PASSED, PASSED, FAILED)),
    "idle": LevelVerdict(False, "It is wrong.", scenarios=scenarios(NOT_REACHED, NOT_REACHED, FAILED)),
}


@pytest.fixture(autouse=True)
def judged(tmp_path, monkeypatch):
    """The programs that have been judged. Each consists of the name of its verdict."""
    texts = []

    def judge(files, *_):
        texts.append(files[0][1].decode())
        return VERDICTS[texts[-1]]

    monkeypatch.setattr(marking, "judge", judge)
    monkeypatch.chdir(tmp_path)
    hand_in({"ada/raft.py": "right", "bob/raft.py": "nearly", "cy/raft.py": "idle"})
    return texts


def hand_in(files):
    for name, text in files.items():
        Path("in", name).parent.mkdir(parents=True, exist_ok=True)
        Path("in", name).write_text(text, encoding="utf-8")


def grade(*options, level=2, **settings):
    """Grade the class, and return each student's points."""
    succeed("grade", write_assignment(program=["raft.py"], levels=[level], **settings), "in", *options)
    return {row["student"]: row["points"] for row in lines_of(Path("hw1/grades.csv"))}


def read(name):
    return Path(name).read_text(encoding="utf-8")


@pytest.mark.slow
@needs_a_sandbox
def test_partial_credit_is_an_option_that_needs_no_new_runs(judged):
    assert grade() == {"ada": "5", "bob": "0", "cy": "0"}
    assert grade(partial_credit=True) == {"ada": "5", "bob": "1.66", "cy": "0"}
    assert grade() == {"ada": "5", "bob": "0", "cy": "0"}
    assert len(judged) == 3


@pytest.mark.parametrize(
    ("outcomes", "max_points", "points"),
    [
        ((), 5, 0),
        ((PASSED, PASSED, PASSED), 5, 2.5),
        ((PASSED, NOT_REACHED), 5, 1.25),
        ((PASSED, FAILED), 20, 5),
        ((FAILED, PASSED, PASSED), 5, 0),
        ((PASSED,), 2.3, 1.15),
    ],
)
def test_the_scenarios_share_half_of_a_failed_level(outcomes, max_points, points):
    mark = Mark("level-2", 0, max_points, passed=False, summary="", scenarios=scenarios(*outcomes))
    assert with_partial_credit(Result("bob", "key", (mark,))).points == points


def test_a_program_that_cannot_be_judged_earns_nothing_for_its_scenarios():
    attempt = Attempt(LEVELS[1], 0, failure="It is not repeatable.", scenarios=(ScenarioResult("Figure 8"),))
    assert programs._verdict_on(attempt, "level-2").scenarios == ()


@needs_a_sandbox
def test_the_program_with_the_most_scenarios_counts():
    hand_in({"bob/raft-1.py": "idle", "cy/raft-1.py": "nearly"})
    assert grade(partial_credit=True) == {"ada": "5", "bob": "1.66", "cy": "1.66"}


@needs_a_sandbox
def test_all_results_show_which_scenarios_passed():
    grade("--gradescope", "scope", partial_credit=True)

    assert "level-2: partial credit for 2 of 3 scenarios" in read("hw1/grades.csv")
    assert "Second &lt;reign&gt;: passed." in read("hw1/reports/bob.html")
    assert "Late reply: failed." in read("hw1/reports/bob.html")
    assert "passed 2 of 3 scenarios" in read("hw1/reports/bob.html")
    assert "Scenarios of Level 2" in read("hw1/reports/index.html")
    assert "Scenario “Late reply”: failed." in json.loads(read("scope/bob/results.json"))["tests"][0]["output"]


@needs_a_sandbox
def test_a_traceback_is_shown_once_and_keeps_its_lines(monkeypatch):
    summary = "It printed:\n    Traceback\n    KeyError"
    crashed = LevelVerdict(False, summary, scenarios=(ScenarioMark("Figure 8", FAILED, summary),))
    monkeypatch.setitem(VERDICTS, "idle", crashed)
    grade()
    assert '<pre tabindex="0">    Traceback\n    KeyError</pre>' in read("hw1/reports/cy.html")
    assert read("hw1/reports/cy.html").count("KeyError") == 1


@needs_a_sandbox
def test_the_last_level_can_be_graded():
    assert grade(level=len(LEVELS))["ada"] == "5"


@needs_a_sandbox
def test_a_missing_program_is_not_called_a_notebook(capsys):
    hand_in({"dee/raft.go": "package main"})
    grade()

    said = capsys.readouterr().out
    assert "has no raft.py, only raft.go" in said
    assert "has no raft.py, only raft.go" in read("hw1/reports/index.html")
    for text in (said, read("hw1/grades.csv"), read("hw1/mistakes.csv")):
        assert "notebook" not in text


@needs_a_sandbox
def test_partial_credit_is_only_for_programs(capsys):
    assert main(["assign", "hw1", "--lessons", "01", "--partial-credit"]) == 1
    assert "--partial-credit is for programs" in capsys.readouterr().err
