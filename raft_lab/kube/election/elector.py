"""client-go's leader elector (k8s.io/client-go/tools/leaderelection), as a program.

Its documentation begins with a warning: "this implementation does not guarantee that only one client is acting as a
leader". It works like this:

- Candidates never compare the times in the record with a clock. They remember when they saw the record *change*, by
  their own clock, and wait for the lease duration from then on. So clocks may be wrong if they run equally fast.
- The leader writes a new renewTime every RetryPeriod. If it cannot do so for RenewDeadline, it gives up. This should
  happen before the wait of any other candidate is over.

All durations are microseconds. Names, order and conditions are those of client-go 0.38, without its option Recovery.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.election.context import Clock, Context, NoAnswer, Sleep
from raft_lab.kube.election.locks import Lock, LockError, reason_of
from raft_lab.kube.records import BadRecord, LeaderElectionRecord
from raft_lab.kv.clients.process import Program

SECOND = 1_000_000
JITTER_FACTOR = 1.2
NEVER = -(1 << 62)  # earlier than every other time: Go's zero time

FAILURES = (ApiError, NoAnswer, LockError, BadRecord)  # the errors that a lock can raise


class BadConfig(RaftLabError, ValueError):
    """The configuration is invalid. The message contains client-go's own."""


class LeaderCallbacks(Value):
    """The callbacks of an elector. client-go runs the first and the last in their own goroutines.

    Attributes:
        on_started_leading: gets the context of the leader's work, which is canceled when the work must end.
        on_stopped_leading: is always called at the end, even if the elector never led.
        on_new_leader: gets the identity of each new leader, including the elector's own.
    """

    on_started_leading: Callable[[Context], None]
    on_stopped_leading: Callable[[], None]
    on_new_leader: Callable[[str], None] = lambda _: None


class LeaderElectionConfig(Value):
    """The configuration of an elector. The default durations are those of Kubernetes' own components.

    Attributes:
        lock: the object that contains the record.
        callbacks: how the application learns that it leads, or no longer leads.
        lease_duration_us: how long other candidates wait after the last change that they saw. The record contains it in
            whole seconds, rounded down.
        renew_deadline_us: how long a leader tries to renew before it gives up.
        retry_period_us: the pause between attempts.
        release_on_cancel: release the lease at the end, so that the next leader need not wait. Use this only if the
            work has ended by then.
        release_checks_holder: leave the lease alone if it names another holder, as client-go does since 0.38.
    """

    lock: Lock
    callbacks: LeaderCallbacks
    lease_duration_us: int = 15 * SECOND
    renew_deadline_us: int = 10 * SECOND
    retry_period_us: int = 2 * SECOND
    release_on_cancel: bool = False
    release_checks_holder: bool = True

    def check(self) -> None:
        """Check the configuration like NewLeaderElector. The first problem is reported.

        client-go does not check that the lease lasts longer than RenewDeadline + RetryPeriod, although two candidates
        may lead at the same time otherwise.
        """
        if self.lease_duration_us <= self.renew_deadline_us:
            raise BadConfig("leaseDuration must be greater than renewDeadline")
        if self.renew_deadline_us <= int(JITTER_FACTOR * self.retry_period_us):
            raise BadConfig("renewDeadline must be greater than retryPeriod*JitterFactor")
        if self.lease_duration_us < 1:
            raise BadConfig("leaseDuration must be greater than zero")
        if self.renew_deadline_us < 1:
            raise BadConfig("renewDeadline must be greater than zero")
        if self.retry_period_us < 1:
            raise BadConfig("retryPeriod must be greater than zero")
        if self.lock.identity == "":
            raise BadConfig("Lock identity is empty")


