"""Read and write CSV tables, as instructors exchange them with spreadsheets and learning platforms."""

import csv
import io
import re
from collections.abc import Callable, Iterable
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import Unreadable, read_bytes

_COMMON_ENCODINGS = (
    "windows-1252 (Western Europe and the Americas), windows-1250 (Central Europe), windows-1251 (Cyrillic), "
    "gbk (Chinese), cp932 (Japanese) and utf-16"
)
_DELIMITERS = ",;\t|"
_WORKBOOKS = (b"PK\3\4", b"\xd0\xcf\x11\xe0")  # how .xlsx and .ods files begin, and .xls files
_MAX_TITLE_ROWS = 20  # how far down the header may be


class NotUtf8(RaftLabError):
    """A table has another encoding. The message says how to save it."""


def read_table(path: Path, weight: Callable[[str], int], encoding: str | None = None) -> list[list[str]]:
    """Return the rows of a table with any delimiter, the header first. All rows have the same length.

    Title rows above the header, empty rows and repetitions of the header are left out.

    Args:
        path: a CSV file.
        weight: says how strongly a cell suggests that its row is the header; 0 if it is no expected column's name.
        encoding: as for `in_utf_8`.

    Raises:
        RaftLabError: the file is no table, a quote is not closed, or a row has more cells than the header.
    """
    text = _read_text(path, encoding)
    delimiter, (header, *rows) = _most_likely_table(path, text, weight)
    _refuse_open_quote(path, text, delimiter)
    table = [header]
    for row in rows:
        if any(row[len(header) :]):
            raise RaftLabError(
                f"{path}: the line {', '.join(row)!r} has more cells than the first; put texts with commas in quotes"
            )
        padding = [""] * (len(header) - len(row))
        cells = row[: len(header)] + padding
        if cells != header:
            table.append(cells)
    return table


def read_rows(path: Path, weight: Callable[[str], int], encoding: str) -> tuple[str, list[list[str]]]:
    """Return a file's delimiter, and all its rows that are not empty. Its header may be anywhere among them.

    The arguments and the errors are those of `read_table`.
    """
    text = _read_text(path, encoding)
    tables = {delimiter: _rows(text, delimiter) for delimiter in _DELIMITERS}
    delimiter = max(tables, key=lambda one: max((sum(map(weight, row)) for row in tables[one]), default=0))
    _refuse_open_quote(path, text, delimiter)
    return delimiter, tables[delimiter]


def _read_text(path: Path, encoding: str | None) -> str:
    text = "" if _is_workbook(path) else io.TextIOWrapper(io.BytesIO(in_utf_8(path, encoding)), "utf-8-sig").read()
    if not text.strip():
        raise RaftLabError(f"{path} is not a table: save it as CSV")
    text = text.replace("\ufeff", "")  # joined files have several byte order marks
    return re.sub(r"^sep=.\s*\n", "", text)  # Excel may name the delimiter in the first line


def is_utf_8(data: bytes) -> bool:
    """Return whether a file's content is text in UTF-8."""
    try:
        return "\0" not in data.decode("utf-8-sig")[:2]  # UTF-16 without a byte order mark can be valid UTF-8
    except UnicodeDecodeError:
        return False


def in_utf_8(path: Path, encoding: str | None) -> bytes:
    """Return a table's content in UTF-8.

    Args:
        path: a CSV file.
        encoding: the value of --encoding, or ''. It applies only if the file is not in UTF-8, because one command may
            read several tables. None means that this option does not cover the file.

    Raises:
        RaftLabError: the file cannot be read, there is no such encoding, or the file does not fit it.
    """
    try:
        data = read_bytes(path)
    except Unreadable as why:
        raise RaftLabError(f"{path} cannot be read: {why}") from None
    if is_utf_8(data):
        return data
    advice = 'Save it as "CSV UTF-8".'
    if encoding is not None:
        advice += f" Or name its encoding with --encoding NAME. Common ones are {_COMMON_ENCODINGS}."
    try:
        converted = data.decode(encoding or "utf-8").removeprefix("\ufeff").encode("utf-8-sig")
    except LookupError:
        raise RaftLabError(f"There is no encoding {encoding!r}. Common ones are {_COMMON_ENCODINGS}.") from None
    except UnicodeError:
        converted = data
    if not is_utf_8(converted) or b"\0" in converted:  # UTF-16 can pass as any encoding with one byte a letter
        raise NotUtf8(f"{path} is not in {encoding or 'UTF-8'}. {advice}")
    return converted


