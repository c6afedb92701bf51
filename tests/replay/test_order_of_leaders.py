"""Leaders whose lines show the same time are listed in the order of those lines."""

from itertools import permutations

import pytest

from raft_lab import replay


def report_of(tmp_path, messages):
    log = tmp_path / "server.log"
    log.write_text("".join(f"2026/02/01 09:00:05 [INFO] raft: {message}\n" for message in messages), encoding="utf-8")
    return str(replay(log))


@pytest.mark.parametrize(("old", "new"), list(permutations(["192.0.2.1:8300", "192.0.2.2:8300"])))
def test_the_order_of_leaders_does_not_depend_on_their_names(tmp_path, old, new):
    messages = [
        f'Heartbeat timeout from "{old}" reached, starting election',
        "Node at 192.0.2.3:8300 [Candidate] entering Candidate state in term 7",
        f'Node at 192.0.2.3:8300 [Follower] entering Follower state (Leader: "{new}")',
    ]
    report = report_of(tmp_path, messages)

    assert report.index(f"{old} led") < report.index(f"{new} led")


def test_a_leader_without_a_term_is_listed_before_its_successor(tmp_path):
    messages = [
        'Heartbeat timeout from "192.0.2.1:8300" reached, starting election',
        "Node at 192.0.2.3:8300 [Candidate] entering Candidate state in term 7",
        "Node at 192.0.2.3:8300 [Leader] entering Leader state",
    ]
    report = report_of(tmp_path, messages)

    assert report.index("192.0.2.1:8300 led") < report.index("Term 7: 192.0.2.3:8300 led")
