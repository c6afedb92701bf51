"""Keep the clients of a cluster at its present step. The tape alone decides their state.

A running program cannot be copied, and cannot go back in time. But what clients do follows from the steps of the
cluster: from the answers of the servers, and from what users ask of clients, which the tape records as `Instruct`.
So if the cluster goes to another step, all clients start over, and repeat what they did on the way to that step.

This needs three rules:

- A handle changes nothing by itself. It calls `instruct`, and it looks up its state in the clients.
- An instruction checks its arguments before it changes anything, because a refused one is not recorded.
- The clients hear a step completely or not at all, even if the user interrupts them; see `_completely`.

After `let_go`, the tape lacks the beginning, so nothing can be repeated. If no client is busy, either now or at the
other step, they all begin again there. Otherwise they stay at their step, and the cluster takes no new one elsewhere.
"""

from collections.abc import Callable
from functools import partial
from typing import Any

from raft_lab.base.interrupts import DelayedInterrupts
from raft_lab.kv.clients.call import USUAL, Caller, Patience
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.members import members_of
from raft_lab.kv.clients.process import NOBODY, Pause, Process, one_request
from raft_lab.kv.clients.processes import Processes
from raft_lab.kv.clients.starters import LibraryCall, Starter, WatchNumber, program_from
from raft_lab.kv.clients.users_watches import UsersWatches
from raft_lab.sim import ActionRefused, Cluster, Step
from raft_lab.sim.actions import Arguments, Instruct
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.programs import UnsavedProgram