def _is_workbook(path: Path) -> bool:
    if not path.is_file():
        return False
    with path.open("rb") as file:
        return file.read(4) in _WORKBOOKS


def _most_likely_table(path: Path, text: str, weight: Callable[[str], int]) -> tuple[str, list[list[str]]]:
    """Try each delimiter, and each of the first rows as the header. Return the best delimiter and its table."""
    attempts = []
    for delimiter in _DELIMITERS:
        rows = _rows(text, delimiter)
        header_positions = range(min(len(rows), _MAX_TITLE_ROWS + 1))
        attempts += [(delimiter, rows[position:]) for position in header_positions]
    if not attempts:
        raise RaftLabError(f"{path} is not a table: save it as CSV")
    return max(attempts, key=lambda attempt: _header_rank(attempt[1], weight))


def _rows(text: str, delimiter: str) -> list[list[str]]:
    """Return the rows that are not empty, or none if the text cannot be split with this delimiter."""
    try:
        read = list(csv.reader(io.StringIO(text), delimiter=delimiter, skipinitialspace=True))
    except csv.Error:
        return []
    rows = ([cell.strip() for cell in row] for row in read)
    return [row for row in rows if any(row)]


def _refuse_open_quote(path: Path, text: str, delimiter: str) -> None:
    """Check that each cell with several lines is quoted properly. An open quote would swallow the rows after it."""
    lines = io.StringIO(text).readlines()
    reader = csv.reader(lines, delimiter=delimiter, skipinitialspace=True)
    start = 0
    for row in reader:
        own_lines = lines[start : reader.line_num]
        if any("\n" in cell for cell in row) and not _is_strict_csv(own_lines, delimiter):
            raise RaftLabError(f"{path}: a quote in the line {lines[start].strip()!r} is not closed")
        start = reader.line_num


def _is_strict_csv(lines: list[str], delimiter: str) -> bool:
    try:
        list(csv.reader(lines, delimiter=delimiter, skipinitialspace=True, strict=True))
    except csv.Error:
        return False
    return True


def _header_rank(table: list[list[str]], weight: Callable[[str], int]) -> tuple[int, bool, int]:
    """Rank a table's first row as its header: by the expected columns, then by having several, then by coming first."""
    cells = [cell for cell in table[0] if cell]
    has_several_columns = len(cells) > 1
    row_count = len(table)  # the earlier the header is in the file, the more rows its table has
    return sum(map(weight, cells)), has_several_columns, row_count


def as_csv(rows: Iterable[Iterable[str]], formulas: bool = False) -> str:
    """Return a table as CSV. Unless `formulas` are allowed, a spreadsheet will show every cell as it is."""
    output = io.StringIO()
    writer = csv.writer(output, lineterminator="\n")
    for row in rows:
        writer.writerow(row if formulas else map(never_a_formula, row))
    return output.getvalue()


def as_quoted_csv(rows: Iterable[Iterable[str]], delimiter: str) -> str:
    """Return a table of prose as CSV. All cells get quotes, since a spreadsheet may split at several delimiters."""
    output = io.StringIO()
    writer = csv.writer(output, delimiter=delimiter, lineterminator="\n", quoting=csv.QUOTE_ALL)
    writer.writerows(map(never_a_formula, row) for row in rows)
    return output.getvalue()


def unescaped(cell: str) -> str:
    """Remove the apostrophe with which we keep a cell from being a formula."""
    return cell[1:] if cell.startswith(("'=", "'+", "'-", "'@")) else cell


def never_a_formula(cell: str) -> str:
    """Return a cell that stays text. Students choose their names, and a spreadsheet would run =HYPERLINK(…)."""
    return f"'{cell}" if cell.startswith(("=", "+", "-", "@", "\t", "\r")) else cell


def number(text: str) -> float | None:
    """Return the number in a cell, which may have a decimal comma, or None if there is none."""
    return float(text.replace(",", ".")) if re.fullmatch(r"\d+([.,]\d+)?|[.,]\d+", text) else None


def restored_id(text: str) -> str:
    """Return an ID without what spreadsheets and pandas add to numbers: 40102.0, 40,102 and ="40102" are 40102."""
    if without_separators := re.fullmatch(r"""(?:'|=")?(\d+)"?(?:[.,]00?)?""", text):
        return without_separators[1]
    if with_separators := re.fullmatch(r"(\d{1,3}(?:[,.'’\s]\d{3})+)(?:[.,]00?)?", text):
        return re.sub(r"\D", "", with_separators[1])
    return text
