"""The elector of 2016: the sidecar `leader-elector:0.5` of kubernetes/contrib, which applications ask over HTTP.

It runs next to the application in the same pod. It answers every HTTP request with the name of the leader:
`{"name": "…"}`. Its algorithm is an early version of client-go's. Later versions keep the number of transitions at a
renewal, take a lease without a holder at once, renew without waiting first, limit the time of requests, and can release
a lease.
"""

import json
from collections.abc import Callable
from dataclasses import replace

from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Create
from raft_lab.kube.election.context import Ask, Clock, Context, Sleep
from raft_lab.kube.election.elector import FAILURES, SECOND, LeaderCallbacks, LeaderElectionConfig, LeaderElector
from raft_lab.kube.election.locks import ObjectLock, reason_of
from raft_lab.kv.clients.process import Program


class SidecarElector(LeaderElector):
    """The sidecar's candidate: client-go's elector when it was still part of Kubernetes (v1.4).

    It ignores the lease duration in the record, and waits for its own.
    """

    def acquire(self, context: Context) -> Program:
        """Try to become the leader. A pod that was asked to stop during its last attempt does not begin to lead."""
        return (yield from super().acquire(context)) and not context.done

    def renew(self, context: Context) -> Program:
        renewed = True
        while renewed and not context.done:
            renewed = yield from self._renew_in_time(context)
            self.maybe_report_transition()
        self.lock.record_event("stopped leading")

    def _renew_in_time(self, context: Context) -> Program:
        """Try after every RetryPeriod, and one last time when RenewDeadline has passed (wait.Poll).

        The deadline does not end a request. While one has no answer, the elector waits, and the sidecar names itself.
        """
        period_us = self.config.retry_period_us
        deadline_us = self.clock.now_us() + self.config.renew_deadline_us
        while not context.done:
            rest_us = deadline_us - self.clock.now_us()
            yield Sleep(min(period_us, max(rest_us, 0)), context)
            if (yield from self.try_acquire_or_renew(context)):
                return True
            if rest_us <= period_us:  # that was the last attempt, at the deadline
                return False
        return False

    def try_acquire_or_renew(self, context: Context) -> Program:
        """Read the record, and write it if it is this candidate's own or has expired. Return whether that worked."""
        now_us = self.clock.now_us()
        record = self._new_record()
        try:
            old, raw = yield from self.lock.get(context)
        except FAILURES as error:
            if reason_of(error) != "NotFound":
                return False
            return (yield from self._write(self.lock.create(context, record), record))
        is_mine = old.holder_identity == self.lock.identity
        if raw:  # the object has a record
            if old != self.observed_record:
                self.set_observed_record(old)
            has_expired = now_us >= self.observed_time_us + self.config.lease_duration_us
            if not is_mine and not has_expired:
                return False
        if is_mine:
            record = replace(record, acquire_time_us=old.acquire_time_us)  # leader_transitions becomes 0
        else:
            record = replace(record, leader_transitions=old.leader_transitions + 1)
        return (yield from self._write(self.lock.update(context, record), record))


class Sidecar:
    """The container `leader-elector:0.5`: `--election=name --election-namespace=namespace --id=identity --ttl=10s`.

    Args:
        lock: the Endpoints object with the name of the election. Its identity is the pod's host name.
        clock: the clocks of the pod.
        ttl_us: the duration of a lease. The renew deadline is half of it, and the retry period a quarter.
        jitter: returns random numbers from 0 to 1, which vary the pauses.
        on_started_leading: gets the context of the leader's work. The sidecar does no work itself, but its pod may.
    """

    def __init__(
        self,
        lock: ObjectLock,
        clock: Clock,
        ttl_us: int = 10 * SECOND,
        jitter: Callable[[], float] = lambda: 0.5,
        on_started_leading: Callable[[Context], None] = lambda _: None,
    ) -> None:
        self.name = ""  # the leader, as far as the sidecar knows
        self._on_started_leading = on_started_leading
        self.lock = lock
        callbacks = LeaderCallbacks(self._started, on_stopped_leading=lambda: None, on_new_leader=self._on_new_leader)
        config = LeaderElectionConfig(
            self.lock, callbacks, lease_duration_us=ttl_us, renew_deadline_us=ttl_us // 2, retry_period_us=ttl_us // 4
        )
        self.elector = SidecarElector(config, clock, jitter)

    def answer(self) -> str:
        """Return the HTTP response, which is the same on every path and has status 200."""
        return json.dumps({"name": self.name}, separators=(",", ":"))

    def run(self, context: Context) -> Program:
        """Run until the container is killed. If the sidecar ends by itself, return the reason."""
        try:
            yield from self._create_if_missing(context)
            self.name = yield from self._read_leader(context)
        except FAILURES as error:
            return f"failed to create election: {error}"
        while not context.done:  # a sidecar that has lost the lease becomes a candidate again
            yield from self.elector.run(context)
            try:
                self.name = yield from self._read_leader(context)
            except FAILURES:
                self.name = ""
        return ""

    def _create_if_missing(self, context: Context) -> Program:
        """Create the object without a record.

        If two sidecars do so at the same time, the second one fails here and ends: it expects a Conflict, but gets
        AlreadyExists. Kubernetes then restarts the container.
        """
        try:
            yield from self.lock.get(context)
        except ApiError as error:
            if error.reason != "NotFound":
                raise
            metadata = {"name": self.lock.name, "namespace": self.lock.namespace}
            endpoints = {"apiVersion": "v1", "kind": "Endpoints", "metadata": metadata}
            yield Ask(Create("endpoints", self.lock.namespace, endpoints), context)

    def _read_leader(self, context: Context) -> Program:
        record, _ = yield from self.lock.get(context)
        return record.holder_identity

    def _started(self, context: Context) -> None:
        self.name = self.lock.identity
        self._on_started_leading(context)

    def _on_new_leader(self, identity: str) -> None:
        self.name = identity
