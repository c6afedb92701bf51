"""Record the requests and results of a run's clients: action by action, or afterwards from a cluster's tape."""

import heapq
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from raft_lab.histories.history import History
from raft_lab.histories.models import Model
from raft_lab.histories.models.state_machine import SEVERAL, name_of_machine
from raft_lab.histories.operation import Mark, Operation
from raft_lab.histories.proposed import ProposedEntries, terms_identify_commands
from raft_lab.histories.shop_operations import KINDS, QUESTION
from raft_lab.raft import Accepted, Applied, Command, Entry, ReadDone, Rejected, Server
from raft_lab.raft.clients import ANSWERED, EXPIRED
from raft_lab.raft.state import Answer
from raft_lab.sim import Transition, World
from raft_lab.sim.actions import Action, Crash, Cut, Heal, Mend, Partition, Propose, Read, Restart, Swap
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.sim.cluster.fates import NO_TERM, term_of_applied_entry
from raft_lab.sim.shop.orders import Order, look, question_of, shop_order_of
from raft_lab.sim.state_diff import StateDiff
from raft_lab.sim.traits import ServerTraits

_LOCAL_READ = "read all (local)"

EARLIER = "earlier"
"""The client of the commands that are already in the logs when the run begins."""

_NO_INDEX = 0  # in the answers of servers that keep no log


def history_of(cluster: BaseCluster) -> History:
    """Return the requests that clients sent to a cluster and the answers that they got, up to the present step.

    A command returns when the server that received it has applied it, and a read when it is answered. A refused request
    did not happen. Any other request without an answer may have happened, or may still happen.

    If a session repeats a command, that is the same operation: a client only repeats what was not answered
    (dissertation 6.3). Clients without a session are named c1, c2 and so on, so that each has one operation at a time.
    The customers of a `Shop` keep their names. The history remembers the servers' class, so that it is checked against
    their state machine.

    Args:
        cluster: the cluster. It does not change.

    Raises:
        TypeError: if `cluster` is not a `Cluster`.

    Example:
        >>> from raft_lab import Cluster, history_of
        >>> cluster = Cluster(3)
        >>> _ = cluster.run_until(leader=True)
        >>> _ = cluster.propose("set x 1")
        >>> [write] = history_of(cluster).operations
        >>> print(write.client, write, write.unknown)  # the leader has not answered yet
        c1 set x 1 True
    """
    if not isinstance(cluster, BaseCluster):
        raise TypeError(f"history_of needs a Cluster, not {cluster!r}"[:200])
    steps = cluster.history
    recorder = recorder_for(steps[0].world)
    has_several_machines = False
    for step in steps[1:]:
        assert step.parent is not None
        assert step.action is not None
        recorder.record(step.parent.world, step.action, step.transition)
        if isinstance(step.action, Swap) and recorder.requests:
            has_several_machines |= _code_of_apply(step.parent.world) != _code_of_apply(step.world)
    behaviour = cluster.world.behaviour
    server = behaviour if isinstance(behaviour, type) and issubclass(behaviour, Server) else Server
    unanswered = [request for request in recorder.requests if request.returned is None and request.op is not None]
    committed = committed_commands(cluster.world)
    return replace(
        recorder.history(),
        machine=SEVERAL if has_several_machines else name_of_machine(server),
        behaviour=server,
        uncommitted=frozenset(request.called for request in unanswered if request.op not in committed),
        source=f"{len(cluster.servers)} servers, steps {steps[0].id} to {steps[-1].id}",
        times_us=tuple(step.schedule.now_us for step in steps),
        steps=tuple(step.id for step in steps),
        lacks_beginning=steps[0].deleted_before is not None,
    )


def _code_of_apply(world: World) -> object:
    """Return the code of the servers' `apply`. It stays equal if a cell defines the same class again."""
    apply = getattr(world.behaviour, "apply", None)
    return getattr(apply, "__code__", apply)


def committed_commands(world: World) -> set[Any]:
    """Return the operations of all commands that are committed in this world."""
    return {entry.value.op for _, entry in world.ghosts.committed if isinstance(entry.value, Command)}


