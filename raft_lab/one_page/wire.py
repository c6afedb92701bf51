"""Translate a page's entries and messages into the lab's, and back. Like a real network, this copies what is sent."""

import re
from collections.abc import Callable
from typing import Any

from raft_lab.one_page.freezing import Freezer, Thawer, fields_of
from raft_lab.one_page.messages import EXTENDED
from raft_lab.one_page.mistakes import PageMistake
from raft_lab.one_page.page import Page
from raft_lab.raft import Command, Entry, Message, Noop, messages as rpc

_NOOP = re.compile(r"no[-_ ]?op|nop|", re.IGNORECASE)  # what students write in place of None
_SENDER = re.compile(r"(candidate|leader|voter|follower|peer|sender|server|source|src|from)_?(id)?|id", re.IGNORECASE)
_RECIPIENT = re.compile(r"(to|dst|dest|destination|recipient|receiver)_?(id)?", re.IGNORECASE)
_TRUTH_VALUES = ("vote_granted", "success")
_BEYOND_64_BITS = 2**63


def is_number(value: object) -> bool:
    """Return whether a value can be a term or an index."""
    return type(value) is int and abs(value) < _BEYOND_64_BITS


def lab_command(command: object) -> Command | Noop:
    """Return the lab's value for the command in a page's entry."""
    if isinstance(command, Command):
        return command
    if command is None or (isinstance(command, str) and _NOOP.fullmatch(command)):
        return Noop()
    raise PageMistake("command", value=command)


def lab_entry(entry: Any) -> Entry:
    """Return the lab's entry for a page's."""
    if isinstance(entry, list):
        raise PageMistake("list as entry")
    if not hasattr(entry, "command") or not is_number(getattr(entry, "term", None)):
        raise PageMistake("entry", value=entry)
    return Entry(entry.term, lab_command(entry.command))


def kind_of(page: Page, message: object) -> str:
    """Return the name of a page's kind of message, or '' if this is no message."""
    if isinstance(message, rpc.Envelope):
        return ""
    for cls in type(message).__mro__:
        for kind, form in page.messages.items():
            if cls is form.cls:
                return kind
        if cls.__name__ in page.messages:  # a notebook has defined the class again
            return cls.__name__
    return ""


def lab_message(page: Page, src: str, dst: str, message: object) -> Message:
    """Return the lab's message for a page's. What the lab's fields cannot express goes into `extra`."""
    kind = kind_of(page, message)
    if not kind:
        raise PageMistake("message", value=message)
    form = page.messages[kind]
    own = {name: getattr(message, name) for name in form.fields} | fields_of(message)
    usual = {}
    for name in form.usual_fields:
        value = own[name]
        usual[name] = _lab_value(page, kind, name, message)
        if usual[name] is value or (name == "entries" and _are_plain(page, value)):
            del own[name]
    if own:
        usual["extra"] = tuple(Freezer(page, {}).fields(own).items())
    message_type: Callable[..., Message] = EXTENDED[kind] if own else getattr(rpc, kind)
    return message_type(src, dst, **usual)


def _are_plain(page: Page, entries: Any) -> bool:
    """Return whether the lab's entries say everything about these."""
    if type(entries) is not list or page.entry.own_fields:
        return False
    return not any(isinstance(entry.command, str) for entry in entries)


def _lab_value(page: Page, kind: str, name: str, message: Any) -> object:
    value = getattr(message, name)
    if name == "entries":
        if isinstance(value, list | tuple) and not hasattr(value, "command"):
            return tuple(page.twins.get(id(entry)) or lab_entry(entry) for entry in value)
        expected = "a list of entries"
    elif name in _TRUTH_VALUES:
        return bool(value)
    else:
        if is_number(value):
            return value
        if value is None and _may_be_empty(kind, name, message):
            return 0
        expected = "a whole number"
    fields = ", ".join(page.messages[kind].fields)
    raise PageMistake("message field", kind=kind, field=name, value=value, expected=expected, fields=fields)


def _may_be_empty(kind: str, name: str, message: Any) -> bool:
    """Return whether a reply can do without this field."""
    if kind != "AppendEntriesReply":
        return False
    return name == "prev_log_index" or (name == "match_index" and not message.success)


def plain_message(page: Page, m: Any) -> object:
    """Return the page's message for the lab's."""
    form = page.messages[type(m).__name__]
    fields = {name: getattr(m, name) for name in form.usual_fields}
    if "entries" in fields:
        numbered = enumerate(m.entries, start=m.prev_log_index + 1)
        fields["entries"] = [page.plain_entry(entry, index) for index, entry in numbered]
    if not hasattr(m, "extra"):
        return form.cls(**fields, **guessed_fields(page, m))
    fields |= guessed_fields(page, m) | Thawer(page, {}).fields(dict(m.extra))
    message = form.cls(**{name: fields.pop(name) for name in form.fields if name in fields})
    if not isinstance(message, tuple):
        for name, value in fields.items():  # the sender has set these after creating the message
            object.__setattr__(message, name, value)
    return message


def guessed_fields(page: Page, m: Message) -> dict[str, object]:
    """Return values for the page's own fields that a message lacks, because the lab has sent it."""
    form = page.messages[type(m).__name__]
    sent = dict(getattr(m, "extra", ()))
    guessed: dict[str, object] = {}
    for name in form.own_fields:
        if name in sent:
            continue
        if _SENDER.fullmatch(name):
            guessed[name] = m.src
        elif _RECIPIENT.fullmatch(name):
            guessed[name] = m.dst
        elif name in form.required or name == "conflict_index":
            guessed[name] = getattr(m, name, 0)
    return guessed
