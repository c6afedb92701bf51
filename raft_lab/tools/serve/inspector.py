"""Check the invariants of a live cluster after clients have received their answers, so that they need not wait."""

import math
import time
from collections import deque

from raft_lab import Cluster
from raft_lab.sim import Step
from raft_lab.sim.cluster.checking import broken_after

MAX_CHECK_SECONDS = 0.004  # new requests may have to wait this long
SHARE_OF_TIME = 0.02  # checks take at most this share of the real time


class Inspector:
    """Checks the invariants after each step, and records what is broken in that step's `violations`.

    The latest steps are checked first. In a very busy cluster, only `keep` steps wait for their check, and older ones
    are skipped. A check looks at whole servers, so it also finds damage from a skipped step, if that damage lasts.
    """

    def __init__(self, cluster: Cluster, keep: int) -> None:
        self._cluster = cluster
        self._last_known_step = cluster.now
        self._unchecked: deque[Step] = deque(maxlen=keep)
        self._rests_until_s = 0.0

    def check_some(self) -> None:
        """Check steps for a moment, unless the checks have used up their share of the time."""
        start_s = time.monotonic()
        if start_s < self._rests_until_s:
            return
        self._check_until(start_s + MAX_CHECK_SECONDS)
        worked_s = time.monotonic() - start_s
        self._rests_until_s = start_s + worked_s / SHARE_OF_TIME

    def check_all(self) -> None:
        """Check all steps that are left."""
        self._check_until(math.inf)

    def _check_until(self, deadline_s: float) -> None:
        self._collect_new_steps()
        while self._unchecked and time.monotonic() < deadline_s:
            step = self._unchecked.pop()
            if step.parent is not None and step.action is not None:
                violations = broken_after(step.parent, step.action, step.transition)
                object.__setattr__(step, "violations", violations)  # the step is frozen, and was made without them

    def _collect_new_steps(self) -> None:
        newest_first = []
        step = self._cluster.now
        while step is not self._last_known_step and step.parent is not None:
            newest_first.append(step)
            step = step.parent
        self._last_known_step = self._cluster.now
        self._unchecked.extend(reversed(newest_first))
