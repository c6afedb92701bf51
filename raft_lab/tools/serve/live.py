"""A cluster that runs in real time, on a thread of its own, while the lab and notebook cells use it.

    with Live(cluster) as live:
        live.run(program)                        # from any thread: run a client's program to its end
        live.watch(WatchCreate("x"), print)      # call `print` on the live thread with each new response

The thread runs an asyncio loop, `live.loop`. The servers of real protocols (gRPC, HTTP) run in the same loop, so a
request reaches the simulation without changing threads. The cluster changes only under `cluster.lock`. Pausing, slowing
or breaking the cluster in the lab affects all clients.
"""

import asyncio
import contextlib
import threading
import time
from collections.abc import Callable, Coroutine, Iterator
from concurrent.futures import Future
from typing import Any, TypedDict, Unpack

from raft_lab import Cluster, RaftLabError
from raft_lab.kv import KVServer, Watch
from raft_lab.kv.clients.clients import clients_of
from raft_lab.kv.clients.forwarding import ForwardingCaller
from raft_lab.kv.clients.process import Process, Program
from raft_lab.kv.clients.watch import WatchThatNeedsLeader
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.protocol.responses import WatchResponse
from raft_lab.raft import base
from raft_lab.sim import World
from raft_lab.sim.actions import Swap
from raft_lab.sim.switches.switching import switched
from raft_lab.sim.traits import ServerTraits
from raft_lab.tools.serve.clock import RealTimeClock
from raft_lab.tools.serve.event_loop import LoopThread
from raft_lab.tools.serve.running_programs import Callback, RunningPrograms
from raft_lab.tools.serve.upkeep import compact_long_logs, delete_old_steps

Tell = Callable[[tuple[WatchResponse, ...]], None]
"""Called with the new responses of a watch."""
Observer = Callable[[World], None]
"""Called with the world after its servers have changed."""
Persist = Callable[[World, int], None]
"""Saves a world and its time in microseconds."""

REFRESH_LABS_SECONDS = 0.25
RULES_OF_ETCD = ("pre-vote", "check-quorum", "commit notice")
"""The optional rules of Raft that are turned on when a cluster goes live. The lab can turn them off again."""


class LiveOptions(TypedDict, total=False):
    """The options of `Live`, for functions that pass them on. `Live` explains them."""

    speed: float
    keep: int
    compact_above: int


class Stopped(RaftLabError):
    """The cluster is no longer live."""

    def __init__(self) -> None:
        super().__init__("the cluster was stopped before it answered")


