"""Incidents in clusters of etcd, explained from its logs: as text, like etcd 3.4, or as JSON, like etcd 3.5."""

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
def explained(tmp_path):
    """Explain logs: a list of lines for each file."""

    def explain(*logs: list[str]) -> Incidents:
        files = []
        for number, log in enumerate(logs):
            path = tmp_path / f"{number}.log"
            path.write_text("\n".join(log) + "\n")
            files.append(path)
        log_files, _ = logs_in(files)
        return Incidents(in_order(read_logs(log_files)))

    return explain


BAD = "remote error: tls: bad certificate"
EXPIRED = "x509: certificate has expired or is not yet valid: current time 2026-02-01T09:00:01Z is after 2026-01-31"


@pytest.mark.parametrize(
    ("lines", "says"),
    [
        (
            [text(1, f"C | etcdmain: member {A} has already been bootstrapped"),
             zap(1, "discovery failed", error=f"member {A} has already been bootstrapped")],
            f"{A} does not start: its data directory is empty",
        ),
        (
            [text(1, "I | etcdserver: the data-dir used by this member must be removed."),
             zap(1, "server error", error="the member has been permanently removed from the cluster")],
            "stopped because it was removed from the cluster",
        ),
        (
            [text(1, "W | etcdserver: alarm raised memberID:9170322876376151002 alarm:NOSPACE "),
             zap(1, "alarm raised", alarm="NOSPACE", **{"from": A})],
            "The database has reached its size limit",
        ),
        (
            [text(1, "E | rafthttp: request cluster ID mismatch (got 8873e806ab344a8 want cdf818194e3a8c32)"),
             zap(1, "request sent was ignored by remote peer due to cluster ID mismatch", remote_peer_id=A)],
            "they belong to different clusters",
        ),
        (
            [text(1, f"W | rafthttp: the clock difference against peer {A} is too high [1m10.4s > 1s]"),
             zap(1, "prober found high clock drift", remote_peer_id=A, clock_drift="1m10.4s", rtt="1ms")],
            "disagree by up to 70.4 s",
        ),
        (
            [text(1, f'I | embed: rejected connection from "10.0.0.1:40124" (error "{BAD}", ServerName "")'),
             zap(1, "rejected connection", remote_addr="10.0.0.1:40124", server_name="", error=BAD)],
            "A TLS connection was refused: tls: bad certificate.",
        ),
        (
            [text(1, f"W | rafthttp: health check for peer {A} could not connect: {EXPIRED}"),
             zap(1, "prober detected unhealthy status", remote_peer_id=A, error=EXPIRED)],
            f"refuse the certificate of {A}: x509: certificate has expired or is not yet valid.",
        ),
        (
            [text(1, f"W | rafthttp: health check for peer {A} could not connect: dial tcp 10.0.0.1:2380: i/o timeout"),
             zap(1, "prober detected unhealthy status", remote_peer_id=A, error="dial tcp 10.0.0.1:2380: i/o timeout")],
            f"could not reach {A} (i/o timeout)",
        ),
        (
            [text(1, "W | wal: sync duration of 1.5s, expected less than 1s"),
             zap(1, "slow fdatasync", took="1.5s", expected_duration="1s")],
            "saving the log took up to 1.5 s",
        ),
        (
            [zap(1, "rejecting promote learner: learner is not ready", learner_ready_percent=0)],
            "A learner could not become a voting member yet",
        ),
    ],
    ids=["wiped", "removed", "full", "two clusters", "clocks", "certificates", "expired", "unreachable", "slow disk",
         "learner"],
)  # fmt: skip
def test_etcds_own_words_are_explained(lines, says, explained):
    for line in lines:
        found = explained([line])
        assert says in "\n".join(found.explain())
        assert found.summary.startswith("09:00:01: ")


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


