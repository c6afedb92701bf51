"""Record the requests and results of a run's clients: action by action, or afterwards from a cluster's tape."""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from raft_lab.histories.history import History, Mark, Operation
from raft_lab.raft import Accepted, Applied, Command, ReadDone, Rejected
from raft_lab.raft.clients import ANSWERED, EXPIRED
from raft_lab.sim import Cluster, Transition, World
from raft_lab.sim.actions import Action, Crash, Cut, Heal, Mend, Partition, Propose, Read, Restart

EARLIER = "earlier"  # the client of commands that are already in the logs when the run begins


def history_of(cluster: Cluster) -> History:
    """Return what clients asked of `cluster` and were told, from the beginning to the present step.

    A command returns when the server that received it has applied it, a read when it is answered. A refused request did
    not happen. Any other request without an answer may have happened, or may still happen.

    If a session repeats a command, that is the same operation: a client only repeats what was not answered
    (dissertation 6.3). Clients without a session are named c1, c2 and so on, so that each has one operation at a time.
    """
    if not isinstance(cluster, Cluster):
        raise TypeError(f"history_of needs a Cluster, not {cluster!r}"[:200])
    path = cluster.history
    recorder = Recorder(path[0].world)
    for step in path[1:]:
        assert step.parent is not None
        assert step.action is not None
        recorder.record(step.parent.world, step.action, step.transition)
    return replace(
        recorder.history(),
        source=f"{len(cluster.servers)} servers, steps 0 to {path[-1].id}",
        times_us=tuple(step.schedule.now_us for step in path),
        steps=tuple(step.id for step in path),
    )


def command_parts(op: Any) -> tuple[str, Any, Any]:
    """Return the kind, key and argument of a command. One that the lab's state machine does not know has no key."""
    match op.split(maxsplit=2) if isinstance(op, str) else ():
        case ["set" | "add" as kind, key, value]:
            return kind, key, value
        case ["get", key]:
            return "get", key, None
    return "command", None, op


@dataclass
class _Request:
    """An operation, finished or not."""

    client: str
    asked: tuple[str, Any, Any]  # its kind, key and argument
    called: int
    returned: int | None = None
    result: Any = None
    failed: bool = False
    attempts: int = 0
    answers_count: bool = True

    def answer(self, moment: int, result: Any) -> None:
        """Record the client's answer, unless it already has one."""
        if self.returned is None and self.answers_count:
            self.returned, self.result = moment, result


