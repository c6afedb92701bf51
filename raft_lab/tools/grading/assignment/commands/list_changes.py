"""Tell an instructor what a newer class list changes, and refuse one that would lose students or extensions."""

from collections.abc import Iterator
from datetime import datetime
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.classroom.deadlines import columns_of_extensions
from raft_lab.tools.grading.classroom.moodle_dates import moodles_dates
from raft_lab.tools.grading.classroom.newer_list import NewerList
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.long_lists import listed

_MAX_NAMES = 10


def list_changes(old: Roster, newer: NewerList, given: Path, kept: Path, deadline: datetime | None) -> Iterator[str]:
    """Yield what a newer class list changes. Refuse one that seems to be for another class."""
    new, gone, added = newer.roster, newer.kept, newer.added
    is_a_section = new.titles == old.titles and len(added) < len(old.rows) - len(gone)
    if len(gone) > len(old.rows) / 2 and not is_a_section:
        raise RaftLabError(
            f"{given} lacks {len(gone)} of the {len(old.rows)} students, such as {gone[0]}. "
            f"If it really is the whole class, copy it to {kept}."
        )
    if added:
        yield f"The new class list adds {listed(added, _MAX_NAMES)}."
    if gone:
        yield (
            f"The new class list lacks {listed(gone, _MAX_NAMES)}. They stay in the table and keep their grades. "
            "If the import does not know a student who has left, skip that line."
        )
    if renamed := [f"{before} is now {now}" for before, now in newer.renamed.items()]:
        yield f"The new class list has other names: {listed(renamed, _MAX_NAMES)}."
    lost = [heading for heading in columns_of_extensions(old) if heading.casefold() not in new.titles]
    if lost and "deadline" not in new.titles:
        raise RaftLabError(
            f"{given} lacks the column {lost[0]}, so students would lose their extensions. "
            f"Move these to [extensions] in {SETTINGS_FILE}, and delete that column in {kept}."
        )
    in_moodle = moodles_dates(old, deadline) if deadline else None
    if in_moodle and (in_moodle.personal or in_moodle.unclear) and not new.is_worksheet:
        raise RaftLabError(
            f"{given} is not Moodle's grading worksheet, so students would lose their extensions. "
            'Choose "Download grading worksheet" in this assignment, and give that file.'
        )
