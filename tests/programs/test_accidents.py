"""A program that hangs, floods or dies gets a message that names the cause, and does not keep its author waiting."""

import sys

import pytest

from raft_lab import Cluster, program
from raft_lab.base.errors import RaftLabError
from raft_lab.check.fuzz.recovery import liveness
from raft_lab.tools.programs import floods
from raft_lab.tools.programs.levels import LEVELS, attempt
from raft_lab.tools.programs.lines.states import entries_of
from raft_lab.tools.programs.processes import process
from raft_lab.tools.programs.scenarios.catalog import scenarios_of

AFTER_INIT = "if 'init' in line: print(done, flush=True); continue\n    "


def assert_only_one_scenario_was_played(done):
    first, *others = done.scenarios
    assert not done.passed
    assert first.counterexample is not None
    assert [result.not_reached for result in others] == ["skipped to save time"] * (len(scenarios_of(done.level)) - 1)


@pytest.mark.slow
def test_a_program_that_hangs_costs_one_wait(script, tmp_path, monkeypatch):
    waits = tmp_path / "waits"
    server = program(script(f"{AFTER_INIT}print(line, file=open({str(waits)!r}, 'a'), end='', flush=True); input()"))
    read = process.Process.read

    def read_with_little_patience(running, line):  # a busy machine may need long to start Python
        monkeypatch.setattr(process, "PATIENCE_S", 10 if "init" in line else 1)
        return read(running, line)

    monkeypatch.setattr(process.Process, "read", read_with_little_patience)
    done = attempt(server, LEVELS[0])
    assert "Does it hang" in " ".join(str(done).split())
    assert_only_one_scenario_was_played(done)
    assert len(waits.read_text(encoding="utf-8").splitlines()) == 1


@pytest.mark.slow
def test_a_program_that_writes_forever_is_tried_once(script):
    note = "json.dumps({'dest': 'lab', 'body': {'type': 'note', 'text': 'x' * 100_000}})"
    done = attempt(program(script(f"{AFTER_INIT}while True: print({note})")), LEVELS[0])
    assert "endless loop" in done.counterexample.violation.reason
    assert_only_one_scenario_was_played(done)


@pytest.mark.slow
def test_messages_that_multiply_are_named_as_a_flood(script, monkeypatch):
    monkeypatch.setattr(floods, "_MANY_MESSAGES", 50)
    monkeypatch.setattr(liveness.recover, "__defaults__", (100, 0))
    ping = "json.dumps({'dest': 'S2' if json.loads(line)['dest'] == 'S1' else 'S1', 'body': {'type': 'ping'}})"
    done = attempt(program(script(f"{AFTER_INIT}print({ping}, {ping}, done, sep='\\n', flush=True)")), LEVELS[0])
    assert "no leader is elected. The program floods the network" in done.counterexample.violation.reason
    assert_only_one_scenario_was_played(done)


@pytest.mark.skipif(sys.platform == "win32", reason="Windows does not end processes by signals")
def test_the_signal_that_ended_a_program_is_named(script):
    with pytest.raises(RaftLabError, match=r"exit code -15 \(signal 15: Terminated"):
        program(script("os.kill(os.getpid(), 15)"))


def test_a_mistyped_path_with_spaces_is_quoted_in_full():
    with pytest.raises(RaftLabError, match="there is no file 'my-old folder/raft' either"):
        program("my-old folder/raft")


def test_a_message_in_another_encoding_is_named(script):
    with pytest.raises(RaftLabError, match="which is not valid UTF-8"):
        program(script("os.write(1, done.replace('follower', 'suiveur \\xe9').encode('latin-1') + b'\\n')"))


def test_garbage_is_not_taken_for_the_name_of_a_new_server(script):
    message = "json.dumps({'dest': 'S\\ud800', 'body': {'type': 'ping'}})"
    done = "json.dumps({'dest': 'lab', 'body': state | {'supports': ['members']}})"
    server = program(script(f"'init' in line or print({message}); print({done}, flush=True)"))
    with pytest.raises(RaftLabError, match="but the servers are"):
        Cluster(3, server=server).timeout("S1")


def test_names_of_members_cannot_control_the_terminal():
    (entry,) = entries_of([{"term": 1, "members": ["S1", "\x1b[2J\ud800"]}])
    assert entry.value.voters == {"S1", "\ufffd[2J\ufffd"}
