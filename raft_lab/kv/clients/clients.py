"""All clients of one cluster: start their programs, give them their turns, and wait for them."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from raft_lab.base.values import FrozenMap
from raft_lab.kv.clients.call import USUAL, Caller, Patience
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.process import Pause, Process, Program, TimedCall
from raft_lab.kv.clients.replaying import Replaying, is_true_beginning
from raft_lab.kv.clients.starters import WatchNumber, starter
from raft_lab.kv.clients.waiting import MAX_STEPS, Lookout
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.raft import Command
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Action, Arguments, Instruct, Wait
from raft_lab.sim.cluster.long_runs import with_progress
from raft_lab.sim.invariants.promised import may_change_terms

if TYPE_CHECKING:
    from raft_lab.histories.history import History

__all__ = ["Clients", "Pause", "Process", "Program", "clients_of"]

_UNCHANGED = Patience()  # only `is` tells this default from an equal argument


class Clients(Replaying):
    """All clients of a cluster of `KVServer`s. With it, several programs can run at the same time.

    A cluster has only one such object, so `Clients(cluster)` always returns the same one.

    If the cluster goes back, its clients do, too: their programs start again, and get the same responses as before.
    That needs the run's beginning; see `Cluster.let_go`.

    Args:
        cluster: a cluster of `KVServer`s.
        patience: how long the clients that you create from now on wait for answers. By default, it stays as it is.

    Raises:
        ActionRefused: the servers run Paxos, or another algorithm that gives old entries new terms.
        TypeError: `patience` is not a `Patience`.

    Attributes:
        cluster: the cluster.
        patience: how long new clients wait for answers.
        processes: the processes that have not ended.
        watches: all watches.
        asked: every call of every program, in order.
        callers: the clients that users have created, by name.
        elections: the `raft_lab.kube.Electors` on this cluster, by name.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.kv import Clients, KVServer, Put, Txn, version
        >>> def claim(name):
        ...     response = yield Txn([version("owner") == 0], [Put("owner", name)])
        ...     return response.succeeded
        >>> clients = Clients(Cluster(3, server=KVServer))
        >>> alice = clients.start(claim("alice"))
        >>> bob = clients.start(claim("bob"))
        >>> clients.run_until(lambda: alice.done and bob.done)
        >>> sorted([alice.result, bob.result])  # only one of them wins
        [False, True]
    """

    patience: Patience = USUAL

    def __new__(cls, cluster: Cluster, patience: Patience = _UNCHANGED) -> "Clients":  # noqa: ARG004 - __init__ uses it
        if isinstance(cluster.clients, Clients):
            return cluster.clients
        if may_change_terms(cluster.world.behaviour):
            raise ActionRefused(
                "etcd's clients need Raft: they recognize a write by its index and term, and these servers give old "
                "entries new terms. Use Cluster(3, server=KVServer), or send requests with cluster.propose"
            )
        return super().__new__(cls)

    def __init__(self, cluster: Cluster, patience: Patience = _UNCHANGED) -> None:
        if not isinstance(patience, Patience):
            raise TypeError(f"patience is a Patience from {Patience.__module__}, not {patience!r:.100}")
        if patience is not _UNCHANGED:
            self.patience = patience
        if cluster.clients is self:  # `__new__` has returned the existing object
            return
        super().__init__(cluster)
        # A copied or saved run may use these names at a later step, or on another branch.
        self._names_on_tape = {step.action.client for step in cluster.tape if isinstance(step.action, Instruct)}
        cluster.clients = self
        cluster.on_change(self.catch_up)
        self.catch_up()

    def __reduce__(self) -> tuple[Any, ...]:
        return clients_of, (self.cluster,)  # the copy of the cluster has clients of its own

    # What users ask for

    def start(self, program: Program, name: str = "", member: str | None = None) -> Process:
        """Start a program as a new client, and return its process. It continues whenever the cluster's time runs.

        Args:
            program: a generator that yields requests; see `raft_lab.kv.clients.process`.
            name: the client's name; see `caller`.
            member: the server that gets all its requests. By default, the client finds the leader itself.
        """
        return self.proceed(self.caller(name, member), program)

    def caller(self, name: str = "", member: str | None = None) -> Caller:
        """Return a new client, which can run one program after another with `proceed`.

        Args:
            name: its name. If that is taken, a number is added. By default, clients are called c1, c2 and so on.
            member: the server that gets all its requests. By default, the client finds the leader itself.

        Raises:
            TypeError: the name is not text.
        """
        if not isinstance(name, str):
            raise TypeError(f"the name of a client is text such as 'alice', not {name!r:.100}")
        if member is not None:
            self.cluster.world.server(member)  # raises an error if there is no such server
        return self._caller_named(self._unused_name(name), member, self.patience)

    def _unused_name(self, wanted: str) -> str:
        """Return a name for a new client or election. It identifies the client on the tape, and also its session."""
        return _free_name(wanted, {*self.callers, *self.elections, *self._names_on_tape, *self._known_sessions()})

    def _known_sessions(self) -> set[str]:
        """Return the sessions in the servers' state machines and logs. A loaded run has some without a caller."""
        sessions: set[str] = set()
        for state in self.cluster.world.servers.values():
            sessions.update(state.machine.sessions)
            sessions.update(entry.value.client for _, entry in state.log if isinstance(entry.value, Command))
        return sessions

    def proceed(self, caller: Caller, program: Program) -> Process:
        """Start a program as an existing client, and return its process.

        Args:
            caller: a client from `caller`. Its previous program is stopped if it has not ended.
            program: a generator that yields requests.

        Raises:
            TypeError: the client's own program has made this call.
        """
        if not self._belongs_to_user(caller):
            return self.begin(Process(caller, program))
        with self.cluster.as_one_change():
            if self._running is not None and self._running.caller is caller:
                raise TypeError('a program cannot call its own store. Let it yield a request: yield Put("x", "1")')
            self._catch_up_or_refuse()
            for unfinished in self._processes_of(caller.name):  # the cluster may have gone back into an earlier call
                self.stop(unfinished)
            process: Process = self.instruct(caller.name, "run", self._arguments_of_run(caller, program))
            return process

    def _arguments_of_run(self, caller: Caller, program: Program) -> Arguments:
        """Return all that the tape must know to run this program again, as such a client."""
        start = starter(program)
        if isinstance(start, Watch) and (number := self._users_watches.number_of(start)):
            start = WatchNumber(number)
        if isinstance(caller, ForwardingCaller):
            return Arguments((start, caller.member))
        if caller.patience != USUAL:
            return Arguments((start,), FrozenMap(patience=caller.patience))
        return Arguments((start,))

    def stop(self, process: Process) -> None:
        """End a process without a result. A request that it has sent may still be carried out.

        Args:
            process: what `start` has returned. If it has ended, nothing happens.
        """
        with self.cluster.lock:
            if process not in self.processes:
                return
            if self._is_on_tape(process) and not self._is_called_by_a_program():
                self.instruct(process.name, "stop", Arguments())
            else:
                self.end(process)

    def watch(self, request: WatchCreate, server: str | None = None) -> Watch:
        """Start a watch, and return it.

        Args:
            request: what to watch.
            server: the member to connect to first. By default, watches are spread over the members.

        Raises:
            TypeError: `request` is not a `WatchCreate`.
            UnknownName: there is no such server.
        """
        return self._watch(request, server, only_there=False)

    def _watch(self, request: WatchCreate, server: str | None, only_there: bool) -> Watch:
        if not isinstance(request, WatchCreate):
            raise TypeError(f'watch takes a request such as WatchCreate("x"), not {request!r:.100}')
        if server is not None:
            self.cluster.world.server(server)  # raises an error if there is no such server
        options = FrozenMap(only_there=True) if only_there else FrozenMap()
        watch: Watch = self.instruct("", "watch", Arguments((request, server), options))
        return watch

    # Time

    def next(self) -> tuple[int, Action] | None:
        """Return `(due_us, action)` for the next step that a client needs, or None if no client will act by itself.

        The action is a request to a server, or a `Wait` until a client is due.
        """
        self._catch_up_or_refuse()
        turn = self.act_now()
        self._raise_mistake()
        if turn is None:
            return None
        due_us, request = turn
        if request is None:
            return due_us, Wait(due_us - self.now_us)
        return due_us, request

    @property
    def due_us(self) -> int | None:
        """When the first client needs a step, or None."""
        turn = self.next()
        if turn is None:
            return None
        due_us, _ = turn
        return due_us

    def act(self) -> None:
        """Let the client that is due first act now."""
        turn = self.next()
        if turn is not None:
            due_us, action = turn
            self.cluster._do(action, timed=True, now_us=max(due_us, self.now_us))

    def next_process(self) -> Process | None:
        """Return the process that is due first, or None if no process will act by itself."""
        self._catch_up_or_refuse()
        first = self._first_due()
        if first is None:
            return None
        process, _ = first
        return process

    def advance(self, process: Process) -> None:
        """Let a process take its next turn now, even if it is not due yet. No time passes.

        A process that pauses continues. A process that waits for an answer sends its request, perhaps again.

        Args:
            process: what `start` or `next_process` has returned. If it has ended, nothing happens.

        Example:
            >>> from raft_lab import Cluster
            >>> from raft_lab.kv import Clients, KVServer, Pause
            >>> def nap():
            ...     yield Pause(5_000_000)
            >>> clients = Clients(Cluster(3, server=KVServer))
            >>> process = clients.start(nap())
            >>> clients.advance(clients.next_process())
            >>> process.done
            True
        """
        with self.cluster.lock:
            self._catch_up_or_refuse()
            if process not in self.processes or process.due_us is None:
                return
            if process.woken_at is self.heard:
                # Time has just run up to the end of its pause, so the process has already taken this turn by itself.
                process.woken_at = None
                return
            if process.asked is None:  # this turn ends its pause; sending a request is its next turn
                self._give_early_turn(process)
            else:
                self._send_early(process)

    def _send_early(self, process: Process) -> None:
        """Let a process that waits for an answer send its request now, if it can."""
        if process.sends is None:
            self._give_early_turn(process)  # in this turn, it chooses what to send
        if process.sends is not None:
            self.cluster.perform(process.sends)
            self.catch_up()

    def _give_early_turn(self, process: Process) -> None:
        """Give a process a turn that is not due. It goes on the tape, so that it happens again after going back."""
        if self._is_on_tape(process):
            self.instruct(process.name, "advance", Arguments())
        else:
            self._take_turn(process)
            self.act_now()

    def step(self) -> None:
        """Do the next thing that is due: a step of the cluster, or an action of a client."""
        self.cluster.step()

    def run(self, ms: float) -> None:
        """Run clients and servers for some time.

        Args:
            ms: how long, in milliseconds of the cluster's time.
        """
        self.cluster.run(ms)

    def run_until(self, condition: Callable[[], bool], max_steps: int = MAX_STEPS) -> None:
        """Run clients and servers until a condition holds.

        Args:
            condition: a function without arguments, such as `lambda: process.done`. It is called before each step.
            max_steps: after how many steps to give up.

        Raises:
            ActionRefused: if the condition does not come true within `max_steps` steps.
        """
        with self.cluster.as_one_change():
            for _ in with_progress(range(max_steps)):
                if condition():
                    return
                self.cluster.step()
                self.catch_up()
        raise ActionRefused(f"the condition is still false after {max_steps} steps; open cluster.lab() to see why")

    def finish(self, process: Process) -> Any:
        """Let time pass until a program has ended, and return its result. If it ended with an error, raise that error.

        Args:
            process: what `start` has returned.

        Raises:
            ActionRefused: if the program waits for an event that cannot come, or has not ended after 100,000 steps. It
                is stopped then. Also if the cluster has gone back to before its start.
        """
        self.catch_up()
        if not process.done and process not in self.processes:
            raise ActionRefused("this program runs on another cluster, or this one has gone back to before its start")
        try:
            self.run_until(Lookout(self, process).is_over)
        finally:
            self.stop(process)  # if the wait was given up or interrupted
        if process.error is not None:
            raise process.error
        return process.result

    # History

    def history(self) -> "History":
        """Return the requests of all clients and their responses, for `check_linearizable(history, etcd())`.

        Raises:
            ActionRefused: if the beginning of the cluster's run was deleted.
        """
        from raft_lab.kv.clients.history import history_of  # it loads the checker, which most clients never use

        with self.cluster.lock:
            self.catch_up()
            path = self.heard.path()
            if path[0].deleted_before or self.cluster.tape.start.deleted_before:
                raise ActionRefused(
                    "the beginning of this run was deleted, and later answers cannot be checked without it: start the "
                    "live cluster with a larger `keep`"
                )
            requests_without_call = [step for step in self.others if step.id not in self.sent]
            return history_of([*self.asked, *self._calls_not_repeated()], requests_without_call, path)

    def _calls_not_repeated(self) -> list[TimedCall]:
        """Return the calls that are on the tape, although their programs could not repeat them after going back."""
        calls = [self.sent[step.id] for step in self.others if step.id in self.sent]
        distinct_calls = {id(call): call for call in calls}  # one call can have sent several requests
        return list(distinct_calls.values())

    def let_go(self, start: Step) -> None:
        """Forget everything before the step `start`, because the cluster deletes that part of its run."""
        self.asked = [asked for asked in self.asked if _lasts_until(asked, start)]
        self.others = [step for step in self.others if step.id > start.id]
        self.sent = {step_id: call for step_id, call in self.sent.items() if step_id > start.id}
        self._users_watches.let_go(start)
        self._users_processes = {
            step_id: process
            for step_id, process in self._users_processes.items()
            if process in self.processes or max(step_id, process._last_step or 0) >= start.id
        }
        self._steps_before_requests = {step_id for step_id in self._steps_before_requests if step_id >= start.id}


def _free_name(wanted: str, taken: set[str]) -> str:
    """Return the first name that is not taken: `wanted`, or else `wanted` with 2, 3 and so on. For "", begin at c1."""
    if wanted:
        stem, name = wanted, wanted
    else:
        stem, name = "c", "c1"
    number = 1
    while name in taken:
        number += 1
        name = f"{stem}{number}"
    return name


def _lasts_until(asked: TimedCall, step: Step) -> bool:
    """Return whether a call is still under way, or has returned at this step or later."""
    if asked.call.outcome is None:
        return True
    if asked.returned is None:  # its outcome is unknown, so it counts only if nothing is deleted
        return is_true_beginning(step)
    return asked.returned >= step.id


def clients_of(cluster: Cluster) -> Clients:
    """Return the cluster's clients, always the same object. `cluster.run` and the lab also run them.

    Args:
        cluster: a cluster of `KVServer`s.
    """
    return Clients(cluster)
