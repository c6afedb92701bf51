"""The lab's button Propose works for a program whose commands are dataclasses."""

from dataclasses import dataclass

import pytest

from raft_lab import ActionRefused, Cluster, Server
from raft_lab.view.lab.encoding import frames
from raft_lab.view.lab.requests import action
from raft_lab.view.lab.typed_commands import ONLY_EXAMPLES


@dataclass(frozen=True)
class Deposit:
    amount: int


class Bank(Server):
    commands = (Deposit,)
    first_data = 0

    def apply(self, data, op):
        return data + op.amount, "ok"


class WithExamples(Bank):
    example_commands = (Deposit(5), Deposit(7))


def test_the_command_that_the_lab_offers_can_be_proposed():
    cluster = Cluster(3, server=WithExamples)
    cluster.elect("S1")
    frame = frames.frame(cluster.now)
    assert frame["servers"]["S1"]["can"]["propose"] == ""
    assert action(cluster.now, "propose", ["S1", frame["command"]]).op == Deposit(5)

    with pytest.raises(ActionRefused, match=ONLY_EXAMPLES):
        action(cluster.now, "propose", ["S1", "Deposit(amount=6)"])
    cluster.crash("S1")
    assert "S1" in frames.frame(cluster.now)["servers"]["S1"]["can"]["propose"]


def test_without_examples_the_lab_blames_no_command_that_nobody_typed():
    frame = frames.frame(Cluster(3, server=Bank).now)
    assert frame["servers"]["S1"]["can"]["propose"] == ONLY_EXAMPLES
