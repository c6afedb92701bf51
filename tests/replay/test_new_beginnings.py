"""A cluster of etcd that is created again or restored breaks no rule. A member that forgets a saved term does."""

from pathlib import Path

import pytest

from raft_lab import replay

pytestmark = pytest.mark.slow

A, B = "a1a1a1a1a1a1a1a1", "b2b2b2b2b2b2b2b2"
RECORDINGS = Path(__file__).with_name("etcd_clusters")


def raft(second: int, *messages: str) -> list[str]:
    """Return lines of etcd 3.4's Raft library, which have whole seconds only."""
    return [f"raft2026/02/01 09:00:{second:02} INFO: {message}" for message in messages]


def starts(member: str, term: int, index: int, peers: str = "") -> list[str]:
    state = f"term: {term}, commit: {index}, applied: 0, lastindex: {index}, lastterm: {term}"
    return [f"{member} became follower at term {term}", f"newRaft {member} [peers: [{peers}], {state}]"]


def founds(member: str) -> list[str]:
    return [*starts(member, term=0, index=0), f"{member} became follower at term 1"]


def is_restored(member: str) -> list[str]:
    return starts(member, term=1, index=2, peers=f"{A},{B}")


def wins(member: str, voter: str) -> list[str]:
    return [
        f"{member} is starting a new election at term 1",
        f"{member} became candidate at term 2",
        f"{member} received MsgVoteResp from {voter} at term 2",
        f"{member} became leader at term 2",
    ]


def test_a_new_cluster_may_elect_its_leader_within_the_second_of_its_start(report):
    text = report(*raft(1, *founds(A), *wins(A, B)), *raft(30, *founds(A), *wins(A, B)))
    assert "✗" not in text
    assert "another run" in text


@pytest.mark.parametrize("begins", [founds, is_restored])
def test_a_members_log_may_show_only_the_new_cluster(report, tmp_path, begins):
    (tmp_path / "b.log").write_text("\n".join(raft(29, *begins(B)) + raft(32, *wins(B, A))), encoding="utf-8")
    text = report(*raft(1, *founds(A)), *raft(3, *wins(A, B)), *raft(30, *begins(A)))
    assert "✗" not in text
    assert "clock" not in text


@pytest.mark.parametrize("is_reversed", [False, True])
@pytest.mark.parametrize("stops_first", [False, True])
def test_only_a_shutdown_before_the_start_shows_that_a_term_was_saved(report, stops_first, is_reversed):
    stop = ["2026-02-01 09:00:30.500000 N | pkg/osutil: received terminated signal, shutting down..."]
    start = raft(30, *starts(A, term=2, index=9))
    lines = raft(1, *founds(A)) + raft(3, *wins(A, B)) + raft(5, f"{A} became follower at term 3")
    lines += stop + start if stops_first else start + stop
    if is_reversed:
        lines.reverse()
    assert ("✗ Terms Only Grow" in report(*lines)) is stops_first


def test_a_wiped_majority_is_no_new_cluster_if_the_old_leader_follows_it():
    run = replay(RECORDINGS / "majority-wiped.3.5-json.log.gz")
    assert {"Terms Only Grow", "Election Safety"} <= {problem.invariant for problem in run.violations}
    assert str(run).index("Term 2: etcd-0 led") < str(run).index("Term 2: etcd-1 led")


def test_it_is_a_question_if_one_log_lacks_the_restore(report, tmp_path):
    restored = raft(1, *founds(B)) + raft(30, *is_restored(B)) + raft(32, *wins(B, A))
    (tmp_path / "b.log").write_text("\n".join(restored), encoding="utf-8")
    restart = raft(50, *starts(A, term=2, index=9)) + raft(51, f"raft.node: {A} elected leader {B} at term 2")
    text = report(*raft(1, *founds(A)), *raft(3, *wins(A, B)), *restart)
    assert "✗" not in text
    assert "which was not restored in between?" in text
