"""The storage of the API server: a simulated cluster (`Live`), or a real etcd. Both run programs and watches."""

import asyncio
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.kv.client import KV
from raft_lab.kv.clients.process import Program
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.connection import ClusterConnection
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.protocol.responses import WatchResponse
from raft_lab.tools.serve.event_loop import LoopThread
from raft_lab.tools.serve.live import Live, Tell


class EtcdStorage(LoopThread):
    """A real etcd, used like a `Live`. Its client blocks, so every call runs in a thread of a pool."""

    def __init__(self, kv: KV) -> None:
        super().__init__("raft-lab-serve")
        self.kv = kv
        self.pool = ThreadPoolExecutor(32, "raft-lab-kv")
        self.start()

    def close(self) -> None:
        """Wait for running calls, then stop the loop."""
        self.pool.shutdown(cancel_futures=True)
        self.stop()

    async def ask(self, program: Program, *, client: str = "") -> Any:
        """Run a program, and return its result. Only a `Live` records the `client`'s name."""
        return await self.loop.run_in_executor(self.pool, self.kv.run, program)

    def watch(self, request: WatchCreate, on_responses: Tell) -> "EtcdWatch":
        """Start a watch. `on_responses` is called in the loop with new responses."""
        return EtcdWatch(self, request, on_responses)


class EtcdWatch:
    """A watch of a real etcd. The client reports changes in threads of its own, and the loop forwards them."""

    def __init__(self, storage: EtcdStorage, request: WatchCreate, on_responses: Tell) -> None:
        self.revision = 0  # the watch has reported every change up to this revision
        connection = storage.kv.connection
        options = {} if isinstance(connection, ClusterConnection) else {"needs_leader": True}  # as the real API server
        self._starting = storage.pool.submit(connection.watch, request, None, **options)  # at any member
        self._task = storage.loop.create_task(self._forward(storage, on_responses))

    async def _forward(self, storage: EtcdStorage, on_responses: Tell) -> None:
        try:
            watch = await asyncio.wrap_future(self._starting)
        except RaftLabError as error:  # report that the watch could not start, so that the client asks again
            on_responses((WatchResponse(canceled=True, cancel_reason=str(error)),))
            return
        has_news = asyncio.Event()
        stop_following = storage.kv.connection.follow(watch, lambda: storage.loop.call_soon_threadsafe(has_news.set))
        try:
            while True:
                has_news.clear()
                revision = watch.revision  # read it first: responses that arrive from now on are newer
                responses = tuple(watch.responses)
                del watch.responses[: len(responses)]
                if responses:
                    on_responses(responses)
                self.revision = revision
                await has_news.wait()
        finally:
            stop_following()

    def cancel(self) -> None:
        """End the watch. It may be called more than once."""
        self._task.cancel()
        self._starting.add_done_callback(_cancel_if_started)


def _cancel_if_started(starting: Future[BaseWatch]) -> None:
    if not starting.cancelled() and starting.exception() is None:
        starting.result().cancel()


Storage = Live | EtcdStorage
