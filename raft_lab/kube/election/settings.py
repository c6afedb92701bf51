"""The settings of a pod's candidate."""

from collections.abc import Callable, Mapping
from dataclasses import fields, replace
from typing import Any, TypedDict, cast

from raft_lab.base.showing import Shown
from raft_lab.base.values import Value
from raft_lab.guard.numpy_values import without_numpy
from raft_lab.kube.election.context import Clock, Context
from raft_lab.kube.election.elector import (
    JITTER_FACTOR,
    SECOND,
    BadConfig,
    LeaderCallbacks,
    LeaderElectionConfig,
    LeaderElector,
)
from raft_lab.kube.election.locks import LOCK_TYPES, ObjectLock, new_lock
from raft_lab.kube.election.sidecar import Sidecar

CLIENT_GO = "client-go"
SIDECAR = "sidecar"
NEWEST_VERSION = "0.38"  # of client-go
OLDER_VERSION = "0.37"
MAX_DURATION_S = 1e9  # about thirty years


class Settings(Value, Shown):
    """How a pod takes part in an election. Durations are seconds, with the defaults of Kubernetes' own components.

    Pass these fields as keywords: to `Electors` for all pods, or to `Electors.start` for one pod.

    Attributes:
        kind: "client-go", or "sidecar" for the elector of 2016 (`leader-elector:0.5`).
        lock: the object that contains the record: "leases", "endpoints" or "configmaps", or two of them at once,
            "endpointsleases" or "configmapsleases". A sidecar always uses "endpoints".
        lease_duration: how long other pods wait after the last change that they saw, before they take the lease.
        renew_deadline: how long a leader tries to renew its lease before it stops working.
        retry_period: the pause between two attempts to acquire or renew the lease.
        release_on_cancel: release the lease when the pod is asked to stop, so that the next leader need not wait.
            A leader that cannot renew also tries to release the lease, and it keeps working while it tries.
        ttl: a sidecar's lease duration. Its renew deadline is half of that, and its retry period a quarter.
        request_timeout: how long a "client-go" pod waits for an answer of the API server. None means the timeout
            that `resourcelock.NewFromKubeconfig` sets: half of `renew_deadline`, but at least 1 s. As in Go, 0 means
            no timeout. A `LeaseLock` that is made by hand has none, unless its client has one.
        speed: the speed of the pod's clock; 1 is correct, and 0.5 is half as fast.
        offset: how far the pod's wall clock is ahead; negative if it is behind.
        work_every: the pause between the leader's writes to the guarded key; 0 for no writes.
        restart_after: how long the pod waits before it replaces a process that has ended or crashed; None for never.
        unique_identity: give every process its own identity, as Kubernetes' own components do. Otherwise a restarted
            process believes that it holds the lease of its predecessor.
        elector: the class of a "client-go" candidate: `LeaderElector`, or your subclass of it.
        time_to_stop: how long the leader's work goes on after its context is canceled, by the pod's clock. The process
            ends only after that, and a release of the lease does not wait for it.
        jitter: a number from 0 to 1 that replaces a candidate's random numbers; None keeps them. A candidate pauses for
            `retry_period * (1 + 1.2 * jitter)` between its attempts.
        client_go: the version of a "client-go" candidate: "0.38", or "0.37". They differ only in a release that comes
            after a takeover: before 0.38, it erases the successor's name.

    Raises:
        ValueError: a field has the wrong type or an impossible value. Whether the three durations fit together is
            checked when a pod starts.

    Example:
        >>> from raft_lab.kube import scenarios
        >>> electors = scenarios.three_pods(lease_duration=6, renew_deadline=4, retry_period=1)
        >>> electors.settings.lease_duration
        6
        >>> electors.start("pod-d", speed=0.5).settings.speed
        0.5
    """

    kind: str = CLIENT_GO
    lock: str = "leases"
    lease_duration: float = 15.0
    renew_deadline: float = 10.0
    retry_period: float = 2.0
    release_on_cancel: bool = False
    ttl: float = 10.0
    request_timeout: float | None = None
    speed: float = 1.0
    offset: float = 0.0
    work_every: float = 1.0
    restart_after: float | None = None
    unique_identity: bool = False
    elector: type[LeaderElector] = LeaderElector
    time_to_stop: float = 0.0
    jitter: float | None = None
    client_go: str = NEWEST_VERSION

    def __post_init__(self) -> None:
        if self.kind not in (CLIENT_GO, SIDECAR):
            raise ValueError(f"kind is {CLIENT_GO!r} or {SIDECAR!r}, not {self.kind!r}")
        if self.client_go not in (NEWEST_VERSION, OLDER_VERSION):
            raise ValueError(
                f"client_go is {NEWEST_VERSION!r}, or {OLDER_VERSION!r} for the versions before it, "
                f"not {self.client_go!r:.60}"
            )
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
        for name, seconds in {"request_timeout": self.request_timeout or 0, "time_to_stop": self.time_to_stop}.items():
            if isinstance(seconds, bool) or not (isinstance(seconds, int | float) and 0 <= seconds < MAX_DURATION_S):
                raise ValueError(f"{name} is a number of seconds, or 0 for none, not {seconds!r:.60}")
        if self.jitter is not None and not (isinstance(self.jitter, int | float) and 0 <= self.jitter <= 1):
            raise ValueError(f"jitter is a number from 0 to 1, or None, not {self.jitter!r:.60}")

    @property
    def request_timeout_us(self) -> int | None:
        """How long a "client-go" pod waits for an answer, in microseconds; None if it has no timeout."""
        if self.request_timeout is None:
            return to_us(max(1.0, self.renew_deadline / 2))
        return to_us(self.request_timeout) or None

    @property
    def resource(self) -> str:
        """The plural of the object that contains the record. With two locks, it is the Lease."""
        if self.kind == SIDECAR:
            return "endpoints"
        return "leases" if self.lock.endswith("leases") else self.lock

    def with_changes(self, changes: Mapping[str, Any]) -> "Settings":
        """Return a copy in which the fields named in `changes` have their new values.

        Raises:
            TypeError: there is no such field.
            ValueError: a value is invalid.
        """
        known = [field.name for field in fields(Settings)]
        unknown = sorted(changes.keys() - set(known))
        if unknown:
            raise TypeError(f"there is no setting {unknown[0]!r}; there are {', '.join(known)}")
        return replace(self, **changes)


