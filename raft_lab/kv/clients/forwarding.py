"""Requests that go through one member, which forwards them to the leader if necessary, as etcd's members do.

There are no sessions, so each write is sent only once. After a server has appended it to its log, the client only
waits. If no answer comes, the outcome is unknown. Only a lease's renewal is repeated, if its leader has been replaced.

The simulator has no messages for forwarding. The client asks the leader directly, but only if the member knows that
leader and can reach it.
"""

from collections.abc import Sequence
from typing import NamedTuple

from raft_lab.kv.clients.call import Call, Caller, Outcome, Patience, Unknown
from raft_lab.kv.clients.members import members_of
from raft_lab.kv.protocol.errors import NO_LEADER
from raft_lab.kv.protocol.requests import LeaseKeepAlive, Range, Request, Txn, only_reads
from raft_lab.kv.rebuilding import is_rebuilt
from raft_lab.raft.state import Accepted, Applied, Leader, ReadDone, Rejected
from raft_lab.sim.actions import Action, Propose, Read
from raft_lab.sim.earlier_rules import Edition, edition_of
from raft_lab.sim.world import Transition, World

PATIENCE = Patience(pause_us=10_000)
"""Its deadline of 7 seconds is that of etcd's members: five seconds plus two default election timeouts."""

_CATCH_UP_CHECK_US = 1000  # how often the client checks whether its member has applied the entry


class _EntryId(NamedTuple):
    """Identifies a log entry. Another leader's entry at the same index has another term."""

    log_index: int
    term: int


_LOST = _EntryId(0, 0)  # No entry has this id. The client waits for it in vain, because it cannot know of the loss.


class ForwardingCaller(Caller):
    """A client of one member. It gets the response to a write only when that member has applied it.

    Args:
        name: the client's name.
        member: the server through which all requests go. None means whichever server leads.
        served: whether a write is lost when the member sends it to a leader that cannot receive it, as in etcd.
            Otherwise, the write waits for the next leader.
    """

    def __init__(self, name: str, member: str | None = None, served: bool = True) -> None:
        super().__init__(name, (member or "",), PATIENCE)  # so `target` is the member, or "", which is no server
        self.member = member
        self.served = served

    def start_over(self, session: str) -> None:
        super().start_over(session)
        self._forget_call()

    def begin_with(self, members: Sequence[str]) -> None:
        """Do nothing: this client keeps its one member."""

    def follow(self, members: Sequence[str]) -> None:
        """Do nothing: this client keeps its one member."""

    def ask(self, request: Request, now_us: int) -> Call:
        self._forget_call()
        return super().ask(request, now_us)

    def _give_up_after(self, limit_us: int) -> None:
        super()._give_up_after(min(limit_us, self.patience.deadline_us))  # the member itself gives up then

    def _forget_call(self) -> None:
        self._last_sent: Action | None = None
        self._read_id = ""
        self._paused_leader: str | None = None  # the paused leader to which the write was forwarded, if any
        self._entry: _EntryId | None = None  # the write's log entry, once a leader has accepted it
        self._reply: Outcome | None = None  # the reply to the write, once the leader has applied it

    def send(self, world: World, now_us: int) -> Action | None:
        call = self.call
        assert call is not None
        if now_us >= self._deadline_us(call):
            self._finish(call, self._outcome_after_deadline(call))
            return None

        if self._entry is not None and self._reply is None and _is_repeated(call.request, world):
            leader = leader_for(world, self.member)
            if leader is None or world.servers[leader].current_term <= self._entry.term:
                self._continue_in(self.patience.answer_us, call, now_us)
                return None
            self._forget_call()

        if self._entry is not None:  # any other write is never sent twice
            self._finish_if_member_has_applied(call, world, now_us)
            return None

        if call.is_read:
            return self._try_to_send(call, world, now_us)
        return self._send_write(call, world, now_us)

    def _send_write(self, call: Call, world: World, now_us: int) -> Action | None:
        """Return the write's action, or None if it is lost, waits at a paused leader, or cannot be sent now."""
        if self.served and is_lost(world, self.target, call.request):
            self._wait_for_entry(call, _LOST)
            return None
        if self._paused_leader is None:  # once set, it stays, even if the member learns of another leader
            self._paused_leader = _paused_leader_of(world, self.target)
        if self._paused_leader in world.paused:
            call.accepted = 1  # the leader will append the write when it continues
            self._continue_in(self.patience.pause_us, call, now_us)
            return None
        return self._try_to_send(call, world, now_us)

    def _try_to_send(self, call: Call, world: World, now_us: int) -> Action | None:
        """Return the next action, and wait for its answer. If nothing can be sent now, return None and pause."""
        action = self._next_action(call, world)
        if action is None or action.refusal(world) is not None:
            self._continue_in(self.patience.pause_us, call, now_us)
            return None
        self._continue_in(self.patience.answer_us, call, now_us)
        return action

    def sent(self, action: Action) -> None:
        self._last_sent = action

    def hear(self, action: Action, done: Transition, now_us: int, leaders_clock_us: int | None = None) -> None:
        call = self.call
        if call is None or call.outcome is not None or self._last_sent is None:
            return
        for answer in done.answers:
            match answer:
                case Rejected() if action is self._last_sent:
                    self.due_us = now_us + self.patience.pause_us
                case Accepted(index, term) if action is self._last_sent:
                    self._wait_for_entry(call, _EntryId(index, term))
                    if _is_repeated(call.request, done.world):
                        self._continue_in(self.patience.answer_us, call, now_us)
                case Applied(index, _, reply) if self._entry == _applied_entry(done.world, action.actor, index):
                    self._reply = reply
                    self._finish_if_member_has_applied(call, done.world, now_us)
                case ReadDone(read_id, _, store) if read_id == self._read_id and call.is_read:
                    if answer_reaches(done.world, action.actor, self.member):
                        self._finish_read(call, store, leaders_clock_us or now_us)

    def _continue_in(self, delay_us: int, call: Call, now_us: int) -> None:
        self.due_us = min(now_us + delay_us, self._deadline_us(call))

    def _wait_for_entry(self, call: Call, entry: _EntryId) -> None:
        """Note that the write has been sent, and wait until this entry is applied or the deadline passes."""
        call.accepted = 1
        self._entry = entry
        self.due_us = self._deadline_us(call)

    def _finish_if_member_has_applied(self, call: Call, world: World, now_us: int) -> None:
        """End the call, or go on waiting. The leader applies the entry first, and the member some time later."""
        assert self._entry is not None
        if call.outcome is not None or self._reply is None:
            self.due_us = self._deadline_us(call)
            return
        member = world.servers.get(self.member or "")  # None if the client has no member
        member_is_behind = member is not None and member.last_applied < self._entry.log_index
        if member_is_behind:
            is_out_of_reach = leader_for(world, self.member) is None and edition_of(world.behaviour) >= Edition.V1_8
            self._continue_in(self.patience.answer_us if is_out_of_reach else _CATCH_UP_CHECK_US, call, now_us)
        else:
            self._finish(call, self._reply)

    def _outcome_after_deadline(self, call: Call) -> Outcome:
        """Answer like etcd, whose clients cannot know that a write has reached no leader."""
        outcome = super()._outcome_after_deadline(call)
        if outcome is NO_LEADER:
            return Unknown(call.request, self._limit_us, "context deadline exceeded")
        return outcome

    def _next_action(self, call: Call, world: World) -> Propose | Read | None:
        """Return the next action, or None if there is nothing to send now."""
        how = how_to_read(call.request)
        server = self._server_for_local_read(world) if how == "local" else leader_for(world, self.member)
        if server is None:
            return None
        if not call.is_read:
            return Propose(server, call.request)
        role = world.servers[server].role
        if isinstance(role, Leader) and any(pending.id == self._read_id for pending in role.reads):
            return None  # the read still waits for the leader's heartbeat round
        return Read(server, self._new_read_id(), how)

    def _server_for_local_read(self, world: World) -> str | None:
        if self.member:
            return self.member
        running = (name for name in members_of(world) if name in world.servers and name not in world.crashed)
        return next((name for name in running if is_rebuilt(world.servers[name])), None)


