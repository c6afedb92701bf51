"""Show the line that a program read in a step, and the lines that it wrote."""

import json
import textwrap
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.words import printable
from raft_lab.tools.programs.processes.input_history import Life, Runner

_INDENT = " " * 6
_MOST_WRITTEN = 6  # how many lines are shown, including `done`
_MOST_PRINTED = 5  # and how many of the last lines on stderr
_MOST_ITEMS = 3  # of a longer list, only the last items are shown
_LONGEST_LIST = 60  # unless it has at most this many characters
_LONGEST_FIELD = 240
_LONGEST_BODY = 480
_NO_BREAK = "\N{NO-BREAK SPACE}"  # keeps a name and its value on one line


def transcript(runner: Runner | None, life: Life, width: int) -> list[str]:
    """Return the latest line of a life and the program's answer, as a small table of the lines' bodies."""
    read = json.loads(life.line)
    rows = [(f"from {read['src']}", _body_in_short(read["body"]))]
    try:
        written = runner.written(life) if runner else []
    except HandlerError:  # the verdict says how it has failed
        written = []
    written_rows = [(f"to {line['dest']}", _body_in_short(line["body"])) for line in written]
    if len(written_rows) > _MOST_WRITTEN:
        left_out = len(written_rows) - _MOST_WRITTEN + 1
        written_rows[_MOST_WRITTEN - 2 : -1] = [("", f"… and {left_out} more lines")]
    rows += written_rows
    rows += [("stderr", _cut(line, _LONGEST_FIELD)) for line in life.printed.splitlines()[-_MOST_PRINTED:]]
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
    fields = [_cut(f"{json.dumps(name)}: {_value_in_short(value)}", _LONGEST_FIELD) for name, value in in_order]
    return _cut("{" + ", ".join(fields) + "}", _LONGEST_BODY)


def _value_in_short(value: object) -> str:
    text = json.dumps(value)
    if not isinstance(value, list) or len(text) <= _LONGEST_LIST:
        return text
    shown = [json.dumps(item) for item in value[-_MOST_ITEMS:]]
    while len(shown) > 1 and len("".join(shown)) > _LONGEST_FIELD - _LONGEST_LIST:
        del shown[0]
    if len(shown) < len(value):
        shown.insert(0, f"… {len(value) - len(shown)} more")
    return f"[{', '.join(shown)}]"


def _cut(text: str, longest: int) -> str:
    return text if len(text) <= longest else f"{text[: longest - 1]}…"
