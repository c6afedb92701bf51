"""Conditions of transactions, written like Python comparisons: `value("x") == "1"`, `version("x") == 0`."""

from dataclasses import dataclass
from functools import partialmethod
from typing import Any

from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget, as_bytes, prefix_end
from raft_lab.raft.guard.numpy_values import without_numpy


@dataclass(frozen=True, slots=True, eq=False)
class Field:
    """A property of a key, or of all keys with a prefix. Comparing it creates a `Compare` for a transaction."""

    target: CompareTarget
    key: str | bytes
    prefix: bool

    def _compare(self, result: CompareResult, other: Any) -> Compare:
        is_value, other = self.target is CompareTarget.VALUE, without_numpy(other)
        if not (isinstance(other, str | bytes) if is_value else type(other) is int):
            wanted = "text or bytes" if is_value else "a whole number"
            raise TypeError(f"a {self.target.name.lower()} is compared with {wanted}, not {other!r}")
        return Compare(as_bytes(self.key), self.target, result, other, prefix_end(self.key) if self.prefix else b"")

    __eq__ = partialmethod(_compare, CompareResult.EQUAL)
    __ne__ = partialmethod(_compare, CompareResult.NOT_EQUAL)
    __gt__ = partialmethod(_compare, CompareResult.GREATER)
    __lt__ = partialmethod(_compare, CompareResult.LESS)
    __hash__ = None  # type: ignore[assignment]

    def __ge__(self, other: Any) -> Compare:
        self._refuse_unless_whole(">=", other)
        return self._compare(CompareResult.GREATER, other - 1)

    def __le__(self, other: Any) -> Compare:
        self._refuse_unless_whole("<=", other)
        return self._compare(CompareResult.LESS, other + 1)

    def _refuse_unless_whole(self, sign: str, other: Any) -> None:
        """Check that `>=` or `<=`, which etcd lacks, can be written with `>` or `<` and the neighboring number."""
        if self.target is CompareTarget.VALUE:
            raise TypeError(f"etcd compares values with ==, !=, < and >, but not with {sign}")
        if type(without_numpy(other)) is not int:
            raise TypeError(f"a {self.target.name.lower()} is compared with a whole number, not {other!r}")

    def __bool__(self) -> bool:
        raise TypeError('compare it with something: value("x") == "1"')


def value(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the value of a key. If the key does not exist, every comparison with it is false, even `!=`."""
    return Field(CompareTarget.VALUE, key, prefix)


def version(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the number of times a key was written since it was created; 0 if it does not exist."""
    return Field(CompareTarget.VERSION, key, prefix)


def create_revision(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the revision that created a key; 0 if it does not exist."""
    return Field(CompareTarget.CREATE, key, prefix)


def mod_revision(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the revision that last wrote a key; 0 if it does not exist."""
    return Field(CompareTarget.MOD, key, prefix)


def lease(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the lease to which a key is attached; 0 if there is none."""
    return Field(CompareTarget.LEASE, key, prefix)
