"""Symptoms in single lines of etcd, k3s and k0s, and warnings that must not vanish from a report.

No real etcd 3.6 or 3.7 wrote these lines: their messages and fields follow the source of 3.6.14 and 3.7.1. The lines of
k3s, k0s, systemd and the kernel are made up, too.
"""

from __future__ import annotations

import json

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from raft_lab.tools.replay.readers import symptom_patterns
from replay.marked_lines import marked

pytestmark = pytest.mark.slow

A, B, C = "aaaaaaaaaaaaaaa1", "bbbbbbbbbbbbbbb2", "ccccccccccccccc3"


def zap(second: float, msg: str, level: str = "warn", **fields: object) -> str:
    fields = {name.replace("_", "-"): value for name, value in fields.items()}
    time = f"2026-02-01T09:{int(second // 60):02}:{second % 60:06.3f}Z"
    return json.dumps({"level": level, "ts": time, "caller": "etcdserver/server.go:1", "msg": msg, **fields})


def raft(member: str, second: float, line: str) -> str:
    return zap(second, f"{member} {line}", "info")


def finds(member: str, second: float, leader: str = A, term: int = 2) -> str:
    return raft(member, second, f"elected leader {leader} at term {term}")


def starts(member: str, second: float, term: int = 2) -> str:
    return raft("newRaft", second, f"{member} [peers: [], term: {term}, commit: 9, applied: 0, lastindex: 9]")


def stops(second: float) -> str:
    return zap(second, "received signal; shutting down", "info", signal="terminated")


def loses(second: float, peer: str) -> str:
    return zap(second, "peer became inactive (message send to peer failed)", peer_id=peer, error="EOF")


def reaches(second: float, peer: str) -> str:
    return zap(second, "peer became active", "info", peer_id=peer)


def campaigns(member: str, *seconds: float) -> list[str]:
    request = "[logterm: 2, index: 9] sent MsgPreVote request to {} at term 2"
    return [raft(member, second, request.format(peer)) for second in seconds for peer in (A, B, C) if peer != member]


ELECTED = [raft(A, 1, "became leader at term 2"), finds(A, 1)]


@pytest.fixture
def cluster(tmp_path):
    """Replay three members whose leader is A. The arguments are their lines after the election."""

    def replay_with(a=(), b=(), c=()) -> Replay:
        for name, lines in {"a": [*ELECTED, *a], "b": [finds(B, 1), *b], "c": [finds(C, 1), *c]}.items():
            (tmp_path / f"{name}.log").write_text("\n".join(lines) + "\n", encoding="utf-8")
        return replay(tmp_path)

    return replay_with


@pytest.fixture
def alone(tmp_path):
    """Replay one file."""

    def replay_lines(*lines: str) -> Replay:
        (tmp_path / "one.log").write_text("\n".join(lines) + "\n", encoding="utf-8")
        return replay(tmp_path)

    return replay_lines


# --- Wordings ---

NO_MATCH = "error validating peerURLs {}: PeerURLs: no match found for existing member (b1, [http://10.0.0.2:2380])"


@pytest.mark.parametrize(
    ("line", "says"),
    [
        (zap(5, "message exceeded backend quota; raising alarm", quota_size="2.1 GB"), "exceeded backend quota"),
        (zap(5, "serving /health false due to an alarm", alarm="memberID:1 alarm:NOSPACE "), "NOSPACE"),
        (zap(5, "failed to apply request", took="12µs", error="etcdserver: no space"), "etcdserver: no space"),
        (zap(5, "serving /health false due to an alarm", alarm="memberID:1 alarm:CORRUPT "), "CORRUPT"),
        (zap(5, "Detected compaction hash mismatch", "error", leader_id=A), "hash mismatch"),
        (zap(5, "failed to apply request", took="12µs", error="etcdserver: corrupt cluster"), "corrupt cluster"),
        (zap(5, "discovery failed", "fatal", error=NO_MATCH), "no match found"),
        (zap(5, "forcing restart member", "info", local_member_id=A), "forcing restart"),
        (zap(5, "need non-empty snapshot", "panic", caller="v3@v3.6.0/raft.go:1"), "need non-empty snapshot"),
        (zap(5, "failed to open", "fatal", error='open "db": denied'), "denied"),
        (zap(5, "failed to write a snap file", error="write member/snap/1.snap: no space left on device"), "no space"),
        (zap(5, "apply request took too long", took="9.912s"), "9.912s"),
        (zap(5, "request stats", **{"time spent": "2.5s"}), "2.5s"),
        ('2026-02-01 09:00:05.000001 W | etcdserver: request "a" took too long (3s) to execute', "(3s)"),
        (zap(5, "waiting for ReadIndex response took too long, retrying"), "ReadIndex response"),
        (zap(5, "timed out waiting for read index response (local node might have slow network)"), "read index"),
    ],
    ids=lambda value: "" if " 09:00" in value or "{" in value else value,
)  # fmt: skip
def test_a_line_of_trouble_is_quoted_and_marked(line, says, cluster):
    run = cluster([line])
    assert says in marked(run)
    assert run.verdict == "trouble"


