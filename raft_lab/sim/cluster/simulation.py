"""The present step of a cluster, and the one place where an action leads to the next step."""

import threading
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import cached_property
from typing import Any, Protocol, Self

from raft_lab.base.authorship import is_all_ours
from raft_lab.base.cell_progress import note_work
from raft_lab.base.errors import with_python
from raft_lab.base.garbage import collect_seldom_in_a_notebook
from raft_lab.base.interrupts import InterruptHandler
from raft_lab.base.showing import ShownList, print_lines
from raft_lab.base.usage_warnings import is_called_by_user
from raft_lab.base.words import counted, names
from raft_lab.guard.checks_at_work import is_checking
from raft_lab.guard.printing import is_searching
from raft_lab.raft import Message, Server, State
from raft_lab.sim import actions
from raft_lab.sim.actions import Action
from raft_lab.sim.cluster.blocks import GuardedBlock
from raft_lab.sim.cluster.checking import is_lease_read, violations_now_or_later
from raft_lab.sim.cluster.fates import NewsIndex
from raft_lab.sim.cluster.paths import Collect, PathCache, StepPath
from raft_lab.sim.errors import ActionRefused, UnknownName
from raft_lab.sim.ignored_timing import refuse_ignored_timing
from raft_lab.sim.recording import Arrive, Record
from raft_lab.sim.same_outcome import have_same_servers
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.programs import UnsavedProgram
from raft_lab.sim.schedule import Schedule
from raft_lab.sim.start import has_same_timers, todays_first_world
from raft_lab.sim.tape import Step, Tape, Violation
from raft_lab.sim.timing import Timing
from raft_lab.sim.traits import ServerTraits
from raft_lab.sim.world import Transition, World

_MAX_VIOLATIONS_SHOWN = 5


class Driver(Protocol):
    """Moves a cluster's clock along with real time, so that real programs can be its clients.

    Attributes:
        speed: how many seconds pass in the cluster in each real second.
        trouble: why the driver had to stop, or None.
    """

    speed: float
    trouble: Exception | None

    @property
    def paused(self) -> bool:
        """Whether the cluster's clock is stopped."""

    def pause(self) -> None:
        """Stop the cluster's clock."""

    def resume(self) -> None:
        """Let the cluster's clock run again."""


class Clients(Protocol):
    """Clients that live in the cluster's own time.

    Attributes:
        heard: the last step that they know of.
    """

    heard: Step

    @property
    def watches(self) -> Iterable[Any]:
        """Their watches of the store, which a lab shows."""

    def next(self) -> tuple[int, Action] | None:
        """Return when a client needs the next step, and this step: a request to a server, or that time passes."""

    def _end_of(self, instruction: Step) -> int | None:
        """Return the step at which the program of an instruction was last seen to end, or None."""

    def _programs_without_beginning(self) -> list[UnsavedProgram]:
        """Return the programs that run at some step of a tape whose beginning was deleted."""

    def _refusal(self) -> str | None:
        """Return why the cluster must take no step from its present one, or None."""


