"""Check linearizability: could these operations have happened one at a time, in some order, with the same results?

Operations on different keys are checked separately (Herlihy and Wing's locality). The worst case is exponential, so the
search (`search.py`) has a budget of steps. If it runs out, the verdict says so. Sets that only grow need no search
(`growing_sets.py`).
"""

import heapq
import re
from bisect import bisect_left
from collections.abc import Callable, Iterable
from dataclasses import replace
from math import inf
from operator import itemgetter
from typing import Any

from raft_lab.base.slips import warn
from raft_lab.base.values import Value
from raft_lab.histories.growing_sets import SetOrder
from raft_lab.histories.history import History, HistoryError, Operation, value_text
from raft_lab.histories.models import Model, machine, model_for
from raft_lab.histories.recorder import history_of
from raft_lab.histories.search import Search
from raft_lab.raft import Server
from raft_lab.sim.cluster.cluster import Cluster

BUDGET = 1_000_000
EXPLAINING = 100_000  # steps to find out where a history goes wrong, once it is known to be wrong
LONGEST = 200  # characters of a request or a result in a reason


def _count(number: int, what: str) -> str:
    return f"{number:,} {what}{'s' * (number != 1)}"


class Linearizability(Value):
    """The verdict on a history.

    Attributes:
        linearizable: whether some order explains the history; None if the budget ran out first.
        history: the history that was checked.
        model: the name of the model that it was checked against.
        order: the operations in an order that explains them, or as many of them as fit before the impossible one. It
            contains operations without an answer only where no other order works.
        points: for each operation in `order`, a moment at which it can have taken effect.
        impossible: the first operation, in order of return, that fits nowhere; None if there is none. If finding it
            took too long, this is the operation that the search had reached, and the reason says so.
        reason: why the history is not linearizable, in words. If it is linearizable, on which condition, or "".
        steps: how many times the search tried to place an operation.
        budget: how many times it was allowed to.
    """

    linearizable: bool | None
    history: History
    model: str
    order: tuple[Operation, ...]
    points: tuple[int, ...]
    impossible: Operation | None
    reason: str
    steps: int
    budget: int

    def __bool__(self) -> bool:
        """Return whether the history is known to be linearizable, so that `assert check_linearizable(…)` can fail."""
        return self.linearizable is True

    def __str__(self) -> str:
        count = f"{_count(len(self.history.operations), 'operation')}, {_count(self.steps, 'step')} of the search"
        if self.linearizable:
            said = f"Linearizable: one order explains every answer of this {self.model} ({count})."
            return f"{said} {self.reason}".rstrip()
        if self.linearizable is None:
            placed = _count(len(self.order), "operation")
            return f"Unknown within the budget of {self.budget:,} steps: the search had placed {placed} by then."
        return f"Not linearizable: {self.reason} ({count}.)"

    __repr__ = __str__

    def _repr_mimebundle_(self, **_: Any) -> Any:
        from raft_lab.view.histories.picture import mimebundle

        return mimebundle(self.history, self)


