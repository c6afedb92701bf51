"""Say why a student's points have changed, by comparing the facts behind the old and the new ones.

If several facts that bear on a task have changed in one run, all of them are named.
"""

from collections.abc import Collection, Iterator
from datetime import datetime

from raft_lab.base.words import counted, in_points
from raft_lab.tools.grading.assignment.publishing.last_table import Cell, StudentRow

HANDED_IN = "handed in"
UNKNOWN = "the cause is not known"
FIRST_MARK = "your points for a written answer"

_CORRECTION_REMOVED = "a correction was removed"
_RULES_FOR_MARKS = {
    "seed": "another seed",
    "version": "another version of raft_lab or Python",
    "own_tasks": "your tasks have changed",
    "program": "another name for the program",
    "partial_credit": "the rule for partial credit has changed",
    "counts": "the rule for which answer counts has changed",
}


def causes_of(task: str, old: StudentRow, new: StudentRow, in_both_tables: Collection[str]) -> list[str]:
    """Return why the points for a task differ between a student's rows.

    Args:
        task: the task's name.
        old: the row in the last table. It is empty if there was none.
        new: the row in the new table, likewise.
        in_both_tables: the hashes of the hand-ins that both tables have, for any student.
    """
    before, now = old.cells.get(task), new.cells.get(task)
    if new.tasks and task not in new.tasks:
        return [f"{task} no longer counts"]
    if old.tasks and task not in old.tasks:
        return [f"{task} now counts"]
    if now and now.is_corrected:
        return ["a correction"]
    if old.cells and old.rules is None:
        return [UNKNOWN]

    has_a_row = bool(new.tasks)  # otherwise, the correction may now belong to a row with another name
    causes = [_CORRECTION_REMOVED] if before and before.is_corrected and has_a_row else []
    about_files = list(_about_files(old, new, in_both_tables))
    if not (before and now and old.hand_ins):
        return causes + about_files or [UNKNOWN]
    if before.max_points != now.max_points and now.points and not now.account.given:
        causes.append(f"{task} is now worth {in_points(now.max_points)}")
    if (before.account.share, before.account.percent_off) != (now.account.share, now.account.percent_off):
        causes += [*about_files, *_about_rules(old, new, before, now)]
    if before.account.given != now.account.given and not about_files:
        causes.append("your points in written.csv have changed" if before.account.given else FIRST_MARK)
    if not causes and old.rules == new.rules and before.account.share != now.account.share:
        return ["the answer was checked again"]
    return causes or [UNKNOWN]


def _about_files(old: StudentRow, new: StudentRow, in_both_tables: Collection[str]) -> Iterator[str]:
    before, now = dict(old.hand_ins).keys(), dict(new.hand_ins).keys()
    if any(digest not in in_both_tables for digest in now - before):
        yield "a new file" if before else HANDED_IN
    if any(digest not in in_both_tables for digest in before - now):
        yield "a file was removed or replaced"
    if any(digest in in_both_tables for digest in before ^ now):
        yield "the class list or the groups have changed"
    if any(digest in before and digest in now for digest, _ in set(old.hand_ins) ^ set(new.hand_ins)):
        yield "a file has another time"


def _about_rules(old: StudentRow, new: StudentRow, before: Cell, now: Cell) -> Iterator[str]:
    changed = {name for name, _ in (old.rules or {}).items() ^ (new.rules or {}).items()}
    if old.was_late or new.was_late:
        if before.account.due != now.account.due:
            yield _about_deadline(before, now)
        if "late" in changed:
            yield "the rules for late work have changed"
    if (before.account.share, before.account.answer) != (now.account.share, now.account.answer):
        yield from (cause for name, cause in _RULES_FOR_MARKS.items() if name in changed)


def _about_deadline(before: Cell, now: Cell) -> str:
    if now.account.has_extension:
        return f"an extension until {_day(now.account.due)}"
    if not now.account.due:
        return "the deadline was removed"
    if before.account.has_extension and now.account.due < before.account.due:
        return "the extension was removed"
    return "another deadline"


def penalty_of(cells: Collection[Cell]) -> str:
    """Return what these cells would earn on time and how late they are, or '' if they have no penalty."""
    days = {cell.account.days_late for cell in cells if not cell.is_corrected and cell.account.before_penalty}
    on_time = sum(cell.points if cell.is_corrected else cell.account.before_penalty for cell in cells)
    if not any(days):
        return ""
    if len(days) > 1:
        return f"{in_points(on_time)}, some of them {counted(max(days), 'day')} late"
    return f"{in_points(on_time)}, {counted(max(days), 'day')} late"


def first_arrival(row: StudentRow) -> str:
    """Describe a student's first hand-in, if it has no penalty."""
    if row.was_late:
        return "handed in late"
    for cell in row.cells.values():
        if cell.account.has_extension:
            arrival = "on time" if cell.account.handed_in else HANDED_IN
            return f"{arrival}, with an extension until {_day(cell.account.due)}"
    return HANDED_IN


def _day(time: str) -> str:
    when = datetime.fromisoformat(time)
    return f"{when.day} {when:%B}"
