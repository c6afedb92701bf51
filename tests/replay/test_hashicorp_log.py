"""Logs of Consul, Nomad and Vault, in all the forms in which people post them."""

from __future__ import annotations

from itertools import combinations
from pathlib import Path

import pytest

from raft_lab import replay
from raft_lab.tools.replay import Replay
from raft_lab.tools.replay.observation import Clue, LoggedRole, LogLine, Observation, Source
from raft_lab.tools.replay.readers.hashicorp_log import parse, read_logs
from raft_lab.tools.replay.symptoms import SymptomKind
from replay.hashicorp_samples import marked, words

pytestmark = pytest.mark.slow

A, B = "10.9.0.1:8300", "10.9.0.2:8300"


def replayed(folder: Path, *lines: str) -> Replay:
    path = folder / "consul.log"
    path.write_text("\n".join(lines))
    return replay(path)


def read(*lines: tuple[int | None, str]) -> list[Observation]:
    """Return what the reader makes of lines, each of which comes with its time in milliseconds."""
    parsed = [
        parse(LogLine(text, {}, Source("consul.log", number), None if time is None else time * 1000, "consul.log"))
        for number, (time, text) in enumerate(lines, start=1)
    ]
    return [observation for log in read_logs([line for line in parsed if line]) for observation in log]


def leaders(run: Replay) -> list[tuple[int, str]]:
    return [(term, leader) for term, leader, _ in run.reigns()]


def election(clock: str, server: str, term: int) -> list[str]:
    """Return what a winner writes."""
    lines = [
        f'102Z [INFO]  agent.server.raft: entering candidate state: node="Node at {server} [Candidate]" term={term}',
        f"130Z [DEBUG] agent.server.raft: vote granted: from=id-1 term={term} tally=2",
        f"140Z [INFO]  agent.server.raft: election won: term={term} tally=2",
        f'140Z [INFO]  agent.server.raft: entering leader state: leader="Node at {server} [Leader]"',
    ]
    return [f"2024-03-02T10:{clock}.{line}" for line in lines]


@pytest.mark.parametrize(
    "before",
    ["", "Mar 02 10:00:01 node-1 consul[812]:     ", "[pod/consul-server-0/consul] ", "consul-server-0 | "],
    ids=["plain", "journald", "kubectl --prefix", "Docker"],
)
def test_the_term_of_a_leader_comes_from_the_lines_before(before, tmp_path):
    assert leaders(replayed(tmp_path, *(before + line for line in election("00:01", A, 4)))) == [(4, A)]


def test_versions_before_1_0(tmp_path):
    lines = [
        f"    2018/01/24 19:03:24 [INFO] raft: Node at {A} [Candidate] entering Candidate state in term 8",
        "    2018/01/24 19:03:24 [INFO] raft: Election won. Tally: 2",
        f"    2018/01/24 19:03:24 [INFO] raft: Node at {A} [Leader] entering Leader state",
    ]
    assert leaders(replayed(tmp_path, *lines)) == [(8, A)]


@pytest.mark.parametrize(("has_times", "missing"), [(True, 4), (False, 3)])
def test_missing_lines_never_lead_to_a_wrong_term(has_times, missing):
    """This is the log of two servers, from which any few lines are missing."""
    lines = [
        (term * 9000 + step if has_times else None, text)
        for server, term in ((A, 4), (B, 5), (A, 7))
        for step, text in enumerate(election("00:01", server, term))
    ]
    for rest in combinations(lines, len(lines) - missing):
        named = {(one.reported.term, one.server) for one in read(*rest) if one.reported.role is LoggedRole.LEADER}
        assert named <= {(4, A), (5, B), (7, A)}


def test_without_times_an_old_election_gives_a_leader_no_term():
    candidate, _, _, leader = election("00:01", A, 4)
    *_, observation = read((None, candidate), (None, leader))
    assert (observation.reported.leader, observation.reported.term) == (A, None)


def test_a_leader_without_a_term_is_listed_after_the_one_before_it(tmp_path):
    run = replayed(tmp_path, *election("00:01", A, 4), election("09:01", B, 5)[-1])
    assert str(run).splitlines()[1] == f"Unknown term: {B} led at some point (line 5, Mar 02 10:09:01)."


