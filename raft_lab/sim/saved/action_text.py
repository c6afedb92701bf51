"""One action as a short text, such as `crash:S1` or `deliver:S3>S2`. Share lines and run files use these texts.

The verb comes first, and then the action's fields, with `:` between them. A message is named by its two ends, and also
by its number in the run (`S1>S2#12`) if several different messages are on that link. So a text has its meaning only
together with the step before it.
"""

import dataclasses
import json
from collections.abc import Callable
from typing import Any, cast
from urllib.parse import unquote_plus

from raft_lab.base.files import Unreadable
from raft_lab.raft import Server
from raft_lab.raft.messages import Envelope, Message
from raft_lab.sim.actions import ACTIONS, Action, Instruct, Swap
from raft_lab.sim.flights import count_on_link, on_link
from raft_lab.sim.saved.class_table import load_class
from raft_lab.sim.saved.limits import OF_LINES, Limits
from raft_lab.sim.saved.own_values import Encoder
from raft_lab.sim.saved.server_classes import ServerClasses
from raft_lab.sim.saved.share_settings import escape, read_handlers, read_names, write_handlers, write_names
from raft_lab.sim.saved.values import Unsavable, decode
from raft_lab.sim.tape import Step

FindAction = Callable[[Step], Action]  # returns the action that a text means, given the step before it

BY_VERB: dict[str, type[Action]] = {action.verb: action for action in ACTIONS} | {Swap.verb: Swap}

_JSON_VALUE = '{"is":'  # how a command begins if it is not text
_WRAPPER = "a value"  # JSON that begins differently is wrapped in an object of this name, which no class can have
_MAX_DIGITS = 20


# Writing


def action_text(step: Step, own: Encoder | None = None) -> str:
    """Return the action of a step as text. The step must not be the first one. `own` encodes its command."""
    action, before = step.action, step.parent
    assert action is not None
    assert before is not None
    if isinstance(action, Swap):
        settings = write_handlers(cast("type[Server]", action.behaviour))
        return ":".join([action.verb, *(f"{name}~{text}" for name, text in settings.items())])
    fields = list(dataclasses.fields(action))
    while fields and getattr(action, fields[-1].name) == fields[-1].default:
        fields.pop()  # leave out the last fields if they have their defaults
    texts = [action.verb]
    for field in fields:
        value = getattr(action, field.name)
        texts.append(_write_command(value, own or Encoder()) if field.type is Any else _write_field(value, before))
    return ":".join(texts)


def _write_command(command: object, own: Encoder) -> str:
    data = own(command)
    if isinstance(data, str):
        return _write_text(data)
    if not (isinstance(data, dict) and "is" in data):
        data = {"is": _WRAPPER, "value": data}
    return escape(json.dumps(data, separators=(",", ":")))


def _write_field(value: Any, before: Step) -> str:
    match value:
        case bool():
            return "yes" if value else "no"
        case int():
            return str(value)
        case str():
            return _write_text(value)
        case frozenset():
            return write_names(sorted(value))
        case tuple():
            return "|".join(_write_field(group, before) for group in value)
        case Envelope():
            return _write_message(cast("Message", value), before)
    raise Unsavable(f"a {type(value).__name__}", "this part of an action must be text or a whole number")


def _write_text(text: str) -> str:
    """Escape a text so that it cannot be mistaken for a dataclass, which is written as escaped JSON.

    A text that begins like such JSON keeps its first bracket unescaped.
    """
    if text.startswith(_JSON_VALUE):
        return "{" + escape(text[1:])
    return escape(text)


def _write_message(message: Message, before: Step) -> str:
    ends = f"{escape(message.src)}>{escape(message.dst)}"
    return f"{ends}#{before.schedule.first_flight(message).serial}" if _shares_its_link(message, before) else ends


def _shares_its_link(message: Message, step: Step) -> bool:
    """Return whether a different message is in flight between the same two servers."""
    count = count_on_link(step.schedule.flights, message.src, message.dst)
    return count > 1 and count > step.world._stored_network[message]


# Reading


def read_action(text: str, known: ServerClasses, limits: Limits = OF_LINES) -> FindAction:
    """Return a function that finds the action which `text` means, given the step before it.

    Args:
        text: what `action_text` wrote.
        known: the classes that a swap may use.
        limits: whether it may name other classes.

    Raises:
        Unreadable: there is no such action, or it has other fields.
    """
    verb, *field_texts = text.split(":")
    if verb not in BY_VERB:
        raise Unreadable(f"there is no action {text!r}"[:100])
    kind = BY_VERB[verb]
    if kind is Swap:
        swap = _read_swap(text, field_texts, known, limits)
        return lambda _: swap
    if kind is Instruct:
        load_class("Electors")  # importing them registers the types that instructions can contain
    fields = dataclasses.fields(kind)
    required = [field for field in fields if field.default is dataclasses.MISSING]
    if not len(required) <= len(field_texts) <= len(fields):
        raise Unreadable(f"{text!r} should say {', '.join(field.name for field in fields)}"[:200])

    def find_action(before: Step) -> Action:
        given = zip(field_texts, fields, strict=False)
        return kind(*(_read_field(field_text, field.type, before) for field_text, field in given))

    return find_action


def _read_swap(text: str, field_texts: list[str], known: ServerClasses, limits: Limits) -> Swap:
    if not all("~" in field_text for field_text in field_texts):
        raise Unreadable(f"{text!r} should say which rules are switched, as in swap:without~durable+vote"[:200])
    settings = dict(field_text.split("~", 1) for field_text in field_texts)
    return Swap(read_handlers(settings, known, limits))


def _read_field(text: str, field_type: object, before: Step) -> object:
    if field_type == Message:
        return _read_message(text, before)
    return _READERS[field_type](text)


def _read_message(text: str, before: Step) -> Message:
    ends, _, serial = text.partition("#")
    src, _, dst = map(unquote_plus, ends.partition(">"))
    for flight in on_link(before.schedule.flights, src, dst):
        if not serial and _shares_its_link(flight.message, before):
            raise Unreadable(f"more than one message {text!r} is in flight at step {before.id}")
        if serial in ("", str(flight.serial)):
            return flight.message
    raise Unreadable(f"no message {text!r} is in flight at step {before.id}")


def _read_bool(text: str) -> bool:
    if text not in ("yes", "no"):
        raise Unreadable(f"expected yes or no, found {text[:40]!r}")
    return text == "yes"


def _read_number(text: str) -> int:
    if not text.removeprefix("-").isdecimal() or len(text) > _MAX_DIGITS:
        raise Unreadable(f"expected a whole number, found {text[:40]!r}")
    return int(text)


def _read_command(text: str) -> object:
    if text.startswith(escape(_JSON_VALUE)):
        data = json.loads(unquote_plus(text))
        return decode(data["value"] if data["is"] == _WRAPPER else data, Any)
    return unquote_plus(text)


def _read_set(text: str) -> frozenset[str]:
    return frozenset(read_names(text))


def _read_groups(text: str) -> tuple[frozenset[str], ...]:
    return tuple(map(_read_set, text.split("|")))


_READERS: dict[object, Callable[[str], object]] = {  # how to read a field of an action, by its type
    str: unquote_plus,
    int: _read_number,
    bool: _read_bool,
    Any: _read_command,
    frozenset[str]: _read_set,
    tuple[frozenset[str], ...]: _read_groups,
}
