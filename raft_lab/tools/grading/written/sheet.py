"""Read `written.csv` however a spreadsheet has saved it, and write it in the same form again."""

import re
import textwrap
from collections.abc import Iterable, Iterator
from itertools import zip_longest
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import printable
from raft_lab.tools.grading.classroom.tables import NotUtf8, as_quoted_csv, is_utf_8, read_rows, unescaped

_COLUMNS = ("student", "question", "answer", "points", "out of", "comment", "note", "id")
_NEEDED_COLUMNS = ("id", "points", "comment")
_COLUMNS_OF_NUMBERS = ("points", "out of")
_FOR_A_NEW_TABLE = "To get a new table with your earlier marks, rename this one."
_WORKBOOKS = (".xlsx", ".xls", ".ods", ".numbers")
_LIKE_A_FORMULA = re.compile(r"""(^|;)(?=[ "]*[=+@-])""", re.MULTILINE)
_ANSWER_WIDTH = 90  # characters; a spreadsheet breaks no lines by itself
_MAX_ANSWER_CHARS = 30_000  # a cell in Excel takes little more

Line = dict[str, str]
"""The cells of a line, by the titles of their columns."""


class Sheet(NamedTuple):
    """The content and the form of a table.

    Attributes:
        titles: the file's columns, and then those of ours that it lacks.
        lines: all but the header.
        delimiter: what separates the cells.
        is_regular: whether the file exists, is in UTF-8, and begins with a header that has all titles.
        remarks: sentences for the instructor about how the file was saved.
    """

    titles: tuple[str, ...] = _COLUMNS
    lines: tuple[Line, ...] = ()
    delimiter: str = ","
    is_regular: bool = False
    remarks: tuple[str, ...] = ()

    def text_with(self, lines: Iterable[Line]) -> str:
        """Return other lines in this form. In some languages, a spreadsheet would take 1.5 for a day in May."""
        has_decimal_commas = self.delimiter == ";" or any("," in line["points"] for line in self.lines)
        decimal_mark = "," if has_decimal_commas else "."

        def cell(line: Line, title: str) -> str:
            text = line.get(title, "")
            if title in _COLUMNS_OF_NUMBERS:
                return re.sub("[.,]", decimal_mark, text)
            return text

        rows = ([cell(line, title) for title in self.titles] for line in lines)
        return as_quoted_csv([self.titles, *rows], self.delimiter)


def read_sheet(file: Path, encoding: str = "") -> Sheet:
    """Read a table, which need not exist. Its header may have been sorted in among the other lines.

    Raises:
        RaftLabError: the file is no table, or lacks a column that we read.
    """
    if not file.exists():
        return Sheet()
    try:
        delimiter, rows = read_rows(file, _is_our_title, encoding)
    except NotUtf8:
        raise
    except RaftLabError as error:
        raise RaftLabError(f"{error}. {_FOR_A_NEW_TABLE}") from None
    header = max(rows, key=lambda row: sum(map(_is_our_title, row)), default=[])
    for column in _NEEDED_COLUMNS:
        if [title.casefold() for title in header].count(column) != 1:
            raise RaftLabError(
                f"{file} needs exactly one column called {column}. If your spreadsheet shows everything in one column, "
                f"import the file with the comma as its delimiter. {_FOR_A_NEW_TABLE}"
            )
    own_titles = _titles_in(header, width=max(map(len, rows)))
    titles = tuple(dict.fromkeys([*own_titles, *_COLUMNS]))
    lines = tuple(dict(zip_longest(titles, map(unescaped, row), fillvalue="")) for row in rows if row != header)
    is_regular = header == rows[0] and len(titles) == len(header) and is_utf_8(file.read_bytes())
    return Sheet(titles, lines, delimiter, is_regular, tuple(_about_workbooks(file)))


def as_text_cell(answer: str) -> str:
    """Return an answer in short lines, and in a form that no spreadsheet takes for a formula, a number or a date.

    If a spreadsheet expects another delimiter, a new cell begins with each line, and after each semicolon.
    """
    paragraphs = (printable(" ".join(line.split())) for line in answer[:_MAX_ANSWER_CHARS].splitlines())
    text = "\n".join(textwrap.fill(paragraph, _ANSWER_WIDTH) for paragraph in paragraphs if paragraph)
    return _LIKE_A_FORMULA.sub("\\1\N{NO-BREAK SPACE}", f"“{text}”")


def _is_our_title(cell: str) -> bool:
    return cell.casefold() in _COLUMNS


def _titles_in(header: list[str], width: int) -> list[str]:
    """Return a different title for each column, even if the instructor has given it none."""
    titles: list[str] = []
    for place, cell in zip_longest(range(1, width + 1), header, fillvalue=""):
        title = cell.casefold() if _is_our_title(cell) else cell
        titles.append(title if title and title not in titles else f"column {place}")
    return titles


def _about_workbooks(file: Path) -> Iterator[str]:
    for workbook in map(file.with_suffix, _WORKBOOKS):
        if workbook.exists() and workbook.stat().st_mtime > file.stat().st_mtime:
            yield f"{workbook} is newer than {file}, but it is not read. Save it as CSV, under that name."
