"""The maintainers' recipe "To read another kind of log", followed for a made-up program."""

import re
from collections.abc import Iterator, Sequence

import pytest

from raft_lab import replay
from raft_lab.tools.replay import ReplayError
from raft_lab.tools.replay.observation import LoggedRole, LogLine, Observation, ReportedState, Source
from raft_lab.tools.replay.readers import reading

pytestmark = pytest.mark.slow

TWO_LEADERS = """\
2026-01-01 10:00:00,100 [node 1] now Candidate, epoch 1
2026-01-01 10:00:00,150 [node 2] now Follower, epoch 1
2026-01-01 10:00:00,200 [node 1] now Leader, epoch 1
2026-01-01 10:00:00,300 [node 3] now Leader, epoch 1
"""
LINE = re.compile(r"\[node (\d+)\] now (Leader|Follower|Candidate), epoch (\d+)")


class ToyReader:
    def parse(self, line: LogLine) -> LogLine | None:
        return line if LINE.search(line.text) else None

    def read_logs(self, lines: Sequence[LogLine]) -> Iterator[list[Observation]]:
        log = []
        for line in lines:
            node, role, epoch = LINE.search(line.text).groups()
            reported = ReportedState(term=int(epoch), role=LoggedRole(role.lower()))
            log.append(Observation(f"S{node}", line.source, line.time_us, reported))
        yield log


def test_a_new_reader_finds_two_leaders_of_one_term(tmp_path, monkeypatch):
    monkeypatch.setattr(reading, "READERS", (*reading.READERS, ToyReader()))
    (tmp_path / "toy.log").write_text(TWO_LEADERS)
    [problem] = replay(tmp_path).violations
    assert problem.invariant == "Election Safety"
    assert problem.sources == ("toy.log, line 3, Jan 01 10:00:00", "toy.log, line 4, Jan 01 10:00:00")


def test_a_role_that_is_only_a_word_is_refused_and_not_ignored():
    with pytest.raises(TypeError, match=r"LoggedRole\.LEADER, not 'leader'"):
        ReportedState(term=1, role="leader")
    with pytest.raises(TypeError, match="reported must be a ReportedState"):
        Observation("S1", Source("toy.log", 1), None, {"term": 1, "role": "leader"})


def test_the_output_of_tests_without_any_server_gets_no_verdict(tmp_path):
    (tmp_path / "out.log").write_text("=== RUN   TestElection\n--- FAIL: TestElection (5.1s)\n")
    with pytest.raises(ReplayError, match=r"no Raft server's role or term was recognized in out\.log"):
        replay(tmp_path)