def test_a_paused_leader(explained):
    late = "W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 7.8s, to "
    log = [LED, raft(A, 9, f"elected leader {B} at term 3"), text(9, f"{late}{B})"), text(9, f"{late}{C})")]
    found = explained(log, *OTHERS)
    assert found.summary == (
        f"09:00:03 to 09:00:04: no leader, because {A} sent no heartbeats for 7.8 s. "
        f"When these logs end, {B} leads (since 09:00:04)."
    )
    assert (found.had_trouble, found.has_trouble, found.ends_well) == (True, False, True)
    what, where, *_ = found.explain()
    assert "The warning does not say what held it up. The usual cause is a slow disk" in what
    assert where == f"  Where: {A} (0.log, line 3, Feb 01 09:00:09)."


def test_a_term_between_two_known_leaders_may_have_had_one(explained):
    late = "W | etcdserver: failed to send out heartbeat on time (exceeded the 100ms timeout for 7.8s, to "
    log = [LED, raft(A, 9, f"elected leader {B} at term 4"), text(9, f"{late}{B})"), text(9, f"{late}{C})")]
    others = [[line.replace("at term 3", "at term 4") for line in other] for other in OTHERS]
    assert explained(log, *others).summary.startswith("09:00:03 to 09:00:04: no leader is known, because")


START = "newRaft {} [peers: [], term: {}, commit: 9, applied: 0, lastindex: 9, lastterm: 2]"


def test_a_killed_leader_that_starts_again(explained):
    start = [raft(A, 8, "became follower at term 2"), text(8, f"I | raft: {START.format(A, 2)}")]
    log = [LED, *start, raft(A, 9, f"elected leader {B} at term 3")]
    found = explained(log, *OTHERS)
    assert found.summary == (
        f"09:00:03 to 09:00:04: no leader, because {A} stopped without a shutdown. "
        f"When these logs end, {B} leads (since 09:00:04)."
    )
    assert (found.had_trouble, found.has_trouble, found.ends_well) == (True, False, True)


def test_a_leader_that_is_shut_down(explained):
    log = [LED, text(3, "N | pkg/osutil: received terminated signal, shutting down...")]
    log.append(raft(A, 3, f"[term 2] starts to transfer leadership to {B}"))
    summary = explained(log, *OTHERS).summary
    assert summary.startswith(f"09:00:03 to 09:00:04: {B} became leader instead of {A}, because {A} was shut down.")


def test_a_leader_that_hands_over(explained):
    log = [LED, raft(A, 3, f"[term 2] starts to transfer leadership to {B}")]
    assert f"because {A} handed over its leadership on purpose" in explained(log, *OTHERS).summary


def test_a_leader_that_learns_of_a_higher_term(explained):
    higher = raft(A, 3, f"[term: 2] received a MsgAppResp message with higher term from {C} [term: 8]")
    log = [LED, higher, raft(A, 3, "became follower at term 8"), raft(A, 3, f"lost leader {A} at term 8")]
    summary = explained([*log, raft(A, 5, "became leader at term 9")]).summary
    assert summary.startswith(f"09:00:03 to 09:00:05: {A} was elected again, because {C} was in a higher term.")


def test_an_unknown_reason_stays_unknown(explained):
    """A's log is missing, so nobody knows what happened to it."""
    found = explained(*OTHERS)
    assert found.summary == (
        f"09:00:03 to 09:00:04: {B} became leader instead of {A}. The lines that were read do not show why. "
        f"When these logs end, {B} leads (since 09:00:04)."
    )


def test_trouble_is_not_over_because_others_have_a_leader(explained):
    tries = [raft(C, second, f"is starting a new election at term {second}") for second in range(2, 8)]
    led = [LED, raft(A, 9, f"lost leader {A} at term 2")]
    summary = explained(led, tries).summary
    assert f"{C} started an election 6 times, but could not reach a majority" in summary
    assert "Since 09:00:09, no leader is known." in summary


def test_a_cluster_that_was_shut_down_has_no_leader_and_no_outage(explained):
    stop = text(5, STOP)
    logs = [[LED, stop], *([raft(member, 1, f"elected leader {A} at term 2"), stop] for member in (B, C))]
    found = explained(*logs)
    assert found.summary == f"{A}, {B} and {C} were shut down by 09:00:05, and these logs show no restart."
    assert not found.has_trouble


