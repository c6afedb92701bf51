"""Tell a user's own kinds of messages from Raft's. The name of a message's class chooses its handler."""

import functools
import re
from collections.abc import Iterator
from dataclasses import fields
from typing import Any

from raft_lab.raft.messages import MESSAGE_TYPES, Envelope

USUAL_KINDS: dict[str, type[Envelope]] = {kind.__name__: kind for kind in MESSAGE_TYPES}
_OUR_NAMES = frozenset({*USUAL_KINDS, "RecordedMessage"})  # the latter comes from logs and programs


@functools.cache
def handler_of(kind: str) -> str:
    """Return the name of the method for an event or a message of this kind: `on_request_vote` for `RequestVote`."""
    return "on" + re.sub(r"(?=[A-Z])", "_", kind).lower()


def is_own(message: object) -> bool:
    """Return whether this is a message with a handler of its own. Then its base class does not say what it means."""
    return type(message).__name__ not in _OUR_NAMES and isinstance(message, Envelope)


def own_kinds(parent: type[Envelope] = Envelope) -> Iterator[type[Envelope]]:
    """Yield the classes of messages that users have defined so far."""
    for kind in parent.__subclasses__():
        if kind.__name__ not in _OUR_NAMES:
            yield kind
        yield from own_kinds(kind)


def added_fields(message: Envelope) -> dict[str, Any]:
    """Return the fields that a message adds to Raft's message of the same name, or else to `Envelope`."""
    usual = USUAL_KINDS.get(type(message).__name__, Envelope).__dataclass_fields__
    return {field.name: getattr(message, field.name) for field in fields(message) if field.name not in usual}
