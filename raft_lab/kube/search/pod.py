"""One pod in the search, and everything that can happen to it.

A pod does not know names or versions, only how it relates to the present Lease. So two pods are equal if the same can
happen to them from now on.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import StrEnum
from typing import NamedTuple

from raft_lab.kube.search.elector import READS, ApiReply, Elector, Outcome, Phase, Rules, Turn


class Verb(StrEnum):
    """The kinds of moves. The value of a fault is the argument of `can_two_work` that allows it."""

    TICK = "tick"  # a second passes for both pods
    # The elector
    START = "start"
    HEAR = "hear"  # it receives a reply
    WAKE = "wake"  # its sleep or its timeout is over
    # The API server
    TAKE = "take"  # it performs a write that begins a turn
    RENEW = "renew"  # it performs a leader's write
    ANSWER = "answer"  # it performs a request that changes nothing
    # The guarded resource
    WRITE = "write"
    ARRIVE = "arrive"  # a delayed write arrives
    # Faults, and their ends
    PAUSE = "pauses"
    CUT = "cuts"
    SLOW_CLOCK = "slow_clocks"
    DELETE_LEASE = "deleted_leases"
    DELAY_WRITE = "delayed_writes"
    RESUME = "resume"
    MEND = "mend"


FAULTS = (Verb.PAUSE, Verb.CUT, Verb.SLOW_CLOCK, Verb.DELETE_LEASE, Verb.DELAY_WRITE)


class ClockState(StrEnum):
    """The state of a pod's clock. A slow clock needs two seconds to count one."""

    CORRECT = "correct"
    SLOW_FIRST_HALF = "slow, first half"
    SLOW_SECOND_HALF = "slow, second half"


class LeaseState(NamedTuple):
    """What the search needs to know about the Lease at the API server."""

    exists: bool = False
    transitions: int = 0
    turns: int = 0  # how many turns as leader have begun


class Move(NamedTuple):
    """Something that can happen to a pod."""

    verb: Verb
    pod: Pod  # the pod after the move
    lease: LeaseState | None = None  # the Lease after the move, if it has changed
    writes: Turn | None = None  # the turn whose write reaches the guarded resource