@pytest.mark.parametrize(
    ("error", "says"),
    [
        (
            "{ClusterID:80e34fd0 Members:[]}: member count is unequal",
            "e4 does not start: its --initial-cluster differs",
        ),
        ("walpb: crc mismatch", "e4 stopped with an error: walpb: crc mismatch."),
        ("listen tcp 10.0.0.4:2380: bind: address already in use", "bind: address already in use"),
    ],
)
def test_a_fatal_error_is_never_called_no_trouble(error, says, explained):
    fatal = {"level": "fatal", "caller": "etcdmain/etcd.go:271", "error": error}
    found = explained([LED], [zap(2, "starting an etcd server", name="e4"), zap(3, "discovery failed", **fatal)])
    assert says in found.summary
    assert found.needs_repair


def test_a_replaced_member_needs_no_repair(explained):
    refused = zap(2, "discovery failed", error=f"member {C} has already been bootstrapped")
    removed = zap(3, "removed member", removed_remote_peer_id=C)
    new = "ddddddddddddddd4"
    start = [zap(4, "starting an etcd server", name="e3"), text(4, f"I | raft: {START.format(new, 0)}")]
    found = explained([LED, removed], [refused, *start, raft(new, 5, f"elected leader {A} at term 2")])
    assert found.summary.startswith("09:00:05: e3 is repaired: it joined the cluster again as a new member.")
    assert not found.needs_repair
    old = [raft(C, 1, f"elected leader {A} at term 2"), zap(4, "starting an etcd server", member_initialized=False)]
    later = raft(A, 5, f"elected leader {A} at term 2")
    assert explained([LED, later], old).needs_repair
    assert not explained([LED, removed, later], old).needs_repair


def test_joined_logs_show_who_was_shut_down_and_who_handed_over(explained):
    """These lines do not name their member, or only in their text."""
    stopped = [text(10, STOP), text(11, STOP)]
    joined = [*life(A, 1, 5, B), *life(C, 1, 5, B), *stopped, *life(A, 20, 6, B), *life(C, 20, 6, B)]
    assert "killed" not in "\n".join(explained(joined).explain())
    handover = raft(A, 3, f"[term 2] starts to transfer leadership to {B}")
    assert f"because {A} handed over" in explained([LED, handover, *OTHERS[0], *OTHERS[1]]).summary


def test_a_reachable_member_is_not_called_unreachable(explained):
    """A check of the connection can fail before the member is back, and be logged after that."""
    back = text(2, f"I | rafthttp: peer {A} became active")
    failed = f"W | rafthttp: health check for peer {A} could not connect: dial tcp 10.0.0.1:2380: connection refused"
    assert not list(explained([back, text(3, failed)]).explain())
    assert list(explained([back, text(9, failed)]).explain())


def test_a_member_without_answers_is_alone(explained):
    """Perhaps the others were switched off: the control plane had three nodes, and now has one."""
    tries = raft(A, 1, "is starting a new election at term 2")
    asks = [raft(A, 1, f"[logterm: 2, index: 9] sent MsgPreVote request to {peer} at term 2") for peer in (B, C)]
    own = raft(A, 1, f"received MsgPreVoteResp from {A} at term 2")
    assert f"{A} has no leader: it asked {B} and {C} for votes" in explained([tries, *asks, own]).summary
    answer = raft(A, 2, f"received MsgPreVoteResp from {B} at term 2")
    assert explained([tries, *asks, own, answer]).summary == f"Since 09:00:01, no leader is known for {A}."


def test_members_are_called_by_their_names(explained):
    """One log is enough: it knows all addresses."""
    urls = {"etcd-0": "http://10.0.0.1:2380", "etcd-1": "http://10.0.0.2:2380"}
    start = text(0, "I | etcdserver: initial cluster = " + ",".join(f"{name}={url}" for name, url in urls.items()))
    added = [
        text(0, f"I | etcdserver/membership: added member {member} [{url}] to cluster 3591ab3231d1d85e")
        for member, url in zip((A, B), urls.values(), strict=True)
    ]
    found = explained([start, *added, *follower(B, 3, 4, B)])
    assert found.names == {A: "etcd-0", B: "etcd-1"}
    assert "etcd-1 became leader instead of etcd-0" in found.summary


