"""One client of a cluster: which server it asks, when it tries again, and how a call ends.

A `Caller` is a small state machine. It decides what to send and when (`due_us`, `send`), and processes the servers'
answers (`hear`). It has no clock and no thread, so thousands of callers can be stepped together with the cluster.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT, EtcdError
from raft_lab.kv.protocol.requests import Range, RegisterClient, Request, Response, only_reads
from raft_lab.kv.server import apply
from raft_lab.raft import Command
from raft_lab.raft.clients import EXPIRED
from raft_lab.raft.state import Accepted, Answer, Applied, ReadDone, Rejected
from raft_lab.sim.actions import Action, Crash, Propose, Read
from raft_lab.sim.world import Transition, World


class Patience(Value):
    """How long a client waits, in microseconds."""

    answer_us: int = 300_000  # for an answer, before it asks another server
    pause_us: int = 30_000  # after a server has refused the request without naming the leader
    deadline_us: int = 7_000_000  # from the start of the call until the client gives up


USUAL = Patience()


class Unknown(RaftLabError):
    """A request that changes something got no answer in time. It may have been carried out, or may still be.

    The client waited for `waited_us` microseconds. `why` says why it stopped, unless it was the timeout.
    """

    def __init__(self, request: Request, waited_us: int = 0, why: str = "") -> None:
        self.request = request
        self.waited_us = waited_us
        self.why = why
        super().__init__(
            f"no answer to {request} within {waited_us / 1e6:g} s{f' ({why})' if why else ''}: it may have happened, "
            "may happen later, or never. Read what is there before you ask again"
        )


Outcome = Response | EtcdError | Unknown  # how a call can end


@dataclass(slots=True)
class Call:
    """A request, and its progress."""

    request: Request
    begun_us: int
    seq: int = 0  # the command's number in the client's session; 0 for reads
    asked: set[str] = field(default_factory=set)  # the servers that may still answer
    # How many servers have appended the command to their log. From the first one on, the command may be carried out.
    accepted: int = 0
    outcome: Outcome | None = None  # how the call ended; None while it is under way


class Caller:
    """A client that makes one call at a time.

    It opens a session before its first command and numbers its commands (dissertation 6.3). A command that is sent
    twice is therefore applied only once.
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
        self.due_us: int | None = None  # when the client sends something next; None if no call is under way
        self.read = ""  # the id of the read that the client waits for
        self._seq = self._reads = self._sessions = 0
        self._registered = False
        self._waits = self._redirected = False

    def ask(self, request: Request, now_us: int) -> Call:
        """Begin a call. A previous call is abandoned."""
        call = Call(request, now_us)
        if not only_reads(request):
            self._seq += 1
            call.seq = self._seq
        self.call, self.due_us, self._waits = call, now_us, False
        return call

    def send(self, world: World, now_us: int) -> Action | None:
        """Return what the client sends at `due_us`, or None if it cannot send anything now or gives up.

        A crashed server refuses the connection. The client then pauses, and tries the next server.
        """
        call = self.call
        assert call is not None
        if now_us >= call.begun_us + self.patience.deadline_us:
            self._finish(call, self._given_up(call))
            return None
        if self._waits:  # no answer came in time
            self._elsewhere()
        action = self._request(call)
        if self.target not in world.servers or action.refusal(world) is not None:
            self._elsewhere()
            self._waits, self.due_us = False, now_us + self.patience.pause_us
            return None
        call.asked.add(self.target)
        self._waits, self.due_us = True, now_us + self.patience.answer_us
        return action

    def sent(self, action: Action) -> None:
        """Note that a request was sent."""

    def _request(self, call: Call) -> Propose | Read:
        if not call.seq:
            self._reads += 1
            self.read = f"{self.name}#{self._reads}"
            serializable = isinstance(call.request, Range) and call.request.serializable
            return Read(self.target, self.read, "local" if serializable else "read-index")
        if not self._registered:
            return Propose(self.target, RegisterClient(), self.session, 0)
        return Propose(self.target, call.request, self.session, call.seq)

    def _elsewhere(self) -> None:
        place = self.servers.index(self.target) if self.target in self.servers else -1
        self.target = self.servers[(place + 1) % len(self.servers)]

    def _given_up(self, call: Call) -> Outcome:
        if not call.seq:
            return TIMED_OUT
        return Unknown(call.request, self.patience.deadline_us) if call.accepted else NO_LEADER

    # Answers

    def hear(self, action: Action, done: Transition, now_us: int) -> None:
        """Process the answers of one step, if they concern the current call."""
        call = self.call
        if call is None or call.outcome is not None:
            return
        if isinstance(action, Crash):
            call.asked.discard(action.server)
        elif action.actor in call.asked:
            for answer in done.answers:
                self._told(call, action, answer, now_us)

    def _told(self, call: Call, action: Action, answer: Answer, now_us: int) -> None:
        mine = isinstance(action, Propose) and action.client == self.session
        mine |= isinstance(action, Read) and action.id == self.read
        match answer:
            case Rejected(leader) if mine:
                self._turned_away(leader, now_us)
            case Accepted() if mine and self._registered:
                call.accepted += 1
            case ReadDone(id, _, store) if id == self.read and not call.seq:
                self._finish(call, apply(store, call.request, now_us)[1])
            case Applied(_, Command(_, client, 0), _) if client == self.session and not self._registered:
                self._registered, self._waits, self.due_us = True, False, now_us
            case Applied(_, Command(_, client, seq), reply) if client == self.session and seq == call.seq != 0:
                if reply == EXPIRED:
                    self._expired(call, now_us)
                else:
                    self._finish(call, reply)

    def _turned_away(self, leader: str | None, now_us: int) -> None:
        """Try the leader that the server has named. Only the first try is immediate: servers may name each other."""
        self._waits = False
        if leader is None or leader == self.target:
            self._elsewhere()
            leader = None
        else:
            self.target = leader
        at_once = leader is not None and not self._redirected
        self._redirected = at_once
        self.due_us = now_us if at_once else now_us + self.patience.pause_us

    def _expired(self, call: Call, now_us: int) -> None:
        """Open a new session after the servers have forgotten the old one.

        If only one copy of the command was sent, it was refused and is sent again. With more, the outcome is unknown.
        """
        self._registered = False
        self._sessions += 1
        self.session = f"{self.name}.{self._sessions}"  # a reused name could let a late copy be applied again (6.3)
        if call.accepted > 1:
            self._finish(call, Unknown(call.request, now_us - call.begun_us))
        else:
            call.accepted, self._waits, self.due_us = 0, False, now_us

    def _finish(self, call: Call, outcome: Outcome) -> None:
        call.outcome, self.due_us, self._waits = outcome, None, False