class SettingChanges(TypedDict, total=False):
    """The fields of `Settings` as keyword arguments, for editors and type checkers."""

    kind: str
    lock: str
    lease_duration: float
    renew_deadline: float
    retry_period: float
    release_on_cancel: bool
    ttl: float
    request_timeout: float | None
    speed: float
    offset: float
    work_every: float
    restart_after: float | None
    unique_identity: bool
    elector: type[LeaderElector]
    time_to_stop: float
    jitter: float | None
    client_go: str


def check_durations(settings: Settings) -> None:
    """Raise `BadConfig` if client-go refuses the three durations. The lock and the callbacks are never used."""
    lock = new_lock("leases", namespace="", name="", identity="pod")
    no_callbacks = LeaderCallbacks(lambda _: None, lambda: None)
    durations = (settings.lease_duration, settings.renew_deadline, settings.retry_period)
    lease_us, deadline_us, retry_us = map(to_us, durations)
    try:
        LeaderElectionConfig(lock, no_callbacks, lease_us, deadline_us, retry_us).check()
    except BadConfig as refusal:
        raise BadConfig(f'{_why_impossible(*durations)} (client-go says "{refusal}")') from None


def _why_impossible(lease_s: float, deadline_s: float, retry_s: float) -> str:
    """Say in plain words what is wrong with three durations that client-go has refused."""
    durations = {"lease duration": lease_s, "renew deadline": deadline_s, "retry period": retry_s}
    for name, seconds in durations.items():
        if to_us(seconds) <= 0:
            return f"the {name} must be more than 0 s, not {seconds:g} s"
    if to_us(lease_s) <= to_us(deadline_s):
        return (
            f"a lease of {lease_s:g} s needs a renew deadline of less than that, not {deadline_s:g} s, "
            "so that the leader stops before another pod takes over"
        )
    return (
        f"a lease of {lease_s:g} s with a renew deadline of {deadline_s:g} s leaves no time for a retry: with a retry "
        f"period of {retry_s:g} s, the deadline must be more than {JITTER_FACTOR * retry_s:g} s"
    )


def new_candidate(
    settings: Settings,
    *,
    namespace: str,
    election: str,
    identity: str,
    clock: Clock,
    jitter: Callable[[], float],
    on_started_leading: Callable[[Context], None],
    on_event: Callable[[str], None],
) -> LeaderElector | Sidecar:
    """Create the elector or the sidecar that the settings describe."""
    if settings.kind == SIDECAR:
        endpoints = ObjectLock("endpoints", namespace, election, identity, recorder=on_event)
        return Sidecar(endpoints, clock, to_us(settings.ttl), jitter, on_started_leading)
    check_durations(settings)
    timeout_us = settings.request_timeout_us
    config = LeaderElectionConfig(
        lock=new_lock(settings.lock, namespace, election, identity, recorder=on_event, timeout_us=timeout_us),
        callbacks=LeaderCallbacks(
            on_started_leading=on_started_leading,
            on_stopped_leading=lambda: on_event("OnStoppedLeading"),
            on_new_leader=lambda leader: on_event(f"OnNewLeader {leader!r}"),
        ),
        lease_duration_us=to_us(settings.lease_duration),
        renew_deadline_us=to_us(settings.renew_deadline),
        retry_period_us=to_us(settings.retry_period),
        release_on_cancel=settings.release_on_cancel,
        release_checks_holder=settings.client_go == NEWEST_VERSION,
    )
    return settings.elector(config, clock, jitter)


def to_us(seconds: float) -> int:
    """Return a number of seconds in microseconds."""
    seconds = cast(float, without_numpy(seconds))
    is_number = isinstance(seconds, int | float) and not isinstance(seconds, bool)
    if not (is_number and abs(seconds) < MAX_DURATION_S):
        raise ValueError(f"{seconds!r} is no number of seconds"[:100])
    return round(seconds * SECOND)


def duration_us(seconds: float, what: str) -> int:
    """Return a positive duration in microseconds. An error calls the thing that lasts so long `what`."""
    if to_us(seconds) <= 0:
        raise ValueError(f"{what} must last for more than 0 seconds, not for {seconds!r}")
    return to_us(seconds)
