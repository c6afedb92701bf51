"""A program for Maelstrom is told what to change, and a right program that also writes `init_ok` is left alone."""

import pytest

from raft_lab import RaftLabError, program
from raft_lab.tools.programs.processes import maelstrom, process

pytestmark = pytest.mark.slow

INIT_OK = 'print(json.dumps({"dest": "lab", "body": {"type": "init_ok", "in_reply_to": 1}}), flush=True)'


def test_the_advice_comes_before_the_time_is_up_and_with_the_verdict(script, monkeypatch, capsys):
    monkeypatch.setattr(maelstrom, "ADVICE_AFTER_S", 0)
    monkeypatch.setattr(process, "PATIENCE_S", 2)
    with pytest.raises(RaftLabError, match="A program for Maelstrom needs these changes"):
        program(script(INIT_OK))
    assert "still waiting for `done`" in capsys.readouterr().err


def test_a_program_may_write_done_after_the_advice(script, monkeypatch, tmp_path):
    advised = tmp_path / "advised"
    monkeypatch.setattr(maelstrom, "ADVICE_AFTER_S", 0)
    monkeypatch.setattr(maelstrom, "_advise", advised.touch)
    waits = f"while not os.path.exists({str(advised)!r}): time.sleep(0.01)"
    assert program(script(f"{INIT_OK}\n    {waits}\n    print(done, flush=True)")).supports == frozenset()


def test_a_prompt_program_gets_no_advice(script, monkeypatch, capsys):
    monkeypatch.setattr(maelstrom, "ADVICE_AFTER_S", process.PATIENCE_S)
    program(script(f"{INIT_OK}; print(done, flush=True)"))
    assert capsys.readouterr().err == ""
