"""Read logs as people write them: `"1 1 2 / 1 1 / -"`, rows with names, tables, or lists of terms.

This module splits them into rows. `rows.py` reads each row, and `layout.py` decides which rows are logs.
"""

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from raft_lab.sim.actions.requests import MAX_SERVERS, misnamed
from raft_lab.sim.arguments import shown
from raft_lab.sim.given_logs.layout import logs_among
from raft_lab.sim.given_logs.rows import HOW, Row, read_row, row_of
from raft_lab.sim.given_logs.spreadsheets import without_blank_rows, without_semicolons_and_quotes
from raft_lab.sim.given_logs.terms import Terms

MAX_ENTRIES = 10_000  # in all logs together
MAX_TERM = 999_999_999

WrittenLogs = str | Iterable[Iterable[int] | str | None] | Mapping[str, Iterable[int] | str | None]
"""All logs in one text, in a list, or by the names of their servers."""

_TOO_MANY_ENTRIES = f"the logs can have at most {MAX_ENTRIES:,} entries together"
_TOO_MANY_LOGS = f"there can be at most {MAX_SERVERS} logs"
_FULL_WIDTH = {code: code - 0xFEE0 for code in range(0xFF01, 0xFF5F)}  # Unicode has a copy of ASCII there
_PLAIN_CHARACTERS = _FULL_WIDTH | str.maketrans("│┃║\xa0\u202f\u3000", "|||   ", "\ufeff")
_LATEX = r"\\\\|\\(?:hline|toprule|midrule|bottomrule)\b|\\(?:begin|end)\{tabular\}(?:\{[lcr| ]*\})?"
_NAMES_WITH_SLASHES = re.compile(r"\s*(?:\d+(?:/\d+)+|(?!empty|none)[^\W\d_]\w*(?: ?/ ?\w+)+) *[:=]", re.IGNORECASE)
_RULE = re.compile(r"(?=.*(?:[-=_]{3}|[─-╿]|[|+]:?-:?[|+]))[-=_+|:\s─-╿]+")


class GivenLogs(NamedTuple):
    """Some logs, and everything else that their text says.

    Attributes:
        rows: the row of each server by its name, which is S1, S2, … if none is given.
    """

    rows: dict[str, Row]

    @property
    def logs(self) -> dict[str, Terms | None]:
        """The log of each server. An unknown log, "?", is None."""
        return {name: row.numbers for name, row in self.rows.items()}


def read_logs(written: WrittenLogs, *, is_strict: bool = True) -> GivenLogs:
    """Return the logs with their remarks. The caller must honour each remark, or say that it does not.

    Args:
        written: the logs.
        is_strict: whether to refuse unknown remarks. Otherwise, a name such as "Alice (Zurich)" stays as it is written.

    Raises:
        ValueError: the logs cannot be read, or can be read in two ways, or there are too many servers or entries.
    """
    if isinstance(written, str):
        logs = _logs_in_text(written, is_strict=is_strict)
    else:
        logs = _logs_in_collection(written, is_strict=is_strict)
    rows: dict[str, Row] = {}
    for place, row in enumerate(logs, start=1):
        name = row.label if row.label and row.remarks.unknown else row.name or f"S{place}"
        if why := misnamed(name):
            raise ValueError(why)
        if name in rows:
            advice = "Rename one"
            if row.name.isalpha() and not row.mark:
                advice = f'Give each its own name, and put a colon after the name, as in "{name} 2: 1 1"'
            raise ValueError(f"two logs have the name {name!r}: {rows[name].quoted} and {row.quoted}. {advice}")
        _check_terms(row)
        rows[name] = row
    if len(logs) > MAX_SERVERS:
        raise ValueError(_TOO_MANY_LOGS)
    if all(row.numbers is None for row in logs):
        raise ValueError(f"there are no logs. {HOW}")
    if sum(len(row.numbers or ()) for row in logs) > MAX_ENTRIES:
        raise ValueError(_TOO_MANY_ENTRIES)
    _check_spaces(logs)
    return GivenLogs(rows)


