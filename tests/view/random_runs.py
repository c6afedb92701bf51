"""Seeded random runs with clients and faults, for tests that compare what the lab shows with what happened.

`random_runs()` yields clusters of every kind, with every rule switched in some. `cluster.now.path()` has the steps.
"""

import contextlib
import random
from collections.abc import Iterator

from raft_lab import Cluster, Paxos, PaxosShop, PrimaryAndBackup, Server, Shop, with_quorums
from raft_lab.base.errors import RaftLabError
from raft_lab.raft.rules import RULES, Rule
from raft_lab.sim.copies import Copy

RAFT_KINDS = ("plain", "orders", "shop", "joint")
KINDS = (*RAFT_KINDS, "copies", "backup")
RELATIVES = [  # the kind of commands, the class, and the number of servers
    ("plain", Paxos, 3),
    ("orders", Paxos, 5),
    ("shop", PaxosShop, 3),
    ("shop", PaxosShop, 4),
    ("shop", with_quorums(PaxosShop, elect=2, commit=3), 4),
    ("shop", with_quorums(Shop, elect=4, commit=2), 5),
    ("orders", with_quorums(Server, elect=3, commit=1), 3),
    # These sizes are not safe.
    ("shop", with_quorums(Shop, elect=2, commit=2), 4),
    ("shop", with_quorums(PaxosShop, elect=1, commit=2), 3),
]
CUSTOMERS = ("Ben", "Cleo", "Mia", "Dan", "Eva", "Finn", "Gus", "Hana")
SEATS = (14, 14, 14, 15, 7)


def random_runs(steps: int = 150, first_seed: int = 0) -> Iterator[Cluster]:
    """Yield a run for each rule that is switched, two of each kind with the usual rules, and some that end badly."""
    for seed, rule in enumerate(RULES, first_seed):
        yield random_run(seed, RAFT_KINDS[seed % len(RAFT_KINDS)], steps, rule)
    for seed, kind in enumerate(KINDS * 2, first_seed):
        yield random_run(seed, kind, steps)
    harmful = next(rule for rule in RULES if rule.name == "election restriction")
    for seed, kind in enumerate(("orders", "shop") * 3, first_seed):
        yield random_run(seed, kind, 2 * steps, harmful)
    yield from runs_of_relatives(steps, first_seed)


def runs_of_relatives(steps: int = 150, first_seed: int = 0) -> Iterator[Cluster]:
    """Yield runs of Paxos and of flexible quorums, with many elections."""
    for seed, (kind, server, size) in enumerate(RELATIVES, first_seed):
        cluster = Cluster(size, seed=seed, server=server)
        cluster.timeout("S1")
        cluster.deliver_all()
        moves = _Moves(cluster, kind, random.Random(f"relative {seed}"))
        moves.weights |= {moves.time_out: 6, moves.overthrow: 5}
        yield _played(moves, steps)


def random_run(seed: int, kind: str = "orders", steps: int = 150, rule: Rule | None = None) -> Cluster:
    """Return a cluster after about `steps` random steps. `rule` is turned on if it is optional, and otherwise off."""
    dice = random.Random(f"{kind} {seed}")
    cluster = _start(seed, kind, rule, dice)
    return _played(_Moves(cluster, kind, dice), steps)


def _played(moves: "_Moves", steps: int) -> Cluster:
    cluster = moves.cluster
    end = len(cluster.tape) + steps
    for _ in range(10 * steps):
        if len(cluster.tape) >= end:
            break
        with contextlib.suppress(RaftLabError):  # many moves are impossible at a given moment
            moves.make_one()
    return cluster


def run_for_a_link(seed: int) -> Cluster:
    """Return a short run of any kind. Some have a rule switched, and every third begins in the middle of another."""
    kind = KINDS[seed % len(KINDS)]
    rule = RULES[seed % len(RULES)] if kind in RAFT_KINDS and seed % 2 else None
    cluster = random_run(seed, kind, 60, rule)
    if seed % 3:
        return cluster
    *_, middle = cluster.history[:30]
    later = Cluster.resume(middle.world, middle.schedule)
    for step in cluster.history[30:]:
        if step.timed:
            later.step()
        else:
            later.perform(step.action)
    return later