def test_with_pre_vote_a_candidate_raises_its_term_only_after_it_has_won_the_pre_vote(tmp_path):
    def term_after(result: str) -> int:
        lines = [election("00:01", A, 4)[0], f"2024-03-02T10:00:01.110Z [INFO]  raft: pre-vote {result}: term=4"]
        return replayed(tmp_path, *lines).cluster.world.servers[A].current_term

    assert term_after("campaign failed, waiting for election timeout") == 3
    assert term_after("successful, starting election") == 4


def test_servers_that_listen_everywhere_are_told_apart_by_their_logs(tmp_path):
    """Containers often call themselves [::]:8201."""
    for name, term in (("vault-0", 9), ("vault-1", 7)):
        (tmp_path / f"{name}.log").write_text("\n".join(election("00:01", "[::]:8201", term)))
    run = replay(tmp_path / "vault-0.log", tmp_path / "vault-1.log")
    assert not run.violations
    assert len(run.cluster.servers) == 2


def test_terms_may_begin_again(tmp_path):
    """`consul agent -dev` saves no data."""
    run = replayed(tmp_path, *election("00:01", A, 5), *election("09:01", A, 2))
    assert not run.violations
    assert leaders(run) == [(2, A)]
    assert leaders(run.others[0]) == [(5, A)]


def test_a_server_that_never_wins(tmp_path):
    lines = [election(f"00:{10 * term}", A, term)[0] for term in range(1, 6)]
    much_later = election("50:00", A, 99)[0]
    run = replayed(tmp_path, *lines, much_later)
    assert run.verdict == "trouble"
    assert f"{A} logged attempts to get elected from 10:00:10 to 10:50:00 (lines 1 to 6)." in words(run)


REFUSED = f"dial tcp {B}: connect: connection refused"


@pytest.mark.parametrize(
    ("line", "kind", "clue"),
    [
        (
            f'failed to make requestVote RPC: target="{{Voter 5f1c {B}}}" error="dial tcp {A}: refused" term=3',
            SymptomKind.UNREACHED,
            Clue(B),
        ),
        (f"Failed to make RequestVote RPC to {{Voter {B} {B}}}: {REFUSED}", SymptomKind.UNREACHED, Clue(B)),
        (f"failed to heartbeat to: peer={B} backoff time=10ms error=EOF", SymptomKind.UNREACHED, Clue(B)),
        (
            f'failed to heartbeat to: peer={B} error="read tcp 10.9.0.1:51234->{B}: i/o timeout"',
            SymptomKind.UNREACHED,
            Clue(B),
        ),
        (f"Failed to AppendEntries to {B}: {REFUSED}", SymptomKind.UNREACHED, Clue(B)),
        (f"Failed to contact {B} in 501.2ms", SymptomKind.UNREACHED, Clue(B)),
        (f"pipelining replication to peer {{Voter 5f1c {B}}}", SymptomKind.FOLLOWED, Clue(B)),
        (f'Heartbeat timeout from "{B}" reached, starting election', SymptomKind.LEADERLESS, Clue(detail=B)),
        ("failed to contact quorum of nodes, stepping down", SymptomKind.CUT_OFF, Clue()),
        ("not part of stable configuration, aborting election", SymptomKind.NOT_A_MEMBER, Clue()),
        ("EnableSingleNode disabled, and no known peers. Aborting election.", SymptomKind.NOT_A_MEMBER, Clue()),
    ],
)
def test_symptoms(line, kind, clue):
    [observation] = read((0, f"2024-03-02T10:00:00.102Z [WARN]  raft: {line}"))
    assert observation.symptoms[kind] == clue


def at(clock: str, message: str, level: str = "INFO") -> str:
    return f"2024-03-02T10:{clock}.500Z [{level}] agent.server.raft: {message}"


def failure(clock: str, server: str = B, request: str = "appendEntries to: peer") -> str:
    return at(clock, f'failed to {request}="{{Voter id-{server[7]} {server}}}" error="no route to host"', "ERROR")


def reached(clock: str) -> str:
    return at(clock, f'pipelining replication: peer="{{Voter id-{B[7]} {B}}}"')


def test_a_single_failed_request_is_reported_with_its_error(tmp_path):
    run = replayed(tmp_path, failure("00:05"))
    assert run.verdict == "trouble"
    assert f'{B}}}" error="no route to host"' in marked(run)
    assert "etcd" not in str(run)


