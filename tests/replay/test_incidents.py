"""Which lines of etcd show trouble, and which settle it: as text, like etcd 3.4, or as JSON, like etcd 3.5."""

from __future__ import annotations

import json

import pytest

from raft_lab.tools.replay.files.finding import logs_in
from raft_lab.tools.replay.readers.reading import read_logs
from raft_lab.tools.replay.sorting.order import in_order
from raft_lab.tools.replay.trouble.incidents import Incidents

A, B, C = "aaaaaaaaaaaaaaa1", "bbbbbbbbbbbbbbb2", "ccccccccccccccc3"


def text(second: float, line: str) -> str:
    return f"2026-02-01 09:00:{second:09.6f} {line}"


def zap(second: float, msg: str, **fields: object) -> str:
    fields = {name.replace("_", "-"): value for name, value in fields.items()}
    return json.dumps({"level": "warn", "ts": f"2026-02-01T09:00:{second:06.3f}Z", "msg": msg, **fields})


def raft(member: str, second: float, line: str) -> str:
    return text(second, f"I | raft: {member} {line}")


@pytest.fixture
def incidents(tmp_path):
    """Find the incidents in logs: a list of lines for each file."""

    def find(*logs: list[str]) -> Incidents:
        files = []
        for number, log in enumerate(logs):
            path = tmp_path / f"{number}.log"
            path.write_text("\n".join(log) + "\n")
            files.append(path)
        log_files, _ = logs_in(files)
        return Incidents(in_order(read_logs(log_files)))

    return find


def trouble(found: Incidents) -> list[tuple[int, int]]:
    """Return the number of the file and of the line for each unsettled line."""
    return sorted((int(line.source.file.removesuffix(".log")), line.source.line) for line in found.unsettled)


BAD = "remote error: tls: bad certificate"
EXPIRED = "x509: certificate has expired or is not yet valid: current time 2026-02-01T09:00:01Z is after 2026-01-31"


@pytest.mark.parametrize(
    "lines",
    [
        [text(1, f"C | etcdmain: member {A} has already been bootstrapped"),
         zap(1, "discovery failed", error=f"member {A} has already been bootstrapped")],
        [text(1, "I | etcdserver: the data-dir used by this member must be removed."),
         zap(1, "server error", error="the member has been permanently removed from the cluster")],
        [text(1, "W | etcdserver: alarm raised memberID:1234567890123456789 alarm:NOSPACE "),
         zap(1, "alarm raised", alarm="NOSPACE", **{"from": A})],
        [text(1, "E | rafthttp: request cluster ID mismatch (got aaaa1111aaaa111 want bbbb2222bbbb2222)"),
         zap(1, "request sent was ignored by remote peer due to cluster ID mismatch", remote_peer_id=A)],
        [text(1, f"W | rafthttp: the clock difference against peer {A} is too high [1m10.4s > 1s]"),
         zap(1, "prober found high clock drift", remote_peer_id=A, clock_drift="1m10.4s", rtt="1ms")],
        [text(1, f'I | embed: rejected connection from "10.0.0.1:40124" (error "{BAD}", ServerName "")'),
         zap(1, "rejected connection", remote_addr="10.0.0.1:40124", server_name="", error=BAD)],
        [text(1, f"W | rafthttp: health check for peer {A} could not connect: {EXPIRED}"),
         zap(1, "prober detected unhealthy status", remote_peer_id=A, error=EXPIRED)],
        [text(1, f"W | rafthttp: health check for peer {A} could not connect: dial tcp 10.0.0.1:2380: i/o timeout"),
         zap(1, "prober detected unhealthy status", remote_peer_id=A, error="dial tcp 10.0.0.1:2380: i/o timeout")],
        [text(1, "W | wal: sync duration of 1.5s, expected less than 1s"),
         zap(1, "slow fdatasync", took="1.5s", expected_duration="1s")],
        [zap(1, "rejecting promote learner: learner is not ready", learner_ready_percent=0)],
    ],
    ids=["wiped", "removed", "full", "two clusters", "clocks", "certificates", "expired", "unreachable", "slow disk",
         "learner"],
)  # fmt: skip
def test_etcds_own_words_are_trouble(lines, incidents):
    for line in lines:
        assert trouble(incidents([line])) == [(0, 1)]