def recorder_for(start: World) -> "Recorder":
    """Return a recorder for a run that begins in this world. Servers that are programs bring their own."""
    program = ServerTraits(start.behaviour).program
    kind: type[Recorder] = program.recorder if program else Recorder
    return kind(start)


def command_parts(op: Any) -> tuple[str, Any, Any]:
    """Return the kind, key and argument of a command. One that the lab's state machine does not know has no key."""
    words = op.split(maxsplit=2) if isinstance(op, str) else []
    match words:
        case ["set" | "add" as kind, key, value]:
            return kind, key, value
        case ["get", key]:
            return "get", key, None
    return "command", None, op


@dataclass
class RecordedRequest:
    """An `Operation` that can still change. Its client is "" until it gets a name.

    Attributes:
        attempts: how many times it was sent without being refused.
        can_be_answered: False for an outdated command of a session. A session has one command at a time, so an older
            command gets the reply to the latest one. That reply says nothing about it.
        order: what a customer of a shop asks for, or None.
        op: the command as it was proposed, or None for a read.
    """

    client: str
    kind: str
    key: Any = None
    argument: Any = None
    called: int = 0
    returned: int | None = None
    result: Any = None
    failed: bool = False
    attempts: int = 0
    can_be_answered: bool = True
    order: Order | None = None
    op: Any = None

    def answer(self, moment: int, result: Any) -> None:
        """Record the result, unless the client already has one."""
        if self.returned is None and self.can_be_answered:
            self.returned = moment
            self.result = result

    def refuse(self, moment: int) -> None:
        """Record that the request did not happen and never will."""
        self.returned = moment
        self.failed = True

    def reopen(self) -> None:
        """Record that the client waits for an answer, whatever it has received so far."""
        self.returned = None
        self.result = None
        self.failed = False

    def as_operation(self) -> Operation:
        operation = Operation(
            self.client, self.kind, self.key, self.argument, self.called, self.returned, self.result, self.failed
        )
        if self.order is None:
            return operation
        kind = KINDS[self.order.kind]
        is_answered_question = kind == QUESTION and self.returned is not None and not self.failed
        result = look(self.result, self.order.seat) if is_answered_question else self.result
        return replace(
            operation, client=self.order.customer, kind=kind, key=self.order.seat, argument=None, result=result
        )


