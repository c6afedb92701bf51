"""Put values into a few words, and divide a server's fields into parts. This runs none of the student's code."""

import functools
import re
from collections import OrderedDict, deque
from collections.abc import Callable, Iterator, Sequence
from enum import Enum
from types import MemberDescriptorType
from typing import Any

from raft_lab.base.authorship import is_ours
from raft_lab.guard.reading import attribute_of, member_of
from raft_lab.raft.log import Command, Log, Snapshot
from raft_lab.raft.membership import Configuration
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate

MAX_CHARS = 60  # of a value
_MAX_TERMS = 8  # of a log
_MAX_PARTS = 40  # a larger dict counts as one field
_MAX_LENGTH = 10_000  # of a collection; a longer one would take too long to copy for each line
_MAX_DEPTH = 3
_LONG_NUMBER = 1_000_000  # from here on, digits are grouped
_NO_FIELDS = ("id", "peers", "host", "now", "machine", "own_fields")
ATOMS = frozenset({type(None), bool, int, float, str, bytes})
_COLLECTIONS = frozenset({list, tuple, set, frozenset, dict})
_PLAIN_MEMBERS = ("int", "member_descriptor", "wrapper_descriptor", "_tuplegetter")
_ROLES = (Follower, PreCandidate, Candidate, Leader)
_IN_A_ROLE = re.compile(r"^role\.(?:progress(\[\w+\])\.)?(\w+)")
_LAST_OF_LOG = re.compile(r"^log\.(last_index|last_term)$")


def cached_by_class[Result](function: Callable[[type], Result]) -> Callable[[type], Result]:
    """Remember what a function returns for the latest classes. A recording asks about the same few all the time."""
    return functools.lru_cache(maxsize=256)(function)


def shown(value: Any) -> str:
    """Return a value in a few words, or '' if it is too large, or if showing it might run the student's code."""
    is_huge = type(value) in (list, tuple, set, dict, str) and len(value) > _MAX_LENGTH
    text = "" if is_huge or callable(value) else _in_words(value)
    return text if len(text) <= MAX_CHARS else ""


def can_be_shown(kind: type) -> bool:
    """Return False if `shown` has words for no object of a class."""
    with_words = (*ATOMS, *_COLLECTIONS, *_ROLES, Enum, Log, Snapshot, Configuration, Command)
    is_a_named_tuple = issubclass(kind, tuple) and hasattr(kind, "_fields")
    return kind.__name__ == "Entry" or (issubclass(kind, with_words) and not is_a_named_tuple)


def _in_words(value: Any, depth: int = 0) -> str:
    kind = type(value)
    if kind is int:
        if -_LONG_NUMBER < value < _LONG_NUMBER:
            return str(value)
        return f"{value:_}" if abs(value) < 10**MAX_CHARS else ""
    if kind in ATOMS:
        return repr(value)
    if kind in _COLLECTIONS:
        return "" if depth else _collection_in_words(value)
    if issubclass(kind, _ROLES):
        return f"a {kind.__name__}"
    if issubclass(kind, Enum):
        return f"{kind.__name__}.{value._name_}" if value._name_ else ""  # an empty flag has no name
    if kind is Log:
        snapshot = f"a snapshot up to entry {value.first_index - 1}, and " if value.first_index > 1 else ""
        return snapshot + _terms_of(value.after(max(value.first_index - 1, value.last_index - _MAX_TERMS - 1)))
    if kind is Snapshot:
        return f"a snapshot up to entry {value.last_included_index}"
    if _is_entry(value):
        return f"an entry of term {value.term}"
    if kind in (Configuration, Command):
        return str(value) if kind is Configuration or type(value.op) is str else ""
    return _collection_in_words(value) if depth == 0 else ""


def _collection_in_words(value: Any) -> str:
    if issubclass(type(value), dict):
        pairs = [(_in_words(key, 1), _in_words(item, 1)) for key, item in _items_of(value)[:_MAX_PARTS]]
        return "{" + ", ".join(map(": ".join, pairs)) + "}" if all(map(all, pairs)) else ""
    if (items := _members_of(value)) is None or hasattr(type(value), "_fields"):
        return ""
    if issubclass(type(value), (set, frozenset)):
        if not items:
            return "set()"
        texts = sorted(_in_words(item, 1) for item in items)
        return "{" + ", ".join(texts) + "}" if all(texts) else ""
    if items and all(map(_is_entry, items[-_MAX_TERMS - 1 :])):
        return _terms_of(items[-_MAX_TERMS - 1 :])
    if len(items) > MAX_CHARS // 3 or (items and not _in_words(items[0], 1)):  # it would be too long, or incomplete
        return ""
    texts = [_in_words(item, 1) for item in items]
    brackets = "[{}]"
    if type(value) is tuple:
        brackets = "({},)" if len(items) == 1 else "({})"
    return brackets.format(", ".join(texts)) if all(texts) else ""