def follower(member: str, lost: float, elected: float, new: str) -> list[str]:
    """Return the log of a member that loses the leader A, and learns about a new one."""
    return [
        raft(member, 1, f"elected leader {A} at term 2"),
        raft(member, lost, f"lost leader {A} at term 2"),
        *([raft(new, elected, "became leader at term 3")] if new == member else []),
        raft(member, elected, f"elected leader {new} at term 3"),
    ]


STOP = "N | pkg/osutil: received terminated signal, shutting down..."
LED = raft(A, 1, "became leader at term 2")
OTHERS = [follower(B, 3, 4, B), follower(C, 3, 4, B)]
START = "newRaft {} [peers: [], term: {}, commit: 9, applied: 0, lastindex: 9, lastterm: 2]"
LATE = "W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 7.8s, to {})"
HANDOVER = raft(A, 3, f"[term 2] starts to transfer leadership to {B}")


def life(member: str, second: int, term: int, leader: str) -> list[str]:
    """Return what a member writes when it starts with this term on its disk, and finds a leader in the next one."""
    return [
        raft(member, second, f"became follower at term {term}"),
        text(second, f"I | raft: {START.format(member, term)}"),
        raft(member, second + 1, f"elected leader {leader} at term {term + 1}"),
    ]


@pytest.mark.parametrize(
    "lines",
    [
        [text(9, LATE.format(B)), text(9, LATE.format(C))],
        life(A, 8, 2, B),
        [text(3, STOP)],
        [HANDOVER],
        [raft(A, 3, f"[term: 2] received a MsgAppResp message with higher term from {C} [term: 3]")],
        [raft(A, 9, f"[term: 2] received a MsgHeartbeat message with higher term from {B} [term: 3]")],
    ],
    ids=["paused", "restarted", "shut down", "handover", "higher term", "late news"],
)
def test_a_line_about_the_old_leader_settles_a_change_of_leader(lines, incidents):
    assert trouble(incidents([LED, *lines], *OTHERS)) == []


def test_a_change_of_leader_without_such_a_line_is_trouble(incidents):
    assert trouble(incidents([LED], *OTHERS)) == [(1, 3)]


@pytest.mark.parametrize(("term", "expected"), [(3, [(0, 3)]), (7, [])])
def test_ignoring_a_leader_is_trouble_in_the_term_of_a_lost_election(term, expected, incidents):
    lines = [
        raft(C, 1, "became candidate at term 3"),
        raft(C, 1, "has received 1 MsgVoteResp votes and 2 vote rejections"),
        raft(C, 2, f"[term: {term}] ignored a MsgHeartbeat message with lower term from {A} [term: 2]"),
    ]
    assert trouble(incidents(lines)) == expected


def test_a_second_pause_is_trouble(incidents):
    assert trouble(incidents([LED, text(9, LATE.format(B)), text(30, LATE.format(B))])) == [(0, 2), (0, 3)]


def test_trouble_is_not_over_because_others_have_a_leader(incidents):
    tries = raft(C, 0.5, "is starting a new election at term 2")
    assert trouble(incidents([LED], [tries])) == [(1, 1)]


@pytest.mark.parametrize(
    "error",
    [
        "{ClusterID:cccc3333 Members:[]}: member count is unequal",
        "walpb: crc mismatch",
        "listen tcp 10.0.0.4:2380: bind: address already in use",
    ],
)
def test_a_fatal_error_is_always_trouble(error, incidents):
    fatal = {"level": "fatal", "caller": "etcdmain/etcd.go:271", "error": error}
    found = incidents([LED], [zap(2, "starting an etcd server", name="e4"), zap(3, "discovery failed", **fatal)])
    assert trouble(found) == [(1, 2)]


def test_an_empty_data_directory_is_trouble_only_after_the_member_had_a_leader(incidents):
    blank = zap(4, "starting an etcd server", member_initialized=False)
    assert trouble(incidents([raft(C, 1, f"elected leader {A} at term 2"), blank])) == [(0, 2)]
    assert trouble(incidents([blank, raft(C, 5, f"elected leader {A} at term 2")])) == []


