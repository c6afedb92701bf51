"""Rewrite a table that a spreadsheet has saved with semicolons or quotes, so that it has plain commas or tabs.

A semicolon can also separate logs, as in "1 1 2; 1 1". It separates cells if it follows a name without terms, or if
several rows have equally many cells with at most one term each.
"""

import csv
import re

from raft_lab.sim.arguments import shown

_ROW = re.compile(r"[^\s/][^\r\n/]*")  # the playground joins pasted lines with " / "
_EXCELS_HINT = re.compile(r"\Asep=[,;\t]\s*/?")
_NAME_AS_CELL = re.compile(
    r"""(?![^;]*\b(?:empty|none)\b)"?
    (?:(?:server|node|replica|peer|follower)\ \d+ | [^\W\d_]\w*(?:[ .-][^\W\d_]\w*)*)
    (?:\ ?\([^\W\d][^()]*\))?"?\ *;""",
    re.IGNORECASE | re.VERBOSE,
)
_ONE_TERM_PER_CELL = re.compile(r'(?: *"?(?:\d+|[-?])?"? *(?:;|$))+')
_QUOTED_CELL = re.compile(r'(?:^|[,;\t]) *"[^"]*" *(?:[,;\t]|$)')
_REMARK = re.compile(r"\([^()]*\)")
_EMPTY_CELLS = re.compile(r'\s*[,;"][\s,;"]*')


def without_blank_rows(text: str) -> tuple[str, list[str]]:
    """Return a text without the rows that have only empty cells, such as ",,,". Also return these rows."""
    lines = text.splitlines()
    filled = [place for place, line in enumerate(lines) if line.strip()]
    has_tabs = any("\t" in line.strip() for line in lines)  # otherwise, tabs only indent the text
    between_tabbed_rows = range(filled[0], filled[-1]) if has_tabs else range(0)
    kept: list[str] = []
    blank: list[str] = []
    for place, line in enumerate(lines):
        has_only_tabs = place in between_tabbed_rows and line.isspace() and "\t" in line
        (blank if has_only_tabs or _EMPTY_CELLS.fullmatch(line) else kept).append(line)
    return "\n".join(kept), blank


def without_semicolons_and_quotes(text: str) -> str:
    """Return a table as it would be without these, and any other text as it is.

    Raises:
        ValueError: a quote is not closed, or a semicolon or a comma has two possible meanings.
    """
    text = _EXCELS_HINT.sub("", text)
    has_semicolons = _are_cells_separated_by_semicolons([row.rstrip() for row in _ROW.findall(text)])
    return _ROW.sub(lambda row: _plain_row(row[0], has_semicolons=has_semicolons), text)


def _are_cells_separated_by_semicolons(rows: list[str]) -> bool:
    if any(map(_NAME_AS_CELL.match, rows)):
        return True
    with_several = [row for row in rows if ";" in row.rstrip(";")]
    has_single_terms = all(_ONE_TERM_PER_CELL.fullmatch(_REMARK.sub("", row)) for row in rows)
    if len(rows) < 2 or not with_several or not has_single_terms:
        return False
    if len({row.count(";") for row in rows}) > 1:
        raise ValueError(
            f"the semicolons in {shown(with_several[0])} may separate entries or logs. "
            'Begin each log with its name, as in "S1;1;1;2", or write only "/" between the logs'
        )
    return True


def _plain_row(row: str, *, has_semicolons: bool) -> str:
    if row.count('"') % 2:
        raise ValueError(f"a quote in {shown(row.strip())} is not closed")
    if not has_semicolons and not _QUOTED_CELL.search(row):
        return row
    separator = "\t" if "\t" in row and not has_semicolons else ","
    try:
        [cells] = csv.reader([row], delimiter=";" if has_semicolons else separator, skipinitialspace=True)
    except csv.Error as error:
        raise ValueError(f"{shown(row.strip())} cannot be read as a row of a table: {error}") from None
    name, *terms = cells
    is_one_list = bool(re.search(r"[^\W\d]", name)) and sum(bool(cell.strip()) for cell in terms) == 1
    for cell in [name] if is_one_list else cells:
        if ";" in cell or re.search(r",\s*\d", cell):
            raise ValueError(
                f"the cell {shown(cell)} in {shown(row.strip())} has a comma or a semicolon. "
                "Give each term its own cell, and write it as a whole number"
            )
    return separator.join(cells)
