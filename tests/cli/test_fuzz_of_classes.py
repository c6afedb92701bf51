"""`raft-lab fuzz` for classes of servers."""

import pytest

from raft_lab import RaftLabError
from raft_lab.cli.dispatch import main
from raft_lab.cli.fuzz import load_server


@pytest.mark.slow
def test_the_command_line_takes_paxos(capsys):
    assert main(["fuzz", "--server", "raft_lab:Paxos", "--seed", "0", "--mix", "half done", "--details"]) == 0
    assert "Checked:" in capsys.readouterr().out


def test_the_command_line_takes_quorums_and_repeats_them_in_a_finding(capsys):
    sizes = ["--elect", "1", "--commit", "1", "--size", "2"]
    assert main(["fuzz", "--seed", "0", "--seeds", "5", "--findings", "1", *sizes]) == 1
    assert " ".join(sizes) in capsys.readouterr().out


def test_the_command_line_needs_both_quorums(capsys):
    assert main(["fuzz", "--elect", "2"]) == 1
    assert "give both --elect and --commit" in capsys.readouterr().err


def test_a_file_that_ends_the_program_is_not_a_class(tmp_path):
    (tmp_path / "leaving.py").write_text("import sys\nsys.exit(5)\n")
    with pytest.raises(RaftLabError, match=r"cannot be imported \(SystemExit: 5\)"):
        load_server(f"{tmp_path / 'leaving.py'}:Mine")


@pytest.mark.slow
def test_the_printed_command_repeats_a_run_that_followed_the_lead(capsys):
    server = ["--server", "bugs.libraries:LeaseWithoutPromise"]
    assert main(["fuzz", "--findings", "1", *server]) == 1
    [finding] = [line for line in capsys.readouterr().out.splitlines() if line.startswith("seed ")]
    assert finding.endswith("--mix lead")
    assert main(["fuzz", *finding.partition(" fuzz ")[2].split(), "--details"]) == 1
    assert finding in capsys.readouterr().out
