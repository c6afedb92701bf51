"""etcd's service Watch: a stream contains any number of watchers, and reports what its member has applied.

A watcher stores only how far it has reported. When its client is ready for more, the stream collects the changes: it
reads them from the store, and queues responses. A client that reads slowly therefore receives later changes together.
"""

import asyncio
from collections.abc import AsyncIterator, Callable
from typing import Any

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import NO_LEADER, EtcdError
from raft_lab.kv.protocol.responses import WatchResponse
from raft_lab.kv.rebuilding import is_rebuilt
from raft_lab.kv.store.store import Store
from raft_lab.kv.store.watch_stream import WatchStream, cancel, create, notices, poll, progress, skip
from raft_lab.sim import World
from raft_lab.tools.serve.etcd_api.member import Member
from raft_lab.tools.serve.etcd_api.service import Service, requires_leader

PROGRESS_SECONDS = 600.0  # how often idle watchers receive a progress notification, if they asked for it
TIMEOUTS_WITHOUT_LEADER = 3  # a stream whose client requires a leader ends after this many election timeouts
CHECK_FOR_LEADER_SECONDS = 1


class WatchService(Service):
    """Reports changes of keys. A change wakes only the streams that it concerns.

    Attributes:
        store: the member's store as the streams know it.
    """

    name = "Watch"

    def __init__(self, member: Member) -> None:
        super().__init__(member)
        self.store = member.store
        self._streams: set[ClientStream] = set()
        self._leaderless_since_us: int | None = None
        self._stop_observing: Callable[[], None] = lambda: None

    async def Watch(self, requests: Any, context: Any) -> AsyncIterator[Any]:  # noqa: N802 - its name in the protocol
        """Serve one stream of watchers."""
        if not self._streams:  # without streams, the service does not observe the cluster
            self.store = self.member.store
            self._leaderless_since_us = None
            self._stop_observing = self.live.follow(self._observe)
        stream = ClientStream(self, requires_leader(context))
        self._streams.add(stream)
        listening = asyncio.ensure_future(stream.listen(requests))
        try:
            while True:
                for response in await stream.next_responses():
                    yield response
        finally:
            listening.cancel()
            self._streams.remove(stream)
            if not self._streams:
                self._stop_observing()

    def _observe(self, _: World) -> None:
        """Tell the streams what is new at the member."""
        if self.member.store is not self.store and is_rebuilt(self.member.state):
            self._move_to(self.member.store)
        self._track_time_without_leader()
        if self.live.lost or self.has_lost_leader:  # streams may have to end with an error
            for stream in self._streams:
                stream.wake()

    def _track_time_without_leader(self) -> None:
        if self.member.state.leader_id is not None:
            self._leaderless_since_us = None
        elif self._leaderless_since_us is None:
            self._leaderless_since_us = self.live.cluster.schedule.now_us
            self.live.loop.call_later(CHECK_FOR_LEADER_SECONDS, self._check_for_leader)

    def _move_to(self, new: Store) -> None:
        """Switch to a newer version of the store, and wake the streams whose keys have changed."""
        old = self.store
        if new.compacted != old.compacted:
            for stream in self._streams:
                stream.collect_before_compaction()
        self.store = new
        for stream in self._streams_concerned(old, new):
            stream.note_changes_after(old.revision)

    def _streams_concerned(self, old: Store, new: Store) -> "set[ClientStream]":
        if old.revision < new.base_revision:  # the new store no longer has all of the changes
            return self._streams
        changed_keys: set[bytes] = set()
        for revision in range(old.revision + 1, new.revision + 1):
            changed_keys.update(event.kv.key for event in new.events(revision))
        return {stream for stream in self._streams if stream.watches_any(changed_keys)}

    def _check_for_leader(self) -> None:
        """Keep checking while there is no leader. A member that is cut off does not change, so nothing else would."""
        if self._leaderless_since_us is not None and self._streams:
            self._observe(self.live.world)
            self.live.loop.call_later(CHECK_FOR_LEADER_SECONDS, self._check_for_leader)

    @property
    def has_lost_leader(self) -> bool:
        """Whether the member has had no leader for so long that streams which require one must end."""
        if self._leaderless_since_us is None:
            return False
        schedule = self.live.cluster.schedule
        _, longest_timeout_us = schedule.timing.election_timeout_us
        return schedule.now_us - self._leaderless_since_us > TIMEOUTS_WITHOUT_LEADER * longest_timeout_us


