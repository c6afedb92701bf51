"""etcd's service Watch: a stream contains any number of watchers, and reports what its member has applied.

A watcher stores only its progress. A client that reads slowly therefore receives later changes together.
"""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import NO_LEADER, EtcdError
from raft_lab.kv.protocol.requests import WatchResponse
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.watch_stream import WatchStream, cancel, create, notices, poll, progress, skip
from raft_lab.serve.etcd_api.member import Member, Service, requires_leader
from raft_lab.sim import World

PROGRESS_SECONDS = 600.0  # how often idle watchers receive a progress notification, if they asked for it
ELECTIONS = 3  # a stream whose client requires a leader ends after this many election timeouts without one


class Watch(Service):
    """The service Watch. A change wakes only the streams that it concerns."""

    def __init__(self, member: Member) -> None:
        super().__init__(member)
        self.store = member.store
        self._streams: set[Watchers] = set()
        self._leaderless_since: int | None = None

    async def Watch(self, requests: Any, context: Any) -> AsyncIterator[Any]:  # noqa: N802 - its name on the wire
        """Serve one stream of watchers."""
        member = self.member
        if not self._streams:
            self.store, self._leaderless_since = member.store, None
            self._stop = self.live.follow(self._look)
        watchers = Watchers(self, requires_leader(context))
        self._streams.add(watchers)
        listening = asyncio.ensure_future(watchers.listen(requests))
        try:
            while True:
                for response in await watchers.next():
                    yield response
        finally:
            listening.cancel()
            self._streams.remove(watchers)
            if not self._streams:
                self._stop()

    def _look(self, _: World) -> None:
        """Tell the streams what is new at the member."""
        before, store = self.store, self.member.store
        if store is not before:
            if store.compacted != before.compacted:  # the last chance to read what is compacted now
                for watchers in self._streams:
                    if not watchers.told:  # a client that does not read would keep everything in memory
                        watchers.collect()
            self.store = store
            for watchers in self._concerned(before, store):
                watchers.since = before.revision if watchers.since is None else watchers.since
                watchers.news.set()
        if self.member.state.leader_id is not None:
            self._leaderless_since = None
        elif self._leaderless_since is None:
            self._leaderless_since = self.live.cluster.schedule.now_us
            self.live.loop.call_later(1, self._look_again)
        if self.live.lost or self.has_lost_leader:
            for watchers in self._streams:
                watchers.news.set()

    def _look_again(self) -> None:
        """Look once a second while there is no leader: a member that is cut off does not change any more."""
        if self._leaderless_since is not None and self._streams:
            self._look(self.live.world)
            self.live.loop.call_later(1, self._look_again)

    def _concerned(self, before: Store, store: Store) -> "set[Watchers]":
        if before.revision < store.base_revision:  # a snapshot without some of the changes
            return self._streams
        revisions = range(before.revision + 1, store.revision + 1)
        keys = {event.kv.key for revision in revisions for event in store.events(revision)}
        ranges = ((one, w.begin, w.end) for one in self._streams for w in one.stream.watchers)
        return {one for one, begin, end in ranges for key in keys if begin <= key and (end is None or key < end)}

    @property
    def has_lost_leader(self) -> bool:
        """Whether the member has had no leader for so long that clients who require one are told."""
        schedule, since = self.live.cluster.schedule, self._leaderless_since
        return since is not None and schedule.now_us - since > ELECTIONS * schedule.timing.election_timeout_us[1]


class Watchers:
    """The watchers of one stream at one member."""

    def __init__(self, service: Watch, requires_leader: bool) -> None:
        self.service = service
        self.requires_leader = requires_leader
        self.news = asyncio.Event()
        self.stream = WatchStream()
        self.since: int | None = None  # the revision before the first change that the client must still be told
        self.told: list[WatchResponse] = []
        self._failure: EtcdError | None = None

    async def listen(self, requests: Any) -> None:
        """Handle the client's requests until it closes its half of the stream. The watchers stay."""
        try:
            async for message in requests:
                self._do(message)
        except EtcdError as error:  # the client sent an invalid message
            self._failure = error
            self.news.set()

    def _do(self, message: Any) -> None:
        self.collect()
        store = self.service.store
        match message.WhichOneof("request_union"):
            case "create_request":
                self.stream, created = create(self.stream, store, wire.to_value(message.create_request))
                self.stream, told = poll(self.stream, store)  # it may begin in the past
                self.told += (created, *told)
            case "cancel_request":
                self.stream, canceled = cancel(self.stream, store, message.cancel_request.watch_id)
                self.told += canceled
            case "progress_request":
                self.told.append(progress(store))
        self.news.set()

    def collect(self) -> None:
        """Add the changes that concern the watchers to what the client is told next."""
        store = self.service.store
        self.stream, told = poll(skip(self.stream, store.revision if self.since is None else self.since), store)
        self.since = None
        self.told += told

    async def next(self) -> list[WatchResponse]:
        """Wait for the next responses. Raise an `EtcdError` for a missing leader, a bad message or a failed disk."""
        while True:
            self.service.member.refuse_if_lost()
            if self.requires_leader and self.service.has_lost_leader:
                raise NO_LEADER
            if self.since is not None:
                self.collect()
            if self.told:
                told, self.told = self.told, []
                return told
            if self._failure is not None:
                raise self._failure
            self.news.clear()
            try:
                async with asyncio.timeout(PROGRESS_SECONDS):  # `wait_for` can miss that the client has gone
                    await self.news.wait()
            except TimeoutError:
                self.collect()
                self.told += notices(self.stream, self.service.store)
