"""Conditions of transactions, written like Python comparisons: `value("x") == "1"`, `version("x") == 0`."""

from dataclasses import dataclass
from typing import Any

from raft_lab.guard.numpy_values import without_numpy
from raft_lab.kv.protocol.keys import as_bytes, prefix_end
from raft_lab.kv.protocol.requests import Compare, CompareResult, CompareTarget


@dataclass(frozen=True, slots=True, eq=False)
class Field:
    """A property of a key. Comparing it creates a condition for a transaction.

    Attributes:
        target: which property it is.
        key: the key.
        prefix: whether the condition must hold for all keys that begin with `key`.
    """

    target: CompareTarget
    key: str | bytes
    prefix: bool

    def __eq__(self, other: Any) -> Compare:  # type: ignore[override]
        return self._condition(CompareResult.EQUAL, other)

    def __ne__(self, other: Any) -> Compare:  # type: ignore[override]
        return self._condition(CompareResult.NOT_EQUAL, other)

    def __gt__(self, other: Any) -> Compare:
        return self._condition(CompareResult.GREATER, other)

    def __lt__(self, other: Any) -> Compare:
        return self._condition(CompareResult.LESS, other)

    # etcd has neither >= nor <=. For whole numbers, > and < with the neighboring number mean the same.

    def __ge__(self, other: Any) -> Compare:
        self._check_neighbor_exists(">=", other)
        return self._condition(CompareResult.GREATER, other - 1)

    def __le__(self, other: Any) -> Compare:
        self._check_neighbor_exists("<=", other)
        return self._condition(CompareResult.LESS, other + 1)

    def __bool__(self) -> bool:
        raise TypeError('compare it with something: value("x") == "1"')

    __hash__ = None  # type: ignore[assignment]

    def _condition(self, relation: CompareResult, other: Any) -> Compare:
        other = without_numpy(other)
        self._check_type(other)
        range_end = prefix_end(self.key) if self.prefix else b""
        return Compare(as_bytes(self.key), self.target, relation, other, range_end)

    def _check_type(self, other: Any) -> None:
        if self.target is CompareTarget.VALUE:
            if not isinstance(other, str | bytes):
                raise TypeError(f"a value is compared with text or bytes, not {other!r}")
        elif type(without_numpy(other)) is not int:
            raise TypeError(f"a {self.target.name.lower()} is compared with a whole number, not {other!r}")

    def _check_neighbor_exists(self, sign: str, other: Any) -> None:
        if self.target is CompareTarget.VALUE:
            raise TypeError(f"etcd compares values with ==, !=, < and >, but not with {sign}")
        self._check_type(other)


def value(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the value of a key, for a condition of `KV.txn`. Compare it with text, using ==, !=, < or >.

    If the key does not exist, every comparison with its value is false, even `!=`.

    Args:
        key: the key.
        prefix: the condition must hold for all keys that begin with `key`.

    Example:
        >>> from raft_lab.kv import value
        >>> print(value("color") == "blue")
        value(color) = blue
    """
    return Field(CompareTarget.VALUE, key, prefix)


def version(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to how often a key was written since it was created, for a condition of `KV.txn`.

    The version is 0 if the key does not exist.

    Args:
        key: the key.
        prefix: the condition must hold for all keys that begin with `key`.

    Example:
        >>> from raft_lab.kv import version
        >>> print(version("color") > 0)  # the key exists
        version(color) > 0
    """
    return Field(CompareTarget.VERSION, key, prefix)


def create_revision(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the revision that created a key, for a condition of `KV.txn`. It is 0 if the key does not exist.

    Args:
        key: the key.
        prefix: the condition must hold for all keys that begin with `key`.

    Example:
        >>> from raft_lab.kv import create_revision
        >>> print(create_revision("leader") == 0)  # the key does not exist
        create(leader) = 0
    """
    return Field(CompareTarget.CREATE, key, prefix)


def mod_revision(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the revision that last wrote a key, for a condition of `KV.txn`. It is 0 if the key does not exist.

    Args:
        key: the key.
        prefix: the condition must hold for all keys that begin with `key`.

    Example:
        >>> from raft_lab.kv import mod_revision
        >>> print(mod_revision("color") == 7)  # the key was last written at revision 7
        mod(color) = 7
    """
    return Field(CompareTarget.MOD, key, prefix)


def lease(key: str | bytes, *, prefix: bool = False) -> Field:
    """Refer to the id of the lease to which a key is attached, for a condition of `KV.txn`. It is 0 if there is none.

    Args:
        key: the key.
        prefix: the condition must hold for all keys that begin with `key`.

    Example:
        >>> from raft_lab.kv import lease
        >>> print(lease("leader") != 0)  # the key has a lease
        lease(leader) != 0
    """
    return Field(CompareTarget.LEASE, key, prefix)