class LeaderElector:
    """One candidate. To try another rule, override a method and pass the class as the setting `elector`.

    Methods that return a `Program` wait for requests or for time; call them with `yield from`.

    Args:
        config: the lock, the callbacks and the durations.
        clock: the clocks of the candidate's process.
        jitter: returns random numbers from 0 to 1, which vary the pauses between attempts to acquire the lease.

    Raises:
        BadConfig: client-go refuses this configuration.
    """

    def __init__(self, config: LeaderElectionConfig, clock: Clock, jitter: Callable[[], float] = lambda: 0.5) -> None:
        config.check()
        self.lock = config.lock
        self.config = config
        self.clock = clock
        self.jitter = jitter
        self.observed_record = LeaderElectionRecord()
        self.observed_raw_record = b""
        self.observed_time_us = NEVER  # when this candidate last wrote the record or saw it change, by its own clock
        self.reported_leader = ""

    # What it knows

    @property
    def is_leader(self) -> bool:
        """Whether the last record that it saw names this candidate. It does not check how old that record is."""
        return self.observed_record.holder_identity == self.lock.identity

    @property
    def leader(self) -> str:
        """The holder in the last record that it saw."""
        return self.observed_record.holder_identity

    # The election

    def run(self, context: Context) -> Program:
        """Wait for leadership, lead until the candidate cannot renew or is canceled, and return. Run it only once."""
        callbacks = self.config.callbacks
        leading = Context(self.clock, context)  # it can be canceled on its own
        try:
            if (yield from self.acquire(context)):
                callbacks.on_started_leading(leading)
                yield from self.renew(leading)
                leading.cancel()
        except Exception:  # a callback failed: still report the end
            leading.cancel()
            callbacks.on_stopped_leading()
            raise
        callbacks.on_stopped_leading()

    def acquire(self, context: Context) -> Program:
        """Try to become the leader until the context ends. Return whether it succeeded."""
        while not context.done:
            succeeded = yield from self.try_acquire_or_renew(context)
            self.maybe_report_transition()
            if succeeded:
                self.lock.record_event("became leader")
                return True
            yield Sleep(int(self.config.retry_period_us * (1 + JITTER_FACTOR * self.jitter())), context)
        return False

    def renew(self, context: Context) -> Program:
        """Renew the lease until that fails for RenewDeadline, or the context ends."""
        while not context.done:
            renewed = yield from self._renew_in_time(context)
            self.maybe_report_transition()
            if not renewed:
                break
            yield Sleep(self.config.retry_period_us, context)
        if self.config.release_on_cancel:
            yield from self.release()
        self.lock.record_event("stopped leading")

    def _renew_in_time(self, context: Context) -> Program:
        """Try at once, then after every RetryPeriod, for up to RenewDeadline (PollUntilContextTimeout)."""
        context = context.with_timeout(self.config.renew_deadline_us)
        period_us = self.config.retry_period_us
        began_us = self.clock.now_us()
        next_attempt_us = began_us + period_us
        while not context.done:
            if (yield from self.try_acquire_or_renew(context)):
                return True
            wait_us = next_attempt_us - self.clock.now_us()
            if wait_us > 0:
                yield Sleep(wait_us, context)
            # Attempts follow a fixed beat, like Go's ticker. Beats that were missed are skipped.
            beats = (self.clock.now_us() - began_us) // period_us
            next_attempt_us = began_us + (beats + 1) * period_us
        return False

    # One attempt

    def try_acquire_or_renew(self, context: Context) -> Program:
        """Take the lease if it is free or expired, or renew it if this candidate has it. Return whether that worked."""
        now_us = self.clock.now_us()
        record = self._new_record()

        # 1. The leader assumes that nobody has written since its last write.
        if self.is_leader and self.is_lease_valid(now_us):
            record = self._as_successor_of(self.observed_record, record)
            if (yield from self._write(self.lock.update(context, record), record)):
                return True

        # 2. Read the record, or create it.
        try:
            old, raw = yield from self.lock.get(context)
        except FAILURES as error:
            if reason_of(error) != "NotFound":
                return False
            return (yield from self._write(self.lock.create(context, record), record))

        # 3. Check whether it has changed. A holder whose lease has not expired keeps it.
        if raw != self.observed_raw_record:
            self.set_observed_record(old)
            self.observed_raw_record = raw
        if not self.may_take(old, now_us):
            return False

        # 4. Write it.
        record = self._as_successor_of(old, record)
        return (yield from self._write(self.lock.update(context, record), record))

    def _new_record(self) -> LeaderElectionRecord:
        wall_us = self.clock.wall_us()
        return LeaderElectionRecord(
            holder_identity=self.lock.identity,
            lease_duration_seconds=self.config.lease_duration_us // SECOND,
            acquire_time_us=wall_us,
            renew_time_us=wall_us,
        )

    def _as_successor_of(self, old: LeaderElectionRecord, new: LeaderElectionRecord) -> LeaderElectionRecord:
        """Return `new`, adjusted to replace `old`: a renewal keeps the acquire time, a takeover counts a transition."""
        if self.is_leader:
            return replace(new, acquire_time_us=old.acquire_time_us, leader_transitions=old.leader_transitions)
        return replace(new, leader_transitions=old.leader_transitions + 1)

    def _write(self, writing: Program, record: LeaderElectionRecord) -> Program:
        """Run a create or an update of `record`, and return whether it succeeded."""
        try:
            yield from writing
        except FAILURES:
            return False
        self.set_observed_record(record)
        return True

    def release(self) -> Program:
        """Release the lease by writing an empty holder, so that others can take it at once. Return whether that worked.

        Before 0.38, client-go checked only the record that it saw last, and not the one that it has just read. So it
        could release a lease that another candidate had taken since.
        """
        context = Context(self.clock).with_timeout(self.config.renew_deadline_us)
        while True:
            try:
                old, _ = yield from self.lock.get(context)
                names_another = old.holder_identity != self.lock.identity
                if not self.is_leader or (names_another and self.config.release_checks_holder):
                    return True
                record = self._released(old)
                yield from self.lock.update(context, record)
            except FAILURES as error:
                if reason_of(error) == "Conflict":  # a renewal that was still under way has arrived
                    continue
                return False
            self.set_observed_record(record)
            return True

    def _released(self, old: LeaderElectionRecord) -> LeaderElectionRecord:
        """Return a record without a holder. It keeps the number of transitions, which may be a fencing token."""
        wall_us = self.clock.wall_us()
        return LeaderElectionRecord(
            holder_identity="",
            lease_duration_seconds=1,
            acquire_time_us=wall_us,
            renew_time_us=wall_us,
            leader_transitions=old.leader_transitions,
        )

    def is_lease_valid(self, now_us: int) -> bool:
        """Return whether the record changed within the lease duration that it names."""
        return self.observed_time_us + self.observed_record.lease_duration_seconds * SECOND > now_us

    def may_take(self, record: LeaderElectionRecord, now_us: int) -> bool:
        """Return whether the lease that it has just read is free, its own, or unchanged for the lease duration."""
        return not record.holder_identity or self.is_leader or not self.is_lease_valid(now_us)

    def set_observed_record(self, record: LeaderElectionRecord) -> None:
        """Remember a record, and that it has changed just now."""
        self.observed_record = record
        self.observed_time_us = self.clock.now_us()

    def maybe_report_transition(self) -> None:
        """Report the leader if it has changed since the last report."""
        if self.observed_record.holder_identity != self.reported_leader:
            self.reported_leader = self.observed_record.holder_identity
            self.config.callbacks.on_new_leader(self.reported_leader)


MayTakeOver = Callable[[LeaderElectionRecord, int, int], Any]
"""Decides from the record, the time at which it was last seen to change, and the present time."""


def elector_with(may_take_over: MayTakeOver) -> type[LeaderElector]:
    """Return client-go's elector, but `may_take_over` decides when it takes the lease of another pod."""

    class Mine(LeaderElector):
        def may_take(self, record: LeaderElectionRecord, now_us: int) -> bool:
            if self.is_leader:
                return True
            # The record contains times of day, so the function gets times of day, too.
            offset_us = self.clock.wall_us() - self.clock.now_us()
            return bool(may_take_over(record, self.observed_time_us + offset_us, now_us + offset_us))

    return Mine
