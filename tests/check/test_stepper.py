"""A shorter run sends other messages than the original one. The stepper picks those that play the same part."""

import pytest

from raft_lab import Cluster
from raft_lab.check.fuzz.stepper import Stepper
from raft_lab.sim.actions import Deliver

pytestmark = pytest.mark.slow


def leader_with(*commands):
    """S1 leads. S2 has received neither its no-op nor these commands."""
    cluster = Cluster(3)
    cluster.timeout("S1")
    cluster.deliver("S1", "S2")
    cluster.deliver("S2", "S1")
    for command in commands:
        cluster.propose(command, "S1")
    return cluster


def last_message_to_s2(cluster):
    return [message for message in cluster.messages if message.dst == "S2"][-1]


def test_without_one_command_the_message_with_the_other_one_is_delivered():
    planned = Deliver(last_message_to_s2(leader_with("set z 2", "set x 7")))
    shorter = leader_with("set x 7")
    assert Stepper(shorter.world).adapt(planned) == Deliver(last_message_to_s2(shorter))
