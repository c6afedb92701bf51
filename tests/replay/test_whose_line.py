"""A line counts only for the program, the server and the Raft group that wrote it."""

import json

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay, ReplayError
from raft_lab.tools.replay.account.levels import LogLevel, level_of_text

A, B = "a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2"


def zap(message: str, second: int = 1, **fields: object) -> str:
    return json.dumps({"level": "info", "ts": f"2026-02-01T09:00:{second:02}.000Z", "msg": message, **fields})


LEADS = zap(f"{A} became leader at term 2")
PANIC = "panic: the cart is empty"
SHOP = ["2026/02/01 09:00:05 opening the shop", PANIC, "", "goroutine 1 [running]:", "example.com/shop/cart.Pay(0x1)"]


def in_journal(program: str, text: str) -> str:
    return f"Feb 01 09:00:05 box {program}[7]: {text}"


def heading_above(words: str, run: Replay) -> str:
    rows = str(run)[: str(run).index(words)].splitlines()
    return next(row for row in reversed(rows) if not row.startswith((" ", "!")))


@pytest.fixture
def replayed(tmp_path):
    def write_and_replay(*lines: str, **other_files: list[str]) -> Replay:
        for name, file in {"all": lines, **other_files}.items():
            (tmp_path / f"{name}.log").write_text("\n".join(file) + "\n", encoding="utf-8")
        return replay(tmp_path)

    return write_and_replay


BUNDLES = {
    "sections": ["==> etcd [12ab] <==", LEADS, "==> shop [34cd] <==", PANIC],
    "dump": [
        "==== START logs for container etcd of pod a/etcd ====",
        LEADS,
        "==== START logs for container shop of pod a/shop ====",
        PANIC,
    ],
    "compose": [f"etcd-1  | {LEADS}", f"shop-1  | {PANIC}"],
    "prefixes": [f"[pod/db/etcd] {LEADS}", f"[pod/db/shop] {PANIC}"],
    "all containers": [LEADS, *SHOP],
    "journal": [in_journal("etcd", LEADS), in_journal("shop", PANIC)],
    "journal as JSON": [
        json.dumps({"SYSLOG_IDENTIFIER": "etcd", "MESSAGE": LEADS}),
        json.dumps({"SYSLOG_IDENTIFIER": "shop", "MESSAGE": PANIC}),
    ],
    "Consul": [
        in_journal("consul", "[INFO] raft: Node at 10.0.0.1:8300 [Leader] entering Leader state"),
        in_journal("shop", PANIC),
    ],
}


@pytest.mark.parametrize("bundle", BUNDLES)
def test_the_panic_of_another_program_is_only_quoted(replayed, bundle):
    run = replayed(*BUNDLES[bundle])
    assert run.verdict == "unknown"
    heading = heading_above(PANIC, run)
    assert "shop" in heading or heading == "Other lines in all.log"
    assert A not in heading


@pytest.mark.parametrize(
    "lines",
    [
        [in_journal("etcd", LEADS), in_journal("etcd", PANIC)],
        [f"etcd-1  | {LEADS}", f"etcd-1  | {PANIC}"],
        [LEADS, *SHOP[1:]],
        [LEADS, "==> stderr <==", PANIC, "go.etcd.io/etcd/server/v3/etcdserver.(*EtcdServer).run(0x1)"],
    ],
)
def test_a_bare_panic_is_quoted_under_its_stream_and_names_no_member(replayed, lines):
    run = replayed(*lines)
    assert run.verdict == "unknown"
    labelled = [f'Label "{label}"' for label in ("box", "etcd-1", "stderr")]
    assert heading_above(PANIC, run) in ("Other lines in all.log", *labelled)


@pytest.mark.parametrize(("name", "address"), [("localhost:700{}", "127.0.0.1:700{}"), ("db{}:7000", "10.0.0.{}:7000")])
def test_a_host_name_and_its_address_are_one_server(replayed, name, address):
    servers = " ".join(f"{{Suffrage:Voter ID:n{n} Address:{name.format(n)}}}" for n in (1, 2))
    start = f'2026-02-01T09:00:00.000Z [INFO]  raft: initial configuration: index=1 servers="[{servers}]"'
    at = "2026-02-01T09:00:02.000Z [INFO]  raft:"
    leader = [
        start,
        f'{at} entering candidate state: node="Node at {address.format(1)} [Candidate]" term=2',
        f'{at} entering leader state: leader="Node at {address.format(1)} [Leader]"',
        f'{at} pipelining replication: peer="{{Voter n2 {name.format(2)}}}"',
    ]
    report = str(replayed(*leader))
    assert f"{name.format(1)} led" in report
    assert all(row.startswith("  line ") for row in report.splitlines() if address.format(1) in row)


def test_groups_that_the_lines_name_are_replayed_apart(replayed):
    run = replayed(zap("1 became leader at term 2", shard=7), zap("2 became leader at term 2", shard=8))
    assert not run.violations
    assert "This is shard 7.\n\nTerm 2: 1 led" in str(run)
    assert "This is shard 8.\nTerm 2: 2 led" in str(run)


@pytest.mark.parametrize(("member", "peers", "second"), [("7", "7,8,9", 30), ("1", "1,2,3", 1)])
def test_groups_without_names_are_refused(replayed, member, peers, second):
    state = "term: 3, commit: 4, applied: 4, lastindex: 4, lastterm: 3]"
    with pytest.raises(ReplayError, match="seem to mix several Raft groups"):
        replayed(
            zap(f"newRaft 1 [peers: [1,2,3], {state}"),
            zap(f"{member} became follower at term 3", second),
            zap(f"newRaft {member} [peers: [{peers}], {state}", second),
        )


def test_a_later_election_in_a_lower_term_is_from_another_cluster(replayed):
    run = replayed(zap(f"{A} became leader at term 9"), zap(f"{B} became leader at term 3", 20))
    assert "Are they another cluster?" in str(run)


@pytest.mark.parametrize(
    ("changes", "is_old_version"),
    [([f"changed leader from {A} to {B}"], True), ([f"lost leader {A}", f"elected leader {B}"], False)],
)
def test_old_versions_mistake_the_sender_of_a_reply_for_the_leader(replayed, changes, is_old_version):
    run = replayed(
        LEADS,
        zap(f"{A} [term: 2] received a MsgAppResp message with higher term from {B} [term: 6]", 5),
        zap(f"{A} became follower at term 6", 5),
        *(zap(f"raft.node: {A} {change} at term 6", 5) for change in changes),
        zap(f"{A} became candidate at term 7", 8),
        zap(f"raft.node: {A} lost leader {B} at term 7", 8),
    )
    assert (f"{B} led" in str(run)) is not is_old_version


def test_times_have_dates_if_the_logs_span_several_days(replayed):
    next_day = zap(f"{A} became leader at term 3").replace("02-01", "02-02")
    assert "line 2, Feb 02 09:00:01" in str(replayed(LEADS, next_day)).partition("\n\n")[2]


@pytest.mark.parametrize("text", ["I20260201 09:00:00.1 7 s.cpp:3] level=fatal", "09:00:00 using log level: fatal"])
def test_a_level_in_the_message_is_not_the_level_of_the_line(text):
    assert level_of_text(text) in (LogLevel.INFO, None)
