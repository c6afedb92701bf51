"""Other programs with etcd's library are judged by the table of pairs. The report infers no state of their cluster."""

import pytest

from raft_lab import replay


def campaigns(second: int, member: int, term: int) -> list[tuple[int, str]]:
    return [(second, f"{member} became candidate at term {term}")]


def elects(second: int, leader: int, term: int) -> list[tuple[int, str]]:
    lines = campaigns(second, leader, term)
    for member in (1, 2, 3):
        role = "leader" if member == leader else "follower"
        lines.append((second, f"{member} became {role} at term {term}"))
        lines.append((second, f"raft.node: {member} elected leader {leader} at term {term}"))
    return lines


HASTY = [line for term in range(2, 30) for line in campaigns(1, 1, term)]


@pytest.mark.parametrize(
    ("lines", "verdict"),
    [
        (elects(1, 1, term=2) + elects(8, 2, term=3), "clear"),
        (elects(1, 1, term=2) + campaigns(8, 2, term=3), "unknown"),
        (campaigns(1, 1, term=2) + elects(8, 1, term=3), "unknown"),
        (HASTY + elects(2, 1, term=30), "trouble"),
    ],
    ids=["quick elections", "open candidacy", "long candidacy", "many candidacies"],
)
def test_an_all_clear_needs_a_leader_soon_after_each_candidacy(lines, verdict, tmp_path):
    log = tmp_path / "all.log"
    log.write_text("".join(f"raft2026/02/01 09:00:{second:02} INFO: {text}\n" for second, text in lines))
    run = replay(log)
    assert run.verdict == verdict
    assert "No leader is known" not in str(run)
