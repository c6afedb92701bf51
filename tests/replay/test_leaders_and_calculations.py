"""The sentences with which a report begins: who led when, and what pairs of lines show."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from raft_lab import replay

pytestmark = pytest.mark.slow

A, B, C = "aaaa1111", "bbbb2222", "cccc3333"
ONE, TWO = "10.9.0.1:8300", "10.9.0.2:8300"


def report(folder: Path, *lines: str) -> str:
    """Return the report about these lines, without its line breaks."""
    path = folder / "node.log"
    path.write_text("\n".join(lines), encoding="utf-8")
    return " ".join(str(replay(path)).split())


def etcd(clock: str, message: str) -> str:
    return json.dumps({"level": "info", "ts": f"2025-03-04T10:{clock}Z", "msg": message})


def consul(clock: str, message: str) -> str:
    return f"2025-03-04T10:{clock}.500Z [INFO]  agent.server.raft: {message}"


def campaigns(clock: str, server: str, term: int) -> str:
    return consul(clock, f'entering candidate state: node="Node at {server} [Candidate]" term={term}')


def leads(clock: str, server: str) -> str:
    return consul(clock, f'entering leader state: leader="Node at {server} [Leader]"')


def refuses(clock: str, leader: str) -> str:
    return consul(clock, f"rejecting vote request since we have a leader: from=10.9.0.3:8300 leader={leader}")


# --- Who led ---


@pytest.mark.parametrize(
    "message",
    [
        f"Rejecting vote from 10.9.0.3:8300 since we have a leader: {TWO}",
        f"Rejecting vote request from 10.9.0.3:8300 since we have a leader: {TWO}",
        f"rejecting pre-vote request since we have a leader: from=10.9.0.3:8300 leader={TWO} leader-id=b",
        f"heartbeat timeout reached, starting election: last-leader-addr={TWO} last-leader-id=b",
    ],
)
def test_a_leader_that_is_named_in_passing_is_listed(message, tmp_path):
    said = report(tmp_path, consul("00:01", message), campaigns("30:00", ONE, 4))
    assert said.startswith(f"Unknown term: {TWO} led at some point (line 1, Mar 04 10:00:01).")


def test_a_leader_that_is_named_for_a_long_time_has_its_first_and_last_line(tmp_path):
    said = report(tmp_path, refuses("00:01", TWO), refuses("10:00", TWO), refuses("20:00", TWO), leads("30:00", ONE))
    assert f"{TWO} led at some point (line 1, Mar 04 10:00:01; also named in line 3, Mar 04 10:20:00)." in said


def test_leaders_with_and_without_a_term_are_in_order(tmp_path):
    lines = [campaigns("00:01", ONE, 4), leads("00:01", ONE), refuses("05:00", ONE), refuses("10:00", TWO)]
    assert report(tmp_path, *lines, campaigns("20:00", ONE, 6), leads("20:00", ONE)).startswith(
        f"Term 4: {ONE} led (line 2, Mar 04 10:00:01). "
        f"Unknown term: {TWO} led at some point (line 4, Mar 04 10:10:00). "
        f"Term 6: {ONE} led (line 6, Mar 04 10:20:00)."
    )


@pytest.mark.parametrize(("clock", "leaders"), [("10:01", 2), ("20:00", 3)])
def test_the_previous_leader_is_listed_again_only_if_it_is_named_much_later(clock, leaders, tmp_path):
    assert report(tmp_path, leads("00:01", ONE), leads("10:00", TWO), refuses(clock, ONE)).count(" led ") == leaders


def test_consuls_news_of_a_leader_counts_unless_it_repeats_a_victory(tmp_path):
    news = "2025-03-04T10:{}.600Z [INFO]  agent.server: New leader elected: payload={}"
    said = report(tmp_path, leads("00:01", ONE), news.format("00:01", "db1"), news.format("09:00", "db2"))
    assert "db1 led" not in said
    assert "db2 led at some point (line 3, Mar 04 10:09:00)." in said


def test_a_long_list_of_leaders_keeps_both_ends(tmp_path):
    said = report(tmp_path, *(etcd(f"{term}:00.100", f"{A} became leader at term {term}") for term in range(10, 40)))
    assert f"Term 14: {A} led (line 5, Mar 04 10:14:00). … 20 more … Term 35: {A} led" in said


def test_a_guessed_address_is_not_printed(tmp_path):
    """The writer may be TWO, whom it meets first. But the line in which it meets itself may be missing."""
    servers = f"[{{Suffrage:Voter ID:a Address:{ONE}}} {{Suffrage:Voter ID:b Address:{TWO}}}]"
    lines = [
        consul("00:01", f'initial configuration: index=1 servers="{servers}"'),
        consul("00:02", "serf: EventMemberJoin: db2 10.9.0.2"),
        consul("00:03", "entering leader state: leader={}"),
    ]
    assert "a server in node.log led" in report(tmp_path, *lines)
    assert f"(has lines of {TWO})" in report(
        tmp_path, *lines, consul("00:03", "added peer, starting replication: peer=a")
    )


def test_a_leaders_lines_that_are_pasted_after_a_followers_do_not_make_it_lead(tmp_path):
    follows = consul("00:01", f'entering follower state: follower="Node at {ONE} [Follower]" leader=')
    assert f"{ONE} led" not in report(tmp_path, follows, consul("00:02", "added peer, starting replication: peer=a"))


# --- From the loss of a leader to the next one ---

LOSES, FINDS = f"raft.node: {A} lost leader {B} at term 7", f"raft.node: {A} elected leader {C} at term 8"


@pytest.mark.parametrize(("lost", "found", "wait"), [("01.100", "04.400", "3.3 s"), ("01", "04", "about 3 s")])
def test_a_wait_is_as_precise_as_the_times(lost, found, wait, tmp_path):
    said = report(tmp_path, etcd(f"00:{lost}", LOSES), etcd(f"00:{found}", FINDS))
    assert (
        f"{A} logged at 10:00:01 that it had lost its leader, and {wait} later that it had one (lines 1 and 2)" in said
    )


@pytest.mark.parametrize(
    "later_lines",
    [
        [etcd("00:04.400", f"{C} became leader at term 8")],
        [etcd("30:00.100", FINDS)],
        [etcd("00:01.105", FINDS)],
        [
            etcd("00:03.100", f"newRaft {A} [peers: [], term: 7, commit: 9, applied: 0, lastindex: 9, lastterm: 7]"),
            etcd("00:04.400", FINDS),
        ],
    ],
    ids=["another clock", "missing lines", "an instant election", "a restart"],
)
def test_a_wait_that_would_mislead_is_left_out(later_lines, tmp_path):
    assert "that it had one" not in report(tmp_path, etcd("00:01.100", LOSES), *later_lines)


# --- Requests for votes, and terms ---


def pre_votes(*clocks: str) -> list[str]:
    requests = [f"{A} [logterm: 7, index: 9] sent MsgPreVote request to {voter} at term 7" for voter in (B, C)]
    return [etcd(clock, message) for clock in clocks for message in (f"{A} became pre-candidate at term 7", *requests)]


def test_pre_votes_are_not_called_votes(tmp_path):
    said = report(tmp_path, *pre_votes("00:01.100", "00:03.100"))
    assert f"{A} logged attempts to get elected from 10:00:01 to 10:00:03 (lines 1 to 4)." in said
    assert f"sent MsgPreVote request to {B} at term 7 (4 such lines, variously with {B} and {C};" in said


def test_an_ordinary_election_is_no_part_of_later_attempts(tmp_path):
    said = report(
        tmp_path,
        *pre_votes("00:01.100"),
        etcd("00:02.100", f"raft.node: {A} elected leader {C} at term 7"),
        *pre_votes("09:00.100", "09:00.900"),
    )
    assert said.count("logged attempts") == 1
    assert "at 10:09:00 (lines 5 to 8)." in said


@pytest.mark.parametrize(("minute", "is_told"), [("00", False), ("30", True)])
def test_attempts_during_a_shutdown_are_left_out(minute, is_told, tmp_path):
    stops = etcd("00:00.100", "received signal; shutting down")
    said = report(tmp_path, stops, *pre_votes(f"{minute}:01.100", f"{minute}:03.100", f"{minute}:05.100"))
    assert ("logged attempts" in said) == is_told


def test_terms_show_more_than_a_count_of_lines(tmp_path):
    said = report(tmp_path, campaigns("00:01", ONE, 15), campaigns("00:03", ONE, 16), campaigns("59:00", ONE, 1900))
    assert f"The term in the lines of {ONE} rose from 15 to 1,900 (lines 1 and 3)." in said


def test_the_terms_of_two_servers_are_not_compared(tmp_path):
    assert " rose " not in report(tmp_path, campaigns("00:01", ONE, 15), campaigns("00:03", TWO, 1900))
