"""Read and write histories as files: our own JSON, and Jepsen's events. See `operation_files.py` for other formats.

Jepsen's `history.edn` contains maps such as `{:type :invoke, :f :read, :value nil, :process 0, :time 12}`. When the
operation ends, `:type` is `:ok`, `:fail` or `:info`. Operations can name a key in a field `:key`, or all of them have
values of the form `[key value]`. If all are called with `[nil value]`, they end with
`[version value]`. Transactions are vectors of `[:r key nil]`, `[:w key value]` and `[:append key value]`.

The events can be EDN or JSON, one after another or in one list. `history.txt` and Jepsen's log contain them as
`0  :invoke  :read  nil`: process, type, function and value.
"""

import contextlib
import json
import re
from collections.abc import Iterator
from dataclasses import replace
from os import PathLike
from typing import Any

from raft_lab.base.file_kinds import kind_of
from raft_lab.base.files import Unreadable, as_text, file_named, read_bytes, write_whole
from raft_lab.base.values import Value, freeze
from raft_lab.histories.formats.operation_files import KINDS, NO_RESULT, client_name, fields_of, read_operations
from raft_lab.histories.history import History, HistoryError, Mark, Operation, WrongFile, value_text
from raft_lab.sim.saved.values import decode, encode

FORMAT = "raft_lab history"
VERSION = 1
PRINTED = re.compile(r"(?:.*jepsen\.util\s*[:-]\s*)?(:?\w+)\s+:(invoke|ok|fail|info)\s+(:\S+)(?:\s+(.*?))?(?:\t.*)?")
"""An event as Jepsen prints it: process, type, function, value and perhaps an error."""


def save(history: History, path: str | PathLike[str]) -> None:
    """Write a history as JSON; see `History.save`."""
    content = {"format": FORMAT, "version": VERSION, "history": encode(history)}
    write_whole(path, json.dumps(content, indent=1, ensure_ascii=False) + "\n")


def load(path: str | PathLike[str]) -> History:
    """Read a history; see `History.load`."""
    file = file_named(path)
    is_input = str(file) == "-"
    remark = ""
    try:
        text, remark = _decoded(read_bytes(file, pipes=True))
        history = _read(text.removeprefix("\ufeff"))  # some editors begin a file with this mark
    except FileNotFoundError:
        raise HistoryError(f"there is no file {path}") from None
    except (Unreadable, HistoryError) as wrong:
        why = f"{remark}: {wrong}" if remark else wrong
        raise HistoryError(f"{'the standard input' if is_input else path} cannot be read: {why}") from None
    source = "standard input" if is_input else file.name
    if remark:
        source += f" ({remark})"
    return history if history.source else replace(history, source=source)


def _decoded(data: bytes) -> tuple[str, str]:
    """Return the text of a file, and a remark if its encoding was only guessed."""
    if b"\0" in data[:2]:  # UTF-16 without a mark
        return as_text(data, "utf-16-be" if data[0] == 0 else "utf-16-le"), ""
    try:
        return as_text(data), ""
    except Unreadable:
        if b"\0" in data:
            raise Unreadable("it is not text") from None
        return as_text(data, "latin-1"), "not text in UTF-8, so read as Latin-1"


def _read(text: str) -> History:
    """Recognize the format by the content, and read the history."""
    found = re.search(r"^\s*[^\s;]", text, flags=re.MULTILINE)
    if found is None:
        raise WrongFile("it is empty")
    is_json = re.match(r"\s*\[?\s*\{\s*(\"|$)", text[found.start() :])
    if is_json and f'"{FORMAT}"' in text[:100]:
        return _from_json(text)
    kind, advice = kind_of(text)
    if kind:
        raise WrongFile(f"it is {kind}, not a history. {advice}")
    if found[0].strip() not in ("{", "[", "(", "#"):
        text = _printed_as_edn(text).rstrip() or text
    maps = [(line, fields_of(line, form)) for line, form in _values(text, JSON if is_json else EDN)]
    return read_operations(maps) if is_json and "type" not in maps[0][1] else _from_events(maps)


