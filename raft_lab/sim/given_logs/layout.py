"""Decide which typed-in rows are logs. A heading that counted as a server would change what a majority is.

A row of indexes is checked and left out. Any other row that may be no log is refused.
"""

import re
from collections import Counter
from collections.abc import Sequence
from itertools import pairwise, permutations

from raft_lab.sim.given_logs.remarks import DOWN
from raft_lab.sim.given_logs.rows import HOW, Row, gap_in

_INDEXES = re.compile(r"(log )?(index|indexes|indices|idx|slot)", re.IGNORECASE)
_CORNER = re.compile(r"(log )?(entry|entries|position|pos|slots)|servers?|nodes?|name|#", re.IGNORECASE)
_EMPTY_CORNER = re.compile(r"\s*(\|\s*\||&)")
_NO_SERVER = re.compile(
    r"term\b|index|commit|vote[ds]|applied|majority|quorum|^(logs|terms|servers|nodes|(figure|question) .*)$",
    re.IGNORECASE,
)
_ROLE = re.compile(r".*\b(leader|follower|candidate|primary)\d*\b.*|L|F\d*", re.IGNORECASE)
_NUMBER_OR_LETTER = re.compile(r"\d+|\b[^\W\d]\b")
_NUMBER_IN_NAME = re.compile(r"\s*(server|node|replica|peer|follower) \d+  +\S", re.IGNORECASE)
_IF_A_SERVER = 'If it is a log, name it like the others, or put its name in brackets, as in "(a) 1 1 2"'


def logs_among(rows: Sequence[Row], *, has_lines: bool, has_rules: bool) -> list[Row]:
    """Return the rows that are logs.

    Args:
        rows: all rows.
        has_lines: whether they come from a text of several lines.
        has_rules: whether that text also has the horizontal lines of a table.

    Raises:
        ValueError: a row may be neither a log nor the indexes from 1 on, or a log may have a gap.
    """
    are_indexes = [_is_row_of_indexes(rows, place) for place in range(len(rows))]
    logs = [row for row, is_indexes in zip(rows, are_indexes, strict=True) if not is_indexes]
    for row, is_indexes in zip(rows, are_indexes, strict=True):
        if is_indexes:
            _check_indexes(row, logs)
    typed = [row for row in logs if row.mark != "key"]
    for row in typed:
        _check_name(row, needs_one=has_rules or row.is_in_table)
    _refuse_missing_names(typed, has_lines=has_lines)
    _refuse_unusual_names(typed)
    _refuse_unclear_gaps(typed)
    if len(typed) == len(rows) > 1:
        _refuse_unnamed_indexes(rows[0], rows[1:], has_lines=has_lines)
    _check_columns([row for row in rows if row.mark != "key"])
    return logs


# Indexes


def _is_row_of_indexes(rows: Sequence[Row], place: int) -> bool:
    row, others = rows[place], [*rows[:place], *rows[place + 1 :]]
    if _INDEXES.fullmatch(row.name):
        return True
    is_at_edge = place in (0, len(rows) - 1)
    if is_at_edge and others and _has_later_indexes(row, others):
        return True
    if row.mark == "key" or not (is_at_edge and _counts(row) and others and all(other.name for other in others)):
        return False
    if row.name:
        return bool(_CORNER.fullmatch(row.name)) and (row.is_in_table or any(map(_is_numbered, others)))
    if place == 0:
        return others[0].name != "S2" or any(other.name == "S1" for other in others)  # otherwise it is the log of S1
    is_below_entries = bool(row.cells and rows[0].cells) and _is_aligned(_columns(row)[0], _columns(rows[0])[0])
    return is_below_entries and _is_longest(row, others)


def _has_later_indexes(row: Row, others: Sequence[Row]) -> bool:
    """Return whether a table's row has an empty corner, and then counts on from another number than 1.

    Such a row is refused anyway. But a name would not help, and could turn the indexes into a log.
    """
    if not (_EMPTY_CORNER.match(row.text) and row.numbers and row.numbers[0] != 1):
        return False
    is_above_all_terms = all(term < row.numbers[0] for other in others for term in other.numbers or ())
    return _counts(row) or (len(row.numbers) == 1 and is_above_all_terms)


