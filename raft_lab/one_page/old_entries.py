"""Keep a page's objects for the entries of a long log, so that a step need not translate them all again.

A page gets its whole log in every step, and may do anything to it. Most steps only append. So the host lends it the
objects of the previous step, and afterwards checks that each is still in its place, unchanged. That is quick,
because it needs no loop in Python. If anything has changed, `fields.py` reads the whole log.
"""

import operator
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from itertools import islice
from typing import Any

from raft_lab.one_page.freezing import Freezer, Thawer, fields_of
from raft_lab.one_page.page import ATOMS, Page
from raft_lab.raft import Command, Entry, Log, Server

SHORTEST_KEPT_LOG = 20
"""A shorter log is quick to translate. Searches have such logs, and jump between them, so keeping one would not pay."""

_IMMUTABLE = ATOMS | {Command}


class OldEntries:
    """The page's objects for all entries that a server's log had when a step began.

    Attributes:
        count: how many there are.
        are_implied: whether they all follow from the lab's entries. One with a field of its own may not.
    """

    def __init__(self, page: Page, server: str, empty_log: Log) -> None:
        self.count = 0
        self.are_implied = True
        self._page = page
        self._server = server
        self._log = empty_log
        self._objects: list[Any] = []
        self._frozen: list[Any] = []
        self._mutable_ids: set[int] = set()
        self._attributes: dict[tuple[type, tuple[str, ...]], _Attributes] = {}  # by class and names

    @classmethod
    def borrow(
        cls, page: Page, server: Server, own_fields: Mapping[str, Any], given: Mapping[str, object]
    ) -> "OldEntries | None":
        """Return the objects for a server's log, or None if they cannot be kept. No other step gets them meanwhile.

        Args:
            page: what the class declares.
            server: the lab's working copy.
            own_fields: the frozen fields that do not follow from that copy. The log may be among them.
            given: what a `Thawer` needs.
        """
        log = server.log
        if len(log) < SHORTEST_KEPT_LOG or log.first_index > 1 or refers_to_an_entry(own_fields):
            return None
        own_items = None
        if "log" in own_fields:
            tag, _, items = own_fields["log"]
            if tag != "list" or len(items) != len(log) + 1:
                return None
            own_items = list(items[1:])
        kept: OldEntries | None = page.old_entries.pop(server.id, None)
        if kept is None or not kept._begin(log, own_items):
            kept = cls(page, server.id, log.truncate(1))
        kept._log = log
        for entry in log.after(kept.count):
            if not kept._add(entry, own_items[kept.count] if own_items else None, given):
                kept.give_back()  # so that the next step need not try the earlier entries again
                return None
        return kept

    def give_back(self) -> None:
        """Keep the objects for the server's next step. A step that fails may have changed them, so it does not."""
        self._page.old_entries[self._server] = self

    def _begin(self, log: Log, own_items: list[Any] | None) -> bool:
        """Return whether a log begins with these entries."""
        if not log.same_prefix(self._log, self.count):
            return False
        return self.are_implied if own_items is None else own_items[: self.count] == self._frozen

    def _add(self, entry: Entry, own_item: Any, given: Mapping[str, object]) -> bool:
        """Translate one more entry. Return False if its object could change in a way that `are_in` would miss."""
        plain = self._page.plain_entry(entry, self.count + 1)
        frozen = Freezer(self._page, given).fields({"log": plain})["log"]
        is_implied = own_item is None or own_item == frozen
        if not is_implied:
            if has_references(own_item):
                return False
            frozen = own_item
            plain = Thawer(self._page, given).fields({"log": frozen})["log"]
        attributes = fields_of(plain)
        items = plain if isinstance(plain, tuple) else ()
        is_a_container = isinstance(plain, Iterable) and not isinstance(plain, tuple)
        if is_a_container or not _IMMUTABLE.issuperset(map(type, (*items, *attributes.values()))):
            return False

        if attributes or hasattr(plain, "__dict__"):
            self._attributes.setdefault((type(plain), tuple(attributes)), _Attributes()).add(plain, attributes)
        if not isinstance(plain, tuple):
            self._mutable_ids.add(id(plain))
        self._objects.append(plain)
        self._frozen.append(frozen)
        self.are_implied &= is_implied
        self.count += 1
        return True

    def put_into(self, log: list[Any]) -> None:
        """Insert the objects after the placeholder. The page's log may be of a class of its own, which is bypassed."""
        list.__setitem__(log, slice(1, 1), self._objects)

    @contextmanager
    def taken_out_of(self, log: list[Any]) -> Iterator[None]:
        """Leave only the placeholder and the new entries in the page's log, for the duration of a `with`."""
        list.__delitem__(log, slice(1, self.count + 1))
        try:
            yield
        finally:
            self.put_into(log)

    def completed(self, frozen_log: Any) -> Any:
        """Return a frozen list with these entries after its placeholder."""
        tag, detail, (placeholder, *new_items) = frozen_log
        return tag, detail, (placeholder, *self._frozen, *new_items)

    def are_in(self, log: object) -> bool:
        """Return whether the page's log still has these very objects after its placeholder, all of them unchanged.

        Equality would not do: a plain tuple equals an entry, and True equals 1.
        """
        if not isinstance(log, list) or list.__len__(log) <= self.count:
            return False
        are_in_place = all(map(operator.is_, self._objects, islice(list.__iter__(log), 1, None)))
        return are_in_place and all(attributes.are_unchanged() for attributes in self._attributes.values())

    def were_met_by(self, freezer: Freezer) -> bool:
        """Return whether another field has one of these objects, and could tell it from a copy."""
        return not self._mutable_ids.isdisjoint(freezer.ids_met)


class _Attributes:
    """The attributes of objects that all have the same ones."""

    def __init__(self) -> None:
        self._objects: list[object] = []
        self._values: dict[str, list[object]] = {}  # by name, the value in each object

    def add(self, thing: object, attributes: Mapping[str, object]) -> None:
        self._objects.append(thing)
        for name, value in attributes.items():
            self._values.setdefault(name, []).append(value)

    def are_unchanged(self) -> bool:
        try:
            for name, values in self._values.items():
                if not all(map(operator.is_, values, map(operator.attrgetter(name), self._objects))):
                    return False
        except AttributeError:
            return False
        if not hasattr(self._objects[0], "__dict__"):
            return True
        return sum(map(len, map(vars, self._objects))) == len(self._objects) * len(self._values)  # none is new


def refers_to_an_entry(frozen_fields: Mapping[str, Any]) -> bool:
    """Return whether a field shares an object with the log. Such a reference counts entries, so it needs them all."""
    others = tuple(value for name, value in frozen_fields.items() if name != "log")
    return "log" in _references_in(others)


def has_references(frozen: object) -> bool:
    """Return whether a frozen value refers to an object that is also in another place."""
    return any(_references_in(frozen))


def _references_in(frozen: object) -> Iterator[str]:
    """Yield the name of the field for each reference in a frozen value."""
    match frozen:
        case ("same", str(field), _):
            yield field
        case tuple():
            for part in frozen:
                yield from _references_in(part)
