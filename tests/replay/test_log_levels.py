"""Warnings and errors are recognized in the common formats of logs, in any wrapper, and a stack trace counts once."""

import json

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Coverage
from raft_lab.tools.replay.account.levels import LogLevel

pytestmark = pytest.mark.slow

LEADS = '{"server": "S1", "term": 1, "role": "leader"}'
WARNING, ERROR, FATAL = LogLevel.WARNING, LogLevel.ERROR, LogLevel.FATAL


@pytest.fixture
def coverage_of(tmp_path):
    def replay_after_leader(*lines: str) -> Coverage:
        (tmp_path / "run.log").write_text("\n".join((LEADS, *lines)) + "\n", encoding="utf-8")
        return replay(tmp_path / "run.log").coverage

    return replay_after_leader


def docker(line: str) -> str:
    return json.dumps({"log": line + "\n", "stream": "stderr", "time": "2026-03-03T09:00:00.000000001Z"})


def journald(line: str) -> str:
    return json.dumps({"PRIORITY": "6", "_HOSTNAME": "n1", "MESSAGE": line})


def cri(line: str) -> str:
    return f"2026-03-03T09:00:00.000000001Z stderr F {line}"


def syslog(line: str) -> str:
    return f"Mar  3 09:00:00 n1 shop[12]: {line}"


def compose(line: str) -> str:
    return f"shop-1  | {line}"


def grafana(line: str) -> str:
    escaped = line.replace('"', '""')
    return f'"{{""pod"":""shop-1""}}",2026-03-03T09:00:00.000Z,"{escaped}",1772528400000000000'


def k0s(line: str) -> str:
    return f'time="2026-03-03 09:00:00" level=info msg={json.dumps(line)} component=etcd'


COMPLAINTS = [
    (WARNING, '{"level":"warn","ts":"2026-03-03T09:00:00.000Z","caller":"a/b.go:1","msg":"oddity"}'),
    (ERROR, '{"@level":"error","@message":"oddity","@timestamp":"2026-03-03T09:00:00.000000Z"}'),
    (ERROR, '{"time":"2026-03-03T09:00:00Z","level":"ERROR","msg":"oddity"}'),
    (ERROR, '{"levelname":"ERROR","message":"oddity in INFO request"}'),
    (ERROR, '{"level":50,"time":1772528400000,"msg":"oddity"}'),
    (ERROR, '{"msg":"oddity","error":"it broke"}'),
    (WARNING, '2026-03-03T09:00:00.000Z\twarn\ta/b.go:1\toddity\t{"took":"1s"}'),
    (ERROR, '2026-03-03T09:00:00Z\tERROR\tsetup\toddity\t{"name": "x"}'),
    (WARNING, "2026-03-03 09:00:00.000000 W | shop: oddity"),
    (FATAL, "2026-03-03 09:00:00.000000 C | shop: oddity"),
    (ERROR, "E0303 09:00:00.000000       1 shop.go:12] oddity"),
    (FATAL, "F0303 09:00:00.000000       1 shop.go:12] oddity"),
    (WARNING, 'time="2026-03-03T09:00:00Z" level=warning msg="oddity"'),
    (ERROR, "time=2026-03-03T09:00:00.000Z level=ERROR msg=oddity"),
    (ERROR, "2026/03/03 09:00:00 [ERR] shop: oddity"),
    (WARNING, "2026-03-03T09:00:00.000Z [WARN]  shop: oddity"),
    (WARNING, "2026-03-03 09:00:00,000 - shop - WARNING - oddity"),
    (ERROR, "09:00:00.000 [main] ERROR org.shop.Server - oddity"),
    (ERROR, "[2026-03-03T09:00:00Z ERROR shop::raft] oddity"),
    (WARNING, "2026-03-03T09:00:00.000000Z \x1b[33m WARN\x1b[0m shop: oddity"),
    (ERROR, "[2026-03-03 09:00:00.000] [error] oddity"),
]
WRAPPERS = [(), (docker,), (journald,), (cri,), (syslog,), (compose,), (docker, journald), (k0s, syslog), (k0s, cri)]
WRAPPERS += [(grafana,), (cri, grafana)]


@pytest.mark.parametrize("wrappers", WRAPPERS, ids=lambda wrappers: "+".join(wrap.__name__ for wrap in wrappers))
def test_a_complaint_keeps_its_level_in_any_wrapper(wrappers, coverage_of):
    for level, line in COMPLAINTS:
        if wrappers and line == '{"msg":"oddity","error":"it broke"}':
            continue  # it states no level, so that of a wrapper counts
        for wrap in wrappers:
            line = wrap(line)
        found = [(wording.level, "oddity" in wording.text) for wording in coverage_of(line).unexplained]
        assert found == [(level, True)], line