def check_linearizable(
    subject: Cluster | History, model: Model | None = None, *, budget: int = BUDGET
) -> Linearizability:
    """Look for an order of the operations that agrees with real time and explains every result.

    If one operation returned before another was called, it comes first. An operation that never returned may have
    happened at any time after its call, or not at all. A failed operation did not happen.

    Args:
        subject: a history, or a cluster whose tape shows what clients asked and were told.
        model: what the object does when operations do not overlap. By default, the kinds of operations decide. If it
            does not know an operation, this raises a `HistoryError`.
        budget: how many times the search may try to place an operation.
    """
    if not isinstance(model, Model | None):
        raise TypeError(f"the model must be a Model such as MODELS['register'](), not {model!r}"[:200])
    if isinstance(subject, Cluster):
        history = history_of(subject)
        behaviour = subject.world.behaviour
        known = isinstance(behaviour, type) and issubclass(behaviour, Server)
        model = model or machine(behaviour if known else Server, history.start)  # type: ignore[arg-type]
    elif isinstance(subject, History):
        history = subject
        model = model or model_for(history)
        _warn_of_ignored_results(history)
    else:
        raise TypeError(f"check_linearizable takes a Cluster or a History, not {subject!r}")
    if not isinstance(budget, int) or budget < 1:
        raise ValueError(f"the budget must be a number of steps, at least 1, not {budget!r}")
    parts = _parts((operation for operation in history.operations if not history.proves_nothing(operation)), model)
    searches = [SetOrder(part, model) if model.only_grows else Search(part, model) for part in parts]
    wrong_at = inf
    for share in (budget // max(1, len(searches)), budget):  # equal shares first: a hard part must not hide a wrong one
        for number, search in enumerate(searches):
            if isinstance(search, Search) and search.found is None and (share < budget or wrong_at == inf):
                search.run(min(share, budget - sum(other.steps for other in searches)), wrong_at)
                searches[number] = search = _told_in_full(search, wrong_at)
                wrong_at = min(wrong_at, search.returns[search.furthest] if search.failed else inf)
    return _verdict(history, model, searches, budget)


def _warn_of_ignored_results(history: History) -> None:
    """Warn if a history was written by hand without `returned`. Nothing can contradict such a history."""
    operations = history.operations
    if all(o.unknown for o in operations) and any(o.result is not None for o in operations):
        warn("No operation in this history has returned, so the results are ignored. Give each Operation returned=….")


def _told_in_full(search: Search, until: float) -> Search:
    """Repeat a failed search without looking ahead: only such a search finds out how far an order can get."""
    if search.found is not False or not (search.makers or search.model.too_late):
        return search
    again = Search(search.operations, replace(search.model, effect=None, too_late=None))
    again.run(EXPLAINING, until)
    again.steps += search.steps
    again.failed = True
    return again


def _parts(operations: Iterable[Operation], model: Model) -> list[list[Operation]]:
    """Group the operations that must be checked together, the smallest group first. Omit those that prove nothing."""
    telling = []
    for operation in operations:
        if operation.kind not in model.kinds:
            known = ", ".join(sorted(model.kinds))
            raise HistoryError(f"a {model.name} supports {known}, but {operation.client} sent {operation.kind!r}")
        if not operation.failed and not (operation.unknown and model.reads(operation)):
            telling.append((operation, model.keys(operation)))
    if any(keys is None for _, keys in telling):  # an operation that may touch any key joins all groups
        return [[operation for operation, _ in telling]]
    groups: dict[Any, tuple[list[Operation], list[Any]]] = {}  # by key: operations, and all keys that they touch
    for operation, touched in telling:
        keys = touched or (None,)
        met = (groups[key] for key in keys if key in groups)
        joined, all_keys = max(met, key=lambda group: len(group[1]), default=([], []))
        joined.append(operation)
        for key in keys:
            others, their_keys = groups.get(key, ([], [key]))
            if others is not joined:
                joined += others
                all_keys += their_keys
                groups |= dict.fromkeys(their_keys, (joined, all_keys))
    return sorted({id(group): group for group, _ in groups.values()}.values(), key=len)


def _verdict(history: History, model: Model, searches: list[Search | SetOrder], budget: int) -> Linearizability:
    placed = list(heapq.merge(*map(_points, searches), key=itemgetter(0)))
    answer = None if any(search.found is None for search in searches) else True
    impossible, reason = None, ""
    if failed := [search for search in searches if search.failed]:
        worst = min(failed, key=lambda search: search.returns[search.furthest])
        answer, impossible, reason = False, worst.operations[worst.furthest], _reason(history, worst)
        placed = [pair for pair in placed if pair[0] <= worst.returns[worst.furthest]]
    order, points = tuple(operation for _, operation in placed), tuple(point for point, _ in placed)
    steps = sum(search.steps for search in searches)
    return Linearizability(answer, history, model.name, order, points, impossible, reason, steps, budget)


def _points(search: Search | SetOrder) -> list[tuple[int, Operation]]:
    """Return the operations in the order found, each with the earliest moment at which it can take effect there."""
    point, placed = 0, []
    for number in search.best:
        operation = search.operations[number]
        point = max(point, operation.called)
        placed.append((point, operation))
    return placed


def _reason(history: History, search: Search | SetOrder) -> str:
    """Explain why the first operation that fits nowhere does not fit."""
    model, number = search.model, search.furthest
    blocked = search.operations[number]
    assert blocked.returned is not None
    alike = _text_like_another_value(history)

    def show(value: Any) -> str:
        text = value.text(bool(alike)) if isinstance(value, Operation) else value_text(value, bool(alike))
        return text if len(text) <= LONGEST else f"{text[:LONGEST]}…"

    told = f"{blocked.client}'s {show(blocked)} at {history.when(blocked.returned)} returned {show(blocked.result)}"
    mine = set(model.keys(blocked) or ())
    because, elements = "", frozenset(blocked.result or ()) if model.only_grows else None
    for earlier in (search.operations[n] for n in reversed(search.best)):
        keys = model.keys(earlier)
        if (
            earlier.returned is not None
            and earlier.returned < blocked.called
            and (not mine or keys is None or mine & set(keys))
            and (elements is None or (earlier.kind == "add" and earlier.argument not in elements))
        ):
            result = f" {show(earlier.result)}" if model.reads(earlier) else ""
            because = f", but {show(earlier)} by {earlier.client} had already returned{result}"
            because = because if elements is None else f", which lacks {show(earlier.argument)}{because}"
            break
    added = {o.argument for o in search.operations if o.called <= blocked.returned}
    if not because and (extra := next((item for item in elements or () if item not in added), None)) is not None:
        because = f", but {show(extra)} had not been added"
    for read in (search.operations[n] for n in search.best):
        theirs = frozenset(read.result or ()) if elements and not because and read.kind == "read" else None
        if elements and theirs and not (elements <= theirs or theirs <= elements):
            because = f", but {show(read)} by {read.client} returned {show(read.result)}: each lacks what the other has"
    possible = _possible_replies(search, number, show) if isinstance(search, Search) else []
    only = f"; it could only have returned {' or '.join(possible)}" if 0 < len(possible) <= 4 else ""
    only = only if search.found is False else "; the search found no order that goes further"
    hint = f' Here, "{alike}" is text and {alike} is not, so they differ.' if alike else ""
    return f"{told}{because or ', but no order explains that'}{only}.{hint}"


def _text_like_another_value(history: History) -> str:
    """Return a text in the history that looks like another value without its quotes, such as "1" and 1, or ''."""
    plain = [o for o in history.operations if not o.kind.endswith(")") and o.kind != "drain"]  # others have versions
    values = " ".join(value_text(part, quotes=True) for o in plain for part in (o.key, o.argument, o.result))
    words = set(re.findall(r'"(?:[^"\\]|\\.)*"|[^\s:,"\[\]{}]+', values))
    return min((word for word in words if f'"{word}"' in words), default="")


def _possible_replies(search: Search, number: int, show: Callable[[Any], str]) -> list[str]:
    """Return the other results that the operation could have had, at any point in any order of the others."""
    reply = search.model.reply
    if reply is None:
        return []
    blocked = search.operations[number]
    earliest = bisect_left(search.returns, blocked.called)
    seen = [(ahead >> (number - base), state) for base, ahead, state in search.seen if earliest <= base <= number]
    states = {state for ahead, state in seen if not ahead & 1}
    replies = dict.fromkeys(show(reply(search.values[state], blocked)) for state in sorted(states))
    return [text for text in replies if text != show(blocked.result)]
