"""`raft-lab replay` has an exit code for each outcome, and the output of all subcommands survives any terminal."""

import io
import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from raft_lab import Cluster
from raft_lab.cli import dispatch as cli
from raft_lab.tools.replay import replaying
from replay.packing import as_zip, saved


def log(server, *roles):
    return "".join(json.dumps({"server": server, "term": 1, "role": role}) + "\n" for role in roles).encode()


HEALTHY = {"s1.log": log("S1", "candidate", "leader"), "s2.log": log("S2", "follower"), "s3.log": log("S3", "follower")}
BROKEN = HEALTHY | {"s2.log": log("S2", "candidate", "leader")}
UNEXPLAINED = HEALTHY | {"s3.log": HEALTHY["s3.log"] + b"ERROR the flux is stuck\n"}
UNREADABLE = {"s4.log.zst": b"\x28\xb5\x2f\xfd"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "code"),
    [
        (HEALTHY, 0),
        (HEALTHY | {".DS_Store": b"\0\1", "copy.log": HEALTHY["s1.log"]}, 0),
        (UNEXPLAINED, 4),
        (BROKEN, 1),
        (BROKEN | UNREADABLE, 1),
        (HEALTHY | UNREADABLE, 2),
        (UNREADABLE, 2),
    ],
    ids=["clear", "with clutter", "unknown", "broken", "broken and unreadable", "partly unreadable", "unreadable"],
)
def test_each_outcome_has_its_exit_code(files, code, tmp_path):
    saved(tmp_path, files)
    assert cli.main(["replay", str(tmp_path)]) == code


def test_the_coverage_is_printed_on_request(tmp_path, capsys):
    cli.main(["replay", "--coverage", str(saved(tmp_path, UNEXPLAINED))])
    assert capsys.readouterr().out.endswith(f"\n\n{replaying.replay(tmp_path).coverage}\n")


@pytest.mark.slow
def test_a_page_that_cannot_be_written_is_no_verdict(tmp_path, capsys):
    saved(tmp_path, HEALTHY)
    assert cli.main(["replay", str(tmp_path), "-o", str(tmp_path / "s1.log" / "page.html")]) == 3
    assert "cannot be written" in capsys.readouterr().err
    assert cli.main(["replay", "-o", *(str(tmp_path / name) for name in HEALTHY)]) == 3
    assert (tmp_path / "s1.log").read_bytes() == HEALTHY["s1.log"]


@pytest.mark.parametrize(
    ("error", "code", "words"),
    [
        (MemoryError, 3, "the memory ran out"),
        (KeyError, 3, "a bug in raft_lab"),
        (KeyboardInterrupt, 130, "interrupted"),
    ],
)
def test_a_failure_of_our_own_is_no_verdict(error, code, words, monkeypatch, capsys):
    def fail(*_, encoding):
        raise error

    monkeypatch.setattr(replaying, "replay", fail)
    assert cli.main(["replay", "s1.log"]) == code
    assert words in capsys.readouterr().err


def written_in(encoding, monkeypatch):
    output = io.BytesIO()
    monkeypatch.setattr(sys, "stdout", io.TextIOWrapper(output, encoding, newline="\n"))
    return output


@pytest.mark.parametrize("encoding", ["ascii", "cp1252", "cp437", "cp932"])
@pytest.mark.parametrize(("files", "sign"), [(HEALTHY, "✓ "), (BROKEN, "✗ ")], ids=["clear", "broken"])
def test_the_verdict_survives_any_encoding(encoding, files, sign, tmp_path, monkeypatch):
    output = written_in(encoding, monkeypatch)
    cli.main(["replay", str(saved(tmp_path, files))])
    assert any(line.startswith(sign) for line in output.getvalue().decode().splitlines())


def test_logs_of_powershell_need_their_encoding(tmp_path, capsys):
    saved(tmp_path, {name: log.decode().encode("utf-16") for name, log in BROKEN.items()})
    assert cli.main(["replay", str(tmp_path)]) == 2
    assert "--encoding utf-16" in capsys.readouterr().err
    assert cli.main(["replay", "--encoding", "utf-16", str(tmp_path)]) == 1
    assert cli.main(["replay", "--encoding", "no-such", str(tmp_path)]) == 2


def test_the_help_names_the_programs_and_the_signs(monkeypatch):
    output = written_in("cp1252", monkeypatch)
    with pytest.raises(SystemExit):
        cli.main(["replay", "--help"])
    for word in (b"etcd", b"k3s", b"k0s", b"Consul", b"Nomad", b"Vault", "✓".encode(), "✗".encode()):
        assert word in output.getvalue()


@pytest.mark.slow
@pytest.mark.parametrize(("option", "code"), [("--coverage", 1), ("--help", 0)])
def test_a_closed_pipe_is_quiet_and_keeps_the_exit_code(option, code, tmp_path):
    reading_end, writing_end = os.pipe()
    os.close(reading_end)
    command = [sys.executable, "-m", "raft_lab", "replay", option, str(saved(tmp_path, BROKEN))]
    with os.fdopen(writing_end, "wb") as pipe:
        done = subprocess.run(command, stdout=pipe, stderr=subprocess.PIPE, cwd=Path(__file__).parents[2])
    assert (done.returncode, done.stderr) == (code, b"")


@pytest.mark.slow
def test_export_reads_a_share_line_and_sends_a_log_to_replay(tmp_path, capsys):
    saved(tmp_path, HEALTHY | {"line.txt": Cluster(3).share().encode()})
    assert cli.main(["export", str(tmp_path / "line.txt")]) == 0
    assert cli.main(["export", str(tmp_path / "s1.log")]) == 1
    assert "use raft-lab replay" in capsys.readouterr().err


def test_check_history_names_a_zip_and_reads_the_standard_input(tmp_path, capsys, monkeypatch):
    history = b"{:process 0, :type :invoke, :f :write, :value 1}\n{:process 0, :type :ok, :f :write, :value 1}\n"
    saved(tmp_path, {"history.zip": as_zip({"history.edn": history})})
    assert cli.main(["check-history", str(tmp_path / "history.zip")]) == 2
    assert "it is a zip archive; unpack it first" in capsys.readouterr().err
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(history), "utf-8"))
    assert cli.main(["check-history", "-"]) == 0
