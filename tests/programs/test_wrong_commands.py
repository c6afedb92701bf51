"""`program` explains what is wrong with its argument."""

import pytest

from raft_lab import RaftLabError, Server, program

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("command", "why"),
    [
        (Server, r"Cluster\(3, server=Server\)"),
        (".", "is a folder"),
        (["no-such-raft", "-v"], "no-such-raft was not found"),
    ],
)
def test_what_cannot_be_started_is_refused(command, why):
    with pytest.raises(RaftLabError, match=why):
        program(command)