class Recorder:
    """Follows a run from the world `start`, and records which client waits for what. Each action adds a moment."""

    def __init__(self, start: World) -> None:
        self.moment = 0
        self._is_shop = start.is_shop
        self._has_own_program = ServerTraits(start.behaviour).has_own_program
        self.marks: list[Mark] = []
        self.requests: list[RecordedRequest] = []
        self._session_commands: dict[
            tuple[str, int, Any], RecordedRequest
        ] = {}  # by client, sequence number and command
        self._waiting_commands: dict[tuple[str, int, int], RecordedRequest] = {}  # by server, index and term
        self._waiting_reads: dict[tuple[str, str], RecordedRequest] = {}  # by server and the read's id
        self._proposed = None if terms_identify_commands(start.behaviour) else ProposedEntries(start)

        commit_index = start.ghosts.committed.last_index
        machine = start.ghosts.machine(commit_index)
        self._first_data = machine.data
        self._latest_seq = {client: session.seq for client, session in machine.sessions.items()}
        # Uncommitted commands in the first logs may still be applied, so they count as sent and not yet answered.
        for command in _commands_after(commit_index, start):
            if not _opens_session(command.client, command.seq):
                request = self._request_for(command.op, command.client, command.seq)
                request.attempts = 1

    def record(self, before: World, action: Action, done: Transition) -> None:
        """Record the requests and answers of the action that changed `before` into `done.world`."""
        self.moment += 1
        self._note_new_entry(action, done)
        match action:
            case Propose() if not _opens_session(action.client, action.seq):
                self._record_proposal(action, done, before)
            case Read():
                self._record_read(action, done.reply)
            case Crash(server):
                self._forget_requests_at(server)
        for answer in done.answers:
            self._record_answer(answer, action.actor, before, done.world)
        for kind, text in _marks(before, action, done.world):
            self.marks.append(Mark(self.moment, kind, text))

    def history(self, *, with_local_reads: bool = True) -> History:
        """Return what has been recorded so far. Local reads may be stale, so a check of Raft leaves them out."""
        return History(self.operations(with_local_reads=with_local_reads), tuple(self.marks), start=self._first_data)

    def operations(self, *, with_local_reads: bool = True) -> tuple[Operation, ...]:
        """Return the operations, each with the name of a client."""
        requests = sorted(self.requests, key=lambda request: request.called)
        _name_clients([request for request in requests if not request.client and request.order is None])
        return tuple(request.as_operation() for request in requests if with_local_reads or request.kind != _LOCAL_READ)

    def session_of(self, client: str) -> list[tuple[Any, RecordedRequest]]:
        """Return the commands that a client has sent in its session, each with its request, the oldest first."""
        return [(op, request) for (name, _, op), request in self._session_commands.items() if name == client]

    def explained(self, reason: str, model: Model) -> str:
        """Return the `reason` why the history does not fit the `model`. A subclass may know more about it."""
        return reason

    def _note_new_entry(self, action: Action, done: Transition) -> None:
        """Record the entry that a leader has just appended for a client, if we need it to recognize the command."""
        if self._proposed is None or not isinstance(done.reply, Accepted):
            return
        index, log = done.reply.index, done.world.servers[action.actor].log
        if log.first_index <= index <= log.last_index:
            self._proposed.add(action.actor, index, log.entry(index))
        for answer in done.answers:
            if isinstance(answer, Applied) and answer.index == index:  # it may be in a snapshot already
                self._proposed.add(action.actor, index, Entry(done.reply.term, answer.command))

    def _request_for(self, op: Any, client: str, seq: int) -> RecordedRequest:
        """Return the request to which a command belongs. It is a new one, unless a session repeats the command."""
        if not client:
            is_in_first_logs = self.moment == 0  # no action has been recorded yet
            name = EARLIER if is_in_first_logs else ""  # `operations` names the clients that have no name yet
            return self._new_command(name, op)
        request = self._session_commands.get((client, seq, op))
        if request is None:
            request = self._new_command(client, op)
            latest_seq = self._latest_seq.get(client, 0)
            request.can_be_answered = seq > latest_seq
            self._latest_seq[client] = max(seq, latest_seq)
            self._session_commands[client, seq, op] = request
        return request

    def _new_command(self, client: str, op: Any) -> RecordedRequest:
        kind, key, argument = command_parts(op)
        if self._has_own_program and key is not None and op != " ".join(filter(None, (kind, key, argument))):
            kind, key, argument = "command", None, op  # its spaces may matter to the user's `apply`
        request = RecordedRequest(client, kind, key, argument, called=self.moment, op=op)
        if self._is_shop and client != EARLIER:
            request.order = shop_order_of(op)
        self.requests.append(request)
        return request

    def _record_proposal(self, proposal: Propose, done: Transition, before: World) -> None:
        request = self._request_for(proposal.op, proposal.client, proposal.seq)
        client_has_moved_on = proposal.seq < self._latest_seq.get(proposal.client, 0)
        was_answered = request.returned is not None and not request.failed
        is_late_copy = client_has_moved_on and was_answered  # no client waits for the answer to such a copy
        if not is_late_copy:
            self._record_attempt(request, proposal.server, done.reply)
            for answer in done.answers:
                if isinstance(answer, Applied) and answer.index == _NO_INDEX:  # a server without a log answers at once
                    self._record_reply_to_command(request, answer.reply)

    def _record_attempt(self, request: RecordedRequest, server: str, reply: Accepted | Rejected | None) -> None:
        """Record that the client sends a command, for the first time or again."""
        if isinstance(reply, Rejected):
            if request.attempts:
                request.reopen()  # an earlier attempt may still succeed
            else:
                request.refuse(self.moment)
            return
        if not request.attempts:
            request.called = self.moment  # earlier attempts were refused, so it cannot have happened before
        request.attempts += 1
        request.reopen()
        if isinstance(reply, Accepted):
            self._waiting_commands[server, reply.index, reply.term] = request

    def _record_read(self, read: Read, reply: Accepted | Rejected | None) -> None:
        kind = "read all" if read.how == "read-index" else f"read all ({read.how})"
        request = RecordedRequest("", kind, called=self.moment, order=question_of(read.id) if self._is_shop else None)
        self.requests.append(request)
        self._waiting_reads[read.server, read.id] = request
        if isinstance(reply, Rejected):
            request.refuse(self.moment)

    def _forget_requests_at(self, server: str) -> None:
        """Record that a server has lost its connections to clients, so that it will never answer them."""
        self._waiting_commands = _without_server(self._waiting_commands, server)
        self._waiting_reads = _without_server(self._waiting_reads, server)

    def _record_answer(self, answer: Answer, server: str, before: World, after: World) -> None:
        match answer:
            case Applied(index, command, reply):
                term = term_of_applied_entry(server, index, before, after)
                if self._proposed is not None:
                    term = self._proposed.term_of_proposal(server, index, Entry(term, command)) or NO_TERM
                if request := self._waiting_commands.pop((server, index, term), None):
                    self._record_reply_to_command(request, reply)
            case ReadDone(read_id, _, data):
                if request := self._waiting_reads.pop((server, read_id), None):
                    request.answer(self.moment, data)

    def _record_reply_to_command(self, request: RecordedRequest, reply: Any) -> None:
        """Record a result. The replies `EXPIRED` and `ANSWERED` only say that this attempt was not applied."""
        is_about_the_session = bool(request.client) and reply in (EXPIRED, ANSWERED)
        if not is_about_the_session:
            request.answer(self.moment, reply)
            return
        was_only_attempt = request.attempts == 1  # with several attempts, another one may have been applied
        if reply == EXPIRED and was_only_attempt:
            request.refuse(self.moment)


