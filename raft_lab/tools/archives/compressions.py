"""Decompress gzip, bzip2 and xz.

The file classes of `bz2` and `lzma` silently stop at data that they do not understand. None of the three tells data
that has changed from data that was appended. So this module uses the decompressors behind them.
"""

import zlib
from collections.abc import Callable, Iterator
from typing import Any

from raft_lab.base.file_kinds import BZIP2, GZIP, XZ, packing_of
from raft_lab.tools.archives.byte_stream import CHUNK_BYTES, ByteStream
from raft_lab.tools.archives.obstacles import Corrupt, CutShort, Obstacle, TrailingData

_MIB = 2**20
_INPUT_BYTES = 2**14  # at a time
_MAX_MARK_BYTES = 10
_SIZE_FIELD_BYTES = 4
_WITH_GZIP_HEADER = 16 + zlib.MAX_WBITS
_MAX_MEMORY_FOR_XZ_BYTES = 256 * _MIB  # xz -9 needs 65 MiB
_OVER_THE_MEMORY_LIMIT = "Memory usage limit"  # lzma has one class for all its errors, so only the words tell


def _for_gzip() -> Any:
    return zlib.decompressobj(_WITH_GZIP_HEADER)


def _for_bzip2() -> Any:
    import bz2  # a Python that was compiled without its library must still read other files

    return bz2.BZ2Decompressor()


def _for_xz() -> Any:
    import lzma  # this one may be missing, too

    return lzma.LZMADecompressor(memlimit=_MAX_MEMORY_FOR_XZ_BYTES)


DECOMPRESSORS: dict[str, Callable[[], Any]] = {GZIP: _for_gzip, BZIP2: _for_bzip2, XZ: _for_xz}


def decompressed(stream: ByteStream) -> Iterator[bytes]:
    """Yield the content of a compressed file, or of several that were joined.

    Raises:
        Obstacle: the data is cut short or corrupt, needs too much memory, or something else follows it.
    """
    while beginning := stream.peek(_MAX_MARK_BYTES):
        packing = packing_of(beginning)
        if packing not in DECOMPRESSORS:
            raise TrailingData
        try:
            decompressor = DECOMPRESSORS[packing]()
        except ImportError:
            raise Obstacle(f"it is {packing}, which this Python cannot unpack", "Unpack it first.") from None
        yield from one_compressed_part(stream, decompressor)
        stream.skip_padding()


def one_compressed_part(stream: ByteStream, decompressor: Any) -> Iterator[bytes]:
    """Yield the output of a decompressor, and leave the stream at the end of its input."""
    last_bytes = b""
    output_size = 0
    while not decompressor.eof:
        data = _next_input(stream, decompressor)
        last_bytes = (last_bytes + data)[-_SIZE_FIELD_BYTES:]
        try:
            output = decompressor.decompress(data, CHUNK_BYTES)
        except MemoryError:
            raise
        except Exception as error:  # each decompressor has its own kind
            if _OVER_THE_MEMORY_LIMIT in str(error):
                raise Obstacle("unpacking it needs too much memory", "Unpack it first.") from None
            raise Corrupt from error
        if not (data or output or decompressor.eof or stream.peek(1)):
            raise Corrupt() if _is_end_of_gzip(last_bytes, output_size) else CutShort()
        output_size += len(output)
        yield output
    stream.put_back(decompressor.unused_data)


def _is_end_of_gzip(last_bytes: bytes, output_size: int) -> bool:
    """Return whether the bytes are about the size of the output, which gzip writes last. Then nothing is missing.

    Damage can hide the end of the data from the decompressor, which then asks for more, as if the file were cut short.
    """
    stated_size = int.from_bytes(last_bytes, "little")
    return 0 < output_size / 2 < stated_size < output_size + _MIB


def _next_input(stream: ByteStream, decompressor: Any) -> bytes:
    """Return the bytes to decompress next. zlib hands back the input that it has not used, and the others keep it."""
    if hasattr(decompressor, "needs_input"):
        return stream.read(_INPUT_BYTES) if decompressor.needs_input else b""
    unused: bytes = decompressor.unconsumed_tail
    return unused or stream.read(_INPUT_BYTES)
