"""A cluster that runs in real time, on a thread of its own, while the lab and notebook cells use it.

    with Live(cluster) as live:
        live.run(program)                        # from any thread: run a client's program to its end
        live.watch(WatchCreate("x"), print)      # call `print` on the live thread with each new response

The thread runs an asyncio loop, `live.loop`. The servers of real protocols (gRPC, HTTP) run in the same loop, so a
request reaches the engine without changing threads. Everything happens under `cluster.lock`. Pausing, slowing or
breaking the cluster in the lab affects all clients.
"""

import asyncio
import contextlib
import threading
import time
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from typing import Any, TypeVar

from raft_lab import Cluster, Leader, RaftLabError
from raft_lab.kv import KVServer, Watch
from raft_lab.kv.clients.clients import clients_of
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.process import Process, Program
from raft_lab.kv.protocol.requests import LeaseExtend, WatchCreate, WatchResponse
from raft_lab.raft import base, switched
from raft_lab.serve.clock import Clock
from raft_lab.serve.event_loop import LoopThread
from raft_lab.serve.inspector import Inspector
from raft_lab.sim import Step, World
from raft_lab.sim.actions import Compact, Propose, Swap

T = TypeVar("T")
Tell = Callable[[tuple[WatchResponse, ...]], None]  # called with new responses
Callback = Callable[[Process], None]  # called with a process when its program has ended or was refused

TELL_EVERY_SECONDS = 0.25  # how often labs are told what has happened
RULES_OF_ETCD = ("pre-vote", "check-quorum", "commit notice")
"""The optional rules of Raft that are turned on when a cluster starts to live. The lab can turn them off again."""


class Stopped(RaftLabError):
    """The cluster is no longer live."""

    def __init__(self) -> None:
        super().__init__("the cluster was stopped before it answered")