def test_the_quick_test_of_each_pattern_looks_for_words_of_the_pattern():
    for _, key_words, pattern in symptom_patterns._PATTERNS:
        assert len(key_words) >= 6, pattern
        assert not set(key_words) & set("()[]{}|\\"), pattern


@pytest.mark.parametrize("words", ["sending buffer is full", "sending buffer is full (overloaded network)"])
@pytest.mark.parametrize(("is_active", "verdict"), [(False, "clear"), (True, "trouble")])
def test_the_return_of_a_peer_settles_a_full_buffer_only_if_it_was_inactive(words, is_active, verdict, cluster):
    message = f"dropped internal Raft message since {words}"
    dropped = zap(5, message, local_member_id=A, remote_peer_id=B, remote_peer_active=is_active)
    assert cluster([dropped, reaches(9, B)]).verdict == verdict


# --- Members that die ---


def k3s(second: int, text: str, program: str = "k3s[911]") -> str:
    return f"Feb 01 09:00:{second:02} node-a {program}: {text}"


def k0s(line: str) -> str:
    return k3s(5, f'time="2026-02-01 09:00:05" level=info msg={json.dumps(line)} component=etcd', "k0s[700]")


K3S_ELECTED = [k3s(1, line) for line in ELECTED]
EXITED = "k3s.service: Main process exited, code=exited, status=1/FAILURE"


@pytest.mark.parametrize(
    "lines",
    [
        [*ELECTED, zap(5, "failed to commit tx", "fatal", error="input/output error")],
        [*ELECTED, '2026-02-01T09:00:05.000Z\tfatal\tbackend/batch_tx.go:1\tfailed to commit tx\t{"error": "EIO"}'],
        [*K3S_ELECTED, k3s(5, EXITED, "systemd[1]")],
        [*K3S_ELECTED, k3s(5, "Out of memory: Killed process 911 (k3s-server) total-vm:1kB", "kernel")],
        [*K3S_ELECTED, k3s(5, 'time="2026-02-01T09:00:05Z" level=fatal msg="starting kubernetes: no cluster"')],
        [*map(k0s, ELECTED), k0s(zap(5, "failed to read WAL", "fatal", error="walpb: crc mismatch"))],
    ],
    ids=["fatal", "console", "systemd", "kernel", "k3s", "k0s"],
)
def test_the_death_of_a_member_is_trouble(lines, alone):
    run = alone(*lines)
    assert marked(run).startswith(f"! line {len(lines)}")
    assert run.verdict == "trouble"


@pytest.mark.parametrize(
    "lines",
    [
        [*ELECTED, "panic: freepages: failed to get all reachable pages"],
        [*ELECTED, stops(4), "panic: close of closed channel"],
        [*ELECTED, "fatal error: runtime: out of memory"],
    ],
    ids=["panic", "panic in a shutdown", "runtime"],
)
def test_a_bare_panic_is_marked_and_unexplained(lines, alone):
    run = alone(*lines)
    assert marked(run).startswith(f"! line {len(lines)}")
    assert [wording.text for wording in run.coverage.unexplained] == lines[-1:]
    assert run.verdict == "unknown"