def _start(seed: int, kind: str, rule: Rule | None, dice: random.Random) -> Cluster:
    if kind == "copies":
        return Cluster(dice.choice((2, 3)), seed=seed, server=Copy)
    if kind == "backup":
        return Cluster(2, seed=seed, server=PrimaryAndBackup)
    server = Shop if kind == "shop" else Server
    cluster = Cluster(3 if kind == "joint" else dice.choice((3, 3, 4, 5)), seed=seed, server=server)
    cluster.timeout("S1")
    cluster.deliver_all()
    if kind == "joint":
        cluster.reconfigure(learners={"S4", "S5"})
        cluster.heartbeat("S1")
        cluster.deliver_all()
    if rule is not None:
        cluster.switch(rule.name, on=rule.optional)
    return cluster


class _Moves:
    """What can happen next in a run."""

    def __init__(self, cluster: Cluster, kind: str, dice: random.Random) -> None:
        self.cluster = cluster
        self.kind = kind
        self.dice = dice
        self.next_seq = 0
        self.weights = {
            self.let_time_pass: 30,
            self.send_command: 12,
            self.read: 3,
            self.time_out: 1,
            self.settle: 4,
            self.overthrow: 2,
            self.partition: 2,
            self.cut: 1,
            cluster.heal: 3,
            self.crash: 1,
            self.restart: 4,
            self.pause_or_wake: 1,
            self.drop_or_duplicate: 2,
            self.compact: 2,
            self.move_house: 6 if kind == "joint" else 0,
        }

    def make_one(self) -> None:
        (move,) = self.dice.choices(list(self.weights), list(self.weights.values()))
        move()

    def any_server(self) -> str:
        return self.dice.choice(self.cluster.servers)

    def likely_leader(self) -> str:
        leaders = [name for name in self.cluster if self.cluster[name].is_leader]
        return self.dice.choice(leaders) if leaders and self.dice.random() < 0.9 else self.any_server()

    def let_time_pass(self) -> None:
        self.cluster.step(self.dice.randint(1, 6))

    def send_command(self) -> None:
        server, customer, seat = self.likely_leader(), self.dice.choice(CUSTOMERS), self.dice.choice(SEATS)
        if self.kind in ("shop", "backup"):
            order = self.dice.choice((f"buy {seat}", f"buy {seat}", f"buy {seat}", "buy any", f"show {seat}"))
            self.cluster.propose(f"{order} {customer}", server)
        elif self.kind != "plain":
            self.cluster.propose(f"set seat{seat} {customer}", server)
        elif self.dice.random() < 0.6:
            self.cluster.propose(f"set x {self.dice.randrange(100)}", server)
        else:
            self.cluster.propose("add y 1", server, client="alice", seq=self.next_seq)
            self.next_seq += self.dice.random() < 0.7  # otherwise, she will send it again

    def read(self) -> None:
        if self.kind in ("shop", "backup"):
            self.cluster.ask(self.dice.choice(CUSTOMERS), seat=self.dice.choice(SEATS), server=self.likely_leader())
        else:
            server = self.dice.choice((self.likely_leader(), self.any_server()))
            self.cluster.read(server, how=self.dice.choice(("read-index", "read-index", "lease", "local")))

    def time_out(self) -> None:
        self.cluster.timeout(self.any_server())

    def settle(self) -> None:
        self.cluster.deliver_all()

    def overthrow(self) -> None:
        """Let a server miss a command, and then campaign. Without some of the rules, this harms a customer."""
        rival = self.any_server()
        self.cluster.partition({rival})
        self.send_command()
        self.cluster.deliver_all()
        self.cluster.heal()
        self.cluster.timeout(rival)
        self.cluster.deliver_all()

    def partition(self) -> None:
        self.cluster.partition({self.likely_leader(), self.any_server()})

    def cut(self) -> None:
        self.cluster.cut(self.any_server(), self.any_server())

    def crash(self) -> None:
        self.cluster.crash(self.any_server())

    def restart(self) -> None:
        if crashed := sorted(self.cluster.world.crashed):
            self.cluster.restart(self.dice.choice(crashed))

    def pause_or_wake(self) -> None:
        if paused := sorted(self.cluster.world.paused):
            self.cluster.wake(paused[0])
        else:
            self.cluster.pause(self.any_server())

    def drop_or_duplicate(self) -> None:
        if self.cluster.messages:
            self.dice.choice((self.cluster.drop, self.cluster.duplicate))(self.dice.choice(self.cluster.messages))

    def compact(self) -> None:
        self.cluster.compact(self.any_server())

    def move_house(self) -> None:
        voters = set(self.dice.sample(self.cluster.servers, 3))
        self.cluster.reconfigure(voters, learners=set(self.cluster.servers) - voters, server=self.likely_leader())
