"""`raft-lab fuzz`: what it prints, what it writes, and its exit code."""

import shlex

import pytest

from raft_lab import Cluster, Server
from raft_lab.check.directed_runs import troubles
from raft_lab.cli import dispatch as cli
from raft_lab.cli.fuzz import load_server

pytestmark = pytest.mark.slow

MINE = """
from raft_lab import Server

class Mine(Server):
    def may_vote_for(self, candidate):
        return True

other = 3
"""

RESTLESS = """
from raft_lab import Server

class Restless(Server):
    \"\"\"A server that restarts its election timer whenever anyone asks for its vote.\"\"\"

    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.reset_election_timer()
"""


@pytest.fixture
def mine(tmp_path):
    file = tmp_path / "mine.py"
    file.write_text(MINE, encoding="utf-8")
    return f"{file}:Mine"


def test_nothing_goes_wrong_with_raft(capsys):
    assert cli.main(["fuzz", "--seeds", "3", "--actions", "60"]) == 0
    assert "3 random runs" in capsys.readouterr().out


def test_the_answer_comes_first_and_seeds_only_on_request(capsys):
    assert cli.main(["fuzz", "--without", "one vote per term"]) == 1
    answer, *printed, last = capsys.readouterr().out.splitlines()
    assert (answer, last) == ("Not safe: one term has two leaders.", "--details adds seeds and counts.")
    assert not any("seed" in line for line in printed)


def test_a_finding_is_a_line_with_the_command_that_repeats_it(capsys):
    assert cli.main(["fuzz", "--seeds", "5", "--findings", "2", "--without", "one vote per term"]) == 1
    findings = [line for line in capsys.readouterr().out.splitlines() if line.startswith("seed ")]
    assert len(findings) == 2
    for finding in findings:
        assert cli.main(["fuzz", *shlex.split(finding.partition(" fuzz ")[2]), "--details"]) == 1
        assert finding.partition(" It took")[0] in capsys.readouterr().out


def test_a_file_of_ones_own_runs_on_two_workers_and_the_run_is_saved(mine, tmp_path, capsys):
    saved = tmp_path / "run.json"
    words = ["fuzz", "--seeds", "12", "--server", mine, "--workers", "2", "--findings", "2", "--save", str(saved)]
    assert cli.main(words) == 1
    assert "Election Safety" in capsys.readouterr().out
    cluster = Cluster.load(saved, load_server(mine))
    assert "Election Safety" in {violation.invariant for violation in cluster.now.violations}


@pytest.mark.parametrize(
    ("words", "sentence"),
    [
        (["--server", "nowhere:Mine"], "nowhere cannot be imported (ModuleNotFoundError"),
        (["--server", "nowhere.py:Mine"], "nowhere.py cannot be imported (FileNotFoundError"),
        (["--server", "Mine"], "name a server as module:Class or file.py:Class, not 'Mine'"),
        (["--server", ""], "name a server as module:Class or file.py:Class, not ''"),
        (["--server", "01.ipynb:Mine"], "copy the class from 01.ipynb into a file such as mine.py"),
        (["--server", "raft_lab:Cluster"], "raft_lab has no subclass of Server called Cluster"),
        (["--without", "luck"], "there is no rule 'luck'"),
        (["--seeds", "0"], "--seeds and --workers must be at least 1"),
        (["--actions", "-1"], "actions must be a whole number of at least 0"),
    ],
    ids=str,
)
def test_what_makes_no_sense_is_refused_in_one_line(words, sentence, capsys):
    assert cli.main(["fuzz", *words]) == 1
    said = capsys.readouterr().err
    assert said.startswith("raft-lab: ")
    assert sentence in said
    assert said.count("\n") == 1


def test_a_server_is_found_by_its_place():
    assert load_server("raft_lab:Server") is Server


def test_a_difference_that_does_no_harm_is_told_but_has_its_own_exit_code(tmp_path, capsys, only_directed_runs):
    only_directed_runs(troubles.high_term)
    file = tmp_path / "restless.py"
    file.write_text(RESTLESS, encoding="utf-8")
    assert cli.main(["fuzz", "--seeds", "3", "--server", f"{file}:Restless", "--details"]) == 3
    said = capsys.readouterr().out
    assert said.startswith("Slower, but no harm found.\nA server returns with a high term")
    assert "This class differs from Raft in a single step." in said


@pytest.mark.parametrize(
    "step",
    ["check.fuzz.what_if.single_step_difference", "check.directed_runs.trial.Trial.do", "check.fuzz.campaign.play"],
)
def test_after_ctrl_c_there_is_no_verdict_and_the_exit_code_is_130(step, tmp_path, monkeypatch, capsys):
    def ctrl_c(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(f"raft_lab.{step}", ctrl_c)
    file = tmp_path / "own.py"
    file.write_text("from raft_lab import Server\nclass Own(Server): ...\n", encoding="utf-8")
    # Only a user's own class is compared, and plays stories, before the random runs.
    server = [] if step.endswith(".play") else ["--server", f"{file}:Own"]

    assert cli.main(["fuzz", *server]) == 130
    assert capsys.readouterr().out.startswith("Undecided: the search was interrupted.\n")


def test_runs_that_test_too_little_do_not_pass(tmp_path, capsys):
    file = tmp_path / "silent.py"
    file.write_text("from raft_lab import Server\nclass Silent(Server):\n    promises = set()\n", encoding="utf-8")
    assert cli.main(["fuzz", "--seed", "0", "--server", f"{file}:Silent"]) == 3
    assert capsys.readouterr().out.startswith("Undecided")