class Pod(NamedTuple):
    """A process, and its connection to the API server."""

    elector: Elector = Elector()
    request_in_flight: bool = False  # whether its request is on the way to the API server
    reply: ApiReply | None = None  # a reply on the way back
    is_holder: bool = False  # whether the Lease names it
    knows_version: bool = False  # whether it would send the Lease's present resourceVersion
    has_read: bool = False  # whether the record that it read last is the present one
    has_written: bool = False  # whether its present attempt wrote the present record
    paused: bool = False
    cut: bool = False
    clock: ClockState = ClockState.CORRECT
    delayed_write: Turn | None = None  # a write to the guarded resource that the network delays

    @property
    def works(self) -> bool:
        """Whether it does the leader's work."""
        return self.elector.turn is not None and not self.paused

    @property
    def runs(self) -> bool:
        """Whether its process has neither ended nor been paused."""
        return self.elector.phase is not Phase.ENDED and not self.paused

    @property
    def is_asking(self) -> bool:
        """Whether a request or its reply is on the way, and nothing stops it."""
        if self.cut:
            return False
        return self.request_in_flight or (self.reply is not None and not self.paused)

    def moves(self, lease: LeaseState, rules: Rules) -> Iterator[Move]:
        """Yield everything that can happen to this pod, except that time passes."""
        if self.elector.phase is Phase.NOT_STARTED:
            yield Move(Verb.START, self._after_step(None, rules))
            return
        yield from self._election_moves(lease, rules)
        yield from self._resource_moves()
        yield from self._fault_moves(lease)

    def later(self, rules: Rules) -> Pod | None:
        """Return this pod one second later, or None if it has to do something before time can pass."""
        elector = self.elector
        if elector.phase in (Phase.NOT_STARTED, Phase.ENDED):
            return self
        overslept = -elector.wakes_in
        must_wake = not self.paused and overslept >= elector.longest_delay(rules)
        if self.is_asking or must_wake:
            return None
        if self.clock is ClockState.SLOW_FIRST_HALF:
            return self._replace(clock=ClockState.SLOW_SECOND_HALF)
        if self.clock is ClockState.SLOW_SECOND_HALF:
            return self._replace(clock=ClockState.SLOW_FIRST_HALF, elector=elector.later(rules))
        return self._replace(elector=elector.later(rules))

    def acts_now(self, rules: Rules) -> bool:
        """Return whether its elector must do something in this second, or has just done it."""
        is_due = self.works and self.elector.wakes_in <= 0
        just_fell_asleep = self.elector.phase is Phase.SLEEPING and self.elector.wakes_in == rules.retry
        return is_due or just_fell_asleep

    def outdated(self) -> Pod:
        """Return this pod after another client has written or deleted the Lease."""
        reply = self.reply._replace(is_current=False) if self.reply else None
        return self._replace(reply=reply, is_holder=False, knows_version=False, has_read=False, has_written=False)

    def _election_moves(self, lease: LeaseState, rules: Rules) -> Iterator[Move]:
        if self.request_in_flight and not self.cut:
            yield self._serve_request(lease)
        if not self.runs:
            return
        if self.reply and not self.cut:
            yield Move(Verb.HEAR, self._after_step(self.reply, rules))
        elif self.elector.wakes_in <= 0:
            yield Move(Verb.WAKE, self._after_step(None, rules))

    def _resource_moves(self) -> Iterator[Move]:
        if self.works:
            yield Move(Verb.WRITE, self, writes=self.elector.turn)
        if self.delayed_write:
            yield Move(Verb.ARRIVE, self._replace(delayed_write=None), writes=self.delayed_write)
        elif self.works:
            yield Move(Verb.DELAY_WRITE, self._replace(delayed_write=self.elector.turn))

    def _fault_moves(self, lease: LeaseState) -> Iterator[Move]:
        runs = self.runs
        if self.paused:
            yield Move(Verb.RESUME, self._replace(paused=False))
        elif runs:
            yield Move(Verb.PAUSE, self._replace(paused=True))
        if self.cut:
            reply = self._unless_late(self.reply) if self.reply else None
            yield Move(Verb.MEND, self._replace(cut=False, reply=reply))
        elif runs:
            yield Move(Verb.CUT, self._replace(cut=True))
        if runs and self.clock is ClockState.CORRECT:
            yield Move(Verb.SLOW_CLOCK, self._replace(clock=ClockState.SLOW_FIRST_HALF))
        if lease.exists:
            yield Move(Verb.DELETE_LEASE, self.outdated(), lease._replace(exists=False))

    def _serve_request(self, lease: LeaseState) -> Move:
        """Let the API server perform the pod's request."""
        if self.elector.phase in READS:
            return Move(Verb.ANSWER, self._with_reply(self._reply_to_read(lease)))
        if self.has_written:  # the same record again changes nothing, not even the resourceVersion
            return Move(Verb.ANSWER, self._with_reply(ApiReply(Outcome.WRITTEN)))
        is_create = self.elector.phase is Phase.CREATING
        already_exists = is_create and lease.exists
        is_conflict = not is_create and not self.knows_version  # an update needs the present resourceVersion
        if already_exists or is_conflict:
            return Move(Verb.ANSWER, self._with_reply(ApiReply(Outcome.REFUSED)))
        return self._write_lease(lease)

    def _reply_to_read(self, lease: LeaseState) -> ApiReply:
        if not lease.exists:
            return ApiReply(Outcome.MISSING)
        changed = not self.has_read
        return ApiReply(Outcome.RECORD, names_me=self.is_holder, changed=changed, transitions=lease.transitions)

    def _write_lease(self, lease: LeaseState) -> Move:
        """Perform the pod's write. It renews the pod's turn, or begins one if the pod has none."""
        # Its own write outdates what it knows, too: it learns the new resourceVersion only when it hears the reply.
        holder = self.outdated()._replace(is_holder=True, has_written=True)
        written = lease._replace(exists=True, transitions=self.elector.transitions)
        if self.elector.turn:
            return Move(Verb.RENEW, holder._with_reply(ApiReply(Outcome.WRITTEN)), written)
        turn = Turn(lease.turns + 1, self.elector.transitions)
        reply = ApiReply(Outcome.WRITTEN, turn=turn)
        return Move(Verb.TAKE, holder._with_reply(reply), written._replace(turns=turn.number))

    def _with_reply(self, reply: ApiReply) -> Pod:
        return self._replace(request_in_flight=False, reply=self._unless_late(reply))

    def _unless_late(self, reply: ApiReply) -> ApiReply:
        """Return the reply, or only the news that it is late if the request has timed out."""
        return ApiReply(Outcome.LATE) if self.elector.wakes_in < 0 else reply

    def _after_step(self, reply: ApiReply | None, rules: Rules) -> Pod:
        """Return the pod after its elector has handled a reply, or None for the end of a wait."""
        elector = self.elector.step(reply, rules)
        if elector.phase is Phase.ENDED:
            return Pod(elector, delayed_write=self.delayed_write)
        # These two phases continue an attempt, which sends the same record again. A new attempt has a new record.
        is_same_attempt = elector.phase in (Phase.READING_AGAIN, Phase.TAKING)
        pod = self._replace(
            elector=elector,
            request_in_flight=elector.phase is not Phase.SLEEPING,
            reply=None,
            has_written=self.has_written and is_same_attempt,
        )
        match reply:
            case ApiReply(Outcome.RECORD):
                return pod._replace(knows_version=reply.is_current, has_read=reply.is_current)
            case ApiReply(Outcome.WRITTEN):
                return pod._replace(knows_version=reply.is_current)
        return pod
