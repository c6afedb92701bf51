"""Show one call of the student's `change` in the workbench, and find the lines behind its wrong result."""

import ast
from collections.abc import Callable, Sequence
from typing import Any

from raft_lab.course.pictures.programs.causes import why_in_the_function, why_it_ran
from raft_lab.course.pictures.programs.run import ProgramRun, ProgramStep
from raft_lab.course.pictures.programs.turns import turns_of_a_call
from raft_lab.guard.tracing.source import own_parts
from raft_lab.guard.tracing.trace import Visit
from raft_lab.kv.protocol.responses import KeyValue
from raft_lab.kv.store.store import Store
from raft_lab.sim.why.cause import Cause

_FIELDS = ("key", "value", "create_revision", "mod_revision", "version")


def transaction_run(
    change: Callable[..., Any], arguments: tuple[Any, ...], expected: Store, described: dict[str, list[str]]
) -> ProgramRun | None:
    """Return a call with a step for each round of its loop, or None if its lines are unknown.

    Args:
        change: the student's function.
        arguments: the keys, the revision and the operations.
        expected: etcd's store after the transaction.
        described: the arguments in words, under their headings.
    """
    result, turns = turns_of_a_call(change, *arguments)
    if not turns[0].visits:
        return None
    captions = [f"Your loop takes round {number} of {len(turns)}." for number in range(1, len(turns))]
    captions.append("Your loop takes its last round, and the function returns." if captions else "Your function runs.")
    steps = [ProgramStep("change", at, *step) for at, step in enumerate(zip(captions, turns, strict=True))]
    return ProgramRun("Your store", steps, described, cause=_cause_of(steps, result, expected))


def _cause_of(steps: Sequence[ProgramStep], result: object, expected: Store) -> Cause:
    """Follow the first part of a result that differs from etcd's, in the order in which the check compares them."""
    last, call = len(steps) - 1, steps[0].turn.visits[0].call
    ending = call.visits[-1]
    match result:
        case [dict(), revision] if revision != expected.revision:
            returned = getattr(getattr(ending.node, "value", None), "elts", [None])[-1]
            return why_it_ran(
                steps, last, ending, f"your function returns the revision {revision!r:.40}", part=returned
            )
        case [dict(keys), _]:
            stored = {kv.key: kv for kv in expected.keys}
            for key in sorted(stored.keys() | keys.keys(), key=str):
                fields = (name for name in _FIELDS if _field(stored.get(key), name) != _field(keys.get(key), name))
                if field := next(fields, None):
                    return _about_a_key(steps, key, field if key in stored else "")
    return why_in_the_function(steps, last, call, "your function ends", "")


def _field(kv: object, name: str) -> object:
    return getattr(kv, name, None)


def _about_a_key(steps: Sequence[ProgramStep], key: object, field: str) -> Cause:
    """Follow the line that has last stored or deleted a key. If there is none, mark the function."""
    name = key.decode(errors="replace") if isinstance(key, bytes) else f"{key!r:.40}"
    for index, step in reversed(list(enumerate(steps))):
        for visit in reversed(step.turn.visits):
            if _changes_the_item(visit, key):
                words = f"your function {'deletes' if isinstance(visit.node, ast.Delete) else 'stores'} {name}"
                return why_it_ran(steps, index, visit, words, part=_argument_for(visit, field))
    fact = f"Its result differs from etcd's in the key {name}."
    return why_in_the_function(steps, len(steps) - 1, steps[0].turn.visits[0].call, "your function returns", fact)


def _changes_the_item(visit: Visit, key: object) -> bool:
    """Return whether a line has the form `keys[key] = …` or `del keys[key]`, for this key."""
    parts = own_parts(visit.node) if visit.node else ()
    items = (part for part in parts if isinstance(part, ast.Subscript) and not isinstance(part.ctx, ast.Load))
    return any(seen.value == key for item in items for seen in visit.seen.get(item.slice, ()))


def _argument_for(visit: Visit, field: str) -> ast.expr | None:
    """Return what a line gives to a new `KeyValue` for a field, if that can be told."""
    for node, values in visit.seen.items():
        if isinstance(node, ast.Call) and values[-1].kind is KeyValue and ast.unparse(node.func) == "KeyValue":
            given = dict(zip(_FIELDS, node.args, strict=False)) | {each.arg: each.value for each in node.keywords}
            return given.get(field)
    return None
