"""Find a change of settings that ends an overlap. Advice is given only if it has a proof."""

from collections.abc import Iterator
from dataclasses import replace
from itertools import combinations
from math import ceil, inf
from typing import Any

from raft_lab.kube.election.settings import MAX_DURATION_S
from raft_lab.kube.pods.guarded import RESOURCE_VERSION
from raft_lab.kube.search.proof import LEAST_SPARE_S, longest_span, prove_no_overlap
from raft_lab.kube.search.question import Question, number

_FENCE = f'fence="{RESOURCE_VERSION}"'


def advise(question: Question) -> str:
    """Return what to change, so that the answer to the same question is "Never"."""
    if question.fence is not None:
        return f"It never happens with {_FENCE}."
    is_own_rule = question.may_take_over is not None
    question = replace(question, may_take_over=None, own_patiences=())
    for changes in _changes(question):
        if prove_no_overlap(_changed(question, changes)):
            names = ["client-go's rule in place of your may_take_over"] if is_own_rule else []
            names += [f"{name}={_as_argument(value)}" for name, value in changes.items()]
            faults = f"For {question.allowed}" if any(question.allowed) else "Without faults"
            return f"{faults}, it never happens with {' and '.join(names)}."
    return f"No setting prevents this. A fence makes the old leader's writes harmless: ask with {_FENCE}."


def _changes(question: Question) -> Iterator[dict[str, Any]]:
    """Yield changes, the fewest first. A longer lease slows every takeover down, so it comes last."""
    settings = question.settings
    options: list[tuple[str, Any]] = []
    if settings.release_on_cancel:
        options.append(("release_on_cancel", False))
    usual_timeout_s = max(1, settings.renew_deadline / 2)
    if question.timeout_s > usual_timeout_s:
        options.append(("request_timeout", usual_timeout_s))

    subsets = [[dict(subset) for subset in combinations(options, size)] for size in range(len(options) + 1)]
    for same_size in subsets:
        yield from same_size
    for same_size in subsets:
        for changes in same_size:
            span_s = longest_span(_changed(question, changes)).total_s
            if span_s < inf and span_s + 1 < MAX_DURATION_S:
                lease_s = ceil(max(span_s + LEAST_SPARE_S, settings.lease_duration))
                yield {**changes, "lease_duration": lease_s}


def _changed(question: Question, changes: dict[str, Any]) -> Question:
    return replace(question, settings=question.settings.with_changes(changes))


def _as_argument(value: float | bool) -> str:
    return str(value) if isinstance(value, bool) else number(value)