@pytest.mark.parametrize(
    ("level", "line"),
    [
        (ERROR, "ERROR:root:oddity"),
        (ERROR, "ERROR | oddity"),
        (ERROR, '7,"{""level"":""error"",""msg"":""oddity""}"'),
        (ERROR, "SEVERE: oddity"),
        (ERROR, '{"PRIORITY":"3","MESSAGE":"oddity"}'),
        (WARNING, json.dumps({"PRIORITY": "6", "MESSAGE": list(b"09:00:00 \x1b[33mWARN\x1b[0m oddity")})),
        (WARNING, '{"level":"warn","ts":"2026-03-03T09:00:00.000Z","msg":"cut o'),
        (ERROR, '{"server": "S1", "term": 1, "level": "error", "msg": "cannot save"}'),
        (FATAL, "Mar  3 09:00:00 n1 systemd[1]: shop.service: Main process exited, code=killed, status=9/KILL"),
        (FATAL, "[81.5] Out of memory: Killed process 12 (shop) total-vm:1kB"),
        (FATAL, "[node-1] panic: oddity"),
        (FATAL, "n1: fatal error: all goroutines are asleep - deadlock!"),
        (ERROR, "2026/03/03 09:00:00 apply error: index 3 differs"),
        (WARNING, "2026-03-03T09:00:00.000+0100 warn oddity"),
        (FATAL, "shop-1 exited with code 137"),
        (FATAL, "--- FAIL: TestElection (5.10s)"),
        (FATAL, "FAIL\tshop/raft\t5.1s"),
    ],
)
def test_other_lines_that_stand_in_the_way_of_an_all_clear(level, line, coverage_of):
    assert [wording.level for wording in coverage_of(line).unexplained] == [level]


@pytest.mark.parametrize(
    "line",
    [
        '{"level":"info","msg":"done","error":null}',
        '{"level":"info","msg":"closed","error":"EOF"}',
        '{"msg":"done","error":null}',
        '{"level":"info","message":"answered an ERROR reply"}',
        '{"PRIORITY":"3","CONTAINER_ID":"ab12","MESSAGE":"ready"}',
        '{"PRIORITY":"3","MESSAGE":"I0303 09:00:00.000000 1 shop.go:12] ready"}',
        "2026-03-03T09:00:00.000Z [INFO]  shop: ignoring ERROR replies: error=<nil>",
        'time="2026-03-03T09:00:00Z" level=info msg="log level is WARN"',
        "Mar  3 09:00:00 n1 systemd[1]: shop.service: Main process exited, code=killed, status=15/TERM",
        "S1 got no error from S2, and sets LOG_LEVEL=ERROR",
        "S1 has saved, error: <nil>",
        "--- PASS: TestElection (5.10s)",
    ],
)
def test_a_line_that_only_mentions_errors_is_none(line, coverage_of):
    assert coverage_of(line).is_complete


def test_json_without_a_usual_message_is_told_apart_and_quoted(coverage_of):
    lines = ['{"level":"ERROR","fields":{"message":"disk gone"}}', '{"level":"error","error":{"kind":"timeout"}}']
    first, second = coverage_of(*lines).unexplained
    assert "disk gone" in first.text
    assert "timeout" in second.text


def test_a_failed_test_is_quoted_with_its_reason(coverage_of):
    [wording] = coverage_of("--- FAIL: TestA (1s)", "    config.go:456: no leader", "FAIL", "exit status 1").unexplained
    assert wording.text == "--- FAIL: TestA (1s) config.go:456: no leader"


PYTHON = ["Traceback (most recent call last):", '  File "raft.py", line 7, in save', "    raise ERROR", "OSError: full"]
JAVA = ["java.io.IOException: full", "\tat a.B.save(B.java:7)", "Caused by: java.lang.Error: no", "\t... 3 more"]
GO = ["panic: full [recovered]", "\tpanic: full", "", "goroutine 1 [running]:", "main.save()", "exit status 2", "FAIL"]
CHAINED = [*PYTHON, "", "During handling of the above exception, another exception occurred:", "", *PYTHON]
RACE = ["==================", "WARNING: DATA RACE", "Write at 0x00c0 by goroutine 7:", "  main.save()"]


@pytest.mark.parametrize("wrap", [str, syslog, docker, cri])
@pytest.mark.parametrize("trace", [PYTHON, PYTHON[:2], JAVA, GO, CHAINED, RACE, ["ERROR:root:cannot save", *PYTHON]])
def test_a_stack_trace_counts_once(trace, wrap, tmp_path):
    (tmp_path / "run.log").write_text("\n".join([LEADS, *map(wrap, trace)]))
    run = replay(tmp_path)
    [file] = run.coverage.files
    assert run.verdict != "clear"
    assert file.unexplained <= 1
    assert file.unexplained or "\n! " in str(run)


def test_the_lines_that_k0s_has_wrapped_are_read(tmp_path):
    def line(level: str, message: str, **fields: str) -> str:
        common = {"level": level, "ts": "2026-03-03T09:00:00.000Z", "caller": "wal/wal.go:8", "msg": message}
        return syslog(k0s(json.dumps(common | fields)))

    lines = [line("info", "4c1e9a07d2b35f68 became leader at term 3"), line("warn", "slow fdatasync", took="6.1s")]
    (tmp_path / "k0s.log").write_text("\n".join(lines))
    run = replay(tmp_path)
    assert run.verdict == "trouble"
    assert "slow fdatasync took=6.1s" in str(run)
    assert run.coverage.is_complete