def _refuse_unnamed_indexes(first: Row, others: Sequence[Row], *, has_lines: bool) -> None:
    """Refuse a first row that counts, but that neither its own name nor the other names mark as indexes."""
    if first.name or first.has_remarks or not _counts(first):
        return
    has_empty_corner = bool(re.match(r" *[\t,]", first.text)) and not re.match(r"[\s,]", others[0].text)
    has_numbers_as_names = len(others) > 1 and _first_column_counts(others)
    if has_empty_corner or (has_numbers_as_names and "\t" in first.text.strip()):
        raise ValueError(
            f'{first.quoted} seems to be a row of indexes. Write "index:" before indexes, '
            'and give each log a name, as in "S1: 1 1 2"'
        )
    if has_lines and (first.numbers or ())[0] == 1 and (_is_longest(first, others) or has_numbers_as_names):
        raise ValueError(
            f'{first.quoted} may be a log or a row of indexes. Write "index:" before indexes, '
            'or give each log a name, as in "S1: 1 2 3"'
        )


def _first_column_counts(rows: Sequence[Row]) -> bool:
    return all(not row.name and (row.numbers or ())[:1] == (place,) for place, row in enumerate(rows, start=1))


def _is_longest(row: Row, others: Sequence[Row]) -> bool:
    return all(len(other.numbers or ()) <= len(row.numbers or ()) for other in others)


def _counts(row: Row) -> bool:
    """Return whether a row has several numbers, and each is one more than the previous one."""
    numbers = row.numbers or ()
    return len(numbers) > 1 and numbers == tuple(range(numbers[0], numbers[0] + len(numbers)))


def _check_indexes(row: Row, logs: Sequence[Row]) -> None:
    """Refuse a row of indexes that would give the entries other numbers than the answers use."""
    indexes = row.numbers or ()
    if row.has_remarks or not indexes or not (len(indexes) == 1 or _counts(row)):
        raise ValueError(f'{row.quoted} is not a row of indexes such as "index: 1 2 3". Correct it, or delete it')
    if indexes[0] == 0:
        raise ValueError(
            f"{row.quoted} begins at 0, but logs begin at index 1. Count from 1, so that your entry 0 becomes entry 1. "
            "If entry 0 is only a placeholder, delete its column"
        )
    if indexes[0] > 1:
        earlier = "entry 1" if indexes[0] == 2 else f"entries 1 to {indexes[0] - 1}"
        raise ValueError(
            f"{row.quoted} begins at {indexes[0]}, but logs begin at index 1. "
            f"Add {earlier} to each log, and delete the row of indexes"
        )
    for log in logs:
        if log.is_in_table and len(log.numbers or ()) > len(indexes):
            raise ValueError(f"{log.quoted} has more entries than there are indexes. Keep only the columns of the log")


# Names


def _check_name(row: Row, *, needs_one: bool) -> None:
    if needs_one and not row.name:
        raise ValueError(f'{row.quoted} has no name. In a table, each row begins with a name or "index". {HOW}')
    if not row.mark and row.name.isalpha() and (found := _NUMBER_IN_NAME.match(row.text)):
        raise ValueError(
            f"the first number in {row.quoted} may be part of the name. "
            f'Put a colon after the name, as in "{found[1]} 1: 1 1 2"'
        )
    if DOWN.search(row.name):
        raise ValueError(f'{row.quoted} has a remark in place of a name. Write it as in "S1 (down): 1 1 2"')
    if _NO_SERVER.search(row.name) and not row.remarks.terms_led:
        raise ValueError(
            f"{row.quoted} is not a server's log. Delete it: the answers follow from the logs alone. "
            'If you meant a log, name its server, as in "S1: 1 1 2"'
        )


def _refuse_missing_names(rows: Sequence[Row], *, has_lines: bool) -> None:
    """Refuse a row without a name among rows with names, unless those need theirs for a role or a remark."""
    named = [row for row in rows if row.name]
    nameless = next((row for row in rows if not row.name), None)
    if nameless is None or not named:
        return
    have_reasons = all(row.cells and (row.has_remarks or _ROLE.fullmatch(row.name)) for row in named)
    if have_reasons and (len(named) == 1 or not has_lines):
        return
    if len(named) == 1 and named[0].cells and named[0].mark == ":" and _is_numbered(named[0]) and not has_lines:
        return  # as in "a: 1 1 2 / 1 1 / 1"
    raise ValueError(
        f"{named[0].quoted} has a name, but {nameless.quoted} has none. Give each log a name and one line, "
        'write "index:" before indexes, and delete headings'
    )


def _refuse_unusual_names(rows: Sequence[Row]) -> None:
    """Refuse a row whose name is unlike the other names."""
    named = [row for row in rows if row.name]
    for row in named:
        others = [other for other in named if other is not row]
        if others and (_is_unusual(row, others) or (row is rows[0] and _may_be_heading(row, others))):
            raise ValueError(
                f'{row.quoted} may be no server\'s log. Delete it if it is a heading or a note, and write "index:" '
                f"before indexes. {_IF_A_SERVER}"
            )


