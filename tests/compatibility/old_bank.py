"""A bank with dataclass commands. With commit e51caf33, `python old_bank.py` wrote old_bank.json and old_bank.txt."""

from dataclasses import dataclass
from enum import IntEnum
from pathlib import Path
from typing import NamedTuple

from raft_lab import Cluster, Server, TimeoutNow


class Speed(IntEnum):
    FAST = 1


class Owner(NamedTuple):
    name: str
    cards: tuple[int, ...]


@dataclass(frozen=True)
class Entry:
    """One of our classes has this name, too."""

    balance: float


@dataclass(frozen=True)
class Deposit:
    amount: int
    owner: Owner | None
    tags: frozenset[str]
    speed: Speed
    notes: object


class Hello(TimeoutNow):
    rank: int


class Bank(Server):
    commands = (Deposit,)
    first_data = 0

    def apply(self, data, op):
        return data + op.amount, Entry(data + op.amount)

    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.send(Hello(self.id, m.src, self.current_term, 3))

    def on_hello(self, m):
        pass


def run() -> Cluster:
    cluster = Cluster(2, server=Bank)
    cluster.elect("S1")
    cluster.run_until(cluster.propose(Deposit(5.5, Owner("Ada", (1, 2)), frozenset({"cash"}), Speed.FAST, (1, (2,)))))
    return cluster


if __name__ == "__main__":
    run().save("old_bank.json")
    Path("old_bank.txt").write_text(run().share() + "\n", encoding="utf-8")
