"""Remember the names that students have had on an assignment's class lists. Their files keep these names."""

from collections import defaultdict
from collections.abc import Mapping
from pathlib import Path
from typing import NamedTuple

from raft_lab.base.values import FrozenMap
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.json_format import DAMAGE, JsonFormat

_FORMAT = JsonFormat("raft_lab earlier names", 1)


class _Known(NamedTuple):
    """A student's label and own IDs on the latest list that had this student, and the names and IDs on all lists."""

    label: str
    ids: list[str]
    names: list[str]


class EarlierNames:
    """The students of all class lists so far. A missing or damaged file has none.

    Attributes:
        file: where they are saved.
    """

    def __init__(self, file: Path) -> None:
        self.file = file
        try:
            self._students = [
                _Known(str(one["label"]), list(map(str, one["ids"])), list(map(str, one["names"])))
                for one in _FORMAT.fields_in(file.read_bytes())["students"]
            ]
        except (OSError, *DAMAGE):
            self._students = []

    def applied_to(self, roster: Roster, renamed: Mapping[str, str] = FrozenMap()) -> Roster:
        """Remember a class list. Return it so that its students also match their earlier names.

        Args:
            roster: the latest list.
            renamed: the new labels that are already known, by the old ones.
        """
        by_id = {identifier: student for student in roster.rows for identifier in roster.own_ids(student)}
        names: defaultdict[str, set[str]] = defaultdict(set)
        unlisted = []
        for known in self._students:
            with_same_id = (by_id[identifier] for identifier in known.ids if identifier in by_id)
            student = next(with_same_id, renamed.get(known.label, known.label))
            if student in roster.rows:
                names[student].update(known.names)
            else:
                unlisted.append(known)
        listed = []
        for student, person in roster.people.items():
            all_names = {*names[student], *roster.names_of(student), *person.ids}  # a new name may bring a new address
            listed.append(_Known(student, roster.own_ids(student), sorted(all_names)))
            names[student].difference_update(person.ids)
        self._students = listed + unlisted
        return roster.with_earlier_names(names)

    def text(self) -> str:
        """Return the content of the file."""
        return _FORMAT.text({"students": [known._asdict() for known in self._students]})
