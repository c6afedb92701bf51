"""The clock of a live cluster, which turns real time into the cluster's time."""

import time
from collections.abc import Callable

from raft_lab.kv.clients.clients import Clients
from raft_lab.sim import Action, Cluster

MAX_JUMP_US = 50_000  # if the thread has to wait longer than this, the cluster's time slows down instead of jumping
WORK_SECONDS = 0.008  # how long the simulation may work before it lets other tasks run
TOLERATED_LAG_US = 1_000  # if the cluster's time lags this much, it is moved forward before a new request starts
IDLE_SECONDS = 0.25  # how long to sleep while time is stopped or nothing is due
MIN_SLEEP_SECONDS = 0.0005
MAX_SLEEP_SECONDS = MAX_JUMP_US / 1e6 / 2  # so that waking a little late does not slow the cluster's time


class RealTimeClock:
    """Runs a cluster and its clients in real time.

    A cluster's own time moves only when something happens. This clock knows what time it should be, and performs all
    actions that are due by then.

    Attributes:
        speed: seconds of the cluster's time per second of real time.
        paused: whether the cluster's time is stopped.
    """

    def __init__(self, cluster: Cluster, clients: Clients) -> None:
        self.cluster = cluster
        self.clients = clients
        self.speed = 1.0
        self.paused = False
        self._target_us = float(cluster.schedule.now_us)  # what the cluster's time should be by now
        self._last_real_s = time.monotonic()
        self._next_due_us: int | None = None  # when the first action is due that has not been performed yet

    def advance(self, start_new_programs: Callable[[], None] | None) -> float:
        """Perform everything that is due by now. Return how many seconds to sleep; 0 means that more is due already.

        Args:
            start_new_programs: starts the programs that were submitted since the last call. None if there are none.
        """
        real_s = time.monotonic()
        deadline_s = real_s + WORK_SECONDS
        self._move_target(real_s)
        self.clients.catch_up()
        has_caught_up = self._perform_due(deadline_s)

        if start_new_programs is not None:
            if has_caught_up:
                self._skip_idle_time()
            start_new_programs()
            deadline_s = max(deadline_s, time.monotonic() + WORK_SECONDS / 2)  # new programs always get some time
            has_caught_up = self._perform_due(deadline_s)

        if has_caught_up:
            return self._seconds_to_sleep()
        # The machine is too slow. Let the cluster's time slow down, so that the backlog does not grow without end.
        self._target_us = min(self._target_us, self.cluster.schedule.now_us + self._max_jump_us())
        return 0

    def _skip_idle_time(self) -> None:
        """Move an idle cluster's time forward. It stays at the last action, so new programs would start in the past."""
        lag_us = int(self._target_us) - self.cluster.schedule.now_us
        if not self.paused and lag_us >= TOLERATED_LAG_US:
            self.cluster.wait(lag_us / 1000)

    def _max_jump_us(self) -> float:
        return MAX_JUMP_US * max(1.0, self.speed)

    def _move_target(self, real_s: float) -> None:
        """Add the real time that has passed to what the cluster's time should be."""
        if not self.paused:
            passed_us = (real_s - self._last_real_s) * 1e6 * self.speed
            self._target_us += min(passed_us, self._max_jump_us())
        self._last_real_s = real_s
        self._target_us = max(self._target_us, self.cluster.schedule.now_us)  # a user may have skipped ahead

    def _perform_due(self, deadline_s: float) -> bool:
        """Perform the actions that are due. Return False if the deadline, in real time, has interrupted that."""
        cluster = self.cluster
        while (upcoming := self._next_action()) is not None:
            due_us, action = upcoming
            now_us = cluster.schedule.now_us
            limit_us = now_us if self.paused else self._target_us
            if due_us > limit_us:
                self._next_due_us = due_us
                return True
            cluster._do(action, timed=True, now_us=max(due_us, now_us))
            if time.monotonic() > deadline_s:
                return False
        self._next_due_us = None
        return True

    def _next_action(self) -> tuple[int, Action] | None:
        """Return when the next action is due, and that action. Return None if there is none.

        If a client and a server are due at the same time, the client goes first. While time is stopped, a client's
        action is returned only if no server's action comes before it, and a server's action never is.
        """
        schedule = self.cluster.schedule
        of_clients = self.clients.next()
        of_servers = schedule.next(self.cluster.world)
        if of_servers is None:
            return of_clients
        servers_due_us, _ = of_servers
        servers_act_at_us = max(servers_due_us, schedule.now_us)  # an overdue action happens now
        if of_clients is not None:
            clients_due_us, _ = of_clients
            if clients_due_us <= servers_act_at_us:
                return of_clients
        return None if self.paused else of_servers

    def _seconds_to_sleep(self) -> float:
        if self.paused or self._next_due_us is None:
            return IDLE_SECONDS
        until_due_s = (self._next_due_us - self._target_us) / 1e6 / self.speed
        return min(max(until_due_s, MIN_SLEEP_SECONDS), MAX_SLEEP_SECONDS)
