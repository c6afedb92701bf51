"""The running programs of all clients, and everything that they wait for."""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.process import NOBODY, Instruction, Pause, Process, TimedCall, Until, call_at
from raft_lab.kv.clients.watch import Watch
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.sim import ActionRefused, Step
from raft_lab.sim.actions import Action, Crash, Propose, Read


class Processes:
    """The programs of all clients, as they are after a step of the cluster."""

    def __init__(self) -> None:
        # The call behind each request, by its step, also if its program is gone or cannot do the same again.
        self.sent: dict[int, TimedCall] = {}

    def start_over(self, heard: Step) -> None:
        """Forget everything, and begin after this step."""
        self.heard = heard  # the last step that clients know
        self.processes: list[Process] = []
        self.watches: list[Watch] = []
        self.asked: list[TimedCall] = []  # every call, in order
        self.others: list[Step] = []  # the steps in which a server got a request that none of these programs has sent

    @property
    def now_us(self) -> int:
        """The time of the last step that clients know."""
        return self.heard.schedule.now_us

    def begin(self, process: Process) -> Process:
        self.processes.append(process)
        self._go_on(process, None)
        return process

    def end(self, process: Process, error: Exception | None = None, result: Any = None) -> None:
        process.program.close()
        process.error, process.result, process.done = error, result, True
        if process in self.processes:
            self.processes.remove(process)

    def at(self, us: int, function: Callable[[], object]) -> None:
        """Call a function at this time."""
        self.begin(Process(NOBODY, call_at(us, function)))

    def hear(self, step: Step) -> None:
        """Let clients learn what happened in a step, and do what is due then."""
        action, done = step.action, step.transition
        assert action is not None
        self.heard = step
        if isinstance(action, Propose | Read):
            self._note_sent(step, action)
        if done.answers or isinstance(action, Crash):
            for process in list(self.processes):
                if process.asked is not None:
                    process.caller.hear(action, done, self.now_us)
                    self._answered(process)
        for watch in self.watches:
            if watch.server is None or watch.server == action.actor:
                watch.look(done.world)
        if self.watches:
            for process in [process for process in self.processes if process.watch is not None]:
                self._tell_watcher(process)
        self.act_now()

    def _note_sent(self, step: Step, action: Propose | Read) -> None:
        """Note that a client's request was sent. After going back, check that its program asks for the same again."""
        for process in self.processes:
            if process.sends == action and process.asked is not None:
                self.sent[step.id] = process.asked
                process.sends = None
                process.caller.sent(action)
                return
        self.others.append(step)
        for process in self.processes:
            if isinstance(action, Propose) and action.client and action.client == process.caller.session:
                why = "this program asks for something else when it runs again, so it cannot go back in time"
                self.end(process, ActionRefused(why))
                return

    def act_now(self) -> tuple[int, Action | None] | None:
        """Do what is due now, until a client needs a server. Return when something is due next, and what it sends."""
        world, now_us = self.heard.world, self.now_us
        while True:
            first, due_us = None, 0
            for process in self.processes:  # every step needs this, and `min` takes longer
                due = process.due_us
                if due is not None and (first is None or due < due_us):
                    first, due_us = process, due
            if first is None or due_us > now_us:
                return None if first is None else (due_us, None)
            if first.sends is not None and first.sends.refusal(world) is None:
                return now_us, first.sends
            if first.asked is None:
                first.woken_at = self.heard
            self._take_turn(first)

    def _take_turn(self, process: Process) -> None:
        """End the pause of a process, or let it choose what it sends next."""
        if process.asked is None:
            process.wakes(None)
            self._go_on(process, None)
        else:  # perhaps again, because the server has crashed just now
            process.sends = process.caller.send(self.heard.world, self.now_us)
            self._answered(process)

    def _answered(self, process: Process) -> None:
        asked = process.asked
        if asked is None or asked.call.outcome is None:
            return
        outcome = asked.call.outcome
        process.asked = process.sends = None
        if not isinstance(outcome, Unknown):
            asked.returned = self.heard.id
        self._go_on(process, outcome)

    def _tell_watcher(self, process: Process) -> None:
        watch = process.watch
        assert watch is not None
        seen = watch.responses[watch.taken :]
        if seen:
            process.watch = None
            watch.taken = len(watch.responses)
            self._go_on(process, tuple(seen))

    def _go_on(self, process: Process, told: Any) -> None:
        """Send `told` into the program, and run it until it waits for something."""
        try:
            if isinstance(told, EtcdError):
                told = replace(told)  # all servers share the original, and raising it would attach stack frames to it
            wish = process.program.throw(told) if isinstance(told, Exception) else process.program.send(told)
        except StopIteration as end:
            self.end(process, result=end.value)
        except RaftLabError as error:
            self.end(process, error)
        else:
            self._wait(process, wish)

    def _wait(self, process: Process, wish: Instruction) -> None:
        match wish:
            case Pause(us):
                process.sleep(max(us, 1), self.now_us)
            case Until(us):
                process.sleep(us - self.now_us, self.now_us)
            case WatchCreate():
                self._go_on(process, self.add_watch(wish))
            case Watch():
                process.watch = wish
                self._tell_watcher(process)
            case _:
                process.asked = TimedCall(process.name, process.caller.ask(wish, self.now_us), self.heard.id)
                self.asked.append(process.asked)

    def add_watch(self, request: WatchCreate, server: str | None = None, watch: Watch | None = None) -> Watch:
        """Start a watch, or this one again. By default, watches are spread over the members."""
        servers, world = tuple(self.heard.world.servers), self.heard.world
        if watch is None:
            watch = Watch(request, servers, world, server or servers[len(self.asked) % len(servers)])
        else:
            watch.rewind(world)
        self.watches.append(watch)
        return watch
