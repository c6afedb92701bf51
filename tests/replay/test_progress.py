"""Why nothing happens in a recorded run, and silence that means nothing."""

from __future__ import annotations

import pytest

from raft_lab.raft.log import Command, Entry
from raft_lab.tools.replay.observation import Clue, LoggedEntries, LoggedRole, Observation, ReportedState, Source
from raft_lab.tools.replay.readers.symptom_patterns import PROGRAM_ERROR
from raft_lab.tools.replay.symptoms import SymptomKind
from raft_lab.tools.replay.trouble.progress import pauses

SERVERS = ("S1", "S2", "S3")


def log(*lines: tuple[float, str, dict]) -> list[Observation]:
    """Return lines of a program of one's own: the second, the server, and what the line says."""
    return [
        Observation(
            server, Source("run.log", number), round(second * 1e6), ReportedState(is_from_own_program=True, **reported)
        )
        for number, (second, server, reported) in enumerate(lines, start=1)
    ]


def asks(server: str, term: int) -> dict:
    return {"role": LoggedRole.CANDIDATE, "term": term, "vote": server}


def leads(server: str, term: int, entries: int = 0, commit: int = 0) -> dict:
    return {"role": LoggedRole.LEADER, "term": term, "vote": server, "commit_index": commit, **has(term, entries)}


def follows(leader: str, term: int) -> dict:
    return {"role": LoggedRole.FOLLOWER, "term": term, "vote": leader}


def has(term: int, entries: int) -> dict:
    return {"log": LoggedEntries(1, [Entry(term, Command("x"))] * entries)}


START = [(0, name, {"role": LoggedRole.FOLLOWER, "term": 0}) for name in SERVERS]
ELECTION = [(1, "S1", asks("S1", 1)), (1, "S2", follows("S1", 1)), (1, "S3", follows("S1", 1))]


def test_elections_without_a_winner_are_counted_with_their_votes():
    elections = [(3 * term, name, asks(name, term)) for term in (1, 2, 3) for name in SERVERS]
    [said] = pauses(log(*START, *elections, (10, "S1", leads("S1", 4))))
    assert said == (
        "! No leader is known for 7 s after run.log, line 4: the lines show candidates in 3 terms, and the logged "
        "votes are split each time (1-1-1)."
    )


def test_three_votes_of_five_are_no_split_vote():
    """The other two servers may have given one candidate its majority."""
    elections = [(3 * term, name, {**asks(name, term), "cluster_size": 5}) for term in (1, 2, 3) for name in SERVERS]
    [said] = pauses(log(*elections))
    assert said.endswith("the lines show candidates in 3 terms. Logs of other servers may show one.")


def test_a_deadlock_is_a_question_where_an_election_was_open():
    silent = log(*START, (1, "S1", asks("S1", 1)), (16, "S2", {"term": 0}))
    [said] = pauses(silent)
    assert (
        "S1 was a candidate, and then these logs show no state for 15 s (run.log, line 4): is there a deadlock" in said
    )
    assert not [*pauses(silent[:4])]
    [said] = pauses([*silent[:4], Observation("", Source("run.log", 5), None, test_marker="--- FAIL: TestA (5.1s)")])
    assert "The test failed, and no leader is known after run.log, line 4: is there a deadlock" in said


def test_elections_in_quick_succession_may_be_shorter_than_a_round_trip():
    [said] = pauses(
        log(*START, *((term / 60, SERVERS[term % 3], asks(SERVERS[term % 3], term)) for term in range(1, 60)))
    )
    assert "candidates in 59 terms." in said
    assert said.endswith("Is the election timeout shorter than a round trip?")


@pytest.mark.parametrize(
    "later",
    [
        [(600, "S2", {"term": 1})],
        [(600, "S2", asks("S2", 2)), (600, "S2", leads("S2", 2))],
        [*((second, "S3", asks("S3", second)) for second in range(2, 60)), (59, "S1", leads("S1", 1, 4, 4))],
        [
            (2, "S2", asks("S2", 2)),
            (2, "S3", asks("S3", 2)),
            (2, "S2", follows("S4", 3)),
            (2, "S3", follows("S4", 3)),
            (60, "S3", {"term": 3}),
        ],
    ],
    ids=["idle", "leader fails after a long time", "one server is cut off", "the new leader's log is missing"],
)
def test_silence_with_a_leader_is_no_problem(later):
    assert not [*pauses(log(*START, *ELECTION, (1, "S1", leads("S1", 1, entries=3, commit=3)), *later))]


HAS_LEADER = (*START, *ELECTION, (1, "S1", leads("S1", 1, entries=3, commit=3)))
STOPS = {"is_down": True}


def test_a_candidate_that_outlives_all_other_logs_may_have_no_majority():
    [said] = pauses(log(*HAS_LEADER, *((second, "S3", asks("S3", second)) for second in range(2, 60))))
    assert said == (
        "! From run.log, line 8 to the end, the lines show S3 as a candidate, and no state of S1 and S2. Is a server "
        "down or stuck, or is the network cut?"
    )


def test_a_leader_whose_followers_have_stopped_may_have_no_majority():
    [said] = pauses(log(*HAS_LEADER, (2, "S2", STOPS), (3, "S3", STOPS)))
    assert said == (
        "! The logs of S2 and S3 end with a crash or a stop (last: run.log, line 9). Does a majority still run?"
    )


@pytest.mark.parametrize(
    "later",
    [
        [(2, "S2", STOPS)],
        [(2, "S2", STOPS), (2, "S3", STOPS), (2, "S1", STOPS)],
        [(2, "S2", STOPS), (2, "S3", STOPS), (3, "S3", {"restarts": True})],
        [(2, "S2", STOPS), (2, "S3", {"cluster_size": 5, **STOPS})],
    ],
    ids=["one stops", "the test ends", "one is back", "two of five"],
)
def test_stopped_servers_that_leave_a_majority_are_no_problem(later):
    assert not [*pauses(log(*HAS_LEADER, *later))]


def test_a_missing_log_may_show_the_leader():
    [said] = pauses(log((1, "S2", asks("S2", 1)), (7, "S3", follows("S1", 2))))
    assert said.endswith("No log was recognized for S1. A missing log may show a leader.")


@pytest.mark.parametrize(
    "text",
    [
        "panic: runtime error: index out of range [3] with length 3",
        "fatal error: all goroutines are asleep - deadlock!",
        "WARNING: DATA RACE",
        "thread 'main' panicked at src/main.rs:4:5:",
        "IndexError: list index out of range",
        "AssertionError",
        'Exception in thread "S1" java.lang.NullPointerException: log',
    ],
)
def test_errors_of_the_program_are_named(text):
    found = PROGRAM_ERROR.search(text + "\n")
    error = Observation("", Source("run.log", 9), None, symptoms={SymptomKind.ERROR: Clue(detail=found[1])})
    [said] = pauses([error, *log(*START)])
    assert said.startswith(f"! run.log, line 9: {text}")
    assert said.endswith("After that, we recognize no line about Raft in this file.")


@pytest.mark.parametrize("text", ["Error: 3 retries left", "10:00:01 no panic: all is well", "S1 got an IndexError"])
def test_other_lines_are_no_errors(text):
    assert not PROGRAM_ERROR.search(text)
