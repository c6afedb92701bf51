"""etcd 3.4 logs whole seconds, so the times do not show the order of an election."""

from itertools import permutations

import pytest

from raft_lab import replay

pytestmark = pytest.mark.slow

OLD, WINNER, VOTER = "933abbb2d27e407e", "64dcbc6263bb73dd", "7e32ef612e608551"
LOGS = (
    [f"etcd-1 | raft2026/12/25 22:22:50 INFO: {OLD} became leader at term 2"],
    [
        f"etcd-0 | raft2026/12/25 22:22:53 INFO: {WINNER} became candidate at term 3",
        f"etcd-0 | raft2026/12/25 22:22:53 INFO: {WINNER} became leader at term 3",
    ],
    [
        f"etcd-2 | raft2026/12/25 22:22:53 INFO: {VOTER} became follower at term 3",
        f"etcd-2 | raft2026/12/25 22:22:53 INFO: raft.node: {VOTER} elected leader {WINNER} at term 3",
    ],
)


@pytest.mark.parametrize("logs", list(permutations(LOGS)))
def test_a_leader_is_elected_only_after_its_voter_has_entered_the_term(logs, tmp_path):
    path = tmp_path / "etcd.log"
    path.write_text("".join(f"{line}\n" for log in logs for line in log), encoding="utf-8")

    worlds = [step.world for step in replay(path).cluster.tape.steps]

    first_as_leader = next(world for world in worlds if world.servers[WINNER].is_leader)
    assert first_as_leader.servers[VOTER].current_term == 3
