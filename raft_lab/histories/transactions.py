"""Names for the pieces of a transaction.

An `Operation` contains plain tuples, because users write them by hand and files store them. Code that looks inside a
transaction first turns these tuples into the named ones of this module.
"""

from typing import Any, NamedTuple

from raft_lab.histories.texts import value_text

ETCD_TXN = "txn (etcd)"
"""The kind of all operations on etcd's store. Those of a plain key-value store have the kind "txn"."""

Comparison = tuple[Any, str, Any]
"""A key, a relation and a value, such as `("x", "=", 1)`."""

Part = tuple[Any, ...]
"""One request within a transaction: its kind, and then its arguments, such as `("put", "x", 2)`."""


class Txn(NamedTuple):
    """The argument of a transaction.

    Attributes:
        compare: the comparisons that decide which branch is executed.
        then: the parts that are executed if all comparisons hold.
        otherwise: the parts that are executed if one of them does not hold.
    """

    compare: tuple[Comparison, ...]
    then: tuple[Part, ...]
    otherwise: tuple[Part, ...]

    @classmethod
    def of(cls, argument: Any) -> "Txn":
        """Return the transaction that is the argument of an operation."""
        compare, then, otherwise = argument
        return cls(compare, then, otherwise)

    @property
    def parts(self) -> tuple[Part, ...]:
        """The parts of both branches."""
        return (*self.then, *self.otherwise)

    def branch(self, holds: bool) -> tuple[Part, ...]:
        """Return the parts that are executed, given whether all comparisons hold."""
        return self.then if holds else self.otherwise

    def text(self, quotes: bool) -> str:
        """Return the transaction in a readable form: `txn [if x = 1: put x 2 else get x]`."""
        text = _branch_text(self.then, quotes)
        if self.compare:
            condition = " and ".join(_comparison_text(comparison, quotes) for comparison in self.compare)
            text = f"if {condition}: {text}"
        if self.otherwise:
            text = f"{text} else {_branch_text(self.otherwise, quotes)}"
        return f"txn [{text}]"


class EtcdResult(NamedTuple):
    """The result of a transaction on etcd's store.

    Attributes:
        revision: the store's revision after the transaction.
        holds: whether all comparisons held.
        replies: the reply to each part that was executed.
    """

    revision: int
    holds: bool
    replies: tuple[Any, ...]


def kind_of_part(part: Part) -> Any:
    """Return the kind of a part, such as "get" or "put"."""
    return part[0]


def key_of_part(part: Part) -> Any:
    """Return the key that a part reads or writes."""
    return part[1]


def _comparison_text(comparison: Comparison, quotes: bool) -> str:
    key, relation, value = comparison
    return f"{value_text(key, quotes)} {relation} {value_text(value, quotes)}"


def _branch_text(parts: tuple[Part, ...], quotes: bool) -> str:
    texts = []
    for kind, *arguments in parts:
        words = [value_text(argument, quotes) for argument in arguments if argument is not None]
        texts.append(" ".join([kind, *words]))
    return ", ".join(texts)