def _is_repeated(request: Request, world: World) -> bool:
    """Return whether a member sends a request to the next leader, too. etcd's members do that for renewals."""
    return isinstance(request, LeaseKeepAlive) and edition_of(world.behaviour) >= Edition.V1_8


def _applied_entry(world: World, server: str, index: int) -> _EntryId:
    """Return the entry that a server has applied. A faulty Raft may apply what is not committed, or not there."""
    log = world.servers[server].log
    if index < log.snapshot.last_included_index:
        log = world.ghosts.committed
    return _EntryId(index, log.term(index) if 0 <= index <= log.last_index else -1)


def how_to_read(request: Request) -> str:
    """Return "local" for reads that may be stale and, as in etcd, for empty transactions; otherwise "read-index"."""
    match request:
        case Range(serializable=True):
            return "local"
        case Txn() if only_reads(request):
            operations = (*request.success, *request.failure)
            if all(isinstance(op, Range) and op.serializable for op in operations):
                return "local"
    return "read-index"


def leader_for(world: World, member: str | None) -> str | None:
    """Return the leader that a member knows and can reach, or None. If `member` is None, return the current leader."""
    if member is None:
        leaders = [state for state in world.servers.values() if state.is_leader and state.id not in world.crashed]
        return max(leaders, key=lambda state: state.current_term).id if leaders else None
    if member not in world.servers or world.standstill(member):
        return None
    leader = world.servers[member].leader_id
    if leader is None or leader not in world.servers or not reaches(world, member, leader):
        return None
    return leader


def _paused_leader_of(world: World, member: str) -> str | None:
    """Return the leader that a member knows, if that leader is paused."""
    if member not in world.servers:
        return None
    leader = world.servers[member].leader_id
    return leader if leader in world.paused else None


def reaches(world: World, one: str, other: str) -> bool:
    """Return whether a server can exchange messages with another one."""
    return other not in world.crashed and (one, other) not in world.cuts and (other, one) not in world.cuts


def is_lost(world: World, member: str, request: Request) -> bool:
    """Return whether a member would now forward a write to a leader that cannot receive it."""
    if isinstance(request, LeaseKeepAlive):  # etcd's members repeat renewals until they reach a leader
        return False
    if member not in world.servers or member in world.crashed:
        return False
    leader = world.servers[member].leader_id
    return leader is not None and (leader in world.crashed or (member, leader) in world.cuts)


def answer_reaches(world: World, server: str, member: str | None) -> bool:
    """Return whether a server's answer reaches the member."""
    if member is None or member == server:
        return True
    return (server, member) not in world.cuts and not world.standstill(member)
