"""All clients of one cluster: start them, give them their turns, and repeat what they did."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from raft_lab.base.values import Value
from raft_lab.kv.clients.call import USUAL, Caller, Patience
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.process import Pause, Process, Program, one_request, starter
from raft_lab.kv.clients.processes import Processes
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Action, Arguments, Instruct, Wait

if TYPE_CHECKING:
    from raft_lab.histories.history import History

__all__ = ["Clients", "Pause", "Process", "Program", "clients_of"]


class Clients(Processes):
    """All clients of a cluster of `KVServer`s. Every cluster has only one object of this class.

    A running program cannot be copied, and cannot go back in time. But what clients do follows from the steps of the
    cluster: from the answers of the servers, and from what users ask of clients (`Instruct`). So if the cluster goes to
    another step, all clients start over, and do again what they did on the way to that step.
    """

    def __new__(cls, cluster: Cluster, patience: Patience = USUAL) -> "Clients":  # noqa: ARG004 - __init__ uses it
        return cluster.clients if isinstance(cluster.clients, Clients) else super().__new__(cls)

    def __init__(self, cluster: Cluster, patience: Patience = USUAL) -> None:
        self.patience = patience
        if cluster.clients is self:
            return
        super().__init__()
        self.cluster = cluster
        self.callers: dict[str, Caller] = {}  # by name
        self.elections: dict[str, Any] = {}  # `raft_lab.kube.Electors`, by name
        self._made: dict[int, Any] = {}  # what users got when they asked for something, by the step
        self._newest = 0  # the newest step of which any client has heard
        self._obeyed: Instruct | None = None  # what clients have done already, although its step is still new
        self.start_over(cluster.tape.start)
        cluster.clients = self
        cluster.on_change(self.catch_up)
        self.catch_up()

    def start_over(self, heard: Step) -> None:
        super().start_over(heard)
        for caller in self.callers.values():
            # If the beginning of the run was deleted, the servers may know the old sessions.
            caller.start_over(f"{caller.name} after {len(self.cluster.tape)}" if heard.id else caller.name)
        for election in self.elections.values():
            election.start_over()

    # What users ask for

    def start(self, program: Program, name: str = "", member: str | None = None) -> Process:
        """Run a program as a new client."""
        return self.proceed(self.caller(name, member), program)

    def caller(self, name: str = "", member: str | None = None) -> Caller:
        """Return a new client of the leader or of `member`, for one program after another. Its name is unique."""
        stem, count = name or "c", 1
        name = name or "c1"
        servers = self.cluster.world.servers.values()  # a loaded run already has sessions
        used = {session for state in servers for session in state.machine.sessions}
        used |= {getattr(entry.value, "client", "") for state in servers for _, entry in state.log}
        while name in self.callers or name in used:  # the name identifies the session
            count += 1
            name = f"{stem}{count}"
        return self._register(name, member)

    def _register(self, name: str, member: str | None) -> Caller:
        servers = self.cluster.servers
        self.callers[name] = ForwardingCaller(name, member) if member else Caller(name, servers, self.patience)
        return self.callers[name]

    def proceed(self, caller: Caller, program: Program) -> Process:
        """Run a program as an existing client."""
        if self.callers.get(caller.name) is not caller:  # it belongs to a program, which starts it again if necessary
            return self.begin(Process(caller, program))
        member = [caller.member] if isinstance(caller, ForwardingCaller) else []
        process: Process = self.instruct(caller.name, "run", Arguments((starter(program), *member)))
        return process

    def stop(self, process: Process) -> None:
        """End a process without a result."""
        if process not in self.processes:
            return
        if self.callers.get(process.name) is process.caller:
            self.instruct(process.name, "stop", Arguments())
        else:
            self.end(process)

    def watch(self, request: WatchCreate, server: str | None = None) -> Watch:
        """Start a watch. By default, watches are spread over the members."""
        watch: Watch = self.instruct("", "watch", Arguments((request, server)))
        return watch

    def instruct(self, client: str, what: str, how: Arguments, made: Any = None) -> Any:
        """Do what a user asks of a client, and add it to the tape, so that clients can do it again."""
        with self.cluster.lock:
            self._go_along()
            action = Instruct(client, what, how)
            made = self._obey(action, made)
            self._obeyed = action
            try:
                step = self.cluster.perform(action)
                self.catch_up()
            finally:
                self._obeyed = None
            self._made[step.id] = made
            return made

    def _obey(self, action: Instruct, made: Any) -> Any:
        """Do what a user asks of a client. `made` is what the user got for it the first time, if there was one."""
        name, arguments = action.client, action.how.by_place
        if name in self.elections and action.what != "elect":
            return self.elections[name].obey(action.what, action.how)
        match action.what:
            case "run":
                start, *member = arguments
                caller = self.callers.get(name) or self._register(name, *member or [None])
                program = one_request(start) if isinstance(start, Value) else start()
                if made is None:
                    made = Process(caller, program)
                else:
                    made.start_over(caller, program)
                return self.begin(made)
            case "stop":
                for process in [process for process in self.processes if process.name == name]:
                    self.end(process)
            case "advance":
                for process in [process for process in self.processes if process.name == name]:
                    self._take_turn(process)
            case "watch":
                request, server = arguments
                return self.add_watch(request, server, made)
            case "elect":
                from raft_lab.kube.pods.electors import Electors

                self.elections[name] = made or Electors.joining(self, name)
                self.elections[name].begin(*arguments)
                return self.elections[name]
        return None

    # Time

    def next(self) -> tuple[int, Action] | None:
        """Return when a client needs the next step, and this step: a request to a server, or that time passes."""
        self._go_along()
        turn = self.act_now()
        return turn and (turn[0], turn[1] or Wait(turn[0] - self.now_us))

    @property
    def due_us(self) -> int | None:
        """When the first client needs a step, or None."""
        turn = self.next()
        return None if turn is None else turn[0]

    def act(self) -> None:
        """Let the client that is due first act now."""
        turn = self.next()
        if turn is not None:
            self.cluster._do(turn[1], timed=True, now_us=max(turn[0], self.now_us))

    def next_process(self) -> Process | None:
        """Return the process that is due first, or None if no process will act by itself."""
        self._go_along()
        waiting = [process for process in self.processes if process.due_us is not None]
        return min(waiting, key=lambda process: process.due_us or 0, default=None)

    def advance(self, process: Process) -> None:
        """Let a process take its next turn now, even if it is not due yet. No time passes.

        A process that pauses continues. A process that waits for an answer sends its request, perhaps again.

        Args:
            process: what `start` or `next_process` has returned. If it has ended, nothing happens.

        Example:
            >>> from raft_lab.kv import KVServer
            >>> def nap():
            ...     yield Pause(5_000_000)
            >>> clients = Clients(Cluster(3, server=KVServer))
            >>> process = clients.start(nap())
            >>> clients.advance(clients.next_process())
            >>> process.done
            True
        """
        with self.cluster.lock:
            self._go_along()
            if process not in self.processes or process.due_us is None:
                return
            if process.woken_at is self.heard:
                # The caller has waited until the process was due, and so the process has just taken this turn itself.
                process.woken_at = None
                return
            was_calling = process.asked is not None
            if process.sends is None:
                self._turn_early(process)
            if was_calling and process.sends is not None:
                self.cluster.perform(process.sends)
                self.catch_up()

    def _turn_early(self, process: Process) -> None:
        """Give a process a turn that is not due. It goes on the tape, so that it happens again after going back."""
        if self.callers.get(process.name) is process.caller:
            self.instruct(process.name, "advance", Arguments())
        else:
            self._take_turn(process)
            self.act_now()

    def step(self) -> None:
        """Do the next thing that is due: a step of the cluster, or an action of a client."""
        self.cluster.step()

    def run(self, ms: float) -> None:
        """Run clients and servers for `ms` milliseconds of the cluster's time."""
        self.cluster.run(ms)

    def run_until(self, condition: Callable[[], bool], max_steps: int = 100_000) -> None:
        """Run clients and servers until a condition holds."""
        with self.cluster.as_one_change():
            for _ in range(max_steps):
                if condition():
                    return
                self.cluster.step()
                self.catch_up()
        raise ActionRefused(f"the condition is still false after {max_steps} steps; open cluster.lab() to see why")

    def finish(self, process: Process) -> Any:
        """Let time pass until a program has ended, and return its result."""
        try:
            self.run_until(lambda: process.done)
        finally:
            self.stop(process)  # if the wait was interrupted
        if process.error is not None:
            raise process.error
        return process.result

    # History

    def history(self) -> "History":
        """Return what all clients asked and received, for `check_linearizable`; see `raft_lab.kv.clients.history`."""
        from raft_lab.kv.clients.history import history_of  # it needs the checker, which most clients never use

        with self.cluster.lock:
            self.catch_up()
            path = self.heard.path()
            if path[0].id:
                raise ActionRefused(
                    "the beginning of this run was deleted, and later answers cannot be checked without it: start the "
                    "live cluster with a larger `keep`"
                )
            gone = {id(call): call for step in self.others if (call := self.sent.get(step.id))}
            unknown = [step for step in self.others if step.id not in self.sent]
            return history_of([*self.asked, *gone.values()], unknown, path)

    def let_go(self, start: Step) -> None:
        """Forget the calls that ended before a step."""
        self.asked = [asked for asked in self.asked if asked.call.outcome is None or (asked.returned or 0) >= start.id]
        self.others = [step for step in self.others if step.id > start.id]
        self.sent = {step: call for step, call in self.sent.items() if step > start.id}
        self._made = {step: made for step, made in self._made.items() if step >= start.id}

    # Reacting to the cluster

    def _go_along(self) -> None:
        """Go to the cluster's present step, or say why that is impossible."""
        self.catch_up()
        if self.heard is not self.cluster.now:
            why = "the beginning of this run was deleted, so pods and other clients cannot go back"
            raise ActionRefused(f"{why}: go to step {self.heard.id} first")

    def catch_up(self) -> None:
        """Process what has happened in the cluster since the last call, no matter who caused it."""
        now, heard = self.cluster.now, self.heard
        if now is heard:
            return
        news = [now]
        while (parent := news[-1].parent) is not None and parent is not heard and parent.id > heard.id:
            news.append(parent)
        goes_elsewhere = news[-1].parent is not heard
        if goes_elsewhere:
            start, *steps = now.path()
            if start.id and self.elections:  # nobody could do it again, so the pods wait until the cluster comes back
                return
            self.start_over(start)
            news = steps[::-1]
            if start.id:  # the beginning was deleted, so nobody can do it again
                self.heard, news = now, []
        for step in reversed(news):
            is_new, self._newest = step.id > self._newest, max(step.id, self._newest)
            try:
                if isinstance(step.action, Instruct) and step.action != self._obeyed:
                    self._made[step.id] = self._obey(step.action, self._made.get(step.id))
                self.hear(step)
            except Exception:
                if is_new:  # otherwise, this mistake of a program was reported already
                    raise
        for made in self._made.values():
            if goes_elsewhere and isinstance(made, Watch) and made not in self.watches:
                self.add_watch(made.request, watch=made)  # it began elsewhere, but a user may still look at it


def clients_of(cluster: Cluster) -> Clients:
    """Return the cluster's clients, always the same object. `cluster.run` and the lab also run them."""
    return Clients(cluster)
