"""The settings of a pod's candidate."""

from collections.abc import Callable
from dataclasses import fields, replace
from typing import Any

from raft_lab.base.values import Value
from raft_lab.kube.election.context import Clock, Context
from raft_lab.kube.election.elector import SECOND, LeaderCallbacks, LeaderElectionConfig, LeaderElector
from raft_lab.kube.election.locks import LOCK_TYPES, ObjectLock, new_lock
from raft_lab.kube.election.sidecar import Sidecar

CLIENT_GO, SIDECAR = "client-go", "sidecar"
LONGEST_S = 1e9  # about thirty years


class Settings(Value):
    """How a pod takes part in an election. Durations are seconds, with the defaults of Kubernetes' own components."""

    kind: str = CLIENT_GO  # "client-go", or "sidecar" for the elector of 2016
    lock: str = "leases"  # one of `LOCK_TYPES`. A sidecar always uses "endpoints".
    lease_duration: float = 15.0  # how long others wait after the last change that they saw
    renew_deadline: float = 10.0  # how long a leader tries to renew
    retry_period: float = 2.0  # the pause between attempts
    release_on_cancel: bool = False  # release the lease when the pod is told to stop
    ttl: float = 10.0  # a sidecar's lease duration. Its renew deadline is half of that, and its retry period a quarter.
    request_timeout: float | None = None  # None for client-go's default: half of renew_deadline, but at least 1 s
    speed: float = 1.0  # the speed of the pod's clock; 1 is correct
    offset: float = 0.0  # the error of its wall clock
    work_every: float = 1.0  # how often the leader writes to the guarded key; 0 for never
    restart_after: float | None = None  # how long the pod waits to replace a process that has ended; None for never
    # Give every process its own identity, as Kubernetes' own components do (host name and a UUID). Otherwise a
    # restarted process believes that it holds the lease of its predecessor.
    unique_identity: bool = False
    elector: type[LeaderElector] = LeaderElector  # the class of a "client-go" candidate

    def __post_init__(self) -> None:
        if self.kind not in (CLIENT_GO, SIDECAR):
            raise ValueError(f"kind is {CLIENT_GO!r} or {SIDECAR!r}, not {self.kind!r}")
        if self.lock not in LOCK_TYPES:
            raise ValueError(f"lock is one of {', '.join(LOCK_TYPES)}, not {self.lock!r}")
        if not (isinstance(self.speed, int | float) and 0 < self.speed < 1000):
            raise ValueError(f"speed must be a number above 0, such as 1.1, not {self.speed!r}")
        for name in ("lease_duration", "renew_deadline", "retry_period", "ttl", "offset"):
            if isinstance(getattr(self, name), str):
                raise ValueError(f"{name} is a number of seconds, such as 15, not {getattr(self, name)!r}")
        for name in ("release_on_cancel", "unique_identity"):
            if isinstance(getattr(self, name), str):  # "false" would count as true
                raise ValueError(f"{name} is True or False, not {getattr(self, name)!r}")
        if to_us(self.work_every) < 0 or to_us(self.restart_after or 0) < 0:
            raise ValueError("work_every and restart_after are seconds, 0 or more")

    @property
    def resource(self) -> str:
        """The plural of the object that contains the record. With two locks, it is the Lease."""
        if self.kind == SIDECAR:
            return "endpoints"
        return "leases" if self.lock.endswith("leases") else self.lock

    def with_changes(self, changes: dict[str, Any]) -> "Settings":
        known = [field.name for field in fields(Settings)]
        if unknown := sorted(changes.keys() - set(known)):
            raise TypeError(f"there is no setting {unknown[0]!r}; there are {', '.join(known)}")
        return replace(self, **changes)

    def candidate(
        self,
        place: tuple[str, str],
        identity: str,
        clock: Clock,
        jitter: Callable[[], float],
        started: Callable[[Context], None],
        note: Callable[[str], None],
    ) -> LeaderElector | Sidecar:
        """Create an elector or a sidecar. `started` gets the context of the leader's work, and `note` gets events."""
        namespace, election = place
        if self.kind == SIDECAR:
            lock = ObjectLock("endpoints", namespace, election, identity, recorder=note)
            return Sidecar(lock, clock, to_us(self.ttl), jitter, started)
        timeout = max(1.0, self.renew_deadline / 2) if self.request_timeout is None else self.request_timeout
        record = new_lock(self.lock, namespace, election, identity, recorder=note, timeout_us=to_us(timeout))
        told = LeaderCallbacks(started, lambda: note("OnStoppedLeading"), lambda name: note(f"OnNewLeader {name!r}"))
        durations = to_us(self.lease_duration), to_us(self.renew_deadline), to_us(self.retry_period)
        return self.elector(LeaderElectionConfig(record, told, *durations, self.release_on_cancel), clock, jitter)


def to_us(seconds: float) -> int:
    """Return a number of seconds in microseconds."""
    if not (isinstance(seconds, int | float) and not isinstance(seconds, bool) and abs(seconds) < LONGEST_S):
        raise ValueError(f"{seconds!r} is no number of seconds"[:100])
    return round(seconds * SECOND)


def duration_us(seconds: float) -> int:
    """Return a positive duration in microseconds."""
    if to_us(seconds) <= 0:
        raise ValueError(f"it must last for more than 0 seconds, not for {seconds!r}")
    return to_us(seconds)