class Recorder:
    """Follow a run from the world `start`, and record which client waits for what. Each action adds a moment."""

    def __init__(self, start: World) -> None:
        self.moment = 0
        self.marks: list[Mark] = []
        self.requests: list[_Request] = []
        self.in_sessions: dict[tuple[str, int, Any], _Request] = {}
        self.commands: dict[tuple[str, int, int], _Request] = {}  # by server, index and term
        self.reads: dict[tuple[str, str], _Request] = {}  # by server and name
        committed = start.ghosts.committed.last_index
        machine = start.ghosts.machine(committed)
        self.start = machine.data
        self.latest = {client: session.seq for client, session in machine.sessions.items()}  # commands of sessions
        found = {
            (index, entry.term): entry.value
            for state in start.servers.values()
            for index, entry in state.log
            if index > committed and isinstance(entry.value, Command)
        }
        for _, command in sorted(found.items(), key=lambda item: item[0]):
            if not command.client or command.seq:
                self.command(command.op, command.client, command.seq).attempts = 1

    def record(self, before: World, action: Action, done: Transition) -> None:
        """Record what clients asked and were told when `action` changed `before` to `done.world`."""
        self.moment += 1
        match action:
            case Propose(server, op, client, seq) if not client or seq:
                request = self.command(op, client, seq)
                if not self.is_over(request, client, seq):
                    self.propose(server, request, done.reply)
                if client_of := getattr(before.behaviour, "client_of", None):  # any server of a program may answer
                    self.reads["", client_of(before.servers[server])] = request
            case Read(server, id, how):
                kind = "read all" if how == "read-index" else f"read all ({how})"
                request = self.reads[server, id] = _Request("", (kind, None, None), self.moment)
                self.requests.append(request)
                if isinstance(done.reply, Rejected):
                    request.failed, request.returned = True, self.moment
            case Crash(server):
                self.commands = {key: request for key, request in self.commands.items() if key[0] != server}
                self.reads = {key: request for key, request in self.reads.items() if key[0] != server}
        for answer in done.answers:
            self.told(answer, action.actor, (done.world, before))
        self.marks += [Mark(self.moment, kind, text) for kind, text in _marks(before, action, done.world)]

    def history(self) -> History:
        return History(self.operations(), tuple(self.marks), start=self.start)

    def command(self, op: Any, client: str, seq: int) -> _Request:
        """Return the operation to which this command belongs."""
        request = self.in_sessions.get((client, seq, op)) if client else None
        if request is None:
            request = _Request(client or ("" if self.moment else EARLIER), command_parts(op), self.moment)
            self.requests.append(request)
            if client:
                # A session has one command at a time. An older command gets the reply to the latest one.
                request.answers_count = seq > self.latest.get(client, 0)
                self.latest[client] = max(seq, self.latest.get(client, 0))
                self.in_sessions[client, seq, op] = request
        return request

    def is_over(self, request: _Request, client: str, seq: int) -> bool:
        """Return whether this is a late copy of a request whose client already has its answer and has moved on."""
        return seq < self.latest.get(client, 0) and request.returned is not None and not request.failed

    def propose(self, server: str, request: _Request, reply: Accepted | Rejected | None) -> None:
        """Record that the client sends the operation, for the first time or again."""
        if isinstance(reply, Rejected) and not request.attempts:
            request.failed, request.returned = True, self.moment
            return
        if not request.attempts:
            request.called = self.moment
        request.attempts += not isinstance(reply, Rejected)
        request.failed, request.returned, request.result = False, None, None
        if isinstance(reply, Accepted):
            self.commands[server, reply.index, reply.term] = request

    def told(self, answer: Any, server: str, worlds: tuple[World, World]) -> None:
        """Record a server's answer. The worlds are those after and before it."""
        match answer:
            case Applied(0, Command(client=client), reply) if ("", client) in self.reads:
                self.reads.pop(("", client)).answer(self.moment, reply)
            case Applied(index, _, reply):
                request = self.commands.pop((server, index, _term(worlds, server, index)), None)
                if request is not None and reply == EXPIRED and request.client:
                    if request.attempts == 1:
                        request.failed, request.returned = True, self.moment
                elif request is not None and not (reply == ANSWERED and request.client):
                    request.answer(self.moment, reply)
            case ReadDone(id, _, found):
                if (request := self.reads.pop((server, id), None)) is not None:
                    request.answer(self.moment, found)

    def operations(self) -> tuple[Operation, ...]:
        """Return all operations, each with the name of a client."""
        free: list[float] = []  # for each client without a session, when it gets its answer
        operations = []
        for r in sorted(self.requests, key=lambda r: r.called):
            if not r.client:
                number = next((n for n, until in enumerate(free) if until < r.called), len(free))
                free[number : number + 1] = [float("inf") if r.returned is None else r.returned]
                r.client = f"c{number + 1}"
            operations.append(Operation(r.client, *r.asked, r.called, r.returned, r.result, r.failed))
        return tuple(operations)


def _term(worlds: tuple[World, World], server: str, index: int) -> int:
    """Return the term of the entry that the server has just applied."""
    for world in worlds:
        log = world.servers[server].log
        if log.snapshot.last_included_index <= index <= log.last_index:
            return log.term(index)
    return 0


def _marks(before: World, action: Action, after: World) -> Iterator[tuple[str, str]]:
    """Yield what happened to servers and links, as kinds and texts."""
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
    old, new = before.servers.get(action.actor), after.servers.get(action.actor)
    led = old is not None and new is not None and old.is_leader and old.current_term == new.current_term
    if new is not None and new.is_leader and not led:
        yield "leader", f"{new.id} leads term {new.current_term}"
