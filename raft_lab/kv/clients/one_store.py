"""Serve programs from a single store, without servers. etcd is linearizable, so a check often needs no more."""

from dataclasses import replace

from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.watch_stream import WatchStream, create, poll, skip


class StoreWatch(BaseWatch):
    """A watch that receives changes whenever its host shows it the store.

    Args:
        request: what to watch.
        store: the store at the moment when the watch begins.
    """

    servers = ("S1",)

    def __init__(self, request: WatchCreate, store: Store) -> None:
        super().__init__(request)
        self.server = self.servers[0]
        self._stream, response = create(WatchStream(), store, request)
        self.take([response])

    def look(self, store: Store, max_revisions: int | None = None) -> None:
        """Receive the new changes. A watch that catches up gets at most `max_revisions` of them."""
        if self.ended or (self._polled_store and store.revision == self._polled_store.revision):
            return
        stream, responses = poll(self._stream, store)
        first_events = responses[0].events if responses else ()
        revisions = sorted({event.kv.mod_revision for event in first_events})
        if max_revisions is not None and len(revisions) > max_revisions:
            last = revisions[max_revisions - 1]
            events = tuple(event for event in first_events if event.kv.mod_revision <= last)
            self._stream = skip(self._stream, last)
            self.take([replace(responses[0], events=events)])
            return
        self._stream = stream
        self.take(responses)
        if not self.ended:
            self._polled_store = store


class ProgramsWatches:
    """The watches of one program. They collect changes even while the program waits for something else."""

    def __init__(self) -> None:
        self._open: list[StoreWatch] = []

    def begin(self, request: WatchCreate, store: Store) -> StoreWatch:
        """Start a watch, and return it."""
        watch = StoreWatch(request, store)
        self._open = [*(other for other in self._open if not other.ended), watch]
        return watch

    def look(self, store: Store) -> None:
        """Let each watch receive the new changes."""
        for watch in self._open:
            watch.look(store)
