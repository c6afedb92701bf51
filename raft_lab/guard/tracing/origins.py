"""Find out where a value that a line has read comes from: a field, the message, a variable or a call."""

import ast
from collections.abc import Iterator
from dataclasses import replace
from typing import Any

from raft_lab.guard.reading import UNKNOWN
from raft_lab.guard.tracing.fields import ATOMS, key_of, parts_of, shown
from raft_lab.guard.tracing.kept import Described, text_of
from raft_lab.guard.tracing.recording import TheServer
from raft_lab.guard.tracing.trace import Change, Origin, Seen, Visit
from raft_lab.guard.tracing.watching import ABSENT, Parts, Update


class KnownFields:
    """The fields of a server, as a recording has told them so far.

    Attributes:
        values: for each key, such as "next_index[S2]", its kept value.
    """

    def __init__(self, names: tuple[str, ...], *values: Any) -> None:
        self.values: dict[str, Any] = {}
        self._replaced_at: list[tuple[int, str]] = []
        for name, value in zip(names, values, strict=True):
            self.values.update(value if type(value) is Parts else parts_of(name, value, []))

    def take(self, update: Update, moment: int) -> Iterator[Change]:
        """Note an update, and yield the change of each part."""
        if update.is_replaced:
            self._replaced_at.append((moment, update.name))
        for change, value in update.in_parts():
            self.values[change.key] = value
            if value is ABSENT:
                del self.values[change.key]
            yield change._replace(moment=moment)

    def group(self, key: str) -> dict[str, Any]:
        """Return the parts of a field such as "match_index", by the names of the peers."""
        return {name[len(key) + 1 : -1]: each for name, each in self.values.items() if name.startswith(f"{key}[")}

    def replacement_after(self, seen: Seen) -> int | None:
        """Return when the field that a value was taken from first became another object, or None."""
        name = seen.path.removeprefix("self.").partition("[")[0].partition(".")[0]
        return next((at for at, each in self._replaced_at if each == name and at > seen.taken_at), None)


def seen_of(kept_value: Any, origin: Origin | None = None) -> Seen:
    """Return a kept value as a `Seen`."""
    if type(kept_value) in (Described, TheServer):
        path = "self" if type(kept_value) is TheServer else ""
        return Seen(UNKNOWN, kept_value.text, origin, path, kind=kept_value.kind, length=kept_value.length)
    return Seen(kept_value, text_of(kept_value), origin, kind=type(kept_value))


def like(seen: Seen, earlier: Seen) -> Seen:
    """Return a value with the history of an earlier sight of it."""
    return replace(seen, origin=earlier.origin, path=earlier.path, parts=earlier.parts, taken_at=earlier.taken_at)


def is_the_same(one: Seen, other: Seen) -> bool:
    """Return whether two sights can be of the same object. One that changes in place is known only by its class."""
    if one.kind is not other.kind:
        return False
    return one.value is other.value or (one.kind in ATOMS and one.value == other.value) or one.value is UNKNOWN


def latest(visit: Visit, node: ast.AST | None) -> Seen | None:
    """Return the latest value of a part of a line, or None if it has had none."""
    if node in visit.seen:
        return visit.seen[node][-1]
    if isinstance(node, ast.Name) and node.id == "self":  # a twin does not report it
        return visit.call.variables.get("self")
    if isinstance(node, ast.Constant):
        return Seen(node.value, shown(node.value), path="constant", read_in=visit, kind=type(node.value))
    if (
        isinstance(node, ast.UnaryOp)
        and isinstance(node.op, ast.USub)
        and type(getattr(node.operand, "value", "")) is int
    ):
        return seen_of(ast.literal_eval(node))
    return None


def part_read_by(node: ast.AST, visit: Visit) -> tuple[Seen, str] | None:
    """If an expression reads a part of a value, return that value, and a text such as ".term" or "[2]"."""
    match node:
        case ast.Attribute(whole, name):
            owner = latest(visit, whole)
            return (owner, f".{name}") if owner else None
        case ast.Subscript(whole, key) | ast.Call(ast.Attribute(whole, "term" | "entry" | "get"), [key, *_]):
            owner, place = latest(visit, whole), getattr(latest(visit, key), "value", None)
            if owner and owner.length is not None and type(place) is int and place < 0:
                place += owner.length
            brackets = f"[{place}]" if type(place) in (int, str) else "[]"
            return (owner, brackets) if owner else None
    return None


def look_up(seen: Seen, owner: Seen, part: str, fields: KnownFields | None) -> str:
    """Give a part of another value its origin and its path. If it is a field of the server, return its key."""
    seen.origin = seen.origin or owner.origin
    if owner.path == "m":
        seen.origin = Origin("message", part[1:])
    if not (owner.path.startswith("self") and fields) or seen.path == "self":
        return ""
    seen.path = owner.path + part
    seen.taken_at = seen.moment if owner.path == "self" else owner.taken_at
    key = key_of(seen.path.removeprefix("self."))
    group = fields.group(key)
    if group and not seen.text and seen.kind is not None and seen.kind.__name__ == "method":
        seen.text = shown(group)  # the engine's `match_index`, which is passed on to `quorum_min`
    known = fields.values.get(key, ABSENT)
    is_atom = key != "log" and type(known) in ATOMS and seen.kind in ATOMS
    if is_atom and known != seen.value and fields.replacement_after(seen) is None:
        seen.origin = None  # it has changed in this very line, in a way that was not recorded
        return ""
    is_entry = key.startswith("log[") and key[4:-1].isdecimal()
    return key if group or is_entry or known is not ABSENT else ""


def origin_of_a_call(node: ast.Call, visit: Visit) -> Origin | None:
    """Return an origin for the result of code that is not recorded, such as `min`: that of the first input with one."""
    owner = getattr(node.func, "value", None)
    inputs = [each.value if isinstance(each, ast.Starred) else each for each in node.args]
    owner_seen = latest(visit, owner)
    is_built_in = owner_seen is not None and getattr(owner_seen.kind, "__module__", "") == "builtins"
    found = (latest(visit, each) for each in ([owner, *inputs] if is_built_in else [*inputs, owner]))
    return next((each.origin for each in found if each and each.origin), None)


def parts_given(node: ast.Call, kind: type | None, visit: Visit) -> dict[str, Seen] | None:
    """If a call has created an object such as a message, return what it was given for each field."""
    if kind is None or name_called_by(node) != kind.__name__:
        return None
    names = getattr(kind, "_fields", None) or getattr(kind, "__match_args__", ())
    return arguments_of(node, names, visit)


def arguments_of(node: ast.Call, names: tuple[str, ...], visit: Visit) -> dict[str, Seen]:
    """Return the values that a call has given for some parameters."""
    plain = next((place for place, each in enumerate(node.args) if isinstance(each, ast.Starred)), len(node.args))
    given = [*zip(names, node.args[:plain], strict=False), *((each.arg, each.value) for each in node.keywords)]
    return {name: seen for name, part in given if name and (seen := latest(visit, part))}


def name_called_by(node: ast.AST) -> str:
    """Return the name of the function that a call names, or that of an attribute, which may be a property."""
    called = node.func if isinstance(node, ast.Call) else node
    return getattr(called, "attr", None) or getattr(called, "id", "")