class Replaying(Processes):
    """The part of `Clients` that records users' instructions, and repeats them when the cluster goes back."""

    def __init__(self, cluster: Cluster) -> None:
        super().__init__()
        self.cluster = cluster
        self.elections: dict[str, Any] = {}
        self._users_watches = UsersWatches(self)
        # The process that the user got for each instruction, by its step. When the clients repeat the instruction,
        # they reuse this object, so that the user's variable stays valid.
        self._users_processes: dict[int, Process] = {}
        self._newest_step_id = 0  # of all steps that the clients have ever heard of
        self._inherited_steps = len(cluster.tape)  # in a copy, the user has seen their errors in the original
        self._session_suffix = ""  # it is not empty once the clients have begun again, without the run's beginning
        self.start_over(cluster.tape.start)
        if not is_true_beginning(self.heard):
            self._begin_anew()

    def start_over(self, heard: Step) -> None:
        """Forget what all clients have done, and begin after the step `heard`."""
        super().start_over(heard)
        for caller in self.callers.values():
            caller.start_over(caller.name)
        for process in self._users_processes.values():
            process.start_over(process.caller, process.program)
        for election in self.elections.values():
            election.start_over()
        self._users_watches.start_over()

    def _begin_anew(self) -> None:
        """Let idle clients begin at the cluster's present step, without repeating how they got there."""
        super().start_over(self.cluster.now)
        self._session_suffix = f" after {len(self.cluster.tape)}"  # the servers may know the old sessions
        for caller in self.callers.values():
            caller.start_over(caller.name + self._session_suffix)

    # Instructions

    def instruct(self, client: str, what: str, how: Arguments, made: Any = None) -> Any:
        """Carry out a user's instruction, and add it to the tape, so that the clients can repeat it after going back.

        Args:
            client: the name of the client or of the electors; "" for a watch.
            what: "run", "stop", "advance", "watch", "cancel", "elect", or the name of a method of the electors.
            how: the instruction's arguments.
            made: the electors that the instruction "elect" starts.

        Returns:
            The process, watch or electors that the instruction has started, or the result of the electors' method.
        """
        with self.cluster.as_one_change():
            self._catch_up_or_refuse()
            return self._completely(partial(self._record, Instruct(client, what, how), made))

    def _record(self, instruction: Instruct, made: Any) -> Any:
        result = self._carry_out(instruction, made)
        self._raise_mistake()  # a program that fails at once has done nothing, so it is not recorded
        return self._hear_instruction(self.cluster.perform(instruction), result)

    def _carry_out(self, instruction: Instruct, made: Any = None) -> Any:
        """Carry out an instruction, and return its result.

        Electors are a group of Kubernetes pods that elect a leader. They carry out their own instructions.
        """
        name, how = instruction.client, instruction.how
        if name in self.elections and instruction.what != "elect":
            return self.elections[name].obey(instruction.what, how)
        match instruction.what:
            case "run":
                return self._start_process(name, *how.by_place, **how.by_name)
            case "stop":
                for process in self._processes_of(name):
                    self.end(process)
            case "advance":
                for process in self._processes_of(name):
                    self._take_turn(process)
            case "cancel":
                self._users_watches.end(*how.by_place)
            case "elect":
                # Only a copied or saved run has no electors yet.
                electors = made or self.elections.get(name) or load_class("Electors").joining(self, name)
                electors.begin(*how.by_place)
                self.elections[name] = electors
                return electors
        return None

    def _hear_instruction(self, step: Step, result: Any) -> Any:
        """Hear the step of an instruction that was just carried out. Return its result, as the user already has it."""
        assert isinstance(step.action, Instruct)
        if step.action.what == "watch":  # a watch is known by its step, so it cannot begin earlier
            result = self._users_watches.begin(step)
        elif isinstance(result, Process):
            result = self._as_users_process(step, result)
        elif step.action.what == "cancel":
            self._users_watches.numbered(*step.action.how.by_place)._last_step = step.id
        elif step.action.what in ("stop", "advance"):
            self._note_end_by(step, step.action.client)
        self.hear(step)
        return result

    def _note_end_by(self, instruction: Step, name: str) -> None:
        """If an instruction has ended a client's program, note its step, which did not exist at that moment."""
        for process in reversed(self._users_processes.values()):
            if process.name == name and process.done and process._last_step == self.heard.id:
                process._last_step = instruction.id
                return

    def _as_users_process(self, step: Step, new: Process) -> Process:
        """Let the object that the user got for this step take the place of a new process."""
        users = self._process_of_step(step.id)
        vars(users).update(vars(new))
        if new in self.processes:
            self.processes[self.processes.index(new)] = users
        return users

    def _process_of_step(self, step_id: int) -> Process:
        """Return the user's process for an instruction. It does nothing until the clients have heard that step."""
        if step_id not in self._users_processes:
            process = Process(NOBODY, one_request(Pause(0)))
            process._found_by = Replaying._process_in_copy, (self, step_id)
            self._users_processes[step_id] = process
        return self._users_processes[step_id]

    def _process_in_copy(self, step_id: int) -> Process:
        """Return the counterpart of a user's process, among the clients of a copied cluster."""
        if self.cluster.tape.first:
            raise ActionRefused("the beginning of this run was deleted, so its programs cannot be copied")
        return self._process_of_step(step_id)

    def _start_process(
        self, name: str, start: Starter, member: str | None = None, patience: Patience = USUAL
    ) -> Process:
        """Start a program as the client `name`."""
        caller = self._caller_named(name, member, patience)
        if caller.call is None:  # the tape does not say when a client was created, so only its first use counts
            caller.begin_with(members_of(self.heard.world))
        if isinstance(start, WatchNumber):
            start = self._users_watches.numbered(start.number)
        process = Process(caller, program_from(start, caller.turns))
        match start:
            case LibraryCall("acquire", (queue_name, *_)):
                process._queue_name = queue_name
            case LibraryCall("renew" | "keep_alive", (lease, _)):
                process._renewed_lease = lease
        return self.begin(process)

    def _caller_named(self, name: str, member: str | None, patience: Patience) -> Caller:
        """Return the user's client of this name, and create it if there is none."""
        if name not in self.callers:
            servers = self.cluster.servers
            self.callers[name] = ForwardingCaller(name, member) if member else Caller(name, servers, patience)
            if self._session_suffix:
                self.callers[name].start_over(name + self._session_suffix)
        return self.callers[name]

    def _processes_of(self, name: str) -> list[Process]:
        return [process for process in self.processes if process.name == name]

    def _is_on_tape(self, process: Process) -> bool:
        """Return whether an instruction has started a process: a user's program, or a request to the pods' API."""
        return self._belongs_to_user(process.caller) or process in self._users_processes.values()

    def _is_called_by_a_program(self) -> bool:
        """Return whether a user's program is running. It repeats its own calls, so the tape must not record them."""
        return self._running is not None and self._belongs_to_user(self._running.caller)

    def _end_of(self, instruction: Step) -> int | None:
        """Return the step at which the program of an instruction was last seen to end, or None."""
        process = self._users_processes.get(instruction.id)
        return None if process is None else process._last_step

    def _have_work(self) -> bool:
        """Return whether there are pods, or a user's program that has not ended."""
        return bool(self.elections) or any(self._belongs_to_user(process.caller) for process in self.processes)

    def _programs_without_beginning(self) -> list[UnsavedProgram]:
        """Return the programs that run at some step of a tape whose beginning was deleted. None can be repeated."""
        first, what = self.cluster.tape.first, "the clients or pods whose beginning was deleted"
        if self._have_work():
            return [UnsavedProgram(what, first)]
        programs = (
            UnsavedProgram(what, step_id, process._last_step).after_deleting_before(first)
            for step_id, process in self._users_processes.items()
            if step_id >= first or process._last_step is not None  # otherwise, its branch was deleted
        )
        return list(filter(None, programs))

    # Following the cluster

    def hear(self, step: Step) -> None:
        """Let the clients learn what happened in a step, and do what is due then."""
        self._users_watches.adopt_before(step)
        super().hear(step)
        self._newest_step_id = max(self._newest_step_id, step.id)

    def catch_up(self) -> None:
        """Process what has happened in the cluster since the last call, no matter who caused it."""
        if self.cluster.now is not self.heard:
            self._completely(self._go_to_present)

    def _catch_up_or_refuse(self) -> None:
        """Go to the cluster's present step, or raise an error that says why that is impossible."""
        self.catch_up()
        if refusal := self._refusal():
            raise ActionRefused(refusal)

    def _refusal(self) -> str | None:
        """Return why the cluster must take no step from its present one, or None."""
        if self.heard is self.cluster.now or self._steps_to_hear() is not None or self._can_begin_here():
            return None
        why = "the beginning of this run was deleted, so pods and other clients cannot go back"
        return f"{why}: go to step {self.heard.id} first"

    def _steps_to_hear(self) -> list[Step] | None:
        """Return the steps that lead to the present one, or None if the clients cannot simply go on."""
        steps = _steps_between(self.heard, self.cluster.now)
        if steps and self._session_suffix and any(isinstance(step.action, Instruct) for step in steps):
            return None  # these programs had other sessions
        return steps

    def _can_begin_here(self) -> bool:
        """Return whether the clients can start over, and get to the present step without losing anything."""
        if is_true_beginning(self.cluster.tape.start):
            return True
        programs = [*self._programs_without_beginning(), *self._users_watches.as_programs()]
        has_step = self.cluster._path.has
        return not (self._users_watches.are_open() or any(program.runs_after(has_step) for program in programs))

    def _go_to_present(self) -> None:
        new_steps = self._steps_to_hear()
        if new_steps is not None:
            self._hear_steps(new_steps)
        elif is_true_beginning(self.cluster.tape.start):  # the cluster has gone back, or to another branch
            self._repeat_run()
        elif self._can_begin_here():
            self._begin_anew()

    def _repeat_run(self) -> None:
        """Start over, and repeat all that the clients did up to the present step."""
        start, *steps = self.cluster.now.path()
        self.start_over(start)
        self._hear_steps(steps)

    def _hear_steps(self, steps: list[Step]) -> None:
        """Let the clients hear these steps, and repeat the instructions among them."""
        for step in steps:
            self._interrupts.note_progress()
            is_new = step.id > self._newest_step_id
            earlier_mistake = self._mistake
            if isinstance(step.action, Instruct):
                self._repeat_instruction(step, step.action, is_new)
            else:
                self.hear(step)
            user_has_seen_it = not is_new or step.id < self._inherited_steps
            if user_has_seen_it and isinstance(self._mistake, Exception):
                self._mistake = earlier_mistake

    def _repeat_instruction(self, step: Step, instruction: Instruct, is_new: bool) -> None:
        """Carry out an instruction that is on the tape. Even if that fails, the clients get past its step."""
        try:
            result = self._carry_out(instruction)
        except Exception:
            self.hear(step)
            if is_new:  # the file or the line is damaged
                raise
        else:
            self._hear_instruction(step, result)

    def _completely[T](self, work: Callable[[], T]) -> T:
        """Do work that changes the clients, and never leave it half done.

        An interrupt would end the program that it hits, such as a pod's elector, while the pod works on. So Ctrl-C
        waits until the work is done. If an interrupt gets through anyway, the clients are rebuilt from the tape.
        """
        with DelayedInterrupts(self.cluster._interrupt_handler) as self._interrupts:
            try:
                result = work()
            except KeyboardInterrupt:
                tape_has_everything = is_true_beginning(self.cluster.tape.start) and self.cluster.driver is None
                if tape_has_everything:
                    self._repeat_run()
                raise
        self._raise_mistake()
        return result


def is_true_beginning(step: Step) -> bool:
    """Return whether the run began with this step. A live cluster deletes old steps, so its tape can start later."""
    return step.id == 0


def _steps_between(earlier: Step, later: Step) -> list[Step] | None:
    """Return the steps after `earlier` up to `later`, or None if `earlier` is not on the way to `later`."""
    steps = []
    step: Step | None = later
    while step is not None and step.id > earlier.id:
        steps.append(step)
        step = step.parent
    return steps[::-1] if step is earlier else None
