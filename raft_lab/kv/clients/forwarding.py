"""Requests that go through one member, which forwards them to the leader if necessary, as etcd's members do.

There are no sessions, so each request is sent only once. After a server has appended it to its log, the client only
waits. If no answer comes, the outcome is unknown.
"""

from raft_lab.kv.clients.call import Call, Caller, Outcome, Patience, Unknown
from raft_lab.kv.protocol.errors import NO_LEADER
from raft_lab.kv.protocol.requests import LeaseKeepAlive, Range, Request, Txn, only_reads
from raft_lab.kv.server import apply
from raft_lab.raft.state import Accepted, Applied, Leader, ReadDone, Rejected
from raft_lab.sim.actions import Action, Propose, Read
from raft_lab.sim.world import Transition, World

PATIENCE = Patience(pause_us=10_000)  # etcd's members wait as long: five seconds plus two default election timeouts


class ForwardingCaller(Caller):
    """A client of `member`, whose responses contain what that server has applied. None means the current leader.

    If `served` is True, a write is lost when the member sends it to a leader that has crashed, as in etcd. Otherwise,
    the write waits for the next leader.
    """

    def __init__(self, name: str, member: str | None = None, served: bool = True) -> None:
        super().__init__(name, (member or "",), PATIENCE)
        self.member = member
        self.served = served

    def start_over(self, session: str) -> None:
        super().start_over(session)
        self.asked: Action | None = None  # the last action that the client has sent
        self.holder: str | None = None  # the paused leader to which the member has forwarded the write
        # Index and term of the entry with the client's command. Another leader's entry at that index has another term.
        self.place: tuple[int, int] | None = None

    def ask(self, request: Request, now_us: int) -> Call:
        self.asked = self.place = self.holder = None
        self._reply, self.read = None, ""
        return super().ask(request, now_us)

    def send(self, world: World, now_us: int) -> Action | None:
        call = self.call
        assert call is not None
        gives_up = call.begun_us + self.patience.deadline_us
        if now_us >= gives_up:
            self._finish(call, self._given_up(call))
            return None
        if self.served and call.seq and self.place is None and is_lost(world, self.target, call.request):
            call.accepted, self.place = 1, (0, 0)  # it is in no log, but the member cannot know that
        elif call.seq and self.place is None and self._is_held(world):
            call.accepted, self.due_us = 1, min(now_us + self.patience.pause_us, gives_up)
            return None
        if self.place is not None:
            self._await(call, world, now_us)
            return None
        action = self._next(call, world)
        if action is None or action.refusal(world) is not None:
            self.due_us = min(now_us + self.patience.pause_us, gives_up)
            return None
        self.due_us = min(now_us + self.patience.answer_us, gives_up)
        return action

    def sent(self, action: Action) -> None:
        self.asked = action

    def _is_held(self, world: World) -> bool:
        """Return whether the member has forwarded the write to a leader that is still paused."""
        known = world.servers[self.target].leader_id if self.target in world.servers else None
        self.holder = self.holder or (known if known in world.paused else None)
        return self.holder in world.paused

    def _given_up(self, call: Call) -> Outcome:
        """Answer like etcd, whose clients cannot know that a write has reached no leader."""
        outcome = super()._given_up(call)
        unsent = outcome is NO_LEADER
        return Unknown(call.request, self.patience.deadline_us, "context deadline exceeded") if unsent else outcome

    def _next(self, call: Call, world: World) -> Propose | Read | None:
        """Return the next action, or None if the member cannot reach the server that must perform it."""
        how = how_to_read(call.request)
        if how == "local":
            target = self.member or next((name for name in world.servers if name not in world.crashed), None)
        else:
            target = leader_for(world, self.member)
        if target is None:
            return None
        if call.seq:
            return Propose(target, call.request)
        role = world.servers[target].role
        if isinstance(role, Leader) and any(pending.id == self.read for pending in role.reads):
            return None  # the read still waits for the leader's heartbeat round
        self._reads += 1
        self.read = f"{self.name}#{self._reads}"
        return Read(target, self.read, how)

    def _await(self, call: Call, world: World, now_us: int) -> None:
        """Wait until the member has applied the entry, too. The leader applies it first."""
        assert self.place is not None
        self.due_us = call.begun_us + self.patience.deadline_us
        if call.outcome is None and self._reply is not None:
            member = world.servers.get(self.member or "")
            if member is None or member.last_applied >= self.place[0]:
                self._finish(call, self._reply)
            else:
                self.due_us = min(now_us + 1000, self.due_us)

    def hear(self, action: Action, done: Transition, now_us: int) -> None:
        call = self.call
        if call is None or call.outcome is not None or self.asked is None:
            return
        for answer in done.answers:
            match answer:
                case Rejected() if action is self.asked:
                    self.due_us = now_us + self.patience.pause_us
                case Accepted(index, term) if action is self.asked:
                    call.accepted, self.place = 1, (index, term)
                    self.due_us = call.begun_us + self.patience.deadline_us
                case Applied(index, _, reply) if self.place == (index, done.world.ghosts.committed.term(index)):
                    self._reply, self.due_us = reply, now_us
                    self._await(call, done.world, now_us)
                case ReadDone(id, _, store) if id == self.read and not call.seq:
                    if answer_reaches(done.world, action.actor, self.member):
                        self._finish(call, apply(store, call.request, now_us)[1])


def how_to_read(request: Request) -> str:
    """Return "local" for reads that may be stale and, as in etcd, for empty transactions; otherwise "read-index"."""
    match request:
        case Range(serializable=True):
            return "local"
        case Txn() if only_reads(request):
            operations = (*request.success, *request.failure)
            return "local" if all(isinstance(op, Range) and op.serializable for op in operations) else "read-index"
    return "read-index"


def leader_for(world: World, member: str | None) -> str | None:
    """Return the leader that a member knows and can reach, or None. If `member` is None, return the current leader."""
    if member is None:
        leading = [s for s in world.servers.values() if s.is_leader and s.id not in world.crashed]
        return max(leading, key=lambda s: s.current_term).id if leading else None
    state = world.servers.get(member)
    if state is None or world.standstill(member) or state.leader_id is None:
        return None
    leader = state.leader_id
    return leader if leader in world.servers and reaches(world, member, leader) else None


def reaches(world: World, one: str, other: str) -> bool:
    """Return whether a server can exchange messages with another one."""
    return other not in world.crashed and not {(one, other), (other, one)} & world.cuts


def is_lost(world: World, member: str, request: Request) -> bool:
    """Return whether a member now sends a write to a leader that cannot receive it. Only renewals are sent again."""
    if member not in world.servers or member in world.crashed or isinstance(request, LeaseKeepAlive):
        return False
    leader = world.servers[member].leader_id
    return leader is not None and (leader in world.crashed or (member, leader) in world.cuts)


def answer_reaches(world: World, server: str, member: str | None) -> bool:
    """Return whether a server's answer reaches the member."""
    return member in (None, server) or ((server, member) not in world.cuts and not world.standstill(member or ""))
