"""client-go's elector as a value: `elector, reply -> elector'`.

A search must see that two situations are equal. `LeaderElector` is a program that waits in the middle, and programs
cannot be compared. So its rules are written a second time here, and a test compares both in random runs.

All times are whole seconds relative to now. So situations that differ only in the time of day are equal, and the
search comes to an end. For long durations, such a "second" stands for a longer unit; see `Question.unit_us`.
"""

from __future__ import annotations

from enum import StrEnum
from typing import NamedTuple

from raft_lab.kube.election.elector import JITTER_FACTOR

NO_DEADLINE = -1


class Rules(NamedTuple):
    """The settings of an elector, in seconds.

    Attributes:
        lease: the lease duration.
        deadline: the renew deadline.
        retry: the retry period.
        takes: `takes[n]` says whether the elector takes another pod's lease after `n` seconds without a change.
            The last item also covers all longer times.
    """

    lease: int
    deadline: int
    retry: int
    takes: tuple[bool, ...]


class Turn(NamedTuple):
    """A turn as leader."""

    number: int  # turns are numbered in the order in which pods took the lease
    transitions: int  # the `leaseTransitions` at its beginning


class Outcome(StrEnum):
    """How a request to the API server ended."""

    RECORD = "record"  # a read returned the record
    MISSING = "missing"  # a read found no Lease
    WRITTEN = "written"
    REFUSED = "refused"  # another client has written or deleted the Lease
    LATE = "late"  # the reply came after the request's timeout


class ApiReply(NamedTuple):
    """What an elector hears from the API server."""

    outcome: Outcome
    names_me: bool = False  # whether the record names this elector
    changed: bool = False  # whether the record differs from the one that this elector read last
    transitions: int = 0
    turn: Turn | None = None  # the turn that begins now
    is_current: bool = True  # whether the Lease has not changed since the reply was sent


class Phase(StrEnum):
    """What an elector is doing. Except in the first three phases, it waits for the reply to a request."""

    NOT_STARTED = "not started"
    SLEEPING = "sleeping"
    ENDED = "ended"
    RENEWING = "renewing"  # the leader writes without reading first
    READING = "reading"
    READING_AGAIN = "reading again"  # the leader reads, because its write without reading has failed
    TAKING = "taking"  # it writes the Lease that it has just read
    CREATING = "creating"


READS = (Phase.READING, Phase.READING_AGAIN)
WRITES = (Phase.RENEWING, Phase.TAKING, Phase.CREATING)