def _members_of(value: Any) -> Any:
    """Return the items of a list or a set, or None for other values."""
    kind = type(value)
    for collection in (list, tuple, set, frozenset):
        if issubclass(kind, collection):
            return tuple(collection.__iter__(value))
    return None


def _items_of(mapping: Any) -> list[tuple[Any, Any]]:
    """Return the items of a dict. An `OrderedDict` keeps an order of its own, and hashes its keys to tell it."""
    if issubclass(type(mapping), OrderedDict) and ATOMS.issuperset(map(type, dict.keys(mapping))):
        return [(key, dict.__getitem__(mapping, key)) for key in OrderedDict.__iter__(mapping)]
    return list(dict.items(mapping))


def _is_entry(value: Any) -> bool:
    kind = type(value)
    return kind.__name__ == "Entry" and _has_a_plain_term(kind) and type(getattr(value, "term", None)) is int


@cached_by_class
def _has_a_plain_term(kind: type) -> bool:
    """Return whether to read the `term` of an object runs none of the student's code."""
    members = (member_of(kind, name) for name in ("term", "__getattr__", "__getattribute__"))
    return all(each is None or type(each).__name__ in _PLAIN_MEMBERS for each in members)


def _terms_of(entries: Sequence[Any]) -> str:
    terms = [str(entry.term) for entry in entries]
    terms = ["…", *terms[-_MAX_TERMS:]] if len(terms) > _MAX_TERMS else terms
    return f"(terms {', '.join(terms)})" if terms else "no entries"


@functools.lru_cache(maxsize=4096)
def key_of(path: str) -> str:
    """Return a field's usual name. "role.progress[S2].next_index" is "next_index[S2]", as on a page."""
    key = _IN_A_ROLE.sub(lambda part: part[2] + (part[1] or ""), path)
    return _LAST_OF_LOG.sub("log", key)


def attributes_of(thing: object) -> dict[str, Any]:
    """Return the data of an object by name, including that in `__slots__`."""
    members = (pair for base in type(thing).__mro__ for pair in vars(base).items())
    slots = (name for name, each in members if type(each) is MemberDescriptorType)
    own = attribute_of(thing, "__dict__")
    return (own if type(own) is dict else {}) | {name: attribute_of(thing, name) for name in slots}


@functools.lru_cache(maxsize=1024)
def is_a_field(name: str) -> bool:
    """Return whether an attribute of a server is a part of its state that lines are said to change."""
    return name[0] != "_" and name not in _NO_FIELDS


def parts_of(key: str, value: Any, divided: list[Any], depth: int = 0) -> Iterator[tuple[str, Any]]:
    """Yield the parts of a field that have keys of their own. Add the dicts and objects around them to `divided`."""
    kind = type(value)
    if kind in ATOMS or kind is Log or depth == _MAX_DEPTH or issubclass(kind, (list, tuple, set, frozenset, deque)):
        yield key, value
    elif issubclass(kind, _ROLES):
        yield key, value
        yield from _parts_of_role(value)
    elif (parts := _named_parts(key, value)) is None:
        yield key, value
    else:
        divided.append(value)
        for name, item in parts:
            yield from parts_of(name, item, divided, depth + 1)


def _named_parts(key: str, value: Any) -> list[tuple[str, Any]] | None:
    kind = type(value)
    if issubclass(kind, dict):
        items = _items_of(value)
        is_whole = len(items) > _MAX_PARTS or not all(type(name) in ATOMS for name, _ in items)
        return None if is_whole else [(f"{key}[{name}]", item) for name, item in items]
    attributes = {} if is_ours(kind) or issubclass(kind, Enum) or callable(value) else attributes_of(value)
    return [(f"{key}.{name}", item) for name, item in attributes.items()] or None


def _parts_of_role(role: Follower | PreCandidate | Candidate | Leader) -> Iterator[tuple[str, Any]]:
    if isinstance(role, Follower):
        yield "leader_id", role.leader_id
    elif isinstance(role, Leader):
        for peer, progress in role.progress.items():
            yield f"next_index[{peer}]", progress.next_index
            yield f"match_index[{peer}]", progress.match_index
            if progress.acked_round:
                yield f"acked_round[{peer}]", progress.acked_round
        if role.reads:
            yield "reads", tuple(read.id for read in role.reads)
    else:
        yield "votes", role.votes
