"""The clock of a live cluster, which turns real time into the cluster's time."""

import time
from collections.abc import Callable

from raft_lab.kv.clients.clients import Clients
from raft_lab.sim import Cluster

MOST_AT_ONCE_US = 50_000  # the longest step. If the thread has to wait longer, time slows down instead of jumping.
BUDGET_SECONDS = 0.008  # how long the engine works before it lets other tasks run
EXACT_US = 1_000  # before a new request starts, the cluster's time is moved forward if it lags by at least this much
IDLE_SECONDS = 0.25  # how long to sleep while time is stopped or nothing is due


class Clock:
    """Runs a cluster and its clients in real time."""

    def __init__(self, cluster: Cluster, clients: Clients) -> None:
        self.cluster = cluster
        self.clients = clients
        self.speed = 1.0  # seconds of the cluster's time per second of real time
        self.paused = False
        self._clock = float(cluster.schedule.now_us)
        self._real = time.monotonic()  # of the last call of `advance`

    def advance(self, newcomers: Callable[[], None] | None) -> float:
        """Perform everything that is due by now. Return how many seconds to sleep; 0 means that more is due already.

        `newcomers` starts the programs that were submitted since the last call.
        """
        real = time.monotonic()
        until = real + BUDGET_SECONDS
        if not self.paused:
            self._clock += min((real - self._real) * 1e6 * self.speed, MOST_AT_ONCE_US * max(1.0, self.speed))
        self._real = real
        self._clock = max(self._clock, self.cluster.schedule.now_us)
        self.clients.catch_up()
        more, due = self._let_happen(until)
        if newcomers is not None:
            ahead_us = int(self._clock) - self.cluster.schedule.now_us
            if not more and not self.paused and ahead_us >= EXACT_US:
                self.cluster.wait(ahead_us / 1000)
            newcomers()
            more, due = self._let_happen(max(until, time.monotonic() + BUDGET_SECONDS / 2))
        if more:
            self._clock = min(self._clock, self.cluster.schedule.now_us + MOST_AT_ONCE_US * max(1.0, self.speed))
            return 0
        if self.paused or due is None:
            return IDLE_SECONDS
        return min(max((due - self._clock) / 1e6 / self.speed, 0.0005), MOST_AT_ONCE_US / 2e6)

    def _let_happen(self, until: float) -> tuple[bool, int | None]:
        """Perform what is due, until `until`. Return whether more is due, and otherwise when the next thing is."""
        cluster = self.cluster
        while True:
            now_us = cluster.schedule.now_us
            turn, due = self.clients.next(), cluster.schedule.next(cluster.world)
            if turn is not None and (due is None or turn[0] <= max(due[0], now_us)):
                due = turn
            if due is None or due[0] > (now_us if self.paused else self._clock) or (self.paused and due is not turn):
                return False, due[0] if due else None
            cluster._do(due[1], timed=True, now_us=max(due[0], now_us))
            if time.monotonic() > until:
                return True, None
