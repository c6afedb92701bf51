"""Keep a page's objects for the entries of a long log, so that a step need not translate them all again.

A page gets its whole log in every step, and may do anything to it. Most steps only append. So the host lends it the
objects of the previous step, and afterwards checks that each is still in its place, unchanged. That is quick,
because it needs no loop in Python. If anything has changed, `fields.py` reads the whole log.
"""

import operator
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import islice
from typing import Any

from raft_lab.one_page.freezing import fields_of
from raft_lab.one_page.page import ATOMS, Page
from raft_lab.raft import Command, Entry, Log

SHORTEST_KEPT_LOG = 20
"""A shorter log is quick to translate. Searches have such logs, and jump between them, so keeping one would not pay."""

_IMMUTABLE = ATOMS | {Command}


class OldEntries:
    """The page's objects for all entries that a server's log had when a step began.

    Attributes:
        count: how many there are.
    """

    def __init__(self, page: Page, server: str, empty_log: Log) -> None:
        self.count = 0
        self._page = page
        self._server = server
        self._log = empty_log
        self._objects: list[Any] = []
        self._attributes: dict[str, list[object]] = {}  # by name, the value in each object. A tuple has none.

    @classmethod
    def borrow(cls, page: Page, server: str, log: Log) -> "OldEntries | None":
        """Return the objects for a log, or None if they cannot be kept. No other step gets them until `give_back`."""
        if len(log) < SHORTEST_KEPT_LOG or log.first_index > 1:
            return None
        kept: OldEntries | None = page.old_entries.pop(server, None)
        if kept is None or not log.same_prefix(kept._log, kept.count):
            kept = cls(page, server, log.truncate(1))
        kept._log = log
        return kept if all(map(kept._add, log.after(kept.count))) else None

    def give_back(self) -> None:
        """Keep the objects for the server's next step. A step that fails may have changed them, so it does not."""
        self._page.old_entries[self._server] = self

    def _add(self, entry: Entry) -> bool:
        """Translate one more entry. Return False if its object could change in a way that `are_in` would miss."""
        plain = self._page.plain_entry(entry, self.count + 1)
        attributes = fields_of(plain)
        items = plain if isinstance(plain, tuple) else ()
        if not _IMMUTABLE.issuperset(map(type, (*items, *attributes.values()))):
            return False
        if self._objects and attributes.keys() != self._attributes.keys():
            return False
        for name, value in attributes.items():
            self._attributes.setdefault(name, []).append(value)
        self._objects.append(plain)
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

    def are_in(self, log: object) -> bool:
        """Return whether the page's log still has these very objects after its placeholder, all of them unchanged.

        Equality would not do: a plain tuple equals an entry, and True equals 1.
        """
        if not isinstance(log, list) or list.__len__(log) <= self.count:
            return False
        if not all(map(operator.is_, self._objects, islice(list.__iter__(log), 1, None))):
            return False
        try:
            for name, values in self._attributes.items():
                if not all(map(operator.is_, values, map(operator.attrgetter(name), self._objects))):
                    return False
        except AttributeError:
            return False
        return not self._has_new_attributes()

    def _has_new_attributes(self) -> bool:
        if not hasattr(self._objects[0], "__dict__"):
            return False
        return sum(map(len, map(vars, self._objects))) != self.count * len(self._attributes)


def involves_the_log(page: Page, frozen: object) -> bool:
    """Return whether some frozen fields may contain the log, or share an object with it. Then it is needed in full."""
    if type(frozen) is Entry:
        return not issubclass(page.entry.cls, tuple)  # nothing can tell a tuple from its copy
    if type(frozen) is not tuple:
        return frozen == "log"  # the name of a field, or the target of a reference
    return any(involves_the_log(page, part) for part in frozen)
