"""A thread that runs an asyncio loop."""

import asyncio
import threading
from collections.abc import Coroutine
from concurrent.futures import ThreadPoolExecutor
from typing import Any


class LoopThread(threading.Thread):
    """A thread that runs an asyncio loop until it is stopped."""

    def __init__(self, name: str) -> None:
        super().__init__(name=name, daemon=True)
        self._runner = asyncio.Runner(loop_factory=asyncio.new_event_loop)
        # On Windows, a loop that is created on the main thread takes over Ctrl-C.
        with ThreadPoolExecutor(1) as another_thread:
            self.loop = another_thread.submit(self._runner.get_loop).result()

    def stop(self) -> None:
        """Stop the loop, and wait until the thread has ended."""
        self.loop.call_soon_threadsafe(self.loop.stop)
        self.join()

    def call[T](self, coroutine: Coroutine[Any, Any, T]) -> T:
        """Run a coroutine in the loop from another thread, and return its result."""
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result()

    def run(self) -> None:
        asyncio.set_event_loop(self.loop)
        self.loop.set_exception_handler(_report_unless_spurious)
        with self._runner:  # at the end, this cancels the remaining tasks
            self.loop.run_forever()


def _report_unless_spurious(loop: asyncio.AbstractEventLoop, context: dict[str, Any]) -> None:
    """Ignore `BlockingIOError`: gRPC wakes all its loops through one socket, and only the first finds data there."""
    if not isinstance(context.get("exception"), BlockingIOError):
        loop.default_exception_handler(context)
