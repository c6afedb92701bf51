"""Runs and histories of any size that would make a plain search try too many orders."""

import random
from collections.abc import Sequence
from typing import Any

from raft_lab import Cluster, History, Operation, Server


class Diary(Server):
    """Keeps all commands in a list that grows."""

    def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
        data.setdefault("lines", []).append(op)
        return data, None


def after_cut_off_writes(writes: Sequence[str], server: type[Server] = Server, *, stale_read: bool = False) -> Cluster:
    """Return a run in which a cut-off leader takes these writes. Another write is committed, but never answered."""
    cluster = Cluster(5, seed=0, server=server)
    cluster.run_until(leader=True)
    cluster.run_until(cluster.propose("buy 13 Ada" if cluster.world.is_shop else "set x old"))
    old_leader = cluster.leader
    cluster.partition([old_leader])
    for write in writes:
        cluster.propose(write, server=old_leader)
    cluster.run(700)
    cluster.propose("buy 14 Ben" if cluster.world.is_shop else "set x new")
    cluster.crash(cluster.leader)
    cluster.run(900)
    cluster.run_until(cluster.read())
    if stale_read:
        cluster.read(old_leader, how="local")
    return cluster


def counter_with_timeouts(count: int, amounts: Sequence[int] = (1,), error: int = 0) -> History:
    """Return the history of a counter in which 2 % of the operations time out. The last read is off by `error`."""
    rng, total, operations = random.Random(1), 0, []
    timeouts = set(rng.sample(range(count), count // 50))
    for number in range(count):
        client, called, returned = f"c{number}", 2 * number - rng.randint(0, 4), 2 * number + rng.randint(1, 4)
        if number in timeouts or rng.random() < 0.5:
            amount = rng.choice(amounts)
            total += amount if number not in timeouts or rng.random() < 0.5 else 0
            operations.append(Operation(client, "add", "x", amount, called, None if number in timeouts else returned))
        else:
            operations.append(Operation(client, "read", "x", None, called, returned, total))
    return History([*operations, Operation("last", "read", "x", None, 2 * count + 9, 2 * count + 10, total + error)])


def register_with_repeated_values(count: int, last_read: int) -> History:
    """Return the history of a register with the values 0 to 4, and 2 % timeouts. No write of 0 ever times out."""
    rng, value, operations = random.Random(1), None, []
    timeouts = set(rng.sample(range(count), count // 50))
    for number in range(count):
        client, called, returned = f"c{number}", 2 * number - rng.randint(0, 4), 2 * number + rng.randint(1, 4)
        if number in timeouts:
            operations.append(Operation(client, "write", "x", rng.randint(1, 4), called))
            value = operations[-1].argument if rng.random() < 0.5 else value
        elif rng.random() < 0.5:
            value = rng.randrange(5)
            operations.append(Operation(client, "write", "x", value, called, returned))
        else:
            operations.append(Operation(client, "read", "x", None, called, returned, value))
    end = 2 * count + 9
    last = (
        Operation("last", "write", "x", 1, end, end + 1),
        Operation("last", "read", "x", None, end + 2, end + 3, last_read),
    )
    return History([*operations, *last])
