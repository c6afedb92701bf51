"""The running programs of all clients, and everything that they wait for."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import NOBODY, Instruction, Pause, Process, TimedCall, Until, call_at
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.sim import ActionRefused, Step
from raft_lab.sim.actions import Action, Crash, Propose, Read
from raft_lab.sim.world import Transition


class NextTurn(NamedTuple):
    """What the clients need from the cluster next.

    Attributes:
        due_us: when they need it.
        request: the request to send then, or None if only the time has to pass.
    """

    due_us: int
    request: Action | None


class Processes:
    """The programs of all clients, as they are after a step of the cluster.

    This class only reacts to the steps that it hears. Its subclass `Clients` connects it to a cluster.

    Attributes:
        heard: the last step that the clients know of.
        processes: the processes that have not ended.
        watches: all watches.
        asked: every call, in order.
        others: the steps in which a server got a request that none of these programs has sent.
        sent: for each step in which a program sent a request, by the step's id, the call behind it. This survives
            `start_over`, because the history needs these calls even if their programs cannot repeat them.
    """

    def __init__(self) -> None:
        self.sent: dict[int, TimedCall] = {}

    def start_over(self, heard: Step) -> None:
        """Forget all processes, watches and calls, and begin after the step `heard`."""
        self.heard = heard
        self.processes: list[Process] = []
        self.watches: list[Watch] = []
        self.asked: list[TimedCall] = []
        self.others: list[Step] = []

    @property
    def now_us(self) -> int:
        """The time of the last step that the clients know of."""
        return self.heard.schedule.now_us

    def begin(self, process: Process) -> Process:
        """Run a new process until it first waits for something, and return it. This is not recorded on the tape."""
        self.processes.append(process)
        self._resume(process, None)
        return process

    def end(self, process: Process, error: Exception | None = None, result: Any = None) -> None:
        """End a process with this error or result. This is not recorded on the tape."""
        process.program.close()
        process.error = error
        process.result = result
        process.done = True
        if process in self.processes:
            self.processes.remove(process)

    def at(self, us: int, function: Callable[[], object]) -> None:
        """Call a function when the cluster's clock shows `us` microseconds."""
        self.begin(Process(NOBODY, call_at(us, function)))

    def add_watch(self, request: WatchCreate, server: str | None = None, watch: Watch | None = None) -> Watch:
        """Start a watch for `request` at `server`, or restart `watch`. By default, the members take turns."""
        world = self.heard.world
        if watch is None:
            servers = tuple(world.servers)
            # The number of calls so far varies from watch to watch, but is the same whenever a run is repeated.
            first_server = server or servers[len(self.asked) % len(servers)]
            watch = Watch(request, servers, world, first_server)
        else:
            watch.rewind(world)
        self.watches.append(watch)
        return watch

    def hear(self, step: Step) -> None:
        """Let the clients learn what happened in a step, and do what is due then."""
        action, done = step.action, step.transition
        assert action is not None
        self.heard = step
        if isinstance(action, Propose | Read):
            self._note_request(step, action)
        if done.answers or isinstance(action, Crash):
            self._pass_on_answers(action, done)
        if self.watches:
            self._update_watches(action, done)
        self.act_now()

    def _note_request(self, step: Step, action: Propose | Read) -> None:
        """Note which program has sent the request of this step, if any."""
        for process in self.processes:
            if process.sends == action and process.asked is not None:
                self.sent[step.id] = process.asked
                process.sends = None
                process.caller.sent(action)
                return
        self.others.append(step)
        if isinstance(action, Propose) and action.client:
            self._end_diverged_process(action.client)

    def _end_diverged_process(self, session: str) -> None:
        """End a session's process, because it does not repeat a command that it sent before the cluster went back."""
        for process in self.processes:
            if process.caller.session == session:
                why = "this program asks for something else when it runs again, so it cannot go back in time"
                self.end(process, ActionRefused(why))
                return

    def _pass_on_answers(self, action: Action, done: Transition) -> None:
        for process in list(self.processes):
            if process.asked is not None:
                process.caller.hear(action, done, self.now_us)
                self._resume_if_call_has_ended(process)

    def _update_watches(self, action: Action, done: Transition) -> None:
        for watch in self.watches:
            if watch.server is None or watch.server == action.actor:
                watch.look(done.world)
        watching = [process for process in self.processes if process.watch is not None]
        for process in watching:
            self._resume_if_watch_has_news(process)

    def act_now(self) -> NextTurn | None:
        """Give a turn to each process that is due, until one of them needs a server.

        Return what the clients need next, or None if no process will ever act by itself.
        """
        world, now_us = self.heard.world, self.now_us
        while first := self._first_due():
            process, due_us = first
            if due_us > now_us:
                return NextTurn(due_us, request=None)
            if process.sends is not None and process.sends.refusal(world) is None:
                return NextTurn(now_us, process.sends)
            pause_has_ended = process.asked is None
            if pause_has_ended:
                process.woken_at = self.heard
            self._take_turn(process)
        return None

    def _first_due(self) -> tuple[Process, int] | None:
        """Return the process that is due first, and its time. Every step needs this, and `min` would be slower."""
        first = None
        first_due_us = 0
        for process in self.processes:
            due_us = process.due_us
            if due_us is not None and (first is None or due_us < first_due_us):
                first = process
                first_due_us = due_us
        return None if first is None else (first, first_due_us)

    def _take_turn(self, process: Process) -> None:
        """End the pause of a process, or let it choose what it sends next."""
        if process.asked is None:
            process.wakes_us = None
            self._resume(process, None)
        else:  # this may replace an earlier choice, if that server has just crashed
            process.sends = process.caller.send(self.heard.world, self.now_us)
            self._resume_if_call_has_ended(process)

    def _resume_if_call_has_ended(self, process: Process) -> None:
        asked = process.asked
        if asked is None or asked.call.outcome is None:
            return
        process.asked = None
        process.sends = None
        if not isinstance(asked.call.outcome, Unknown):
            asked.returned = self.heard.id
        self._resume(process, asked.call.outcome)

    def _resume_if_watch_has_news(self, process: Process) -> None:
        assert process.watch is not None
        if responses := process.watch.hand_over():
            process.watch = None
            self._resume(process, responses)

    def _resume(self, process: Process, outcome: Any) -> None:
        """Run a program until it waits for something. Its `yield` returns `outcome`, or raises it if it is an error."""
        if isinstance(outcome, EtcdError):
            outcome = replace(outcome)  # a copy: all servers share the original, and raising attaches stack frames
        program = process.program
        try:
            instruction = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
        except StopIteration as end:
            self.end(process, result=end.value)
        except RaftLabError as error:
            self.end(process, error)
        else:
            self._begin_waiting(process, instruction)

    def _begin_waiting(self, process: Process, instruction: Instruction) -> None:
        match instruction:
            case Pause(us):
                process.sleep(max(us, 1), self.now_us)  # some time must pass, or a loop of pauses would never end
            case Until(us):
                process.sleep(us - self.now_us, self.now_us)
            case WatchCreate():  # the program gets its watch at once
                self._resume(process, self.add_watch(instruction))
            case Watch():
                process.watch = instruction
                self._resume_if_watch_has_news(process)
            case _:  # a request
                call = process.caller.ask(instruction, self.now_us)
                process.asked = TimedCall(process.name, call, called=self.heard.id)
                self.asked.append(process.asked)
