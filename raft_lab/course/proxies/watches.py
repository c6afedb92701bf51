"""Let an answer's program use watches, although they stay with the check.

The program gets a copy of each watch. Before each of its turns, the check's side sends what has changed in the
originals. Afterwards, the answer's side reports which copies the program has canceled. In the values that pass between
the two, a watch is a `WatchNumber`. It may be the whole value, or an item of a tuple.
"""

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from raft_lab.kv.clients.starters import WatchNumber
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.protocol.responses import WatchResponse

_ATTRIBUTES = ("server", "servers", "taken", "next_revision", "revision", "ended")


class WatchNews(NamedTuple):
    """What has changed in a watch.

    Attributes:
        number: the watch's place among those of its program, from 0.
        request: the request that describes it.
        attributes: the values of `_ATTRIBUTES`.
        responses: its new responses.
    """

    number: int
    request: WatchCreate
    attributes: tuple[Any, ...]
    responses: tuple[WatchResponse, ...]


class OriginalWatches:
    """The watches that a check has given to one program."""

    def __init__(self) -> None:
        self._watches: list[BaseWatch] = []
        self._sent: dict[int, tuple[tuple[Any, ...], int]] = {}  # each copy's attributes, and its number of responses

    def numbered(self, value: Any) -> Any:
        """Return a value for the program, with numbers in place of its watches."""
        return _replaced(value, BaseWatch, self._number_of)

    def _number_of(self, watch: BaseWatch) -> WatchNumber:
        if watch not in self._watches:
            self._watches.append(watch)
        return WatchNumber(self._watches.index(watch))

    def news(self) -> tuple[WatchNews, ...]:
        """Return what has changed since the last call."""
        news = []
        for number, watch in enumerate(self._watches):
            attributes = tuple(getattr(watch, name) for name in _ATTRIBUTES)
            sent_attributes, sent_responses = self._sent.get(number, ((), 0))
            responses = tuple(watch.responses[sent_responses:])
            if responses or attributes != sent_attributes:
                news.append(WatchNews(number, watch.request, attributes, responses))
                self._sent[number] = attributes, len(watch.responses)
        return tuple(news)

    def restored(self, value: Any) -> Any:
        """Return a value from the program, with watches in place of their numbers. An unknown number stays."""
        return _replaced(value, WatchNumber, self._watch_for) if self._watches else value

    def _watch_for(self, numbered: WatchNumber) -> BaseWatch | WatchNumber:
        is_known = type(numbered.number) is int and 0 <= numbered.number < len(self._watches)
        return self._watches[numbered.number] if is_known else numbered

    def cancel(self, numbers: Sequence[object]) -> None:
        """Cancel the watches whose copies the program has canceled. `numbers` comes from the answer's process."""
        for watch in map(self.restored, numbers):
            if isinstance(watch, BaseWatch):
                watch.cancel()


class _CopiedWatch(BaseWatch):
    revision = 0  # only the original can work it out

    def __init__(self, request: WatchCreate, number: int, canceled: list[WatchNumber]) -> None:
        super().__init__(request)
        self._number = WatchNumber(number)
        self._canceled = canceled

    def cancel(self) -> None:
        super().cancel()
        self._canceled.append(self._number)


class CopiedWatches:
    """The copies that one program has, in the answer's process."""

    def __init__(self) -> None:
        self._copies: list[_CopiedWatch] = []
        self._canceled: list[WatchNumber] = []

    def update(self, news: Sequence[WatchNews]) -> None:
        """Make the copies equal to their originals, before the program's turn."""
        self._canceled.clear()
        for number, request, attributes, responses in news:
            if number == len(self._copies):
                self._copies.append(_CopiedWatch(request, number, self._canceled))
            copy = self._copies[number]
            vars(copy).update(zip(_ATTRIBUTES, attributes, strict=True))
            copy.responses.extend(responses)

    def restored(self, value: Any) -> Any:
        """Return a value from the check, with copies in place of numbers."""
        return _replaced(value, WatchNumber, lambda numbered: self._copies[numbered.number]) if self._copies else value

    def numbered(self, value: Any) -> Any:
        """Return a value for the check, with numbers in place of the copies."""
        return _replaced(value, _CopiedWatch, lambda copy: copy._number) if self._copies else value

    def canceled(self) -> tuple[WatchNumber, ...]:
        """Return the watches that the program has canceled in this turn."""
        return tuple(self._canceled)


def _replaced(value: Any, kind: type, replacement: Callable[[Any], Any]) -> Any:
    """Replace a value of a `kind`, or the items of that kind in a plain tuple."""
    if type(value) is tuple:
        return tuple([replacement(item) if isinstance(item, kind) else item for item in value])
    return replacement(value) if isinstance(value, kind) else value
