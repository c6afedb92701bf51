"""A client's watch: it receives every change in its range once and in order, whichever member it is connected to."""

from collections.abc import Iterator, Sequence
from dataclasses import replace

from raft_lab.kv.protocol.requests import Event, WatchCreate, WatchResponse, span
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.watch_stream import WatchStream, create, poll
from raft_lab.sim.world import World

FAR = 200  # how many revisions `Watch.latest` searches at most


class BaseWatch:
    """The responses that a watch has received, from a cluster or a real etcd. Iterating yields all events."""

    server: str | None = None  # the member to which the watch is connected

    def __init__(self, request: WatchCreate) -> None:
        self.request = request
        self.start_over()

    def start_over(self) -> None:
        """Forget all responses."""
        self.responses: list[WatchResponse] = []
        self.taken = 0  # how many responses a program has received already
        self.next_revision = self.request.start_revision  # the first one not reported yet; 0 before it first connects
        self.ended = False  # canceled by the client, or by the server if the request is invalid or its start compacted

    @property
    def revision(self) -> int:
        """The revision up to which all changes were reported."""
        return max(self.next_revision - 1, 0)

    @property
    def events(self) -> tuple[Event, ...]:
        """All events so far."""
        return tuple(event for response in self.responses for event in response.events)

    def __iter__(self) -> Iterator[Event]:
        return iter(self.events)

    def __len__(self) -> int:
        return len(self.events)

    def cancel(self) -> None:
        """Stop watching."""
        self.ended = True

    def take(self, told: Sequence[WatchResponse]) -> int:
        """Store responses that report something, and return how many there were."""
        news = 0
        for response in told:
            if response.canceled or response.events:  # before `next_revision`, which other threads read
                self.responses.append(response)
                self.ended |= response.canceled
                news += 1
            if response.created and not self.next_revision:
                self.next_revision = response.revision + 1
            if response.events:
                self.next_revision = max(self.next_revision, response.events[-1].kv.mod_revision + 1)
            elif not (response.created or response.canceled):  # progress: there were no changes up to here
                self.next_revision = max(self.next_revision, response.revision + 1)
        return news

    def __str__(self) -> str:
        where = f"at {self.server}" if self.server else "not connected"
        return f"{self.request}: {len(self)} event{'s' * (len(self) != 1)}, {where}"

    def __repr__(self) -> str:
        return f"<{self}>"


class Watch(BaseWatch):
    """A watch on a simulated cluster.

    It is connected to one member, at first `server`, and reports what that member has applied, which may be late. When
    the member crashes or has no leader, the watch connects to another of `servers` and continues with the first
    revision that is missing. (etcd's client does this with `--require-leader`.)
    """

    def __init__(self, request: WatchCreate, servers: Sequence[str], world: World, server: str | None = None) -> None:
        self.servers = tuple(servers)
        self._first = server or self.servers[0]
        super().__init__(request)
        self.look(world)

    def start_over(self) -> None:
        super().start_over()
        self.server = None
        self._since = 0
        self._stream = WatchStream()
        self._store: Store | None = None

    @property
    def revision(self) -> int:
        return max(super().revision, self._store.revision if self._store is not None else 0)

    def rewind(self, world: World) -> None:
        """Start over in this world."""
        self.start_over()
        self.look(world)

    def look(self, world: World) -> int:
        """Process what is new in this world, and return how many responses arrived."""
        if self.ended:
            return 0
        if self.server is None or not serves(world, self.server):
            self._connect(world)
        if self.server is None:
            return 0
        store = world.servers[self.server].machine.data
        if store is self._store:
            return 0
        self._store = store
        self._stream, told = poll(self._stream, store)
        return self.take(told)

    def serving(self, world: World) -> str | None:
        """Return the member that would serve the watch in this world: the current one, or the next available one."""
        place = self.servers.index(self.server or self._first)
        turn = self.servers[place:] + self.servers[:place]
        return next((server for server in turn if serves(world, server)), None)

    def latest(self, store: Store, count: int) -> tuple[Event, ...]:
        """Return up to `count` of the latest events that the watch would report from this store, newest first."""
        begin, end = span(self.request.key or b"\0", self.request.range_end)
        found: list[Event] = []
        first = max(self.request.start_revision, self._since, store.base_revision + 1)
        for revision in range(store.revision, max(first, store.revision - FAR) - 1, -1):
            events = store.events(revision)
            found += [e for e in events if begin <= e.kv.key and (end is None or e.kv.key < end)]
            if len(found) >= count:
                break
        return tuple(found[:count])

    def _connect(self, world: World) -> None:
        self.server = self.serving(world)
        self._store = None
        if self.server is not None:
            store = world.servers[self.server].machine.data
            wanted = replace(self.request, start_revision=self.next_revision)
            self._stream, made = create(WatchStream(), store, wanted)
            self.take([made])
            self._since = self._since or self.next_revision


def serves(world: World, server: str) -> bool:
    """Return whether clients can stay connected to a server: it runs, and knows a leader."""
    return server in world.servers and server not in world.crashed and world.servers[server].leader_id is not None
