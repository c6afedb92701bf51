"""What `grade` and `correct` print about doubts: who waits and why, and what --import-anyway has let through."""

import textwrap
from collections.abc import Iterable, Iterator, Sequence

from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted, printable
from raft_lab.tools.grading.assignment.commands.file_names import REPORTS
from raft_lab.tools.grading.assignment.commands.folder import Update
from raft_lab.tools.grading.assignment.publishing.outputs import CLASS_PAGE
from raft_lab.tools.grading.assignment.publishing.waiting_table import WAITING
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.scores import is_held_back, points_to_import
from raft_lab.tools.grading.waiting import REASONS, Kind, Wait
from raft_lab.tools.grading.written.page import WRITTEN_PAGE
from raft_lab.tools.grading.written.table import WRITTEN

_MAX_NAMES = 10
_MAX_ROWS = 10
_MAX_REASON_CHARS = 220


def about_waiting(update: Update) -> Iterator[str]:
    """Yield a table of the doubts, and how to settle them. All unmarked written answers share a line."""
    folder = update.facts.home
    waits = [(result, wait) for result in update.results.results for wait in result.waits]
    others = [(result, wait) for result, wait in waits if wait.kind is not Kind.WRITTEN]
    yield f"{counted(update.waiting, 'grade waits', 'grades wait')}, so the import and the feedback are not complete:"
    if others:
        rows = [(one.student, wait.kind, points_to_import(one), wait.otherwise, _why(wait)) for one, wait in others]
        yield from aligned([("student", "reason", "now", "otherwise", "why"), *rows[:_MAX_ROWS]])
        if len(rows) > _MAX_ROWS:
            yield f"  and {len(rows) - _MAX_ROWS} more"
    if unmarked := [result.student for result, wait in waits if wait.kind is Kind.WRITTEN]:
        yield f"  {listed(unmarked, _MAX_NAMES)}: {REASONS[Kind.WRITTEN]}."
        answers = counted(update.unmarked, "written answer")
        yield f"Read {folder / WRITTEN_PAGE}, and fill in the points for {answers} in {folder / WRITTEN}."
    if others:
        yield (
            f"Read {folder / REPORTS / CLASS_PAGE}#waiting, and enter points, times or extensions in "
            f'{folder / WAITING}. To accept the points under "now" instead, add --import-anyway REASON.'
        )
    yield f"Then run: {own_command('grade', folder)}"


def about_accepted(update: Update) -> Iterator[str]:
    """Yield the points that this command's --import-anyway has let through. No student is left out of this list."""
    by_name = {result.student: result for result in update.results.results}
    rows = []
    for student, wait in update.accepted:
        result = by_name[student]
        points = result.on_platform or points_to_import(result)
        rows.append((student, f"{points}, but it still waits" if is_held_back(result) else points, _why(wait)))
    if rows:
        yield "--import-anyway has let these points through:"
        yield from aligned(rows)


def _why(wait: Wait) -> str:
    return printable(textwrap.shorten(wait.why, _MAX_REASON_CHARS, placeholder="…"))


def aligned(rows: Iterable[Sequence[str]]) -> Iterator[str]:
    """Yield an indented line for each row of a table."""
    table = list(rows)
    widths = [max(map(len, column)) for column in zip(*table, strict=True)]
    for row in table:
        yield "  " + "   ".join(map(str.ljust, row, widths)).rstrip()