def test_a_panic_is_quoted_once(alone):
    assert str(alone(*ELECTED, "panic: page 3 is used twice")).count("page 3 is used twice") == 1


def test_a_panic_has_no_time_of_its_own(alone):
    assert marked(alone(*ELECTED, "panic: page 3 is used twice")) == "! line 3 panic: page 3 is used twice"


def test_a_slow_disk_is_found_in_the_lines_of_k0s(alone):
    run = alone(*map(k0s, [*ELECTED, zap(5, "slow fdatasync", took="6.1s")]))
    assert "slow fdatasync took=6.1s" in marked(run)
    assert run.verdict == "trouble"


def test_a_lost_lease_of_k3s_points_to_its_command(alone):
    lost = (
        "I0201 09:00:04.710000 911 leaderelection.go:285] failed to renew lease kube-system/kube-scheduler: timed out"
    )
    run = alone(*K3S_ELECTED, k3s(4, lost), k3s(5, EXITED, "systemd[1]"))
    assert "failed to renew lease kube-system/kube-scheduler" in marked(run)
    assert "raft-lab lease FILE" in str(run)


def test_the_end_of_another_service_is_not_the_end_of_etcd(alone):
    assert alone(*K3S_ELECTED, k3s(5, EXITED.replace("k3s", "k3s-agent"), "systemd[1]")).verdict == "unknown"


def test_a_death_is_still_reported_after_a_restart(cluster):
    died = zap(5, "failed to commit tx", "fatal", error="input/output error")
    successor = [raft(B, 7, "became leader at term 3"), finds(B, 7, B, 3)]
    run = cluster([died, starts(A, 20), finds(A, 21, B, 3)], successor, [finds(C, 7, B, 3)])
    assert "input/output error" in marked(run)
    assert run.verdict == "trouble"


# --- The majority ---

ALONE_AT_10 = [loses(9, B), loses(10, C), raft(A, 11, f"lost leader {A} at term 2"), *campaigns(A, 12, 13)]


def test_a_lost_majority_is_reported_after_it_is_back(cluster):
    back = [reaches(100, B), raft(A, 101, "became leader at term 3"), finds(A, 101, A, 3)]
    run = cluster([*ALONE_AT_10, *back], [starts(B, 100), finds(B, 101, A, 3)])
    assert "lost leader" in marked(run)
    assert run.verdict == "trouble"


def test_a_member_that_is_cut_off_is_trouble_although_the_others_have_a_leader(cluster):
    """The others notice only seconds later that the member is gone."""
    lost = [raft(C, 10, f"lost leader {A} at term 2"), *campaigns(C, 10, 11, 12, 13, 17)]
    run = cluster([loses(16, C)], [loses(16, C)], lost)
    assert f"{C} lost leader" in marked(run)
    assert run.verdict == "trouble"


def test_three_members_that_cannot_reach_each_other_are_trouble(cluster):
    run = cluster(*([raft(one, 10, f"lost leader {A} at term 2"), *campaigns(one, 10, 11)] for one in (A, B, C)))
    assert run.verdict == "trouble"


def test_two_dead_members_are_trouble_even_if_the_leader_says_nothing(cluster):
    died = zap(5, "failed to commit tx", "fatal", error="input/output error")
    run = cluster([], [died], [died])
    assert run.verdict == "trouble"


@pytest.mark.parametrize(("last_stop", "verdict"), [(30, "clear"), (600, "trouble")])
def test_a_shutdown_is_trouble_if_the_last_member_runs_on_for_long(last_stop, verdict, cluster):
    run = cluster([*ALONE_AT_10, stops(last_stop)], [stops(9)], [stops(10)])
    assert run.verdict == verdict


def test_shutdowns_are_counted_if_a_joined_log_does_not_show_whose_they_are(alone):
    lines = [*ELECTED, finds(B, 1), finds(C, 1), finds(A, 2), finds(B, 2), stops(8), stops(9)]
    lines += [raft(A, 11, f"lost leader {A} at term 2"), *campaigns(A, 12, 13, 21), finds(C, 2)]
    assert alone(*lines).verdict == "trouble"
    assert alone(*lines, stops(22)).verdict == "clear"


