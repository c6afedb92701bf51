"""One client of a cluster: which server it asks, when it tries again, and how a call ends.

A `Caller` is a small state machine. It decides what to send and when (`due_us`, `send`), and processes the servers'
answers (`hear`). It has no clock and no thread, so thousands of callers can be stepped together with the cluster.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT, EtcdError
from raft_lab.kv.protocol.requests import Range, RegisterClient, Request, only_reads
from raft_lab.kv.protocol.responses import Response
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store
from raft_lab.raft import Command
from raft_lab.raft.clients import EXPIRED
from raft_lab.raft.state import Accepted, Applied, ReadDone, Rejected
from raft_lab.sim.actions import Action, Crash, Propose, Read
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World


class Patience(Value):
    """How long a client waits, in microseconds.

    Attributes:
        answer_us: how long it waits for an answer before it asks another server.
        pause_us: how long it pauses after a server has refused the request without naming the leader.
        deadline_us: how long after the start of a call it gives up.
    """

    answer_us: int = 300_000
    pause_us: int = 30_000
    deadline_us: int = 7_000_000


USUAL = Patience()


class Unknown(RaftLabError):
    """A request that changes something got no answer in time. It may have been carried out, or may still be.

    Do not simply send the request again, because it could then happen twice. Read the key first, or use a transaction
    whose condition fails the second time.

    Attributes:
        request: the request.
        waited_us: how long the client waited, in microseconds.
        why: why the client stopped waiting; "" if its timeout ran out.
    """

    def __init__(self, request: Request, waited_us: int = 0, why: str = "") -> None:
        self.request = request
        self.waited_us = waited_us
        self.why = why
        problem = f"no answer to {request} within {waited_us / 1e6:g} s"
        if why:
            problem += f" ({why})"
        super().__init__(
            f"{problem}: it may have happened, may happen later, or never. Read what is there before you ask again"
        )

    def __reduce__(self) -> "tuple[type[Unknown], tuple[Request, int, str]]":
        return Unknown, (self.request, self.waited_us, self.why)


Outcome = Response | EtcdError | Unknown
"""How a call can end."""


@dataclass(slots=True)
class Call:
    """A request, and its progress.

    Attributes:
        request: the request.
        begun_us: when the call began.
        seq: the command's number in the client's session; 0 for reads.
        asked: the servers that may still answer.
        accepted: how many times a server has appended the command to its log. From the first time on, the command may
            be carried out.
        outcome: how the call ended; None while it is under way.
        read_ids: the names of the reads that the client has sent for it.
    """

    request: Request
    begun_us: int
    seq: int = 0
    asked: set[str] = field(default_factory=set)
    accepted: int = 0
    outcome: Outcome | None = None
    read_ids: set[str] = field(default_factory=set, repr=False, compare=False)

    @property
    def is_read(self) -> bool:
        """Whether the request changes nothing, and so needs no log entry."""
        return self.seq == 0


class Caller:
    """A client that makes one call at a time.

    It opens a session before its first command and numbers its commands (dissertation 6.3). A command that is sent
    twice is therefore applied only once.

    Attributes:
        name: the client's name.
        servers: the servers that it tries, in this order.
        patience: how long it waits.
        session: the name of its current session.
        target: the server that gets its next request.
        call: its latest call, or None.
        due_us: when it sends something next; None if no call is under way.
        turns: the `Turn` of each lock or election that it has won and not given up, by its key in the queue.
    """

    def __init__(self, name: str, servers: Sequence[str], patience: Patience = USUAL) -> None:
        self.name = name
        self.servers = tuple(servers)
        self.patience = patience
        self.start_over(name)

    def start_over(self, session: str) -> None:
        """Forget all calls. The next command opens a session of this name."""
        self.session = session
        self.target = self.servers[0]
        self.call: Call | None = None
        self.due_us: int | None = None
        self.turns: dict[bytes, Any] = {}
        self._read_id = ""  # of the read that the client waits for
        self._command_count = 0
        self._read_count = 0
        self._expired_sessions = 0
        self._session_is_open = False
        self._awaits_answer = False
        self._was_just_redirected = False
        self._limit_us = self.patience.deadline_us  # how long the present call may take

    def begin_with(self, members: Sequence[str]) -> None:
        """Use these servers, and ask the first of them first."""
        self.servers = tuple(members)
        self.target = self.servers[0]

    def follow(self, members: Sequence[str]) -> None:
        """Use the cluster's present members. A new call never begins at a removed one, which may answer stale reads."""
        self.servers = tuple(members)
        is_new_call = self.call is not None and not self.call.asked
        if is_new_call and self.target not in self.servers:
            self.target = self.servers[0]

    def ask(self, request: Request, now_us: int) -> Call:
        """Begin a call. A previous call is abandoned."""
        call = Call(request, now_us)
        if not only_reads(request):
            self._command_count += 1
            call.seq = self._command_count
        self.call = call
        self._limit_us = self.patience.deadline_us
        self._send_at(now_us)
        return call

    def _give_up_after(self, limit_us: int) -> None:
        """Give the present call this much time, instead of the client's usual patience."""
        self._limit_us = limit_us

    def send(self, world: World, now_us: int) -> Action | None:
        """Return what the client sends at `due_us`, or None if it cannot send anything now or gives up.

        A crashed server refuses the connection. The client then pauses, and tries the next server.
        """
        call = self.call
        assert call is not None
        if now_us >= self._deadline_us(call):
            self._finish(call, self._outcome_after_deadline(call))
            return None
        if self._awaits_answer:  # no answer came in time
            self._choose_next_server()
        action = self._action_for(call)
        if self.target not in world.servers or action.refusal(world) is not None:
            self._choose_next_server()
            self._send_at(now_us + self.patience.pause_us)
            return None
        call.asked.add(self.target)
        self._awaits_answer = True
        self.due_us = now_us + self.patience.answer_us
        return action

    def sent(self, action: Action) -> None:
        """Note that the cluster has performed what `send` returned. Only subclasses need to know."""

    def skip_past(self, action: Propose | Read) -> None:
        """Never reuse the number of a request that is on the tape, although no program has repeated it.

        The servers would take the next command for a copy of that one, and would not apply it.
        """
        if isinstance(action, Read):
            name, _, number = action.id.rpartition("#")
            if name == self.name and number.isdecimal():
                self._read_count = max(self._read_count, int(number))
        elif action.client == self.session:
            self._command_count = max(self._command_count, action.seq)

    def _action_for(self, call: Call) -> Propose | Read:
        if call.is_read:
            may_be_stale = isinstance(call.request, Range) and call.request.serializable
            call.read_ids.add(self._new_read_id())
            return Read(self.target, self._read_id, "local" if may_be_stale else "read-index")
        if not self._session_is_open:
            return Propose(self.target, RegisterClient(), self.session, seq=0)
        return Propose(self.target, call.request, self.session, call.seq)

    def _new_read_id(self) -> str:
        self._read_count += 1
        self._read_id = f"{self.name}#{self._read_count}"
        return self._read_id

    def _send_at(self, time_us: int) -> None:
        """Stop waiting for an answer, and send to `target` at this time."""
        self._awaits_answer = False
        self.due_us = time_us

    def _choose_next_server(self) -> None:
        if self.target in self.servers:
            position = self.servers.index(self.target)
            self.target = self.servers[(position + 1) % len(self.servers)]
        else:  # a server that joined later, to which the client was redirected
            self.target = self.servers[0]

    def _deadline_us(self, call: Call) -> int:
        return call.begun_us + self._limit_us

    def _outcome_after_deadline(self, call: Call) -> Outcome:
        """Return the error for a call without an answer. Only a write that is in some log may still happen."""
        if call.is_read:
            return TIMED_OUT
        if call.accepted:
            return Unknown(call.request, self._limit_us)
        return NO_LEADER

    # Answers

    def hear(self, action: Action, done: Transition, now_us: int, leaders_clock_us: int | None = None) -> None:
        """Process the answers of one step, if they concern the current call.

        Leases count by `leaders_clock_us`. By default, the leader's clock shows `now_us`.
        """
        call = self.call
        if call is None or call.outcome is not None:
            return
        if isinstance(action, Crash):
            call.asked.discard(action.server)
            return
        if action.actor not in call.asked:
            return
        for answer in done.answers:
            match answer:
                case Rejected(leader) if self._is_own_request(action):
                    self._on_rejected(leader, now_us)
                case Accepted() if self._is_own_request(action):
                    if self._session_is_open:  # otherwise, the server has only accepted the command that opens it
                        call.accepted += 1
                case ReadDone(read_id, _, store) if self._takes_answer_to(read_id, call, done.world):
                    self._finish_read(call, store, leaders_clock_us or now_us)
                case Applied(_, command, reply) if command.client == self.session:
                    self._on_applied(call, command, reply, now_us)

    def _takes_answer_to(self, read_id: str, call: Call, world: World) -> bool:
        """Return whether a read is the latest attempt. On a page, an earlier one will do: each may take too long."""
        if ServerTraits(world.behaviour).is_page:
            return read_id in call.read_ids
        return read_id == self._read_id and call.is_read

    def _is_own_request(self, action: Action) -> bool:
        if isinstance(action, Propose):
            return action.client == self.session
        return isinstance(action, Read) and action.id == self._read_id

    def _on_rejected(self, leader: str | None, now_us: int) -> None:
        """Try the leader that the server has named, or else the next server."""
        if leader is None or leader == self.target:  # it has named no other server
            self._choose_next_server()
            self._was_just_redirected = False
            self._send_at(now_us + self.patience.pause_us)
            return
        self.target = leader
        if self._was_just_redirected:  # servers may name each other, so pause every second time
            self._was_just_redirected = False
            self._send_at(now_us + self.patience.pause_us)
        else:
            self._was_just_redirected = True
            self._send_at(now_us)

    def _on_applied(self, call: Call, command: Command, reply: Any, now_us: int) -> None:
        """Process the reply to a command of this client's session. It may be a late copy of an earlier command."""
        opens_session = command.seq == 0
        if opens_session:
            if not self._session_is_open:
                self._session_is_open = True
                self._send_at(now_us)
        elif command.seq == call.seq:
            if reply == EXPIRED:
                self._on_session_expired(call, now_us)
            else:
                self._finish(call, reply)

    def _on_session_expired(self, call: Call, now_us: int) -> None:
        """Open a new session after the servers have forgotten the old one.

        If only one copy of the command was accepted, it was not applied and is sent again. With more copies, an earlier
        one may have been applied, so the outcome is unknown.
        """
        self._session_is_open = False
        self._expired_sessions += 1
        # With the old name, a late copy of a command could be applied again (dissertation 6.3).
        self.session = f"{self.name}.{self._expired_sessions}"
        if call.accepted > 1:
            self._finish(call, Unknown(call.request, now_us - call.begun_us))
        else:
            call.accepted = 0
            self._send_at(now_us)

    def _finish_read(self, call: Call, store: Store, clock_us: int) -> None:
        """End a read. The server has answered with its whole store, so the client computes the response."""
        _, response = apply(store, call.request, clock_us)
        self._finish(call, response)

    def _finish(self, call: Call, outcome: Outcome) -> None:
        call.outcome = outcome
        self.due_us = None
        self._awaits_answer = False