def _without_server(waiting: dict[Any, RecordedRequest], server: str) -> dict[Any, RecordedRequest]:
    """Return the requests that wait at other servers. Each key of `waiting` begins with the server's name."""
    return {key: request for key, request in waiting.items() if key[0] != server}


def _opens_session(client: str, seq: int) -> bool:
    """Return whether a command only opens a session. That is not an operation on the data."""
    return bool(client) and seq == 0


def _commands_after(index: int, world: World) -> list[Command]:
    """Return the commands that any log has after `index`, each once, in order of index and term."""
    if not terms_identify_commands(world.behaviour):
        return ProposedEntries(world).commands_after(index)
    commands = {}
    for state in world.servers.values():
        for entry_index, entry in state.log:
            if entry_index > index and isinstance(entry.value, Command):
                commands[entry_index, entry.term] = entry.value
    return [commands[position] for position in sorted(commands)]


def _name_clients(requests: list[RecordedRequest]) -> None:
    """Give each request to the first of the clients c1, c2, … that is not waiting for an answer at its call."""
    count = 0
    idle: list[int] = []  # a heap of the clients' numbers
    busy: list[tuple[int, int]] = []  # a heap of the moments at which clients get their answers, with their numbers
    for request in requests:
        while busy and busy[0][0] < request.called:
            heapq.heappush(idle, heapq.heappop(busy)[1])
        number = heapq.heappop(idle) if idle else count + 1
        count = max(count, number)
        request.client = f"c{number}"
        if request.returned is not None:
            heapq.heappush(busy, (request.returned, number))


def _marks(before: World, action: Action, after: World) -> Iterator[tuple[str, str]]:
    """Yield what happened to servers and links, as the kinds and texts of marks."""
    match action:
        case Crash(server):
            yield "crash", f"{server} crashes"
        case Restart(server):
            yield "restart", f"{server} restarts"
        case Partition(groups):
            yield "cut", " | ".join(" ".join(sorted(group)) for group in groups)
        case Cut(src, dst):
            yield "cut", f"{src} → {dst} is cut"
        case Mend(src, dst):
            yield "heal", f"{src} → {dst} works again"
        case Heal():
            yield "heal", "links are healed"

    new = after.servers.get(action.actor)
    if new is None or not new.is_leader:
        return
    old = before.servers.get(action.actor)
    if old is None or StateDiff(old, new).starts_leading_term:
        yield "leader", f"{new.id} leads term {new.current_term}"