def test_a_shutdown_of_all_members_does_not_settle_earlier_trouble(cluster):
    assert cluster([*ALONE_AT_10, stops(40)], [stops(40)], [stops(40)]).verdict == "trouble"


def test_a_request_for_votes_at_the_end_of_a_log_is_not_settled(alone):
    assert "sent MsgPreVote" in marked(alone(finds(C, 1), *campaigns(C, 10)))


def test_elections_are_trouble_if_only_the_other_members_are_shut_down(cluster):
    run = cluster(ALONE_AT_10, [stops(9)], [stops(10)])
    assert "lost leader" in marked(run)
    assert run.verdict == "trouble"


def test_a_silent_leader_whose_followers_were_shut_down_gets_no_all_clear(cluster):
    run = cluster([], [stops(9)], [stops(10)])
    assert "shutting down" in marked(run)
    assert run.verdict == "trouble"


def test_one_member_may_be_shut_down(cluster):
    assert cluster([loses(10, C), loses(500, C)], [loses(10, C)], [stops(9)]).verdict == "clear"


def test_a_shutdown_settles_nothing_after_the_next_start(cluster):
    assert cluster([loses(30, C)], [], [stops(9), starts(C, 20), finds(C, 21)]).verdict == "trouble"


@pytest.mark.parametrize(("second", "verdict"), [(14, "clear"), (16, "trouble")])
def test_a_lost_leader_must_be_found_within_five_seconds(second, verdict, cluster):
    assert cluster(c=[raft(C, 10, f"lost leader {A} at term 2"), finds(C, second)]).verdict == verdict


@pytest.mark.parametrize(("second", "verdict"), [(1.1, "clear"), (30, "unknown")])
def test_a_request_for_a_vote_may_be_refused_just_after_the_election(second, verdict, cluster):
    refusal = f"[logterm: 2, index: 9, vote: 0] rejected MsgVote from {A} [logterm: 1, index: 8] at term 2"
    assert cluster(c=[raft(C, second, refusal)]).verdict == verdict


@pytest.mark.parametrize(("count", "verdict"), [(1, "clear"), (2, "unknown")])
def test_several_restarts_without_a_shutdown_rule_out_an_all_clear(count, verdict, cluster):
    restarts = [line for time in (20, 40)[:count] for line in (starts(C, time), finds(C, time + 1))]
    assert cluster(c=restarts).verdict == verdict


# --- Warnings that are over, or usual ---


@pytest.mark.parametrize(("count", "verdict"), [(2, "clear"), (11, "trouble")])
@pytest.mark.parametrize(
    ("message", "field"),
    [("apply request took too long", "took"), ("leader failed to send out heartbeat on time", "exceeded_duration")],
)
def test_short_delays_are_trouble_if_there_are_many(message, field, count, verdict, cluster):
    run = cluster([zap(5 + second, message, **{field: "150ms"}) for second in range(count)])
    assert ("150ms" in marked(run)) == (verdict == "trouble")
    assert run.verdict == verdict


@pytest.mark.parametrize(("count", "verdict"), [(1, "clear"), (4, "trouble")])
def test_a_member_that_is_unreachable_again_and_again_is_trouble(count, verdict, cluster):
    absences = [line for time in range(10, 10 + 60 * count, 60) for line in (loses(time, C), reaches(time + 30, C))]
    run = cluster(absences)
    assert run.verdict == verdict


def test_a_connection_that_etcd_3_4_opens_again_is_not_lost(cluster):
    stream = "2026-02-01 09:00:1{}.000001 {} TCP streaming connection with peer " + C
    run = cluster([stream.format(0, "W | rafthttp: lost the"), stream.format(1, "I | rafthttp: established a")])
    assert run.verdict == "clear"


def test_an_alarm_that_was_switched_off_is_settled(cluster):
    run = cluster([zap(5, "alarm raised", alarm="NOSPACE"), zap(50, "alarm disarmed", alarm="NOSPACE")])
    assert run.verdict == "clear"