class ClientStream:
    """One client's stream at one member: its watchers, and the responses that wait to be sent."""

    def __init__(self, service: WatchService, requires_leader: bool) -> None:
        self._service = service
        self._requires_leader = requires_leader
        self._state = WatchStream()
        self._unsent: list[WatchResponse] = []
        self._changes_after: int | None = None  # the revision before the first uncollected change, if any
        self._failure: EtcdError | None = None
        self._has_news = asyncio.Event()

    # --- What the service calls ---

    def watches_any(self, keys: set[bytes]) -> bool:
        """Return whether one of these keys is in the range of a watcher."""
        for watcher in self._state.watchers:
            for key in keys:
                if watcher.begin <= key and (watcher.end is None or key < watcher.end):
                    return True
        return False

    def note_changes_after(self, revision: int) -> None:
        """Record that changes after this revision concern the stream."""
        if self._changes_after is None:
            self._changes_after = revision
        self.wake()

    def collect_before_compaction(self) -> None:
        """Collect changes while the store still has them.

        If responses are still waiting to be sent, do nothing: a client that never reads would fill the memory.
        """
        if not self._unsent:
            self._collect_changes()

    def wake(self) -> None:
        """Let `next_responses` check again whether there is something to report."""
        self._has_news.set()

    # --- Requests ---

    async def listen(self, requests: Any) -> None:
        """Handle the client's requests until it closes its half of the stream. The watchers stay after that."""
        try:
            async for message in requests:
                self._handle(message)
        except EtcdError as error:  # the client sent an invalid message
            self._failure = error
            self.wake()

    def _handle(self, message: Any) -> None:
        self._collect_changes()  # changes come before the answer to a later request
        store = self._service.store
        match message.WhichOneof("request_union"):
            case "create_request":
                self._state, created = create(self._state, store, wire.to_value(message.create_request))
                self._state, past_changes = poll(self._state, store)  # a watcher may begin at an old revision
                self._unsent += (created, *past_changes)
            case "cancel_request":
                self._state, canceled = cancel(self._state, store, message.cancel_request.watch_id)
                self._unsent += canceled
            case "progress_request":
                self._unsent += progress(self._state, store)
        self.wake()

    # --- Responses ---

    async def next_responses(self) -> list[WatchResponse]:
        """Wait for the next responses.

        Raises:
            EtcdError: the disk has failed, the client requires a leader and there is none, or it sent a bad message.
        """
        while True:
            self._service.member.refuse_if_disk_failed()
            if self._requires_leader and self._service.has_lost_leader:
                raise NO_LEADER
            if self._changes_after is not None:
                self._collect_changes()
            if self._unsent:
                responses = self._unsent
                self._unsent = []
                return responses
            if self._failure is not None:
                raise self._failure
            await self._wait_for_news()

    async def _wait_for_news(self) -> None:
        """Wait until something happens. If nothing does for a long time, queue progress notifications."""
        self._has_news.clear()
        try:
            async with asyncio.timeout(PROGRESS_SECONDS):  # `wait_for` can miss that the client has gone
                await self._has_news.wait()
        except TimeoutError:
            self._collect_changes()
            self._unsent += notices(self._state, self._service.store)

    def _collect_changes(self) -> None:
        """Queue responses for the changes that concern the watchers. Skip the revisions before the first one."""
        store = self._service.store
        # If the service has noted no changes, none of the revisions so far concerns the stream.
        skip_up_to = store.revision if self._changes_after is None else self._changes_after
        skipped = skip(self._state, skip_up_to)
        self._state, responses = poll(skipped, store)
        self._changes_after = None
        self._unsent += responses