class Live:
    """A cluster that runs in real time, on a thread of its own.

    Use it in a `with`, or call `start` and `close`. To share one among several users, see `living`. Starting turns on
    the optional rules that etcd uses: pre-vote, check-quorum and commit notice. Servers from `as_server` keep to their
    own code.

    Args:
        cluster: a cluster of `KVServer`s that is not live yet. While it is live, it cannot go back in its history.
        speed: seconds of the cluster's time per second of real time, above 0 and at most 1000.
        keep: about how many steps stay in the cluster's history. Older steps are deleted, but `cluster.violations`
            keeps the first violation of each invariant.
        compact_above: a server with more entries than this in its log replaces the applied ones with a snapshot.

    Attributes:
        cluster: the cluster. You can crash its servers, cut its network, or show it in a lab.
        world: the state of the cluster that clients may know about. With `persist`, it is the state on the disk.
        persist: if set, it is called with each new world and its time in microseconds, before clients hear of it.
        trouble: the error that has paused the cluster, such as one in a student's handler. Otherwise None.
        lost: whether `persist` has failed. The cluster then cannot continue.
        clients: the simulated clients that run the programs.
        clock: what turns real time into the cluster's time.
        loop: the asyncio loop of the live thread.
        users: how many users share it: the one that created it, and each `living` block that has joined since.

    Raises:
        TypeError: `cluster` is not a cluster of `KVServer`s.
        ValueError: `speed` is out of range.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.tools import serve
        >>> from raft_lab.kv import KVServer, Put, Range
        >>> def write_and_read():
        ...     yield Put("greeting", "hello")
        ...     response = yield Range("greeting")
        ...     return response.kvs[0].value
        >>> with serve.Live(Cluster(3, server=KVServer), speed=10) as live:
        ...     live.run(write_and_read())
        b'hello'
    """

    def __init__(self, cluster: Cluster, *, speed: float = 1.0, keep: int = 2048, compact_above: int = 1000) -> None:
        if not isinstance(cluster, Cluster) or not issubclass(base(cluster.world.behaviour), KVServer):
            message = f"only a cluster of KVServers can be live, Cluster(3, server=KVServer), not {cluster!r}"
            raise TypeError(message[:200])  # the wrong argument may be huge
        self.cluster = cluster
        self.keep = keep
        self.compact_above = compact_above
        self.clients = clients_of(cluster)
        self.clock = RealTimeClock(cluster, self.clients)
        self.speed = speed
        self.world = cluster.world
        self.persist: Persist | None = None
        self.trouble: Exception | None = None
        self.lost = False
        self.users = 1

        self._thread = LoopThread("raft-lab-live")
        self.loop = self._thread.loop
        self._is_running = False
        self._next_tick: asyncio.Handle | None = None
        self._programs = RunningPrograms(cluster, self.clients)
        self._programs_so_far = 0
        self._observers: dict[Observer, None] = {}  # an ordered set
        self._observed_world: World | None = None  # None makes the next tick call the observers in any case
        # What the labs show, and when they were last refreshed
        self._shown_step = cluster.now
        self._shown_trouble: Exception | None = None
        self._shown_at_s = 0.0

    # --- Start and end ---

    def start(self) -> "Live":
        """Start the thread, and return this object. The cluster's time runs from now on.

        Raises:
            RaftLabError: the cluster is already live.
        """
        cluster = self.cluster
        with cluster.lock:
            if cluster.driver is not None:
                raise RaftLabError("this cluster is already live; `living(cluster)` shares it")
            server: Any = cluster.world.behaviour
            if not ServerTraits(server).is_page and any(rule not in server.rules_on for rule in RULES_OF_ETCD):
                cluster.perform(Swap(switched(server, on=RULES_OF_ETCD)))
            cluster.driver = self
            cluster.was_live = True
            self.world = cluster.world
        self._is_running = True
        self._stop_listening = cluster.on_change(self._wake)
        self._tick_soon()
        self._thread.start()
        return self

    def close(self) -> None:
        """Stop the thread. Programs that are still running end with `Stopped`. A second call does nothing."""
        if not self._is_running:
            return
        self._is_running = False
        self._stop_listening()
        self.call(self._stop_programs())
        self._thread.stop()
        with self.cluster.lock:
            self.cluster.driver = None
            self.cluster.tell()  # so that the labs show that the cluster is no longer live

    def __enter__(self) -> "Live":
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.close()

    async def _stop_programs(self) -> None:
        """End all programs with `Stopped`. One that has already failed keeps its own error."""
        for process in self._programs.all():
            self._programs.refuse(process, process.error or Stopped())

    # --- Time ---

    @property
    def speed(self) -> float:
        """Seconds of the cluster's time per second of real time. You can set it to more than 0, and at most 1000."""
        return self.clock.speed

    @speed.setter
    def speed(self, speed: float) -> None:
        is_number = isinstance(speed, int | float) and not isinstance(speed, bool)
        if not is_number or not 0 < speed <= 1000:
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
        """Let the cluster's time continue, also after an error has paused it.

        Raises:
            RaftLabError: something could not be written to the disk, so the cluster cannot continue.
        """
        if self.lost:
            raise RaftLabError(f"this cluster cannot continue: {self.trouble}. Fix the cause, and start it again")
        self.trouble = None
        self.clock.paused = False
        self._wake()

    # --- For any thread ---

    def run(self, program: Program, timeout: float | None = None, *, member: str | None = None) -> Any:
        """Run a program to its end, and return its result.

        Args:
            program: a generator that yields requests and receives the responses; see `raft_lab.kv.clients.process`.
            timeout: how long to wait, in seconds of real time. By default, there is no limit.
            member: the server that receives the requests. By default, the current leader.

        Raises:
            EtcdError: a request was refused, and the program did not catch the error.
            Unknown: a request got no answer, and the program did not catch the error.
            TimeoutError: the program has not ended in time. Its last request may still be carried out.
            Stopped: the cluster is no longer live.
        """
        future = self.submit(program, member)
        try:
            return future.result(timeout)
        except TimeoutError:
            future.cancel()
            raise

    def submit(self, program: Program, member: str | None = None) -> Future[Any]:
        """Start a program, and return a future for its result. Canceling the future stops the program.

        To await the future, use `asyncio.wrap_future`.

        Args:
            program: a generator that yields requests, as for `run`.
            member: the server that receives the requests. By default, the current leader.

        Raises:
            Stopped: the cluster is no longer live.
        """
        if not self._is_running:
            raise Stopped
        return asyncio.run_coroutine_threadsafe(self.ask(program, member), self.loop)

    def watch(self, request: WatchCreate, tell: Tell, member: str | None = None) -> Watch:
        """Start a watch, and return it. When its server crashes, it continues at another one without missing a change.

        Args:
            request: which keys to watch, and from which revision on.
            tell: called on the live thread with new responses: changes, or a cancellation. It must return quickly.
            member: the server to connect to first. Without one, the watch also leaves a server that has no leader.

        Raises:
            Stopped: the cluster is no longer live.
        """
        if not self._is_running:
            raise Stopped
        kind = Watch if member else WatchThatNeedsLeader
        watch = kind(request, tuple(self.world.servers), self.world, member)

        def observe(world: World) -> None:
            """Let the watch collect new responses in `watch.responses`, and pass them on."""
            if self.lost:
                watch.take([WatchResponse(canceled=True, cancel_reason=str(self.trouble))])
            watch.servers = tuple(world.servers)
            watch.look(world)
            responses = tuple(watch.responses)
            watch.responses = []
            if responses:
                tell(responses)
            if watch.ended:
                self._observers.pop(observe, None)

        def begin() -> None:
            self._observers[observe] = None
            observe(self.world)

        self.loop.call_soon_threadsafe(begin)
        return watch

    def call[T](self, coroutine: Coroutine[Any, Any, T]) -> T:
        """Run a coroutine in the live loop, wait for it, and return its result. Do not call this on the live thread.

        Args:
            coroutine: what to run. It may use the methods that are only for the live loop, such as `follow`.
        """
        return self._thread.call(coroutine)

    def forget(self, look: Observer) -> None:
        """Stop calling a function after changes. You may do this more than once, or after `close`.

        Args:
            look: a function that was given to `follow`.
        """
        with contextlib.suppress(RuntimeError):  # the loop is closed already
            self.loop.call_soon_threadsafe(self._observers.pop, look, None)

    # --- Only for the live loop ---

    async def ask(self, program: Program, member: str | None = None, client: str = "") -> Any:
        """Run a program from within the live loop, and return its result. Canceling this stops the program.

        Args:
            program: a generator that yields requests, as for `run`.
            member: the server that receives the requests. By default, the current leader.
            client: the beginning of the client's name, which the lab shows.

        Raises:
            EtcdError: a request was refused, and the program did not catch the error.
            Unknown: a request got no answer, and the program did not catch the error.
            Stopped: the cluster is no longer live.
        """
        if not self._is_running:  # it was stopped before this coroutine began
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
        """Start a program from within the live loop, and return its process.

        Args:
            program: a generator that yields requests, as for `run`.
            member: the server that receives the requests, or None for the current leader.
            then: called with the process when it has ended or was refused.
            client: the beginning of the client's name, which the lab shows.
            **how: with `served=False`, a write waits for the next leader instead of being lost with a crashed one.
        """
        self._programs_so_far += 1
        name = f"{client} {self._programs_so_far}" if client else f"c{self._programs_so_far}"
        process = Process(ForwardingCaller(name, member, **how), program)
        self._programs.add(process, then)
        if self.trouble is not None:
            self._programs.refuse(process, self.trouble)
        else:
            self._tick_soon()
        return process

    def stop(self, process: Process) -> None:
        """Stop a program from within the live loop. It gets no result, and its callback is not called.

        Args:
            process: what `begin` has returned.
        """
        self._programs.stop(process)

    def follow(self, look: Observer) -> Callable[[], None]:
        """Observe the servers from within the live loop. Return a function that ends this.

        Args:
            look: called with the world soon, and then whenever its servers have changed.
        """
        self._observers[look] = None
        self._observed_world = None
        self._tick_soon()
        return lambda: self._observers.pop(look, None)

    # --- The work of the live thread ---

    def _wake(self) -> None:
        """Ask for a tick, from any thread."""
        with contextlib.suppress(RuntimeError):  # the loop is closed already
            self.loop.call_soon_threadsafe(self._tick_soon)

    def _tick_soon(self) -> None:
        """Make sure that a tick runs without delay, and that only one is scheduled."""
        if isinstance(self._next_tick, asyncio.TimerHandle):  # it is scheduled for later
            self._next_tick.cancel()
            self._next_tick = None
        if self._next_tick is None:
            self._next_tick = self.loop.call_soon(self._tick)

    def _tick(self) -> None:
        """Perform what is due, report it, and schedule the next tick."""
        self._next_tick = None
        sleep_s = REFRESH_LABS_SECONDS
        if not self.lost:
            try:
                sleep_s = self._advance()
            except Exception as error:  # such as an exception in a student's handler, or a full disk
                self._halt(error)
        self._refresh_labs()

        if self._next_tick is not None:
            return  # a callback has already asked for the next tick
        if sleep_s > 0:
            self._next_tick = self.loop.call_later(sleep_s, self._tick)
        else:
            self._next_tick = self.loop.call_soon(self._tick)

    def _advance(self) -> float:
        """Perform what is due, save it, and only then tell the clients. Return how many seconds to sleep."""
        cluster = self.cluster
        with cluster.lock, cluster.as_one_change(told=False):  # `_refresh_labs` notifies the labs, and less often
            start_new_programs = self._programs.start_new if self._programs.has_new else None
            sleep_s = self.clock.advance(start_new_programs)
            compact_long_logs(cluster, self.compact_above)
            delete_old_steps(cluster, self.clients, self.keep)
            world = cluster.world
            now_us = cluster.schedule.now_us
            ended = self._programs.ended()

        # Saving is slow, so it does not hold the lock. What others do meanwhile is saved and reported in the next tick.
        self._save(world, now_us)
        self.world = world
        self._programs.report(ended)
        self._call_observers()
        return sleep_s

    def _save(self, world: World, now_us: int) -> None:
        if self.persist is None:
            return
        try:
            self.persist(world, now_us)
        except Exception:
            self.lost = True
            raise

    def _call_observers(self) -> None:
        """Show the world to the observers, unless its servers are still the same."""
        old, new = self._observed_world, self.world
        self._observed_world = new
        if old is None or new.servers is not old.servers or new.crashed != old.crashed:
            for observe in list(self._observers):
                observe(new)

    def _refresh_labs(self) -> None:
        """Let the labs show a new step or error, but at most once in `REFRESH_LABS_SECONDS`."""
        now_s = time.monotonic()
        has_news = self.cluster.now is not self._shown_step or self.trouble is not self._shown_trouble
        if not has_news or now_s - self._shown_at_s < REFRESH_LABS_SECONDS:
            return
        self._shown_step = self.cluster.now
        self._shown_trouble = self.trouble
        self._shown_at_s = now_s
        with self.cluster.lock:
            self.cluster.tell()

    def _halt(self, error: Exception) -> None:
        """Pause the cluster, and end all running programs with the error. If the disk has failed, end all watches."""
        self.trouble = error
        self.clock.paused = True
        self._shown_at_s = 0.0  # so that the labs show the error at once
        for process in self._programs.all():
            self._programs.refuse(process, error)
        if self.lost:
            self._observed_world = None  # no server has changed, but the observers must notice the failure
            self._call_observers()

    def __repr__(self) -> str:
        if not self._is_running:
            return f"<Live, stopped: {self.cluster!r}>"
        if self.paused:
            return f"<Live, paused: {self.cluster!r}>"
        return f"<Live, at {self.speed:g} times real time: {self.cluster!r}>"


_SHARING = threading.Lock()


@contextlib.contextmanager
def living(cluster: Cluster | Live, **options: Unpack[LiveOptions]) -> Iterator[Live]:
    """Keep a cluster live for the duration of a `with`, and share it with others who do the same.

    The first user starts the cluster, and the last one stops it. This lets etcd's API and the Kubernetes API serve the
    same cluster.

    Args:
        cluster: a cluster of `KVServer`s. If you pass a `Live`, it is used as it is, and neither started nor stopped.
        **options: `speed`, `keep` and `compact_above`, as for `Live`. They are ignored if the cluster is already live.

    Yields:
        The `Live` that runs the cluster.

    Raises:
        TypeError: `cluster` is not a cluster of `KVServer`s.
        ValueError: `speed` is out of range.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.tools import serve
        >>> from raft_lab.kv import KVServer
        >>> cluster = Cluster(3, server=KVServer)
        >>> with serve.living(cluster) as first, serve.living(cluster) as second:
        ...     first is second
        True
    """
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
            if live.users == 0:
                live.close()