def test_failed_requests_are_over_when_the_leader_replicates_again(tmp_path):
    run = replayed(tmp_path, *election("00:01", A, 4), failure("00:05"), reached("00:15"))
    assert run.verdict != "trouble"
    assert not marked(run)


def start(clock: str, *voters: str) -> str:
    servers = " ".join(f"{{Suffrage:Voter ID:id-{voter[7]} Address:{voter}}}" for voter in voters)
    return at(clock, f'initial configuration: index=7 servers="[{servers}]"')


def test_a_voter_at_a_loopback_address_needs_a_log_like_any_other(tmp_path):
    run = replayed(tmp_path, start("00:00", "localhost:8201", A), *election("00:01", A, 4))
    assert run.verdict == "unknown"
    assert "no log was recognized for localhost:8201" in words(run)


def test_failed_requests_for_votes_are_quoted_with_all_their_targets(tmp_path):
    others = [f"10.9.0.{number}:8300" for number in (3, 4, 5)]
    requests = [failure("00:02", server, "make requestVote RPC: target") for server in others]
    run = replayed(tmp_path, start("00:00", A, B, *others), election("00:01", A, 4)[0], *requests)
    assert run.verdict == "trouble"
    assert all(server in marked(run) for server in others)
    assert "no majority" not in words(run)


def test_a_dead_server_is_still_reported_after_autopilot_has_removed_it(tmp_path):
    removal = at("01:00", f"removed peer, stopping replication: peer=id-{B[7]} last-index=9")
    lines = [*election("00:01", A, 4), failure("00:05"), removal]
    run = replayed(tmp_path, *lines)
    assert run.verdict == "trouble"
    assert "removed peer, stopping replication" in marked(run)
    assert replayed(tmp_path, *lines, reached("02:00")).verdict != "trouble"
    assert "line 8, 10:03:00" in marked(replayed(tmp_path, *lines, reached("02:00"), failure("03:00")))


def test_an_earlier_crash_does_not_hide_that_a_server_is_dead_again(tmp_path):
    follows = f'entering follower state: follower="Node at {B} [Follower]"'
    lives = [line for clock in ("00:00", "01:00") for line in (start(clock, A, B), at(clock, follows))]
    (tmp_path / "b.log").write_text("\n".join(lives))
    replayed(tmp_path, *election("00:01", A, 4), reached("00:02"), reached("01:02"), failure("05:00"))
    run = replay(tmp_path)
    assert run.verdict == "trouble"
    assert "failed to appendEntries" in marked(run)


def test_a_leader_that_panics_is_quoted(tmp_path):
    run = replayed(tmp_path, *election("00:01", A, 4), "panic: failed to save current term: no space left on device")
    assert run.verdict == "unknown"
    assert "panic: failed to save current term: no space left on device" in marked(run)
    assert "etcdctl" not in str(run)


@pytest.mark.parametrize(
    "warning",
    [
        "agent.joiner: join failed: agent_mode=server",
        f'raft: appendEntries rejected, sending older logs: peer="{{Voter 5f1c {B}}}" next=9',
        f"raft: rejecting vote request since we have a leader: from={B} leader={A}",
        'worker: failed to dequeue evaluation: worker_id=7 error="rpc error: EOF"',
        "nomad: memberlist: Refuting a suspect message (from: srv2.global)",
        'raft: failed to commit logs: error="disk quota exceeded"',
    ],
)
def test_a_warning_that_no_other_line_explains_prevents_an_all_clear(warning, tmp_path):
    healthy = [start("00:00", A), *election("00:01", A, 4)]
    assert replayed(tmp_path, *healthy).verdict == "clear"
    run = replayed(tmp_path, *healthy, f"2024-03-02T10:30:00.100Z [WARN]  {warning}")
    assert run.verdict == "unknown"
    assert warning in marked(run)


def test_a_leader_that_restarts_reports_no_loss():
    follows = at("01:00", f'entering follower state: follower="Node at {A} [Follower]"')
    *_, last = read((0, election("00:01", A, 4)[-1]), (60_000, start("01:00", A, B)), (60_001, follows))
    assert SymptomKind.LEADERLESS not in last.symptoms


def test_a_request_to_its_own_address_is_not_taken_for_a_servers_own_line():
    """People paste the lines of several servers into one file."""
    own, pasted = read((0, election("00:01", A, 4)[0]), (1, failure("00:01", A)))
    assert own.certain_writer == A
    assert not pasted.has_known_writer
