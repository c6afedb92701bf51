"""Show the line that a program read in a step, and the lines that it wrote."""

import json
import textwrap
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import printable
from raft_lab.tools.programs.processes.input_history import InputHistory, Runner

_INDENT = " " * 6
_MAX_WRITTEN_LINES = 6  # how many lines are shown, including `done`
_MAX_PRINTED_LINES = 5  # and how many of the last lines on stderr
_MAX_ITEMS = 3  # of a longer list, only the last items are shown
_MAX_LIST_CHARS = 60  # unless it has at most this many characters
_MAX_FIELD_CHARS = 240
_MAX_BODY_CHARS = 480
_NO_BREAK = "\N{NO-BREAK SPACE}"  # keeps a name and its value on one line


def transcript(runner: Runner | None, inputs: InputHistory, width: int) -> list[str]:
    """Return the latest line of an input history and the program's answer, as a small table of the lines' bodies."""
    read = json.loads(inputs.line)
    rows = [(f"from {read['src']}", _body_in_short(read["body"]))]
    try:
        written = runner.written(inputs) if runner else []
    except HandlerError:  # the verdict says how it has failed
        written = []
    written_rows = [(f"to {line['dest']}", _body_in_short(line["body"])) for line in written]
    if len(written_rows) > _MAX_WRITTEN_LINES:
        left_out = len(written_rows) - _MAX_WRITTEN_LINES + 1
        written_rows[_MAX_WRITTEN_LINES - 2 : -1] = [("", f"… and {left_out} more lines")]
    rows += written_rows
    rows += [("stderr", _cut(line, _MAX_FIELD_CHARS)) for line in inputs.printed.splitlines()[-_MAX_PRINTED_LINES:]]
    return _table(rows, width)


def _table(rows: list[tuple[str, str]], width: int) -> list[str]:
    labels = [printable(_cut(label, 16)) for label, _ in rows]
    column = max(map(len, labels)) + 2
    hanging_indent = _INDENT + " " * (column + 1)  # further lines begin just inside the opening brace
    lines = []
    for label, (_, text) in zip(labels, rows, strict=True):
        lines += textwrap.wrap(
            printable(text).replace('": ', f'":{_NO_BREAK}'),
            width,
            initial_indent=_INDENT + label.ljust(column),
            subsequent_indent=hanging_indent,
            break_on_hyphens=False,
        )
    return [line.replace(_NO_BREAK, " ") for line in lines]


def _body_in_short(body: dict[str, Any]) -> str:
    """Return a body as JSON with its type first. Long values are cut first, so that they hide no other field."""
    in_order = sorted(body.items(), key=lambda field: field[0] != "type")
    fields = [_cut(f"{json.dumps(name)}: {_value_in_short(value)}", _MAX_FIELD_CHARS) for name, value in in_order]
    return _cut("{" + ", ".join(fields) + "}", _MAX_BODY_CHARS)


def _value_in_short(value: object) -> str:
    text = json.dumps(value)
    if not isinstance(value, list) or len(text) <= _MAX_LIST_CHARS:
        return text
    shown = [json.dumps(item) for item in value[-_MAX_ITEMS:]]
    while len(shown) > 1 and len("".join(shown)) > _MAX_FIELD_CHARS - _MAX_LIST_CHARS:
        del shown[0]
    if len(shown) < len(value):
        shown.insert(0, f"… {len(value) - len(shown)} more")
    return f"[{', '.join(shown)}]"


def _cut(text: str, longest: int) -> str:
    return text if len(text) <= longest else f"{text[: longest - 1]}…"
