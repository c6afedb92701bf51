"""A log gives the same report after it has been copied from a terminal, a web page or a mail."""

import pytest

from raft_lab import replay
from raft_lab.kube import lease_report

pytestmark = pytest.mark.slow

ETCD = [
    "one  | raft2025/02/01 09:00:01 INFO: a1a1a1a1a1a1a1a1 became leader at term 4",
    "one  | 2025-02-01 09:00:02.000000 W | wal: sync duration of 3.1s, expected less than 1s",
]
OWN_RAFT = [
    '{"time": 1, "server": "S1", "term": 1, "role": "leader"}',
    '{"time": 2, "server": "S2", "term": 1, "role": "leader"}',
]
CONTROLLER = [
    "I0201 09:00:01.000000       1 leaderelection.go:260] successfully acquired lease shop/mail",
    "I0201 09:05:01.000000       1 leaderelection.go:285] failed to renew lease shop/mail: context canceled",
]
COPIES = {
    "highlighted by grep": lambda line: line.replace("lea", "\x1b[01;31m\x1b[Klea\x1b[m\x1b[K"),
    "non-breaking spaces": lambda line: line.replace(" ", "\xa0"),
    "indented": lambda line: f"    {line}",
    "quoted in a mail": lambda line: f"> {line}",
}


@pytest.mark.sample(4)
@pytest.mark.parametrize("copy", COPIES.values(), ids=COPIES)
@pytest.mark.parametrize(("report", "lines"), [(replay, ETCD), (replay, OWN_RAFT), (lease_report, CONTROLLER)])
def test_a_copy_in_a_file_gives_the_same_report(tmp_path, report, lines, copy):
    log = tmp_path / "a.log"
    log.write_text("\n".join(lines), encoding="utf-8")
    expected = str(report(log))
    log.write_text("\n".join(map(copy, lines)), encoding="utf-8")
    assert str(report(log)) == expected


@pytest.mark.sample(1)
@pytest.mark.parametrize("copy", COPIES.values(), ids=COPIES)
def test_a_pasted_copy_gives_the_same_lease_report(copy):
    assert str(lease_report("\n".join(map(copy, CONTROLLER)))) == str(lease_report("\n".join(CONTROLLER)))


def test_the_line_numbers_of_grep_are_not_taken_for_writers(tmp_path):
    log = tmp_path / "a.log"
    log.write_text("\n".join(ETCD))
    expected = str(replay(log))
    log.write_text(f"9:{ETCD[0]}\n14:{ETCD[1]}\n")
    assert str(replay(log)) == expected


def test_rising_hours_are_not_taken_for_line_numbers():
    report = lease_report("09:12:04 successfully acquired lease shop/mail\n10:30:10 failed to renew lease shop/mail\n")
    assert "at 10:30:10" in str(report)
