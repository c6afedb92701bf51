"""Write to a process and read from it, without ever waiting longer than we want to.

A program may stop reading or writing at any moment. Most systems can wait for a pipe with a timeout. Windows cannot, so
threads do the waiting there, which is slower.
"""

import contextlib
import os
import select
import sys
import threading
import time
from abc import ABC, abstractmethod
from queue import Empty, SimpleQueue
from typing import IO

_CHUNK_BYTES = 2**16  # how much is read at once


class Pipes(ABC):
    """The stdin and stdout of a process.

    Attributes:
        unread: what the process has written, but `read_line` has not yet returned.
    """

    def __init__(self, stdin: IO[bytes], stdout: IO[bytes]) -> None:
        self.unread = bytearray()
        self._stdin = stdin
        self._stdout = stdout

    def read_line(self, max_bytes: int, deadline_s: float) -> bytes:
        """Return the next line. It lacks its newline if it is cut off after `max_bytes`, or if the output has ended.

        Raises:
            TimeoutError: `time.monotonic` has reached the deadline, and the line is not complete.
        """
        length = self.unread.find(b"\n") + 1
        while not length and len(self.unread) < max_bytes:
            chunk = self._read_chunk(deadline_s)
            if not chunk:
                break
            searched = len(self.unread)
            self.unread += chunk
            length = self.unread.find(b"\n", searched) + 1
        line = bytes(self.unread[: min(length or max_bytes, max_bytes)])
        del self.unread[: len(line)]
        return line

    @abstractmethod
    def write(self, data: bytes) -> None:
        """Send data without waiting. If the process has ended, nothing happens; reading its output will show that."""

    @abstractmethod
    def close_stdin(self) -> None:
        """Tell the process that no more lines will come."""

    @abstractmethod
    def close(self) -> None:
        """Close both pipes, after the process has ended."""

    @abstractmethod
    def _read_chunk(self, deadline_s: float) -> bytes:
        """Return some output, or none if it has ended. Raise a `TimeoutError` if none comes before the deadline."""


def pipes_of(stdin: IO[bytes], stdout: IO[bytes]) -> Pipes:
    """Return the quickest kind of pipes that this system has."""
    if sys.platform != "win32" and hasattr(select, "poll"):
        return _PolledPipes(stdin, stdout)
    return _PipesWithThreads(stdin, stdout)


if sys.platform != "win32":

    class _PolledPipes(Pipes):
        """Pipes for which the system waits."""

        def __init__(self, stdin: IO[bytes], stdout: IO[bytes]) -> None:
            super().__init__(stdin, stdout)
            os.set_blocking(stdin.fileno(), False)
            self._unwritten = b""  # what did not fit into the pipe
            self._for_output = select.poll()
            self._for_output.register(stdout, select.POLLIN)
            self._for_either = select.poll()  # for output, or for room in stdin
            self._for_either.register(stdout, select.POLLIN)
            self._for_either.register(stdin, select.POLLOUT)

        def write(self, data: bytes) -> None:
            self._unwritten += data
            self._write_what_fits()

        def _write_what_fits(self) -> None:
            try:
                count = os.write(self._stdin.fileno(), self._unwritten)
            except BlockingIOError:
                count = 0
            except OSError:  # the process has ended
                count = len(self._unwritten)
            self._unwritten = self._unwritten[count:]

        def close_stdin(self) -> None:
            self._unwritten = b""
            self._stdin.close()

        def close(self) -> None:
            self.close_stdin()
            self._stdout.close()

        def _read_chunk(self, deadline_s: float) -> bytes:
            while True:
                waiting = self._for_either if self._unwritten else self._for_output
                ready = dict(waiting.poll(_seconds_until(deadline_s) * 1000))
                if not ready:
                    raise TimeoutError
                if self._stdout.fileno() in ready:
                    return os.read(self._stdout.fileno(), _CHUNK_BYTES)
                self._write_what_fits()


class _PipesWithThreads(Pipes):
    """Pipes with one thread that writes, and one that reads. Each closes its pipe when it ends."""

    def __init__(self, stdin: IO[bytes], stdout: IO[bytes]) -> None:
        super().__init__(stdin, stdout)
        self._to_write: SimpleQueue[bytes | None] = SimpleQueue()  # None ends the thread
        self._wishes: SimpleQueue[bool] = SimpleQueue()  # True asks for one chunk, and False ends the thread
        self._chunks: SimpleQueue[bytes] = SimpleQueue()
        threading.Thread(target=self._keep_writing, daemon=True).start()
        threading.Thread(target=self._keep_reading, daemon=True).start()

    def write(self, data: bytes) -> None:
        self._to_write.put(data)

    def close_stdin(self) -> None:
        self._to_write.put(None)

    def close(self) -> None:
        self.close_stdin()
        self._wishes.put(False)

    def _read_chunk(self, deadline_s: float) -> bytes:
        self._wishes.put(True)
        try:
            return self._chunks.get(timeout=_seconds_until(deadline_s))
        except Empty:
            raise TimeoutError from None

    def _keep_writing(self) -> None:
        with contextlib.suppress(OSError), self._stdin:
            while (data := self._to_write.get()) is not None:
                self._stdin.write(data)
                self._stdin.flush()

    def _keep_reading(self) -> None:
        with contextlib.suppress(OSError), self._stdout:
            while self._wishes.get():
                self._chunks.put(os.read(self._stdout.fileno(), _CHUNK_BYTES))


def _seconds_until(deadline_s: float) -> float:
    return max(0.0, deadline_s - time.monotonic())