def _may_be_heading(row: Row, others: Sequence[Row]) -> bool:
    """Return whether a first row is a word with nothing after it, or with numbers that may be the indexes."""
    is_i_for_index = row.name == "i" and all(other.name != "j" for other in others)
    if (_is_numbered(row) and not is_i_for_index) or _ROLE.fullmatch(row.name):
        return False
    return not row.cells or (row.mark != "()" and _counts(row) and _is_longest(row, others))


def _is_unusual(row: Row, others: Sequence[Row]) -> bool:
    if row.mark == "=" and len(row.cells) == 1 and len(others) > 1 and all(other.mark != "=" for other in others):
        return True
    if row.name.lower() == "leader" and row.numbers and len(row.numbers) == 1:  # "leader: 3" may mean S3
        return any(other.name.endswith(str(row.numbers[0])) and not _ROLE.fullmatch(other.name) for other in others)
    if _ROLE.fullmatch(row.name) or (row.mark == "()" and row.cells):
        return False
    patterns = Counter(map(_pattern, others))
    if not _is_numbered(row) and sum(map(_is_numbered, others)) > 1:
        return True
    return _pattern(row) not in patterns and max(patterns.values()) > 1


def _is_numbered(row: Row) -> bool:
    """Return whether a name is one of a series, as "S1", "b" and "Node C" are."""
    return bool(_NUMBER_OR_LETTER.search(row.name))


def _pattern(row: Row) -> str:
    """Return what the names in a series have in common. Other names have only their punctuation in common."""
    return _NUMBER_OR_LETTER.sub("#", row.name.lower()) if _is_numbered(row) else row.mark


# Columns


def _refuse_unclear_gaps(rows: Sequence[Row]) -> None:
    """Refuse rows in which tabs or wide gaps may separate something other than entries."""
    for row in rows:
        between = {row.text[one.stop : other.start] for one, other in pairwise(row.cells)}
        if {"\t", " "} <= between:
            raise ValueError(f"the tabs in {row.quoted} may separate entries or logs. {HOW}")
        if len(rows) == 1 and " " in between and any(re.fullmatch(" {2,}", gap) for gap in between):
            raise ValueError(f"the wide gaps in {row.quoted} may separate entries or logs. {HOW}")
    is_sheet = len(rows) > 1 and all(not row.name and re.fullmatch(r"\d+\t[\d\t]*", row.text) for row in rows)
    if is_sheet and _first_column_counts(rows):
        raise ValueError(f'the first number in {rows[1].quoted} may be a name or a term. Write names as in "S2: 1 1"')


def _columns(row: Row) -> list[range]:
    """Return the columns that each cell takes on a screen."""
    columns, end, width = [], 0, 0
    for cell in row.cells:
        indent = width % 8  # only the distance from the last tab stop matters
        width += len((" " * indent + row.text[end : cell.start]).expandtabs()) - indent
        columns.append(range(width, width + cell.stop - cell.start))
        end, width = cell.stop, columns[-1].stop
    return columns


def _check_columns(rows: Sequence[Row]) -> None:
    """Refuse a log that leaves a blank where another row has its entry of the same index."""
    placed = [(row, _columns(row)) for row in rows if row.cells and not row.is_in_table]
    for (row, own), (ruler, other) in permutations(placed, 2):
        skips_a_column = any(
            _is_aligned(own[place - 1], other[place - 1]) and other[place].stop < own[place].start
            for place in range(1, min(len(row.numbers or ()), len(other)))
        )
        if skips_a_column or _begins_later(row, own[0], ruler, other):
            raise gap_in(row.text.strip())


def _begins_later(row: Row, first: range, ruler: Row, columns: Sequence[range]) -> bool:
    """Return whether a log is blank below the first cell of the ruler, and begins below a later one."""
    label = row.text[: row.cells[0].start]
    is_shifted = bool(ruler.name) and _indent(row) != _indent(ruler)  # as the first line between triple quotes is
    if not (row.name and row.numbers and label.endswith(("  ", "\t\t"))) or is_shifted:
        return False
    is_blank = len(label.rstrip().expandtabs()) <= columns[0].start and columns[0].stop < first.start
    return is_blank and any(_is_aligned(first, column) for column in columns[1:])


def _indent(row: Row) -> int:
    return len(row.text) - len(row.text.lstrip())


def _is_aligned(one: range, other: range) -> bool:
    return one.start == other.start or one.stop == other.stop