def _printed_as_edn(text: str) -> str:
    """Return the events of `history.txt` or Jepsen's log in EDN, each in its line. Other lines become empty."""
    printed = (PRINTED.fullmatch(line.rstrip()) for line in text.split("\n"))
    edn = "{{:process {0}, :type :{1}, :f {2}, :value {3}}}"
    return "\n".join(edn.format(*found.groups(default="nil")) if found else "" for found in printed)


# --- JSON ---
def _from_json(text: str) -> History:
    try:
        content = json.loads(text)
    except (json.JSONDecodeError, RecursionError) as error:
        raise WrongFile(f"its JSON is incomplete ({error}); was it cut short?", getattr(error, "lineno", 0)) from None
    if content.get("version") != VERSION:
        raise WrongFile(f"it has version {content.get('version')!r}, but this raft_lab reads only {VERSION}")
    try:
        history: History = decode(content["history"], History)
    except (KeyError, TypeError, ValueError, RecursionError) as error:
        raise WrongFile(f"it is damaged ({error})") from None
    moments = {m for o in history.operations for m in (o.called, o.returned or 0)} | {mark.at for mark in history.marks}
    for known in (history.times_us, history.steps):
        if known and not 0 <= min(moments, default=0) <= max(moments, default=0) < len(known):
            raise WrongFile("it refers to moments that it does not list")
    return history


# --- Jepsen's events ---
class _Event(Value):
    """One line of Jepsen's history."""

    line: int
    type: str
    f: str
    process: str
    value: Any
    key: Any
    time_us: int | None
    version: Any = None
    parts: tuple[tuple[str, Any, Any], ...] = ()  # of a transaction


def _from_events(maps: list[tuple[int, dict[str, Any]]]) -> History:
    events = [_event(line, fields) for line, fields in maps]
    if _first_in_pairs(events) == "key" and all(event.key is None for event in events):
        events = [_without_first(event, "key") for event in events]
    if versioned := _first_in_pairs(events) == "version":
        events = [_without_first(event, "version") for event in events]
    operations: list[Operation] = []
    begun: dict[str, tuple[int, _Event]] = {}  # by process: the latest operation's number, and its call
    marks = []
    for moment, event in enumerate(events):
        process = event.process
        number, call = begun.get(process, (len(operations), None))
        if process == "nemesis" or (event.type == "info" and call is None):
            about = "" if event.value is None else f" {value_text(event.value)}"
            marks.append(Mark(moment, "", f"{process} {event.f}{about}"))
        elif event.type == "invoke":
            if call and call.type != "info":
                raise WrongFile(f"process {process} has not finished what it started in line {call.line}", event.line)
            begun[process] = len(operations), event
            operations.append(_called(event, moment, versioned))
        elif call is None or call.f != event.f or event.key not in (None, call.key):
            raise WrongFile(f"process {process} completes :{event.f}, but never started it", event.line)
        elif event.type == "info":  # the answer may still come, or never
            begun[process] = number, replace(call, type="info")
        elif event.f == "drain" and event.type == "ok":
            del begun[process]
            operations[number], *more = _drained(operations[number], moment, event)
            operations += more
        else:
            del begun[process]
            failed = event.type == "fail"
            result = None if failed else _result(event, call, versioned)
            operations[number] = replace(operations[number], returned=moment, failed=failed, result=result)
    if lost := next((event for _, event in begun.values() if event.f == "drain"), None):
        why = "this drain has no answer, so it may have removed any elements: nothing can be judged"
        raise WrongFile(why, lost.line)
    times = tuple(event.time_us for event in events if event.time_us is not None)
    known = len(times) == len(events) and list(times) == sorted(times)
    return History(tuple(operations), tuple(marks), times_us=times if known else (), nil_is_unknown=True)