def test_joined_logs_show_shutdowns_and_handovers(incidents):
    """These lines do not name their member, or only in their text."""
    stopped = [text(10, STOP), text(11, STOP)]
    joined = [*life(A, 1, 5, B), *life(C, 1, 5, B), *stopped, *life(A, 20, 6, B), *life(C, 20, 6, B)]
    assert incidents(joined).gaps == []
    assert trouble(incidents([LED, HANDOVER, *OTHERS[0], *OTHERS[1]])) == []


FAILED_CHECK = f"W | rafthttp: health check for peer {A} could not connect: dial tcp 10.0.0.1:2380: connection refused"
BACK = f"I | rafthttp: peer {A} became active"


def test_a_failed_check_may_be_logged_just_after_the_member_is_back(incidents):
    assert trouble(incidents([text(2, BACK), text(3, FAILED_CHECK)])) == []
    assert trouble(incidents([text(2, BACK), text(9, FAILED_CHECK)])) == [(0, 2)]


def test_without_times_no_line_counts_as_just_before_another(incidents):
    assert trouble(incidents([BACK, FAILED_CHECK])) == [(0, 2)]


def test_only_a_leader_settles_a_request_for_votes(incidents):
    asks = raft(A, 1, f"[logterm: 2, index: 9] sent MsgPreVote request to {B} at term 2")
    answer = raft(A, 2, f"received MsgPreVoteResp from {B} at term 2")
    assert trouble(incidents([asks, answer])) == [(0, 1)]
    assert trouble(incidents([asks, answer, raft(A, 2, "became leader at term 3")])) == []


def test_members_are_called_by_their_names(incidents):
    """One log is enough: it knows all addresses."""
    urls = {"etcd-0": "http://10.0.0.1:2380", "etcd-1": "http://10.0.0.2:2380"}
    start = text(0, "I | etcdserver: initial cluster = " + ",".join(f"{name}={url}" for name, url in urls.items()))
    added = [
        text(0, f"I | etcdserver/membership: added member {member} [{url}] to cluster 3591ab3231d1d85e")
        for member, url in zip((A, B), urls.values(), strict=True)
    ]
    found = incidents([start, *added, *follower(B, 3, 4, B)])
    assert found.names == {A: "etcd-0", B: "etcd-1"}


def test_a_lower_term_is_trouble_only_if_the_higher_one_was_saved(incidents):
    """A member forgets an election that it starts while it shuts down."""
    elections = [raft(A, 20, "became candidate at term 7"), raft(A, 21, "became candidate at term 8")]
    assert trouble(incidents([*life(A, 1, 5, A), text(20, STOP), *elections, *life(A, 50, 6, A)])) == []
    assert trouble(incidents([*life(A, 1, 5, A), text(20, STOP), *life(A, 50, 3, A)])) == [(0, 6)]


def test_a_crash_is_reported_even_if_the_lines_about_the_start_are_missing(incidents):
    panic = text(21, "C | raft: tocommit(13) is out of range [lastIndex(0)]. Was the raft log corrupted?")
    assert trouble(incidents([*life(A, 1, 5, B), text(20, STOP), panic])) == [(0, 5)]


@pytest.mark.parametrize("server", ["S1", A, "10.0.0.1:7000"])
def test_the_words_of_etcd_mean_nothing_in_a_students_program(server, incidents):
    line = {"server": server, "term": 3, "role": "leader", "msg": "buffer is full"}
    assert (
        trouble(incidents([json.dumps(line), "failed to send out heartbeat on time for 3s: cluster ID mismatch"])) == []
    )


def test_a_member_may_start_twice_in_quick_succession_with_a_lower_term(incidents):
    """The log does not show that it had saved the first term, so the first start is discarded."""
    starts = [
        text(second, f"I | raft: newRaft {A} [peers: [], term: {term}, commit: 9, applied: 0, lastindex: 9]")
        for second, term in ((1, 5), (2, 4))
    ]
    assert trouble(incidents(starts)) == []
