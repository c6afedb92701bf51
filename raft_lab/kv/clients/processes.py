"""The running programs of all clients, and everything that they wait for."""

import sys
import traceback
from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from typing import Any, NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.interrupts import DelayedInterrupts
from raft_lab.kv.clients.call import Caller, Unknown
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.instructions import ResumeAtOnce, SendRequest, SleepFor, meaning_of, no_instruction
from raft_lab.kv.clients.members import members_of
from raft_lab.kv.clients.process import NOBODY, Process, TimedCall, call_at
from raft_lab.kv.clients.watch import Watch, WatchThatNeedsLeader, circumstances, tell_of_changes
from raft_lab.kv.protocol.errors import EtcdError
from raft_lab.kv.protocol.requests import LeaseGrant, LeaseGrantResponse, Request, WatchCreate
from raft_lab.sim import ActionRefused, Step
from raft_lab.sim.actions import Action, Crash, Propose, Read
from raft_lab.sim.earlier_rules import Edition, edition_of
from raft_lab.sim.leading import newest_leader
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

_WAS_STUCK = "this program was interrupted, after it had not yielded for a long time"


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

    This class only reacts to the steps that it hears. Its subclass `Replaying` connects it to a cluster.

    Attributes:
        heard: the last step that the clients know of.
        callers: the clients that users have created, by name.
        processes: the processes that have not ended.
        watches: all watches.
        asked: every call, in order.
        others: the steps in which a server got a request that none of these programs has sent.
        sent: for each step in which a program sent a request, by the step's id, the call behind it. This survives
            `start_over`, because the history needs these calls even if their programs cannot repeat them.
    """

    def __init__(self) -> None:
        self.sent: dict[int, TimedCall] = {}
        self.callers: dict[str, Caller] = {}
        self.processes: list[Process] = []
        self._running: Process | None = None  # the process whose program is running at this moment
        self._mistake: BaseException | None = None  # the first error in a program that the user has not seen yet
        self._stuck: set[tuple[Process, int]] = set()  # the programs that had to be interrupted, and at which steps
        self._interrupts = DelayedInterrupts()

    def start_over(self, heard: Step) -> None:
        """Forget all processes, watches and calls, and begin after the step `heard`."""
        for process in list(self.processes):
            with suppress(Exception):  # otherwise its `finally` blocks would run at any later time, in the new run
                self._close(process)
        self.heard = heard
        self.processes = []
        self._running = None
        self.watches: list[Watch] = []
        self._grants: dict[int, int] = {}  # for each lease id that the store has chosen, the last step that granted it
        self._ended_renewals: dict[str, Process] = {}  # the last process that kept a lease alive, by its client
        self._open_watches: list[Watch] = []
        self._settled: object = None  # the `circumstances`, if all watches have looked since these last changed
        self._steps_before_requests: set[int] = set()  # after these steps, a client sends something at the same time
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
        self._close(process)
        process.error = error
        process.result = result
        process.done = True
        process._last_step = self.heard.id
        if process in self.processes:
            self.processes.remove(process)
        if process._renewed_lease is not None:
            self._ended_renewals[process.name] = process

    def _close(self, process: Process) -> None:
        """Let a program run its `finally` blocks."""
        outer, self._running = self._running, process
        try:
            process.program.close()
        finally:
            self._running = outer

    def at(self, us: int, function: Callable[[], object]) -> None:
        """Call a function when the cluster's clock shows `us` microseconds."""
        self.begin(Process(NOBODY, call_at(us, function)))

    def add_watch(self, request: WatchCreate, server: str | None = None, watch: Watch | None = None) -> Watch:
        """Start a watch for `request` at `server`, or restart `watch`. By default, the members take turns."""
        world = self.heard.world
        members = members_of(world)
        # The number of calls so far varies from watch to watch, but is the same whenever a run is repeated.
        first_server = server or members[len(self.asked) % len(members)]
        if watch is None:
            watch = Watch(request, members, world, first_server)
        else:
            watch._restart(members, world, first_server)
        self.watches.append(watch)
        self._open_watches.append(watch)
        return watch

    def _watch_for(self, caller: Caller, request: WatchCreate) -> Watch:
        """Start the watch that a client's program has asked for."""
        world = self.heard.world
        if edition_of(world.behaviour) < Edition.V1_8:
            return self.add_watch(request)
        if isinstance(caller, ForwardingCaller) and caller.member:
            return self.add_watch(request, caller.member, Watch._only_at(caller.member, request, world))
        if self._belongs_to_user(caller):
            leader = newest_leader(world)
            return self.add_watch(request, leader.id if leader else None)
        return self.add_watch(request, watch=WatchThatNeedsLeader(request, members_of(world), world))

    def _belongs_to_user(self, caller: Caller) -> bool:
        """Return whether a user has created a client, so that the tape must record what it is asked to do.

        Other clients belong to a program, which starts them again by itself after going back.
        """
        return self.callers.get(caller.name) is caller

    def hear(self, step: Step) -> None:
        """Let the clients learn what happened in a step, and do what is due then."""
        action, done = step.action, step.transition
        assert action is not None
        world_before = self.heard.world
        self.heard = step
        if isinstance(action, Propose | Read):
            self._note_request(step, action)
        if done.answers or isinstance(action, Crash):
            self._pass_on_answers(action, done)
        if self._open_watches:
            self._update_watches(action, world_before, done.world)
            for process in [process for process in self.processes if process.watch is not None]:
                self._resume_if_watch_has_news(process)
        turn = self.act_now()
        if turn is not None and turn.request is not None:
            self._steps_before_requests.add(step.id)

    def _note_request(self, step: Step, action: Propose | Read) -> None:
        """Note which program has sent the request of this step, if any."""
        for process in self.processes:
            if process.sends == action and process.asked is not None:
                self.sent[step.id] = process.asked
                process.sends = None
                process.caller.sent(action)
                return
        self.others.append(step)
        for caller in self.callers.values():
            caller.skip_past(action)
        if isinstance(action, Propose) and action.client:
            self._end_diverged_process(action.client)

    def _end_diverged_process(self, session: str) -> None:
        """End a session's process, because it does not repeat a command that it sent before the cluster went back."""
        for process in self.processes:
            if process.caller.session == session:
                why = "this program asks for something else when it runs again, so it cannot go back in time"
                self.end(process, ActionRefused(why))
                if process.asked is not None and not process.asked.call.accepted:  # no server has got this call
                    self.asked.remove(process.asked)
                return

    def _pass_on_answers(self, action: Action, done: Transition) -> None:
        leaders_clock_us = self._leaders_clock_us(action.actor, done.world)
        for process in list(self.processes):
            if process.asked is not None:
                process.caller.hear(action, done, self.now_us, leaders_clock_us)
                self._resume_if_call_has_ended(process)

    def _leaders_clock_us(self, server: str, world: World) -> int:
        """Return what the clock of this server's leader shows. It says how much time a lease has left."""
        timing = self.heard.schedule.timing
        if not timing.speeds or server not in world.servers or edition_of(world.behaviour) < Edition.V1_8:
            return self.now_us
        return timing.local(world.servers[server].leader_id or server, self.now_us)

    def _update_watches(self, action: Action, before: World, world: World) -> None:
        # A commit can remove a member, or show that it no longer leads, without a step of that member.
        has_new_commits = world.ghosts.committed is not before.ghosts.committed
        if has_new_commits:
            self._open_watches = [watch for watch in self._open_watches if not watch.ended]
        now = circumstances(world)
        if self._open_watches and now == self._settled:
            if action.actor in before.servers:
                tell_of_changes(self._open_watches, action.actor, before, world)
            return
        concerns_all = has_new_commits and edition_of(world.behaviour) >= Edition.V1_6
        for watch in self._open_watches:
            if concerns_all:
                watch._follow(members_of(world))
            if concerns_all or watch.server is None or watch.server == action.actor:
                watch.look(world)
        self._settled = now if concerns_all and self._open_watches else None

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
            world = self.heard.world
            if edition_of(world.behaviour) >= Edition.V1_6:
                process.caller.follow(members_of(world))
            process.sends = process.caller.send(world, self.now_us)
            self._resume_if_call_has_ended(process)

    def _resume_if_call_has_ended(self, process: Process) -> None:
        asked = process.asked
        if asked is None or asked.call.outcome is None:
            return
        process.asked = None
        process.sends = None
        if not isinstance(asked.call.outcome, Unknown):
            asked.returned = self.heard.id
        self._note_grant(asked)
        self._resume(process, asked.call.outcome)

    def _note_grant(self, asked: TimedCall) -> None:
        """The store uses the ids of ended leases again. What belongs to the old lease must not touch the new one."""
        match asked.call.request, asked.call.outcome:
            case LeaseGrant(id=0), LeaseGrantResponse(id=chosen_id):
                self._grants[chosen_id] = self.heard.id
                for process in list(self.processes):
                    if process._renewed_lease == chosen_id:  # it has not heard that its own lease has ended
                        self.end(process)

    def _resume_if_watch_has_news(self, process: Process) -> None:
        assert process.watch is not None
        if responses := process.watch.hand_over():
            process.watch = None
            self._resume(process, responses)

    def _resume(self, process: Process, outcome: Any) -> None:
        """Run a program until it waits for something. Its `yield` returns `outcome`, or raises it if it is an error."""
        if isinstance(outcome, EtcdError):
            outcome = replace(outcome)  # a copy: all servers share the original, and raising attaches stack frames
        if (process, self.heard.id) in self._stuck:  # it would hang again
            self.end(process, ActionRefused(_WAS_STUCK))
            return
        program = process.program
        outer, self._running = self._running, process
        try:
            instruction = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
        except StopIteration as end:
            self.end(process, result=end.value)
        except RaftLabError as error:
            self.end(process, error)
        except Exception as error:  # the other clients must still hear this step, so it is raised afterwards
            self.end(process, error)
            self._mistake = self._mistake or error
        except KeyboardInterrupt as interrupt:
            if not (self._interrupts.is_stuck and _has_hit_users_program(interrupt)):
                raise
            self.end(process, ActionRefused(_WAS_STUCK))
            self._stuck.add((process, self.heard.id))
            self._mistake = interrupt
        else:
            self._begin_waiting(process, instruction)
        finally:
            self._running = outer

    def _raise_mistake(self) -> None:
        """Raise the error with which a program has failed, if the user has not seen it yet."""
        mistake, self._mistake = self._mistake, None
        if mistake is not None:
            raise mistake

    def _begin_waiting(self, process: Process, yielded: object) -> None:
        commands = ServerTraits(self.heard.world.behaviour).command_types
        match meaning_of(yielded, self.now_us, commands):
            case ResumeAtOnce(outcome):
                self._resume(process, outcome)
            case SleepFor(us):
                process.sleep(us, self.now_us)
            case SendRequest(request, limit_us):
                self._begin_call(process, request)
                if limit_us is not None:
                    process.caller._give_up_after(limit_us)
            case WatchCreate() as request:  # the program gets its watch at once
                self._resume(process, self._watch_for(process.caller, request))
            case Watch() as watch:
                process.watch = watch
                self._resume_if_watch_has_news(process)
            case _:  # a watch on a real etcd
                self._resume(process, no_instruction(yielded))

    def _begin_call(self, process: Process, request: Request) -> None:
        call = process.caller.ask(request, self.now_us)
        process.asked = TimedCall(process.name, call, called=self.heard.id)
        self.asked.append(process.asked)


def _has_hit_users_program(interrupt: KeyboardInterrupt) -> bool:
    """Return whether an interrupt came from a user's code. Our own programs only seem stuck, on a busy machine."""
    frames = (frame for frame, _ in traceback.walk_tb(interrupt.__traceback__))
    packages = {str(frame.f_globals.get("__name__")).partition(".")[0] for frame in frames}
    return bool(packages - {"raft_lab", *sys.stdlib_module_names})
