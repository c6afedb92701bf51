"""Leaders whose lines show the same time are listed in the order of those lines."""

from itertools import permutations

import pytest

from raft_lab import replay


@pytest.mark.parametrize(("old", "new"), list(permutations(["192.0.2.1:8300", "192.0.2.2:8300"])))
def test_the_order_of_leaders_does_not_depend_on_their_names(tmp_path, old, new):
    messages = [
        f'Heartbeat timeout from "{old}" reached, starting election',
        "Node at 192.0.2.3:8300 [Candidate] entering Candidate state in term 7",
        f'Node at 192.0.2.3:8300 [Follower] entering Follower state (Leader: "{new}")',
    ]
    log = tmp_path / "server.log"
    log.write_text("".join(f"2026/02/01 09:00:05 [INFO] raft: {message}\n" for message in messages), encoding="utf-8")

    report = str(replay(log))

    assert report.index(f"{old} led") < report.index(f"{new} led")