@pytest.mark.parametrize(
    "lines",
    [
        [zap(50, "failed to get version", remote_member_id=B, error="i/o timeout")],
        [zap(50, "leadership transfer failed", error="etcdserver: request timed out")],
        [zap(50, "rejected connection", error="read: connection reset by peer")],
        [zap(50, "unrecognized environment variable", environment_variable="ETCD_DATADIR=/data")],
        [zap(50, "failed to update storage version", "error", error="cannot downgrade storage")],
        [stops(50), zap(51, "slow fdatasync", took="9s"), starts(A, 55), finds(A, 56)],
    ],
    ids=["connection", "handover", "TLS", "misspelt variable", "storage", "during a shutdown"],
)
def test_a_warning_that_no_line_settles_rules_out_an_all_clear(lines, cluster):
    run = cluster(lines)
    assert run.verdict == "unknown"
    assert "✓" not in str(run)


def test_the_usual_warnings_of_etcd_3_6_do_not_rule_out_an_all_clear(cluster):
    no_term = "cannot detect storage schema version: missing term information"
    closed = "accept tcp 127.0.0.1:2379: use of closed network connection"
    lines = [
        zap(2, "Running http and grpc server on single port. This is not recommended for production."),
        zap(2, "it isn't recommended to use default name, please set a value for --name. ", name="default"),
        zap(2, "simple token is not cryptographically signed"),
        zap(2, "Failed to detect schema version", error="missing term information"),
        zap(2, "failed to update storage version", "error", error=no_term),
        zap(2, "unrecognized environment variable", environment_variable="ETCD_SERVICE_HOST=10.0.0.9"),
        zap(3, "rejected connection on client endpoint", remote_addr="10.0.0.9:4711", server_name="", error="EOF"),
        stops(9),
        zap(9, "setting up serving from embedded etcd failed.", "error", error=closed),
        zap(9, "setting up serving from embedded etcd failed.", "error", error="http: Server closed"),
        zap(9, "stopping secure grpc server due to error", error=closed),
    ]
    run = cluster(lines, lines, lines)
    assert run.verdict == "clear", run.coverage


# --- Short excerpts ---


def test_a_removed_member_that_still_connects_is_named(alone):
    message = "rejected stream from remote peer because it was removed"
    run = alone(zap(1, message, local_member_id=A, remote_peer_id_from=B))
    assert B in marked(run)
    assert run.verdict == "trouble"


def test_k3s_reports_the_alarm_about_a_full_database(alone):
    message = "Errors present on etcd cluster: memberID:42 alarm:NOSPACE "
    run = alone(f'time="2026-02-01T09:00:01Z" level=warning msg="{message}"')
    assert "alarm:NOSPACE" in marked(run)
    assert run.verdict == "trouble"


def test_requests_that_time_out_are_reported_even_without_a_level(alone):
    run = alone(*ELECTED, "Feb 01 09:00:05 node1 etcd[7]: etcdserver: request timed out")
    assert "request timed out" in marked(run)
    assert run.verdict == "trouble"


def test_a_leader_that_steps_down_is_reported_without_a_successor(alone):
    run = alone(zap(5, f"{A} stepped down to follower since quorum is not active"), *campaigns(A, 7))
    assert "stepped down" in marked(run)
    assert run.verdict == "trouble"


def test_a_member_without_a_name_is_called_by_its_id(alone):
    assert f"{A} led" in str(alone(zap(0, "starting an etcd server", "info", name="default"), *ELECTED))


def test_an_explained_panic_is_reported_once_and_before_the_rules(alone):
    report = str(alone(finds(B, 1), "panic: tocommit(70) is out of range [lastIndex(2)]. Was the raft log lost?"))
    assert report.count("\n! ") == 1
    assert "Not explained" not in report
    assert report.index("\n! ") < report.index("rule of Raft")


def test_a_panic_alone_is_trouble_and_checks_no_rule(alone):
    run = alone("panic: tocommit(70) is out of range [lastIndex(2)].")
    assert run.verdict == "trouble"
    assert "no rule of Raft was checked" in str(run)
    assert "rules checked" not in str(run)


def test_requests_for_votes_from_the_moment_of_an_election_are_settled(cluster):
    assert cluster(campaigns(A, 1)).verdict == "clear"