def _event(line: int, fields: dict[str, Any]) -> _Event:
    value = freeze(fields.get("value"))
    parts = _transaction(value)
    if missing := [name for name in ("type", "f", "process") if name not in fields and not (name == "f" and parts)]:
        raise WrongFile(f"the field :{missing[0]} is missing", line)
    kind, f, process = (value_text(str(fields.get(name, "txn")).removeprefix(":")) for name in ("type", "f", "process"))
    if kind.lower() not in ("invoke", "ok", "fail", "info"):
        raise WrongFile(f":type must be :invoke, :ok, :fail or :info, not {value_text(fields['type'])}", line)
    if f == "cas" and isinstance(value, tuple) and len(value) == 3:
        value = value[0], value[1:]
    f, key, time = KINDS.get(f.lower(), f), freeze(fields.get("key")), fields.get("time")
    time_us = time // 1000 if isinstance(time, int) else None
    return _Event(line, kind.lower(), f, process, value, key, time_us, parts=parts)


def _transaction(value: Any) -> tuple[tuple[str, Any, Any], ...]:
    """Return the parts of a transaction as a key-value store knows them, or nothing if `value` is none."""
    names = {"r": "get", "read": "get", "w": "put", "write": "put", "append": "append"}
    parts = value if isinstance(value, tuple) else ()
    if not all(isinstance(part, tuple) and len(part) == 3 and str(part[0]).lstrip(":") in names for part in parts):
        return ()
    return tuple(
        (names[name.lstrip(":")], key, (item,) if "append" in name else None if item == () else item)
        for name, key, item in parts
    )


def _first_in_pairs(events: list[_Event]) -> str:
    """Return what the first item of each value is: "key", "version", or '' if the values of the calls are not pairs."""
    asked = [event for event in events if event.type == "invoke" and not event.parts and event.process != "nemesis"]
    if not asked or not all(isinstance(event.value, tuple) and len(event.value) == 2 for event in asked):
        return ""
    # The pair of a plain cas is [old new]. Only in [key [old new]] does its first item name something.
    names_something = [event.f != "cas" or isinstance(event.value[1], tuple) for event in asked]
    if all(names_something) and all(event.value[0] is None for event in asked):
        return "version"  # a client cannot know the version before the call, so it sends nil
    return "key" if any(names_something) else ""


def _without_first(event: _Event, field: str) -> _Event:
    """Return the event with the first item of its value moved to `field`."""
    if event.parts or event.type in ("fail", "info") or (event.value is None and event.f in NO_RESULT):
        return event
    if not isinstance(event.value, tuple) or len(event.value) != 2:
        raise WrongFile(f"its value is not [{field} value] like the others", event.line)
    return replace(event, value=event.value[1], **{field: event.value[0]})


def _called(event: _Event, moment: int, versioned: bool) -> Operation:
    kind, key, value = event.f, event.key, event.value
    if len(event.parts) == 1:
        kind, key, value = event.parts[0]
    elif event.parts or kind == "txn":
        if value and not event.parts:
            parts = "[:r key nil], [:w key value] and [:append key value]"
            raise WrongFile(f"a transaction consists of {parts}", event.line)
        kind, value = "txn", ((), event.parts, ())
    elif kind == "cas" and not (isinstance(value, tuple) and len(value) == 2):
        raise WrongFile(":cas needs a value [old new] or [key old new]", event.line)
    elif kind in ("acquire", "release") and value is not None:
        raise WrongFile(f"if {value_text(value)} is the name of a lock, write it as :key, not as :value", event.line)
    if kind in ("read", "get", "dequeue"):
        value = None
    return Operation(client_name(event.process), kind + " (versioned)" * versioned, key, value, moment)


def _drained(asked: Operation, moment: int, event: _Event) -> list[Operation]:
    """Return the steps of a drain: one for each element, and one that found the queue empty."""
    if not isinstance(event.value, tuple):
        raise WrongFile("the value of a :drain must be the list of the elements that it removed", event.line)
    steps = enumerate([*event.value, None], start=1)
    return [replace(asked, argument=step, returned=moment, result=element) for step, element in steps]