class Simulation:
    """A tape of steps and the step that is shown now. `perform` adds a step; listeners are called after each change.

    Attributes:
        now: the present step. The present time is `time_ms`.
        tape: all steps, of all branches.
        origin: the Python code that creates this cluster.
        differs: if this run was saved or shared, what today's class does differently, and what cannot go on; or ''.
        checks_invariants: whether every step is checked for broken invariants.
        lock: held while the cluster changes, because clicks and real clients arrive on other threads.
        clients: the clients that live in the cluster's time, or None.
        driver: moves the clock along with real time, or None. While there is one, going back is refused.
        was_live: whether other programs may have used the cluster. They cannot do the same again.
    """

    checks_invariants: bool = True
    differs: str = ""
    _unsaved_programs: tuple[UnsavedProgram, ...] = ()  # only in a run that was loaded or copied
    _goes_on_without_programs: bool = False
    _acts_as_in_1_7: bool = False  # only while an old share line is repeated; see saving.py
    _is_following_a_line: bool = False  # only while any share line or way is repeated; see saving.py
    _interrupt_handler: InterruptHandler | None = None  # only during a change with clients

    def __init__(self, world: World, schedule: Schedule, origin: str) -> None:
        collect_seldom_in_a_notebook()
        self.lock = threading.RLock()
        self.tape = Tape(world, schedule)
        self.now = self.tape.start
        self.clients: Clients | None = None
        self.driver: Driver | None = None
        self.was_live = False
        self.origin = origin
        self._listeners: list[Callable[[], object]] = []
        self._is_changing = False  # whether an `as_one_change` block is open

    @classmethod
    def at(
        cls, world: World, *, seed: int = 0, timing: Timing | None = None, origin: str = "", now_us: int = 0
    ) -> Self:
        """Return a cluster that starts in a given world.

        Args:
            world: the servers and the network at the start.
            seed: chooses all timeouts and latencies.
            timing: durations, and how unreliable the network is.
            origin: the Python code that creates this cluster, for `code()`.
            now_us: the clock at the start, in microseconds.

        Raises:
            TypeError: `world` is not a world.
            ValueError: a setting of `timing` would have no effect.
        """
        if not isinstance(world, World):
            raise TypeError(
                "at needs a world. To go to a time, write "
                "cluster.goto([step for step in cluster.history if step.time_ms <= 300][-1])"
            )
        if timing is not None and is_called_by_user():
            refuse_ignored_timing(timing, world)
        return cls.resume(world, Schedule.begin(world, seed, timing or Timing(), now_us), origin)

    @classmethod
    def resume(cls, world: World, schedule: Schedule | None = None, origin: str = "") -> Self:
        """Return a cluster whose tape begins in this world. It will do the same as the one that it comes from.

        To let a paused server go on, use `wake` instead.

        Args:
            world: the servers and the network at the start.
            schedule: the clock, and when their messages and timers are due.
            origin: the Python code that creates this cluster, for `code()`.

        Raises:
            TypeError: there is no schedule.
        """
        if schedule is None:  # pods have a `resume` that ends a pause, so users try it here, too
            raise TypeError("to let a paused server go on, use cluster.wake('S1'); resume needs a world and a schedule")
        cluster = cls.__new__(cls)
        Simulation.__init__(cluster, world, schedule, origin or "cluster = ...  # a world that was set up by hand")
        return cluster

    @cached_property
    def _paths(self) -> PathCache:
        return PathCache()

    @cached_property
    def _news(self) -> NewsIndex:
        return NewsIndex()

    @property
    def _path(self) -> StepPath:
        """The steps from the beginning to the present one."""
        return self._paths.between(self.tape.start, self.now)

    def _findings[T](self, collect: Collect[T]) -> tuple[T, ...]:
        """Return what `collect` finds up to the present step. It gets only the steps that it has not read yet."""
        return self._paths.findings(collect, self._path)

    @property
    def world(self) -> World:
        """The servers, the messages in flight and the broken links at the present step."""
        return self.now.transition.world

    @property
    def schedule(self) -> Schedule:
        """The clock, and when messages and timers are due, at the present step."""
        return self.now.schedule

    @property
    def time_ms(self) -> float:
        """The time on the cluster's clock, in milliseconds since the start. `step`, `run` and `run_until` move it.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> _ = cluster.run_until(leader=True)
            >>> cluster.time_ms
            220.29
        """
        return self.now.time_ms

    @property
    def seed(self) -> int:
        """The seed that chooses all timeouts and latencies."""
        return self.schedule.seed

    @property
    def servers(self) -> tuple[str, ...]:
        """The names of all servers. `cluster["S1"]` is the state of one of them."""
        return tuple(self.world.servers)

    def __getitem__(self, name: str) -> State:
        """Return the present state of one server."""
        return self.world.server(name)

    def __iter__(self) -> Iterator[str]:
        """Yield the names of all servers, so that `for name in cluster` and `"S1" in cluster` work."""
        return iter(self.servers)

    # With `str | None`, type checkers would reject `cluster.crash(cluster.leader)`, even where a leader is certain.
    # Typeshed writes `str | Any` for such results, as for `re.Match.group`.
    @property
    def leader(self) -> str | Any:
        """The name of the running leader with the highest term, or None.

        After a partition, an older leader may still believe that it leads: `cluster["S1"].is_leader`.

        Raises:
            UnknownName: a broken Raft has several leaders of that term. `leaders` lists them.
        """
        if len(tied := self.leaders) > 1:
            raise UnknownName(
                f"{names(tied)} lead the same term, so there is no single leader. cluster.leaders lists them"
            )
        return next(iter(tied), None)

    @property
    def leaders(self) -> list[str]:
        """The names of the running leaders with the highest term. Only a broken Raft has more than one.

        A request that names no server goes to the first of them.
        """
        return self.world._newest_leaders()

    @property
    def _leader_to_ask(self) -> str | Any:
        """The same as `leader`, but the first of several."""
        return next(iter(self.leaders), None)

    @property
    def messages(self) -> list[Message]:
        """Every copy of a message in flight, in the order of sending. `tables.all_messages` also has the past ones."""
        return _InFlight(flight.message for flight in self.schedule.flights)

    @property
    def modified(self) -> str:
        """How the servers differed from standard Raft at any time in this run, in words, or ''."""
        return self.now._modified_by(self._findings(_with_swaps))

    @property
    def violations(self) -> list[tuple[Step, Violation]]:
        """The invariants that were broken on the way to the present step, each with its step.

        A violation can last for many steps, and one mistake can cause many violations. The list has all of them. It
        prints only the first few, each once, and counts the others. If `let_go` or a served cluster has deleted old
        steps, it begins with the first violation of each invariant in those.
        """
        return _Violations(self._findings(_with_violations))

    def enabled(self) -> list[Action]:
        """Return the simple actions that are possible now. `cluster.perform(action)` does one.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.enabled()[0]
            Timeout(server='S1')
        """
        return ShownList(actions.enabled(self.world))

    def every_action(self) -> list[tuple[Action, str]]:
        """Return every action that can be asked for now, each with why it is impossible ('' if it is not)."""
        return [(action, action.refusal(self.world) or "") for action in actions.every(self.world)]

    def perform(self, action: Action) -> Step:
        """Do an action now. The clock stays where it is, unless the action is to let time pass.

        Args:
            action: one of `cluster.enabled()`, or another value from `raft_lab.sim.actions`.

        Raises:
            ActionRefused: it is not possible now.
            UnknownName: it names a server that does not exist.
            HandlerError: a handler of your own class failed.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> cluster.perform(cluster.enabled()[0])
            step 1: S1's election timer runs out. S1 starts an election for term 1: it votes for itself and asks the
            others for their votes.
        """
        if not isinstance(action, Action):
            raise ActionRefused(f"{action!r} is not an action; cluster.enabled() lists those that are possible now")
        with self.lock:
            now_us = self.schedule.now_us + self._time_taken_us(action)
            if isinstance(action, actions.Wait) and self._is_anything_due_before(now_us):
                ms = f"{action.us / 1000:.12g}"
                raise ActionRefused(
                    with_python(f"something is due within {ms} ms", f": let it happen with cluster.run({ms})")
                )
            return self._do(action, timed=False, now_us=now_us)

    def _time_taken_us(self, action: Action) -> int:
        """Return how far an action moves the clock. Only those that let time pass move it at all."""
        if not isinstance(action, actions.Wait | actions.Stall):
            return 0
        if action.refusal(self.world) is not None:
            return 0  # its duration may be invalid, and `_do` will refuse it
        return action.us

    def _is_anything_due_before(self, time_us: int) -> bool:
        due = self.schedule.next(self.world)
        return due is not None and due.at_us < time_us

    def on_change(self, listener: Callable[[], object]) -> Callable[[], None]:
        """Call a function whenever the present step changes. A call such as `run` counts as one change.

        Args:
            listener: a function without arguments.

        Returns:
            A function that ends this.

        Raises:
            TypeError: `listener` is not a function.

        Example:
            >>> from raft_lab import Cluster
            >>> cluster = Cluster(3)
            >>> stop = cluster.on_change(lambda: print(cluster.time_ms))
            >>> _ = cluster.run(100)
            100.0
            >>> stop()
        """
        if not callable(listener):
            raise TypeError(f"on_change takes a function, such as lambda: print(cluster), not {listener!r:.100}")
        self._listeners.append(listener)

        def stop() -> None:
            if listener in self._listeners:
                self._listeners.remove(listener)

        return stop

    def as_one_change(self, told: bool = True) -> "AbstractContextManager[None, None]":
        """Treat all steps in the `with` block as one change, so that the listeners are called only once, at its end.

        With `told=False`, they are not called even then. The caller must call `tell` itself.
        """
        return GuardedBlock(self._one_change(told))

    def _one_change(self, told: bool) -> Generator[None]:
        with self.lock:
            if self._is_changing:  # the outermost block calls the listeners
                yield
                return
            before = self.now
            handler = None if self.clients is None else InterruptHandler()  # clients delay interrupts in every step
            try:
                self._is_changing, self._interrupt_handler = True, handler
                if handler is not None:
                    handler.install()
                yield
                self._is_changing, self._interrupt_handler = False, None
            except BaseException:  # an interrupt; in a `finally`, it could hit this very assignment
                self._is_changing, self._interrupt_handler = False, None
                raise
            finally:
                try:
                    if handler is not None:
                        handler.remove()
                finally:
                    if told and self.now is not before:
                        self.tell()

    def tell(self) -> None:
        """Call the listeners: the present step has changed."""
        for listener in list(self._listeners):
            listener()

    def _do(self, action: Action, timed: bool, now_us: int, is_possible: bool = False) -> Step:
        """Do `action` at `now_us`. If it had the same effect from here before, go to that step, and add no other.

        With `is_possible`, the caller already knows that nothing refuses the action.
        """
        with self.lock:
            if not is_possible and (refusal := self._refusal(action, self.world)):
                raise ActionRefused(refusal)
            if isinstance(action, actions.Instruct) and self.clients is None:
                load_class("Clients")(self)  # they attach themselves to the cluster
            note_work("steps")
            step = self._after(self.now, action, timed, now_us, len(self.tape))
            return self._enter(self.tape.take(step))

    def _refusal(self, action: Action, world: World) -> str | None:
        """Return why the action is impossible in a world of this run, or None."""
        traits = ServerTraits(world.behaviour)
        if traits.is_read_from_logs and not isinstance(action, Arrive | Record):
            return "this run was recorded elsewhere: you can look at every step, but you cannot add new ones"
        if action.verb in traits.unsupported_verbs:
            return f"this program does not support {action.verb}; see lessons/manual/write-your-own-raft.md"
        if self.tape.first and self.clients is not None and (refusal := self.clients._refusal()):
            return refusal
        if refusal := action.refusal(world):
            return refusal
        if is_lease_read(action):
            return self._why_leases_are_unsafe()
        return None

    def _why_leases_are_unsafe(self) -> str | None:
        """Return why the election timeouts are too short for lease reads, or None.

        A class with a longer lease than Raft's is never refused, so that its author can watch what goes wrong.
        """
        lease_us = ServerTraits(self.world.behaviour).lease_us
        shortest_timeout_us, _ = self.schedule.timing.election_timeout_us
        if lease_us < shortest_timeout_us or lease_us > Server.lease_us:
            return None
        return with_python(
            f"a lease of {lease_us / 1000:g} ms is not safe if an election can begin after "
            f"{shortest_timeout_us / 1000:g} ms",
            ": use a Server with a shorter lease_us, or longer election timeouts",
        )

    def _after(self, before: Step, action: Action, timed: bool, now_us: int, number: int) -> Step:
        """Compute the step that `action` leads to, without adding it to the tape."""
        start = self._todays_start(before) if before.parent is None else before
        world = start.world
        local_us = before.schedule.timing.local(action.actor, now_us)

        def to_step(done: Transition) -> Step:
            schedule = before.schedule.follow(world, action, done, now_us)
            violations = violations_now_or_later(start, action, done) if self.checks_invariants else ()
            return Step(number, before, action, timed, done, schedule, violations)  # type: ignore[arg-type]  # see `Step`

        if self._acts_as_in_1_7:
            return to_step(_perform_as_in_1_7(action, world, local_us))
        if action.actor and self._records_lines(world.behaviour):
            from raft_lab.sim.why.steps import recorded  # only a user's class needs twins

            return recorded(world, action, local_us, to_step)
        return to_step(action.perform(world, local_us))

    def _records_lines(self, server: object) -> bool:
        """Return whether steps keep the lines that ran. A search, a check or a served cluster takes too many."""
        is_a_users = isinstance(server, type) and not is_all_ours(server)
        return is_a_users and self.driver is None and not (is_searching() or is_checking())

    def _todays_start(self, start: Step) -> Step:
        """Return the step from which a further branch begins: with the first values that the class declares today."""
        world = todays_first_world(start.world, start.schedule, self.origin) if self.tape.children(start) else None
        if world is None:
            return start
        if not has_same_timers(world, start.schedule):
            raise ActionRefused("the class has changed, and now begins with other timers: create a new cluster")
        return start if have_same_servers(world, start.world) else replace(start, transition=Transition(world))

    def _programs_that_stay_behind(self) -> tuple[UnsavedProgram, ...]:
        """Return the programs that neither a copy nor a file can start again, whatever their code is."""
        if self.tape.first and self.clients is not None:
            return (*self._unsaved_programs, *self.clients._programs_without_beginning())
        return self._unsaved_programs

    def _check_time_travel(self, step: Step) -> None:
        """Raise `ActionRefused` if the cluster may not move to `step`."""
        is_time_travel = step is not self.now and step.parent is not self.now
        if is_time_travel and self.driver is not None:
            raise ActionRefused(
                "programs outside the lab use this cluster, and their answers cannot be taken back: look at the past "
                "in the lab, or stop serving first"
            )

    def _enter(self, step: Step) -> Step:
        """Make `step` the present one. The caller holds the lock."""
        if step.parent is not self.now:
            self._check_time_travel(step)
        if step is not self.now:
            self.now = step
            if not self._is_changing:
                self.tell()
        return step


