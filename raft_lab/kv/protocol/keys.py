"""Keys, and ranges of keys. etcd describes a range by its first key and a `range_end`, which is not included."""

import shlex

FROM_KEY = b"\0"
"""As a `range_end`, this means that the range has no end."""

FIRST_KEY = b"\0"
"""The lowest key. The empty key is not allowed."""


def as_bytes(text: bytes | str) -> bytes:
    """Return a key or a value as bytes. Text is encoded as UTF-8."""
    if isinstance(text, str):
        return text.encode()
    if isinstance(text, bytes):
        return text
    advice = f". Write str({text!r})" if isinstance(text, int | float) else ""
    raise TypeError(f"keys and values are bytes or text, not {text!r}{advice}")


def shown(text: bytes) -> str:
    """Return a key or a value as you would type it in a shell."""
    return shlex.quote(text.decode(errors="backslashreplace"))


def prefix_end(prefix: bytes | str) -> bytes:
    """Return the `range_end` of the range of all keys that begin with `prefix`: for "ab", that is "ac"."""
    stem = as_bytes(prefix).rstrip(b"\xff")  # these bytes cannot be increased
    if not stem:
        return FROM_KEY
    return stem[:-1] + bytes([stem[-1] + 1])


def range_of(key: bytes | str, end: bytes | str, prefix: bool, from_key: bool) -> tuple[bytes, bytes]:
    """Return the first key and the `range_end` for a client's options. With an empty prefix, the range has all keys."""
    if prefix:
        return as_bytes(key) or FIRST_KEY, prefix_end(key)
    if from_key:
        return as_bytes(key) or FIRST_KEY, FROM_KEY
    return as_bytes(key), as_bytes(end)


def span(key: bytes, range_end: bytes) -> tuple[bytes, bytes | None]:
    """Return the first key of a range, and the first key after it. The latter is None if the range has no end."""
    if not range_end:  # only `key` itself
        return key, key + b"\0"
    if range_end == FROM_KEY:
        return key, None
    return key, range_end