def _logs_in_text(written: str, *, is_strict: bool) -> list[Row]:
    text, blank_rows = without_blank_rows(_plain(written))
    text = _without_outer_list(re.sub(_LATEX, "", without_semicolons_and_quotes(text)))
    lines = [_split(line) for line in text.splitlines() if line.strip()]
    texts = [row for line in lines for row in line]
    without_rules = [row for row in texts if not _RULE.fullmatch(row)]
    _check_count(len(without_rules))
    rows = [read_row(row) for row in without_rules]
    if is_strict:
        _check_remarks(rows)
    if sum(len(line) > 1 for line in lines) > 1 and all(len(row.cells) == 1 and not row.name for row in rows):
        raise ValueError(f"the separators in {shown(text.strip().splitlines()[0])} may separate entries or logs. {HOW}")
    logs = logs_among(rows, has_lines=len(lines) > 1, has_rules=len(rows) < len(texts))
    if blank_rows and not all(row.name for row in logs):
        raise ValueError(
            f"the blank row {shown(blank_rows[0])} may be a server without entries. "
            'For an empty log, write "-". Otherwise, delete the row'
        )
    return logs


def _logs_in_collection(written: object, *, is_strict: bool) -> list[Row]:
    if hasattr(written, "columns"):
        raise ValueError("a table can have the logs in its rows or in its columns. Pass a list of logs instead")
    if isinstance(written, Mapping):
        by_name = [(f"S{key}" if type(key) is int else str(key), log) for key, log in written.items()]
        rows = [row_of(_plain(log) if isinstance(log, str) else log, name) for name, log in by_name]
    elif isinstance(written, Iterable) and not isinstance(written, bytes | set | frozenset):
        rows = [read_row(_plain(log)) if isinstance(log, str) else row_of(log) for log in written]
    else:
        raise ValueError(f"{shown(written)} are no logs. {HOW}")
    _check_count(len(rows))
    if is_strict:
        _check_remarks(rows)
    return logs_among(rows, has_lines=False, has_rules=False)


def _plain(text: str) -> str:
    """Replace the characters that look like plain ones, and that come along when text is copied."""
    if len(text) > 20 * MAX_ENTRIES:
        raise ValueError(_TOO_MANY_ENTRIES)
    return text.translate(_PLAIN_CHARACTERS)


def _without_outer_list(text: str) -> str:
    """Turn the text of a list of lists, "[[1, 1], [1]]", into one line for each log."""
    found = re.fullmatch(r"\s*\[\s*(\[.*\])[\s,]*\]\s*", text, re.DOTALL)
    return re.sub(r"\]\s*,", "]\n", found[1]) if found else text


def _split(line: str) -> list[str]:
    """Return the rows in a line. Only a row that has its own line keeps its indentation."""
    if _NAMES_WITH_SLASHES.match(line):
        raise ValueError(f"{shown(line.strip())} seems to name several servers. Give each server its own row")
    rows = re.split(r"; /|[/;]", line.rstrip().removesuffix(";"))  # the playground joins pasted lines with " / "
    if not all(map(str.strip, rows)):
        raise ValueError(f'{shown(line.strip())} has nothing beside a "/". For an empty log, write "-"')
    return rows if len(rows) == 1 else [row.strip() for row in rows]


def _check_count(rows: int) -> None:
    """Refuse too many rows before they are compared in pairs. There may be indexes above and below the logs."""
    if rows > MAX_SERVERS + 2:
        raise ValueError(_TOO_MANY_LOGS)


def _check_remarks(rows: list[Row]) -> None:
    for row in rows:
        if row.remarks.unknown:
            where = shown(row.label) if row.mark == "key" and row.label else row.quoted
            raise ValueError(
                f"the remark {shown(row.remarks.unknown[0])} in {where} is unknown. Write (down), (leader) or "
                "(leader of term 3), or delete it if it does not matter"
            )


def _check_terms(row: Row) -> None:
    for term in row.numbers or ():
        if not 1 <= term <= MAX_TERM:
            raise ValueError(
                f"a term is a number from 1 to {MAX_TERM:,}, but {row.quoted} has {term}. "
                'For an empty log or an empty place, write "-"'
            )


def _check_spaces(logs: list[Row]) -> None:
    """Refuse "112 / 11". Lectures write "1 1 2 / 1 1" like that, but these could also be two high terms."""
    if any(len(row.cells) > 1 for row in logs):
        return
    for row in logs:
        word = row.text[row.cells[0]] if row.cells else ""
        if word.isdecimal() and len(word) > 1 and not re.search(rf"[\[({{]\s*{word}\s*[\])}}]|{word},", row.text):
            raise ValueError(
                f'{shown(word)} can be one term or several. Write "{" ".join(word)}" for several, or "[{word}]" for one'
            )