class _InFlight(ShownList[Message]):
    """The messages in flight. If there are none, a notebook says where the past ones are."""

    def _repr_pretty_(self, printer: Any, is_cycle: bool) -> None:
        super()._repr_pretty_(printer, is_cycle)
        if not self:
            printer.text(" (No message is in flight. Past messages are in cluster.tables.all_messages.)")


class _Violations(list[tuple[Step, Violation]]):
    """A list of steps and their violations that prints only the first few violations, each once."""

    def __repr__(self) -> str:
        return f"[{', '.join(self._texts())}]"

    def _repr_pretty_(self, printer: Any, _is_cycle: bool) -> None:
        print_lines(printer, ("[" + ",\n ".join(self._texts()) + "]").split("\n"))

    def _texts(self) -> Iterator[str]:
        steps_of: dict[Violation, list[Step]] = {}
        for step, violation in self:
            steps_of.setdefault(violation, []).append(step)
        different = list(steps_of)
        for violation in different[:_MAX_VIOLATIONS_SHOWN]:
            first, *later = steps_of[violation]
            yield repr((first, violation))
            if later:
                yield f"… the same {counted(len(later), 'more time')}, up to step {later[-1].id} …"
        if others := different[_MAX_VIOLATIONS_SHOWN:]:
            steps = [step.id for violation in others for step in steps_of[violation]]
            invariants = names(list(dict.fromkeys(violation.invariant for violation in others)))
            yield f"… {counted(len(steps), 'more violation')} of {invariants}, up to step {max(steps)} …"


def _with_violations(
    found: tuple[tuple[Step, Violation], ...], steps: Iterable[Step]
) -> tuple[tuple[Step, Violation], ...]:
    return found + tuple(broken for step in steps for broken in step._known_violations())


def _with_swaps(found: tuple[Step, ...], steps: Iterable[Step]) -> tuple[Step, ...]:
    return found + tuple(step for step in steps if isinstance(step.action, actions.Swap) or step.deleted_before)


def _perform_as_in_1_7(action: Action, world: World, local_us: int) -> Transition:
    """Do one action with the methods of version 1.7. The world keeps its own class, so later steps follow today's."""
    server = world.behaviour
    if isinstance(action, actions.Swap) or not (isinstance(server, type) and issubclass(server, Server)):
        return action.perform(world, local_us)
    done = action.perform(replace(world, behaviour=load_class("as_in_1_7")(server)), local_us)
    return replace(done, world=replace(done.world, behaviour=server))
