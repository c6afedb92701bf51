"""Classes of servers that no lesson uses, but that saved runs and links name.

`sim/saved/class_table.py` finds them by their names. An old run must end as it did, so keep their behaviour.
"""

from dataclasses import replace
from typing import ClassVar

from raft_lab import PaxosShop, Server, Shop
from raft_lab.base.values import FrozenMap
from raft_lab.course.staging.alarms import judged_by_customers
from raft_lab.sim.switches.lesson_04 import SwitchesAtOnce

AttackedShop = judged_by_customers(Shop, saved_as="AttackedShop")
AttackedPaxosShop = judged_by_customers(PaxosShop, saved_as="AttackedPaxosShop")


class ForgetsSessions(Server):
    """Leaves the clients' sessions out of its snapshots."""

    def on_compact(self) -> None:
        super().on_compact()
        snapshot = self.log.snapshot
        without_sessions = replace(snapshot.machine, sessions=FrozenMap())
        self.log = self.log.compact(replace(snapshot, machine=without_sessions))


class ShopOnCall(Shop):
    """Has already lost a disk, so the alarm waits until a leader lacks a committed order."""

    promises: ClassVar[frozenset[str]] = frozenset({"Leader Completeness"})


class HastyShop(SwitchesAtOnce, Shop):
    """Replaces the list of voters in one step.

    It is not Raft, so it makes only the shop's promises. The alarm then waits until a customer is harmed.
    """

    promises: ClassVar[frozenset[str]] = frozenset()