class Elector(NamedTuple):
    """One candidate."""

    leads: bool = False  # whether the last record that it saw names it (`IsLeader`)
    transitions: int = 0  # the number that its next write contains
    record_age: int = 0  # how long ago it wrote the record, or saw it change
    age_at_attempt: int = 0  # `record_age` when the present attempt began
    phase: Phase = Phase.NOT_STARTED
    wakes_in: int = 0  # when its sleep ends or its request times out; negative if that time has passed
    retries_in: int = 0  # when its next attempt to renew is due
    gives_up_in: int = NO_DEADLINE  # when it stops leading if it cannot renew; no deadline if it has just renewed
    turn: Turn | None = None  # it works while it has one

    def step(self, reply: ApiReply | None, rules: Rules) -> Elector:
        """Handle a reply, or None if its sleep or its timeout is over."""
        if reply is None and self.gives_up_in == 0:  # the renew deadline has passed
            return Elector(phase=Phase.ENDED)
        match self.phase, reply:
            case Phase.NOT_STARTED | Phase.SLEEPING, _:
                return self._begin_attempt(rules)
            case Phase.RENEWING | Phase.TAKING | Phase.CREATING, ApiReply(Outcome.WRITTEN):
                return self._after_write(reply.turn, rules)
            case Phase.RENEWING, _:  # another client has written, or no reply came
                return self._send(Phase.READING_AGAIN, rules)
            case Phase.READING, ApiReply(Outcome.MISSING):  # a new Lease counts from 0
                return self._replace(transitions=0)._send(Phase.CREATING, rules)
            case Phase.READING_AGAIN, ApiReply(Outcome.MISSING):  # the leader keeps the number of its failed renewal
                return self._send(Phase.CREATING, rules)
            case Phase.READING | Phase.READING_AGAIN, ApiReply(Outcome.RECORD):
                return self._after_read(reply, rules)
        return self._after_failure(rules)

    def longest_delay(self, rules: Rules) -> int:
        """Return how much longer than `wakes_in` it may sleep. Only candidates add a random time to their sleep."""
        if self.phase is Phase.SLEEPING and self.turn is None:
            return int(JITTER_FACTOR * rules.retry)
        return 0

    def later(self, rules: Rules) -> Elector:
        """Return it one second later, by its own clock.

        Each counter stops where further seconds make no difference, which keeps the number of situations finite.
        """
        longest_overdue = self.longest_delay(rules) + 1  # the extra second tells "too late" from "just in time"
        return self._replace(
            record_age=min(self.record_age + 1, len(rules.takes) - 1),
            wakes_in=max(self.wakes_in - 1, -longest_overdue),
            retries_in=max(self.retries_in - 1, 0),
            gives_up_in=self.gives_up_in - 1 if self.gives_up_in > 0 else self.gives_up_in,
        )

    def _begin_attempt(self, rules: Rules) -> Elector:
        """Send the first request of an attempt: a write if its own lease is still valid, and otherwise a read."""
        elector = self._replace(age_at_attempt=self.record_age)
        if self.turn:
            gives_up_in = rules.deadline if self.gives_up_in == NO_DEADLINE else self.gives_up_in
            # A leader's attempts follow a fixed beat, which began with its first attempt to renew.
            trying_for = rules.deadline - gives_up_in
            elector = elector._replace(gives_up_in=gives_up_in, retries_in=rules.retry - trying_for % rules.retry)
        if self.leads and self.record_age < rules.lease:
            return elector._send(Phase.RENEWING, rules)
        return elector._send(Phase.READING, rules)

    def _after_write(self, new_turn: Turn | None, rules: Rules) -> Elector:
        leader = self._replace(
            leads=True,
            record_age=0,
            age_at_attempt=0,
            phase=Phase.SLEEPING,
            wakes_in=rules.retry,
            retries_in=0,
            gives_up_in=NO_DEADLINE,
        )
        if self.turn:
            return leader
        return leader._replace(turn=new_turn)._begin_attempt(rules)  # a new leader renews at once

    def _after_read(self, reply: ApiReply, rules: Rules) -> Elector:
        """Write the Lease if it is its own, or if it has not changed for long enough. Otherwise the attempt fails."""
        elector = self
        if reply.changed:
            elector = self._replace(leads=reply.names_me, record_age=0, age_at_attempt=0)
        if elector.leads:
            return elector._replace(transitions=reply.transitions)._send(Phase.TAKING, rules)
        if rules.takes[elector.age_at_attempt]:
            return elector._replace(transitions=reply.transitions + 1)._send(Phase.TAKING, rules)
        return elector._after_failure(rules)

    def _after_failure(self, rules: Rules) -> Elector:
        """Sleep until the next attempt, or go on at once if it is due."""
        transitions = self.transitions if self.leads else 0  # a candidate will read the number again
        leader_wakes_in = min(self.retries_in, self.gives_up_in)  # for its next attempt, or to give up
        wakes_in = leader_wakes_in if self.turn else rules.retry
        sleeping = self._replace(phase=Phase.SLEEPING, age_at_attempt=0, wakes_in=wakes_in, transitions=transitions)
        if wakes_in == 0:
            return sleeping.step(None, rules)
        return sleeping

    def _send(self, phase: Phase, rules: Rules) -> Elector:
        """Send the request of this phase, and wait for the reply."""
        if self.gives_up_in == 0:  # it was paused, and now it is too late for another request
            return Elector(phase=Phase.ENDED)
        timeout = max(1, (rules.deadline + 1) // 2)  # client-go's default, rounded up
        if self.gives_up_in != NO_DEADLINE:
            timeout = min(timeout, self.gives_up_in)
        return self._replace(phase=phase, wakes_in=timeout)
