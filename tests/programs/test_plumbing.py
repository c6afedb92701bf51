"""A program that does not speak the protocol gets a message that names the cause, and none is left behind."""

import os
import select
import subprocess
import sys
import time
from pathlib import Path

import pytest

from raft_lab import Cluster, RaftLabError, program
from raft_lab.tools.programs.processes import process
from raft_lab.tools.programs.processes.pipes import pipes_of

pytestmark = pytest.mark.slow

SAYS = 'print(json.dumps({{"dest": "lab", "body": {}}}), flush=True)'


@pytest.fixture(params=["poll", "threads"])
def any_pipes(request, monkeypatch):
    """Run a test with both kinds of pipes. Windows has only the one with threads."""
    if request.param == "threads":
        monkeypatch.delattr(select, "poll", raising=False)


@pytest.mark.parametrize(
    ("code", "told"),
    [
        ("print('hello', flush=True)", "wrote 'hello' to stdout, which is only for messages"),
        ("print({'type': 'done'}, flush=True)", "which is not a message"),
        ("print(done + done, flush=True)", "End each message with a newline"),
        ("1 / 0", "(?s)ended with exit code 1. It printed:.*ZeroDivisionError"),
        ("sys.stdout.buffer.write(bytes(17 << 20))", "more than 16 MiB"),
        (SAYS.format('{"type": "done", "term": 0}'), 'without "role"'),
        (SAYS.format('state | {"role": 0}'), "not one of the words"),
        (SAYS.format('state | {"vote": 0}'), '"vote" is a number'),
        (SAYS.format('state | {"commit": -1}'), "Entries count from 1"),
        (SAYS.format('state | {"commit": 1}'), "on an empty disk"),
        (SAYS.format('state | {"log": {"1": 1}}'), "not a list of entries"),
        ("print(done.replace('lab', 'S9').replace('done', 'hi')); print(done, flush=True)", "the servers are"),
    ],
)
def test_a_mistake_in_the_plumbing_is_named(script, any_pipes, code, told):
    with pytest.raises(RaftLabError, match=told):
        program(script(code))


@pytest.mark.sample(1)
@pytest.mark.parametrize(
    ("code", "told"),
    [("while True: pass", "Does it hang"), ("sys.stdout.write(done); sys.stdout.flush()", "no newline after it")],
)
def test_the_lab_does_not_wait_for_ever(script, any_pipes, monkeypatch, code, told):
    server = program(script(f"if 'init' in line: print(done, flush=True); continue\n    {code}"))
    monkeypatch.setattr(process, "PATIENCE_S", 1)
    with pytest.raises(RaftLabError, match=told):
        Cluster(3, server=server).timeout("S1")


@pytest.mark.parametrize(
    "state",
    [
        '{"Type": "Done", "CurrentTerm": 0, "State": "FOLLOWER", "VotedFor": "", "Log": None, "CommitIndex": 0}',
        '{"type": "done", "state": {"term": 0.0, "role": "Role.Follower", "voted_for": -1, "log": [], "commit": "0"}}',
        'state | {"log": [{"term": 0, "command": None}]}',
        'state | {"log": [[-1, ""]]}',
    ],
)
def test_names_may_be_spelled_in_many_ways(script, state):
    cluster = Cluster(3, server=program(script(SAYS.format(state))))
    cluster.timeout("S1")
    assert (cluster["S1"].current_term, cluster["S1"].voted_for, cluster["S1"].log.last_index) == (0, None, 0)


def test_a_line_may_be_longer_than_a_pipe(script, any_pipes):
    echoes = script(SAYS.format('state | {"read": line}'))
    running = process.Process([sys.executable, echoes], {}, subprocess.Popen)
    long_line = "x" * 1_000_000
    assert running.read(long_line)[0]["body"]["read"] == f"{long_line}\n"
    assert not running.has_more()
    running.stop()


def test_a_program_that_stops_reading_cannot_block_the_lab(script, any_pipes, monkeypatch):
    running = process.Process([sys.executable, script("time.sleep(600)")], {}, subprocess.Popen)
    monkeypatch.setattr(process, "PATIENCE_S", 0.1)
    with pytest.raises(process.Failed, match="Does it hang"):
        running.read("first\n" + "x" * 1_000_000)
    running.stop()


def test_what_is_no_program_is_refused(tmp_path):
    (tmp_path / "raft.go").touch(), (tmp_path / "notes").touch()
    for name, told in (("raft.go", "compile it first"), ("notes", "not executable"), ("none", "was not found")):
        with pytest.raises(RaftLabError, match=told):
            program(tmp_path / name)


@pytest.mark.skipif(sys.platform != "linux", reason="it looks into /proc")
def test_a_program_that_hangs_ends_when_the_lab_is_killed(script, tmp_path):
    where = tmp_path / "where"
    hangs = script(f"open({str(where)!r}, 'w').write(f'{{os.getpid()}} {{os.getcwd()}}'); time.sleep(600)")
    with subprocess.Popen([sys.executable, "-c", f"import raft_lab; raft_lab.program({str(hangs)!r})"]) as lab:
        eventually(lambda: where.exists() and where.read_text(encoding="utf-8"))
        lab.kill()
    pid, disk = where.read_text(encoding="utf-8").split(" ", 1)
    eventually(lambda: not os.path.exists(f"/proc/{pid}/cwd") and not Path(disk).exists())  # noqa: PTH110


def eventually(holds):
    for _ in range(600):
        if holds():
            return
        time.sleep(0.05)
    pytest.fail("it never happened")


def test_closing_stdin_tells_a_program_that_no_more_input_comes(any_pipes):
    command = [sys.executable, "-c", "import sys; sys.stdin.read()"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as running:
        pipes = pipes_of(running.stdin, running.stdout)
        pipes.close_stdin()
        assert running.wait(30) == 0
        pipes.close()