def life(member: str, second: int, term: int, leader: str) -> list[str]:
    """Return what a member writes when it starts with this term on its disk, and finds a leader in the next one."""
    return [
        raft(member, second, f"became follower at term {term}"),
        text(second, f"I | raft: {START.format(member, term)}"),
        raft(member, second + 1, f"elected leader {leader} at term {term + 1}"),
    ]


def test_advice_that_can_cost_data_needs_proof(explained):
    """A term that decreases is no proof: a member forgets an election that it starts while it shuts down."""
    elections = [raft(A, 20, "became candidate at term 7"), raft(A, 21, "became candidate at term 8")]
    healthy = [*life(A, 1, 5, B), text(20, STOP), *elections, *life(A, 50, 6, B)]
    assert "member remove" not in "\n".join(explained(healthy).explain())
    lost = [*life(A, 1, 5, B), text(20, STOP), *life(A, 50, 3, B)]
    assert f"! {A} started with an older term than it had saved before" in "\n".join(explained(lost).explain())


def test_after_a_forced_new_cluster_the_data_of_the_others_is_kept(explained):
    """They say that they were removed, but with the forced member stopped, they can start again with their data."""
    forced = [zap(5, "starting an etcd server", name="e2", **{"force-new-cluster": True})]
    removed = zap(6, "server error", error="the member has been permanently removed from the cluster")
    what, _, helps, _ = explained(forced, [raft(A, 1, f"elected leader {A} at term 2"), removed]).explain()
    assert "started with --force-new-cluster" in what
    assert helps.startswith("  What helps: Delete nothing yet. Stop this member, and save a copy")


def test_a_member_without_its_old_data_is_compared_with_the_others(explained):
    begins_anew = [[*life(member, 1, 5, B), text(20, STOP), *life(member, 30, 0, B)] for member in (A, C)]
    runs_on = [*life(B, 1, 5, B), raft(B, 40, f"elected leader {B} at term 7")]
    assert (
        f"{A} began again without its old data, but other members kept theirs"
        in explained(begins_anew[0], runs_on).summary
    )
    assert "All members in these logs began again without their old data" in explained(*begins_anew).summary


def test_a_crash_is_reported_even_if_the_lines_about_the_start_are_missing(explained):
    panic = text(21, "C | raft: tocommit(13) is out of range [lastIndex(0)]. Was the raft log corrupted?")
    summary = explained([*life(A, 1, 5, B), text(20, STOP), panic]).summary
    assert f"09:00:21: {A} stopped because its log lacks entries that it had already confirmed." in summary


def test_programs_of_students_get_no_advice_for_etcd(explained):
    line = {"server": "S1", "term": 3, "role": "leader", "msg": "buffer is full"}
    found = explained([json.dumps(line), "failed to send out heartbeat on time for 3s: cluster ID mismatch"])
    assert not list(found.explain())
    assert not found.summary


def test_consul_gets_its_own_advice(explained):
    node = '2026-02-01T09:00:01.102Z [INFO]  raft: entering follower state: follower="Node at 10.9.0.1:8300 [Follower]"'
    failed = "2026-02-01T09:00:02.102Z [ERROR] raft: failed to heartbeat to: peer=10.9.0.2:8300"
    said = "\n".join(explained([node, failed]).explain())
    assert "could not reach 10.9.0.2:8300" in said
    assert "its address is still the same" in said
    assert "etcd" not in said


def test_usual_events_are_no_incidents(explained):
    quiet = [LED, raft(A, 1, f"elected leader {A} at term 2"), text(1, f"I | rafthttp: peer {B} became active")]
    found = explained(quiet)
    assert found.summary == f"When these logs end, {A} leads (since 09:00:01)."
    assert not list(found.explain())
    assert not found.had_trouble


def test_a_member_may_start_twice_in_quick_succession_with_a_lower_term(explained):
    """The log does not show that it had saved the first term, so the first start is discarded."""
    starts = [
        text(second, f"I | raft: newRaft {A} [peers: [], term: {term}, commit: 9, applied: 0, lastindex: 9]")
        for second, term in ((1, 5), (2, 4))
    ]
    assert explained(starts).summary == ""
