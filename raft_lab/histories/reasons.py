"""Explain in words why a history is not linearizable.

The explanation names the first operation that fits nowhere, then something that contradicts its result, and then the
results that it could have had: "bob's read x at moment 3 returned 0, but write x 1 by alice had already returned; it
could only have returned 1."
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from raft_lab.histories.growing_sets import SetOrder
from raft_lab.histories.history import History
from raft_lab.histories.models.model import ANY
from raft_lab.histories.operation import Operation
from raft_lab.histories.search import OrderSearch
from raft_lab.histories.shop_operations import order_in, reply_words
from raft_lab.histories.texts import value_text

LONGEST = 200
"""How many characters of a request or a result an explanation shows."""

_MAX_ALTERNATIVES = 4  # a longer list of possible results would not help the reader
_QUOTED_STRING_OR_WORD = re.compile(r'"(?:[^"\\]|\\.)*"|[^\s:,"\[\]{}]+')


def explain_failure(history: History, search: OrderSearch | SetOrder) -> str:
    """Return why the operation at which a search has failed fits nowhere."""
    ambiguous = _text_that_looks_like_another_value(history)
    explanation = _Explanation(search, quotes=bool(ambiguous)).sentence(history)
    if ambiguous:
        return f'{explanation} Here, "{ambiguous}" is text and {ambiguous} is not, so they differ.'
    return explanation


class _Explanation:
    """Builds the sentence about the impossible operation. Its clauses begin with their own punctuation."""

    def __init__(self, search: OrderSearch | SetOrder, quotes: bool) -> None:
        self.search = search
        self.model = search.model
        self.quotes = quotes
        self.impossible = search.operations[search.furthest]
        self.returned = search.returns[search.furthest]
        self.placed = [search.operations[number] for number in search.best_order]

    def sentence(self, history: History) -> str:
        operation = self.impossible
        request = f"{operation.client}'s {self._show(operation)} at {history.when(self.returned)}"
        result = f"{self._reply(operation.result)}{self._contradiction()}{self._alternatives()}"
        return f"{request} returned {result}.{self._refused_write(history)}"

    def _refused_write(self, history: History) -> str:
        """Return another sentence if only refused operations tried to write the value that was read, or else ''."""
        read = self.impossible
        if read.result is None or read.argument is not None:  # no value was read
            return ""
        writes = [other for other in history.operations if (other.key, other.argument) == (read.key, read.result)]
        if not writes or not all(write.failed for write in writes):
            return ""
        return f" {writes[0].client}'s {self._show(writes[0])} was refused, so it must not take effect."

    def _contradiction(self) -> str:
        """Return the first clause that applies, or a general one if no single operation contradicts the result."""
        if self.model.only_grows:
            elements = frozenset(self.impossible.result or ())
            clause = self._missing_element(elements) or self._extra_element(elements) or self._other_read(elements)
        else:
            clause = self._latest_earlier_operation()
        return clause or ", but no order explains that"

    def _latest_earlier_operation(self) -> str:
        """Prefer an operation that names the same key, even if the model allows any operation to touch any key."""
        earlier = list(self._earlier_operations())
        key = self.impossible.key
        on_same_key = [operation for operation in earlier if key is not None and operation.key == key]
        return self._had_already_returned((on_same_key or earlier)[0]) if earlier else ""

    def _missing_element(self, elements: frozenset[Any]) -> str:
        """Name an element that the read of a set lacks, although it had been added before."""
        for earlier in self._earlier_operations():
            if earlier.kind == "add" and earlier.argument not in elements:
                return f", which lacks {self._show(earlier.argument)}{self._had_already_returned(earlier)}"
        return ""

    def _extra_element(self, elements: frozenset[Any]) -> str:
        """Name an element that the read of a set contains, although no client had begun to add it."""
        added = {operation.argument for operation in self.search.operations if operation.called <= self.returned}
        for element in elements:
            if element is not None and element not in added:
                return f", but {self._show(element)} had not been added"
        return ""

    def _other_read(self, elements: frozenset[Any]) -> str:
        """Name a read of the set that can be neither before nor after the impossible one."""
        for read in self.placed:
            if read.kind != "read":
                continue
            other_elements = frozenset(read.result or ())
            one_contains_the_other = elements <= other_elements or other_elements <= elements
            if not one_contains_the_other:
                result = self._show(read.result)
                return f", but {self._show(read)} by {read.client} returned {result}: each lacks what the other has"
        return ""

    def _earlier_operations(self) -> Iterator[Operation]:
        """Yield the placed operations on the same keys that returned before the impossible call, the latest first."""
        own_keys = set(self.model.keys(self.impossible) or ())
        names_no_keys = not own_keys  # then an operation on any key may contradict the impossible one
        for operation in reversed(self.placed):
            if operation.returned is None or operation.returned >= self.impossible.called:
                continue
            keys = self.model.keys(operation)
            may_touch_own_key = keys is None or not own_keys.isdisjoint(keys)  # None stands for any key
            if names_no_keys or may_touch_own_key:
                yield operation

    def _had_already_returned(self, earlier: Operation) -> str:
        if order := order_in(earlier):
            reply = reply_words(order, earlier.result)
            return f", but before it began, {earlier.client}'s {self._show(earlier)} had returned “{reply}”"
        clause = f", but {self._show(earlier)} by {earlier.client} had already returned"
        if self.model.reads(earlier):
            return f"{clause} {self._show(earlier.result)}"
        return clause

    def _alternatives(self) -> str:
        """Return a clause with the results that the operation could have had, or '' if there are none or too many."""
        if self.search.found_order is None:  # the search ran out of steps, so it has not seen all possible results
            return "; the search found no order that goes further"
        results = self._possible_results()
        if not results or len(results) > _MAX_ALTERNATIVES:
            return ""
        return "; it could only have returned " + " or ".join(results)

    def _possible_results(self) -> list[str]:
        """Return the other results that the operation could have had, at any point in any order of the others."""
        if not isinstance(self.search, OrderSearch) or self.model.reply is None:
            return []
        replies = [self.model.reply(state, self.impossible) for state in self.search.states_before_failure()]
        results = {} if ANY in replies else dict.fromkeys(map(self._reply, replies))
        return [result for result in results if result != self._reply(self.impossible.result)]

    def _reply(self, result: Any) -> str:
        """Return a result of the impossible operation. A reply to a customer is a plain word, so it needs quotes."""
        order = order_in(self.impossible)
        return f"“{reply_words(order, result)}”" if order else self._show(result)

    def _show(self, value: Any) -> str:
        """Return an operation or a value as a text of limited length."""
        text = value.text(self.quotes) if isinstance(value, Operation) else value_text(value, self.quotes)
        return text if len(text) <= LONGEST else f"{text[:LONGEST]}…"


def _text_that_looks_like_another_value(history: History) -> str:
    """Return a text in the history that looks like another value without its quotes, such as "1" and 1, or ''."""
    values: set[tuple[type, Any]] = set()  # with their types, because True equals 1
    items: set[tuple[Any, Any]] = set()
    for operation in history.operations:
        # Kinds such as "read (versioned)" and "txn (etcd)" contain versions or revisions, and a drain numbers its
        # steps. These numbers are not values, and neither are a shop's seats.
        if operation.kind.endswith(")") or operation.kind == "drain" or order_in(operation):
            continue
        result = operation.result
        if isinstance(result, Mapping):  # reads of all data have most of their items in common
            items.update(result.items())
            result = None
        values.update((type(value), value) for value in (operation.key, operation.argument, result))
    values.update((tuple, item) for item in items)
    words = {word for _, value in values for word in _QUOTED_STRING_OR_WORD.findall(value_text(value, quotes=True))}
    also_in_quotes = [word for word in words if f'"{word}"' in words]
    return min(also_in_quotes, default="")
