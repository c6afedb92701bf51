"""Watches over HTTP: one event per line, until the client disconnects or the watch times out."""

import asyncio
import contextlib
import json
import random
import time
from collections.abc import AsyncIterator
from math import inf

from aiohttp import web

from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Object, Watch
from raft_lab.kube.api.watch import WatchStart, bookmark, error_event, events
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.responses import WatchResponse
from raft_lab.tools.serve.kubernetes_api import parsing
from raft_lab.tools.serve.kubernetes_api.formats import ResponseFormat
from raft_lab.tools.serve.kubernetes_api.storage import EtcdWatch, Storage

HEADERS = {"Content-Type": "application/json", "Cache-Control": "no-cache, private"}
TIMEOUT_SECONDS = (1800, 3600)  # for watches that name none; random, so that clients do not all reconnect at once
BOOKMARK_SECONDS = 60.0
SLACK_SECONDS = 1.0  # how long after its timeout a client that does not read is disconnected
LAST_BOOKMARK_SECONDS = 1.5  # how long before its timeout a watch sends its last bookmark
MAX_WAITING_RESPONSES = 10_000
"""A client that is more responses behind is disconnected. It can come back for what it missed."""
_NEVER = inf  # a time that the clock does not reach


def now_us() -> int:
    """Return the server's time in microseconds since 1970."""
    return time.time_ns() // 1000


async def stream(
    storage: Storage, http: web.Request, request: Watch, start: WatchStart, format: ResponseFormat
) -> web.StreamResponse:
    """Answer an HTTP request with the events of a watch, from its `start` on, in the client's format."""
    seconds = _duration_seconds(http)
    # Normally, `_changes` ends in time. The deadline interrupts a write to a client that does not read.
    deadline = asyncio.timeout(seconds + SLACK_SECONDS)
    queue = asyncio.Queue[WatchResponse](MAX_WAITING_RESPONSES)

    def enqueue(responses: tuple[WatchResponse, ...]) -> None:
        try:
            for response in responses:
                queue.put_nowait(response)
        except asyncio.QueueFull:  # the client is too far behind, so let its deadline pass now
            with contextlib.suppress(RuntimeError):  # the timeout has expired already
                deadline.reschedule(asyncio.get_running_loop().time())

    answer = web.StreamResponse(headers=HEADERS)
    watch = storage.watch(start.create, enqueue)
    try:
        async with deadline:
            await answer.prepare(http)
            async for changes in _changes(request, start, queue, watch, seconds):
                lines = [_line(format.event(change, now_us())) for change in changes]
                if lines:
                    await answer.write(b"".join(lines))
    except ConnectionError:  # the client has disconnected
        pass
    except TimeoutError:  # the client does not read
        if http.transport is not None:
            http.transport.abort()
    finally:
        watch.cancel()
    return answer


def _duration_seconds(http: web.Request) -> float:
    """Return how long a watch lasts: as long as the client asks, or a random time if it names none."""
    if requested := parsing.parse_int(http.query, "timeoutSeconds"):
        return requested
    return random.uniform(*TIMEOUT_SECONDS)  # noqa: S311


def _line(event: Object) -> bytes:
    return json.dumps(event, separators=(",", ":"), ensure_ascii=False).encode() + b"\n"


async def _changes(
    request: Watch, start: WatchStart, queue: asyncio.Queue[WatchResponse], watch: BaseWatch | EtcdWatch, seconds: float
) -> AsyncIterator[tuple[Object, ...]]:
    """Yield the events to send, and a bookmark whenever one is due, until the end or an error."""
    clock = asyncio.get_running_loop().time
    end = clock() + seconds
    last_bookmark_at = end - LAST_BOOKMARK_SECONDS

    def next_bookmark_at() -> float:
        return min(clock() + BOOKMARK_SECONDS, last_bookmark_at)

    bookmark_at = next_bookmark_at() if request.bookmarks else _NEVER
    revision = start.create.start_revision - 1  # the client knows everything up to this revision
    yield start.events
    while clock() < end:
        response = await _next_response(queue, until=min(end, bookmark_at))
        if response is not None:
            changes = _events_or_error(request, response)
            yield changes
            if any(change["type"] == "ERROR" for change in changes):
                return
            if response.events:
                revision = response.events[-1].kv.mod_revision
        if queue.empty():  # the client has missed nothing, even if the store has written other keys since
            revision = max(revision, watch.revision)
        if clock() >= bookmark_at:
            yield (bookmark(request, revision),)
            was_the_last = clock() >= last_bookmark_at
            bookmark_at = _NEVER if was_the_last else next_bookmark_at()


async def _next_response(queue: asyncio.Queue[WatchResponse], until: float) -> WatchResponse | None:
    """Return the store's next response, or None if none comes before the loop's clock shows `until`."""
    try:
        async with asyncio.timeout_at(until):
            return await queue.get()
    except TimeoutError:
        return None


def _events_or_error(request: Watch, response: WatchResponse) -> tuple[Object, ...]:
    try:
        return events(request, response)
    except ApiError as error:
        return (error_event(error),)