def _result(event: _Event, call: _Event, versioned: bool) -> Any:
    """Return the result that the client got when the operation that began with `call` ended."""
    if call.parts or call.f == "txn":
        asked, done = ([(kind, key, kind == "get" or item) for kind, key, item in e.parts] for e in (call, event))
        if asked != done:
            raise WrongFile(f"this is not the transaction that began in line {call.line}", event.line)
        replies = tuple(item if kind == "get" else None for kind, _, item in event.parts)
        return (True, replies) if len(replies) != 1 else replies[0]
    if versioned:
        return event.version, event.value
    if event.f in ("cas", "acquire", "release"):  # successful, unless the value says otherwise
        return event.value is not False
    if event.f in ("write", "put", "append") or (event.f in NO_RESULT and event.value is None):
        return None
    if call.value not in (None, event.value):
        was, now = value_text(call.value), value_text(event.value)
        raise WrongFile(f":value is {was}, then {now}: if {was} is a key, write it as :key", call.line)
    return None if event.f in NO_RESULT else event.value


# --- EDN and JSON ---
EDN = re.compile(r"[\s,]+|;[^\n]*|(?P<word>\"(?:[^\"\\]|\\.)*\"?|\#\{|[\[\](){}]|[^\s,;\[\](){}\"]+)", re.DOTALL)
JSON = re.compile(EDN.pattern.replace(",", ",:"), re.DOTALL)  # a colon only separates a name from its value
ENDS = {"[": "]", "(": ")", "{": "}", "#{": "}"}


def _values(text: str, tokens: re.Pattern[str]) -> Iterator[tuple[int, Any]]:
    """Yield the operations of the file, each with its line. Keywords are read as `:name`, and tags are ignored."""
    line, atoms = 1, dict[str, Any]()  # most words occur many times
    begun: list[tuple[str, int, list[Any]]] = []  # collections that are still open: bracket, line and items
    for found in tokens.finditer(text):
        word, start = found["word"] or "#", line
        line += found[0].count("\n")
        if word in ENDS:
            begun.append((word, start, []))
        if len(begun) > 50:
            raise WrongFile("it is nested too deeply", start)
        if word in ENDS or (word[0] == "#" and word[:2] != "##"):  # ##NaN is a number
            continue
        value: Any = None
        if word not in ENDS.values():
            value = atoms[word] if word in atoms else atoms.setdefault(word, atom(word, start))
        elif not begun or ENDS[begun[-1][0]] != word:
            raise WrongFile(f"{word!r} has no opening bracket", start)
        else:
            bracket, start, value = begun.pop()
            if bracket == "{" and len(value) % 2:
                raise WrongFile("a map needs a value for each key", start)
            if bracket == "{":
                value = dict(zip(map(freeze, value[::2]), value[1::2], strict=True))
            elif not begun:
                continue  # the list of all operations
        if len(begun) > 1 or (begun and begun[0][0] == "{"):
            begun[-1][2].append(value)
        else:
            yield start, value
    if begun:
        raise WrongFile(f"a {begun[-1][0]!r} is not closed by {ENDS[begun[-1][0]]!r}", begun[-1][1])


def _number(text: str) -> int | float:
    """Return a whole number as an `int`: some programs write 25 as 25.0."""
    value = float(text)
    return int(value) if value.is_integer() else value


ATOMS = json.JSONDecoder(strict=False, parse_float=_number, parse_constant="##{}".format)


def atom(word: str, line: int = 0) -> Any:
    """Return the value of a word, number or string. Huge numbers remain text, as does NaN: it differs from itself."""
    number = re.fullmatch(r"\+?(-?\d{1,30}(\.\d+)?([eE][+-]?\d+)?)[NM]?", word)
    with contextlib.suppress(ValueError):
        return None if word == "nil" else ATOMS.decode(number[1] if number else word)
    if not re.fullmatch(r"[\w:*!?$%&=<>+./#'-]+", word):
        raise WrongFile(f"{word[:30]!r} is not understood", line)
    return word