class Live:
    """A cluster that runs in real time. Use it in a `with`, or call `start` and `close`. `living` shares one.

    Args:
        cluster: a cluster of `KVServer`s that is not live yet. While it is live, it cannot go back in its history.
        speed: seconds of the cluster's time per second of real time.
        keep: about how many steps stay on the tape. Older steps are deleted.
        compact_above: a server with more applied entries than this in its log replaces them with a snapshot.
    """

    def __init__(self, cluster: Cluster, *, speed: float = 1.0, keep: int = 2048, compact_above: int = 1000) -> None:
        if not isinstance(cluster, Cluster) or not issubclass(base(cluster.world.behaviour), KVServer):
            wanted = "only a cluster of KVServers can be live, Cluster(3, server=KVServer)"
            raise TypeError(f"{wanted}, not {cluster!r}"[:200])
        self.cluster = cluster
        self.keep = keep
        self.compact_above = compact_above
        self.clients = clients_of(cluster)
        self.clock = Clock(cluster, self.clients)
        self.speed = speed
        self.world = cluster.world  # the world that clients may know about: with `persist`, the one that is on the disk
        self.persist: Callable[[World, int], None] | None = None  # saves a world and its time before clients hear of it
        self.trouble: Exception | None = None  # why the cluster has stopped, such as an error in a student's handler
        self.lost = False  # whether `persist` has failed. The cluster then cannot continue.
        self.users = 1  # `living` counts them
        self._thread = LoopThread("raft-lab-live")
        self.loop = self._thread.loop
        self._running = False
        self._next: asyncio.TimerHandle | asyncio.Handle | None = None
        self._new: list[Process] = []  # programs that wait to be started
        self._callbacks: dict[Process, Callback] = {}  # of all programs whose result was not reported yet
        self._count = 0  # how many programs there were
        self._followers: dict[Callable[[World], None], None] = {}  # in order
        self._seen: World | None = None  # the world that the followers know
        self._led_term = cluster[cluster.leader].current_term if cluster.leader else 0
        self._told_at = 0.0
        self._told: tuple[Step, Exception | None] = (cluster.now, None)

    # Start and end

    def start(self) -> "Live":
        """Start the thread; the cluster's time runs from now on."""
        with self.cluster.lock:
            if self.cluster.driver is not None:
                raise RaftLabError("this cluster is already live; `living(cluster)` shares it")
            server: Any = self.cluster.world.behaviour
            if not set(RULES_OF_ETCD) <= {*server.rules_on}:
                self.cluster.perform(Swap(switched(server, on=RULES_OF_ETCD)))
            self.cluster.driver, self.cluster.was_live = self, True
            self.world = self.cluster.world
            self._inspector = Inspector(self.cluster, self.keep) if self.cluster.checks_invariants else None
            self.cluster.checks_invariants = False  # the inspector does it when clients have their answers
        self._running = True
        self._stop_listening = self.cluster.on_change(self._wake)
        self._soon()
        self._thread.start()
        return self

    def close(self) -> None:
        """Stop the thread. Programs that are still running end with `Stopped`."""
        if not self._running:
            return
        self._running = False
        self._stop_listening()
        self.call(self._stop_programs())
        self._thread.stop()
        with self.cluster.lock:
            if self._inspector is not None:
                self._inspector.look(finish=True)
                self.cluster.checks_invariants = True
            self.cluster.driver = None
            self.cluster.tell()

    def __enter__(self) -> "Live":
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.close()

    async def _stop_programs(self) -> None:
        for process in list(self._callbacks):
            self._refuse(process, process.error or Stopped())

    @property
    def before_answers(self) -> Callable[[World, int], None] | None:
        """An older name of `persist`."""
        return self.persist

    @before_answers.setter
    def before_answers(self, persist: Callable[[World, int], None] | None) -> None:
        self.persist = persist

    # Time

    @property
    def pace(self) -> Clock:
        """An older name of `clock`."""
        return self.clock

    @property
    def speed(self) -> float:
        """Seconds of the cluster's time per second of real time."""
        return self.clock.speed

    @speed.setter
    def speed(self, speed: float) -> None:
        if not (isinstance(speed, int | float) and not isinstance(speed, bool) and 0 < speed <= 1000):
            raise ValueError(f"speed must be above 0 and at most 1000, not {speed!r}")
        self.clock.speed = float(speed)

    @property
    def paused(self) -> bool:
        """Whether the cluster's time is stopped. Manual actions still happen, and new requests are still sent."""
        return self.clock.paused

    def pause(self) -> None:
        """Stop the cluster's time. Clients wait until they time out."""
        self.clock.paused = True

    def resume(self) -> None:
        """Let the cluster's time continue. Raise a `RaftLabError` if something could not be written to the disk."""
        if self.lost:
            raise RaftLabError(f"this cluster cannot continue: {self.trouble}. Fix the cause, and start it again")
        self.trouble = None
        self.clock.paused = False
        self._wake()

    # For any thread

    def run(self, program: Program, timeout: float | None = None, *, member: str | None = None) -> Any:
        """Run a program to its end, and return its result.

        Args:
            program: see `raft_lab.kv.clients.process`.
            timeout: how long to wait, in seconds of real time.
            member: the server that receives the requests; by default the current leader.

        Raises:
            EtcdError, Unknown: the program did not catch it.
            TimeoutError: the program has not ended. Its last request may still be carried out.
            Stopped: the cluster is no longer live.
        """
        submitted = self.submit(program, member)
        try:
            return submitted.result(timeout)
        except TimeoutError:
            submitted.cancel()
            raise

    def submit(self, program: Program, member: str | None = None) -> Future[Any]:
        """Start a program. `asyncio.wrap_future` can await the result; canceling the future stops the program."""
        if not self._running:
            raise Stopped
        return asyncio.run_coroutine_threadsafe(self.ask(program, member), self.loop)

    def watch(self, request: WatchCreate, tell: Tell, member: str | None = None) -> Watch:
        """Start a watch. When its server fails, the watch continues at another one without missing a change.

        `tell` is called on the live thread with new responses: changes, or a cancellation. It must return quickly.
        `member` is the server to connect to first.
        """
        if not self._running:
            raise Stopped
        watch = Watch(request, tuple(self.world.servers), self.world, member)

        def look(world: World) -> None:
            if self.lost:
                watch.take([WatchResponse(canceled=True, cancel_reason=str(self.trouble))])
            watch.servers = tuple(world.servers)
            watch.look(world)
            told, watch.responses = tuple(watch.responses), []
            if told:
                tell(told)
            if watch.ended:
                self._followers.pop(look, None)

        def begin() -> None:
            self._followers[look] = None
            look(self.world)

        self.loop.call_soon_threadsafe(begin)
        return watch

    def call(self, coroutine: Coroutine[Any, Any, T]) -> T:
        """Run a coroutine in the live loop from another thread, and return its result."""
        return self._thread.call(coroutine)

    def forget(self, look: Callable[[World], None]) -> None:
        """Stop calling a function that was given to `follow`. You may do this more than once, or after `close`."""
        with contextlib.suppress(RuntimeError):  # the loop is closed already
            self.loop.call_soon_threadsafe(self._followers.pop, look, None)

    # In the live loop

    async def ask(self, program: Program, member: str | None = None, client: str = "") -> Any:
        """Run a program for a client of this name; see `run`. Canceling this coroutine stops the program."""
        if not self._running:  # it was stopped before this coroutine began
            raise Stopped
        ended = asyncio.Event()
        process = self.begin(program, member, lambda _: ended.set(), client)
        try:
            await ended.wait()
        finally:
            if not process.done:
                self.stop(process)
        if process.error is not None:
            raise process.error
        return process.result

    def begin(self, program: Program, member: str | None, then: Callback, client: str = "", **how: bool) -> Process:
        """Start a program, and return its process.

        Args:
            program: see `raft_lab.kv.clients.process`.
            member: the server that receives the requests, or None for the current leader.
            then: called with the process when it has ended or was refused.
            client: the beginning of the client's name.
            **how: with `served=False`, a write waits for the next leader instead of being lost with a crashed one.
        """
        self._count += 1
        name = f"{client} {self._count}" if client else f"c{self._count}"
        process = Process(ForwardingCaller(name, member, **how), program)
        self._new.append(process)
        self._callbacks[process] = then
        if self.trouble is not None:
            self._refuse(process, self.trouble)
        else:
            self._soon()
        return process

    def stop(self, process: Process) -> None:
        """Stop a program without a result."""
        with self.cluster.lock:
            self._new = [new for new in self._new if new is not process]
            self._callbacks.pop(process, None)
            self.clients.stop(process)

    def _refuse(self, process: Process, error: Exception) -> None:
        then = self._callbacks[process]
        self.stop(process)
        process.error, process.done = error, True
        then(process)

    def _start_new(self) -> None:
        new, self._new = self._new, []
        self.clients.catch_up()
        for process in new:
            self.clients.begin(process)

    def follow(self, look: Callable[[World], None]) -> Callable[[], None]:
        """Call `look(world)` in the live loop after every change; return a function that ends this."""
        self._followers[look] = None
        self._seen = None
        self._soon()
        return lambda: self._followers.pop(look, None)

    # Scheduling on the live thread

    def _wake(self) -> None:
        """React to a change, on any thread."""
        with contextlib.suppress(RuntimeError):  # the loop is closed already
            self.loop.call_soon_threadsafe(self._soon)

    def _soon(self) -> None:
        if isinstance(self._next, asyncio.TimerHandle):
            self._next.cancel()
            self._next = None
        if self._next is None:
            self._next = self.loop.call_soon(self._tick)

    def _tick(self) -> None:
        """Perform what is due, write it to the disk, tell everyone, and schedule the next tick."""
        self._next, wait = None, TELL_EVERY_SECONDS
        try:
            if not self.lost:
                wait = self._advance()
        except Exception as error:  # an exception in a student's handler, or a full disk: tell clients and the lab
            self._halt(error)
        self._tell_labs()
        if self._next is None:
            self._next = self.loop.call_later(wait, self._tick) if wait > 0 else self.loop.call_soon(self._tick)

    def _advance(self) -> float:
        with self.cluster.lock, self.cluster.as_one_change(told=False):
            wait = self.clock.advance(self._start_new if self._new else None)
            self._extend_leases()
            self._discard_old()
            world, now_us = self.cluster.world, self.cluster.schedule.now_us
            ended = [process for process in self._callbacks if process.done]
        if self.persist is not None:  # without the lock: what others do meanwhile is written and reported next time
            try:
                self.persist(world, now_us)
            except Exception:
                self.lost = True
                raise
        self.world = world
        for process in ended:
            if process in self._callbacks:
                self._callbacks.pop(process)(process)
        self._tell_followers()
        if self._inspector is not None:
            with self.cluster.lock:
                self._inspector.look()
        return wait

    def _extend_leases(self) -> None:
        """Give leases their full duration when another leader takes over, as etcd does."""
        leader, before = self.cluster.leader, self._led_term
        if leader is not None:
            self._led_term = self.cluster[leader].current_term
            if self._led_term != before and self.cluster[leader].machine.data.leases:
                self.cluster.perform(Propose(leader, LeaseExtend()))

    def _discard_old(self) -> None:
        """Compact long logs, and delete old steps from the tape."""
        world = self.cluster.world
        for name, state in world.servers.items():
            if len(state.log) <= self.compact_above or name in world.crashed:
                continue
            role, index = state.role, state.last_applied
            behind = isinstance(role, Leader) and any(p.match_index < index for p in role.progress.values())
            action = Compact(name)
            if (not behind or len(state.log) > 2 * self.compact_above) and action.refusal(world) is None:
                self.cluster.perform(action)  # a leader waits a little, or slow followers would need its snapshot
        self.clients.catch_up()
        if self.cluster.let_go(self.keep):
            self.clients.let_go(self.cluster.tape.start)

    def _tell_followers(self) -> None:
        """Tell everyone about the world, unless its servers are still the same."""
        world, seen, self._seen = self.world, self._seen, self.world
        if seen is None or world.servers is not seen.servers or world.crashed != seen.crashed:
            for look in list(self._followers):
                look(world)

    def _tell_labs(self) -> None:
        real = time.monotonic()
        is_new = self.cluster.now is not self._told[0] or self.trouble is not self._told[1]
        if is_new and real - self._told_at >= TELL_EVERY_SECONDS:
            self._told, self._told_at = (self.cluster.now, self.trouble), real
            with self.cluster.lock:
                self.cluster.tell()

    def _halt(self, error: Exception) -> None:
        """Pause the cluster, and end all running programs with the error. If the disk has failed, end all watches."""
        self.trouble, self.clock.paused, self._told_at = error, True, 0.0
        for process in list(self._callbacks):
            self._refuse(process, error)
        if self.lost:
            self._seen = None
            self._tell_followers()

    def __repr__(self) -> str:
        state = "stopped" if not self._running else "paused" if self.paused else f"at {self.speed:g} times real time"
        return f"<Live, {state}: {self.cluster!r}>"


_SHARING = threading.Lock()


@contextlib.contextmanager
def living(cluster: Cluster | Live, **options: Any) -> Iterator[Live]:
    """Keep a cluster live while anyone uses it. Several servers can share it; the first one's options count."""
    if isinstance(cluster, Live):
        yield cluster
        return
    with _SHARING:
        if isinstance(cluster.driver, Live):
            live = cluster.driver
            live.users += 1
        else:
            live = Live(cluster, **options).start()
    try:
        yield live
    finally:
        with _SHARING:
            live.users -= 1
            if not live.users:
                live.close()
