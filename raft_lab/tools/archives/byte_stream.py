"""Read bytes once from beginning to end, with a look ahead. Files, pipes and unpacked data all become such streams."""

from collections.abc import Iterator
from typing import IO

from raft_lab.tools.archives.obstacles import CutShort, Obstacle, obstacle_for

CHUNK_BYTES = 2**18


class ByteStream:
    """Bytes that arrive in chunks.

    If the chunks end with an `Obstacle`, you first get all bytes before it. After that, every attempt to read raises
    it. So when an archive is cut short, both the reader of its last file and the reader of the archive learn about it.
    """

    def __init__(self, chunks: Iterator[bytes]) -> None:
        self._chunks = chunks
        self._ahead = bytearray()
        self._position = 0
        self._obstacle: Obstacle | None = None

    def peek(self, size: int) -> bytes:
        """Return the next bytes without consuming them. There are fewer than `size` only at the end."""
        try:
            while len(self._ahead) < size and (chunk := next(self._chunks, None)) is not None:
                self._ahead += chunk
        except Obstacle as obstacle:
            self._obstacle = obstacle
        if self._obstacle and not self._ahead:
            raise self._obstacle
        return bytes(self._ahead[:size])

    def read(self, size: int) -> bytes:
        """Return the next bytes. There are fewer than `size` only at the end."""
        data = self.peek(size)
        del self._ahead[: len(data)]
        self._position += len(data)
        return data

    def put_back(self, data: bytes) -> None:
        """Undo the reading of these bytes."""
        self._ahead[:0] = data
        self._position -= len(data)

    def tell(self) -> int:
        """Return how many bytes have been read."""
        return self._position

    def rest(self) -> Iterator[bytes]:
        """Yield all remaining bytes."""
        while chunk := self.read(CHUNK_BYTES):
            yield chunk

    def up_to(self, position: int) -> Iterator[bytes]:
        """Yield the bytes before a position. Raise `CutShort` if the stream ends earlier."""
        while self._position < position:
            chunk = self.read(min(CHUNK_BYTES, position - self._position))
            if not chunk:
                raise CutShort
            yield chunk

    def skip_padding(self) -> int:
        """Skip NUL bytes, and return how many there were."""
        begin = self._position
        while self.peek(1) == b"\0":
            chunk = self.read(CHUNK_BYTES)
            if chunk != bytes(len(chunk)):  # comparing is much quicker than stripping
                self.put_back(chunk.lstrip(b"\0"))
        return self._position - begin


def chunks_of(file: IO[bytes]) -> Iterator[bytes]:
    """Yield the content of an open file."""
    try:
        while chunk := file.read(CHUNK_BYTES):
            yield chunk
    except OSError as error:
        raise obstacle_for(error) from None
