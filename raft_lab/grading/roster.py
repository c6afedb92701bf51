"""The tables that an instructor brings: the class list and corrections.

The class list says which submission is whose and who handed in nothing. It also has the form of the table with points
that a platform imports. Corrections are in a file of their own, so they still apply when grading runs again.
"""

import copy
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import NamedTuple
from unicodedata import normalize

from raft_lab.base.errors import RaftLabError
from raft_lab.grading.names import fits_damaged, may_be_called, plain, resembles, student_of
from raft_lab.grading.register import POINTS
from raft_lab.grading.results import Mark, Result, Results
from raft_lab.grading.tables import as_csv, number, read_table, restored_id, restored_text

_KINDS = "student|full|first|given|last|family|sur|vor|nach|vollständiger"
_NAMES = re.compile(f"student|(({_KINDS})[ _-]?)?name|(pré)?nom( de.*)?|nombre|apellido.*", re.IGNORECASE)
_FULL_NAME = re.compile("student.*|full.*|voll.*", re.IGNORECASE)
_GIVEN_NAME = re.compile("first|given|vor|prénom", re.IGNORECASE)
_FAMILY_NAME = re.compile("last|family|sur|nach|apellido|nom$", re.IGNORECASE)
_OTHER_PEOPLE = (  # whose IDs and addresses may be in a student's row
    r"advis[eo]r|supervisor|instructor|teacher|professor|lecturer|tutor|mentor|grader|marker|assistant|\bta[\W_]"
    r"|parent|guardian|partner|emergency"
)
_IDS = re.compile(
    rf"(?!.*(group|course|section|assignment|@|{_OTHER_PEOPLE}))"
    r".*((^|[\W_]|s|student|user|net)id([\W_]|$)|identifier|login|user[ _]?name|e-?mail).*",
    re.IGNORECASE,
)
_OWN_IDS = re.compile(  # columns in which two students cannot have the same value
    r"(?:(?:sis|student|user|net|canvas|login)[ _-]?)*(?:id(?:[ _]number)?|identifier|login|name|e-?mail(?:.address)?)",
    re.IGNORECASE,
)
_WITH_ID = re.compile(r"(.+?)_(\d+|\S+@\S+)")  # leekim_1237
_GROUPS = "(group|team)s?([ _]name)?|gruppen?|groupes?|grupos?"
_GROUP_NAME = r"(project|lab)?[ _]?(group|team|gruppe)[ _]?(\d+|[a-z])"
_NO_GROUP = ("", "na", "nan", "none", "null")  # as `plain` writes them
_NO_ID = (*_NO_GROUP, "0", "tbd", "unknown")
_NOBODY = ("", "Points Possible", "Test Student")  # rows of Canvas that are not students
_NOTHING = "Nothing was handed in for this exercise."
_CANVAS_IDS = ("id", "sis user id", "sis login id", "integration id", "root account")  # as its import expects them
_NUMBER_COLUMNS = {"Canvas": "id", "Moodle": "identifier"}  # these have the number that is also in the files' names


class Roster:
    """The class list, as Canvas, Moodle or a spreadsheet saved it.

    Attributes:
        header: the names of the columns.
        titles: the same in lower case.
        rows: each student's row, by the name under which the student appears in all results.
        groups: the members of each group, by its name in lower case.
        platform: "Canvas" or "Moodle" if that platform exported the list, or ''.

    Raises:
        RaftLabError: the file is no table, lists no students, has damaged numbers, has two indistinguishable rows,
            or gives two students the same ID.
    """

    def __init__(self, path: Path) -> None:
        self.header, *rows = read_table(path, _weight)
        self.titles = [normalize("NFKC", head).casefold() for head in self.header]
        self._name_columns = _name_columns(self.header)
        self._id_columns = [at for at, head in enumerate(self.header) if _IDS.fullmatch(head)]
        self.platform = ""
        if {"id", "section"} <= {*self.titles}:
            self.platform = "Canvas"
        elif "identifier" in self.titles:
            self.platform = "Moodle"

        rows = [[restored_id(cell) if at in self._id_columns else cell for at, cell in enumerate(row)] for row in rows]
        rows = [row for row in rows if self._is_student(row)]
        self._id_columns = [at for at in self._id_columns if self._tells_students_apart(path, at, rows)]
        people: defaultdict[_Person, list[list[str]]] = defaultdict(list)  # a student may be listed more than once
        for row in rows:
            person = self._person_in(row)
            self._refuse_damaged_numbers(path, person.name, row)
            if not person.ids and person in people:
                raise RaftLabError(
                    f"{path} lists two students called {person.name}: add a column with their IDs or emails"
                )
            people[person].append(row)
        if not people:
            raise RaftLabError(f"{path} lists no students: it needs a column called Name, ID or Email")

        namesakes = Counter(person.name for person in people)
        self._people = {person.label(namesakes[person.name] > 1): person for person in people}
        self._called = {student: may_be_called(one.name, *one.ids) for student, one in self._people.items()}
        self._all_rows = {student: people[person] for student, person in self._people.items()}
        self._namesakes: dict[str, str] = {}  # submissions that must not count for the student whom they resemble
        self.rows = {student: own[-1] for student, own in self._all_rows.items()}
        self.groups: defaultdict[str, list[str]] = defaultdict(list)
        for at in (at for at, head in enumerate(self.header) if re.fullmatch(_GROUPS, head, re.IGNORECASE)):
            for student, row in self.rows.items():
                for group in restored_id(normalize("NFKC", row[at])).split(","):
                    if plain(group) not in _NO_GROUP:
                        self.groups[group.strip().casefold()].append(student)

    def _is_student(self, row: list[str]) -> bool:
        return bool(plain("".join(row))) and self._person_in(row).name not in _NOBODY and not _is_footer(row)

    def _tells_students_apart(self, path: Path, column: int, rows: list[list[str]]) -> bool:
        """Return whether no two students share a value in a column, as they do in "School ID".

        Raises:
            RaftLabError: two students share a value, although the column is for their own IDs or addresses.
        """
        owners: dict[str, str] = {}
        for row in rows:
            if plain(row[column]) in _NO_ID or re.search(r"\dE\+\d", row[column]):  # missing, or rounded
                continue
            name = self._person_in(row).name
            first = owners.setdefault(_comparable(row[column]), name)
            if plain(first) == plain(name):
                continue
            if _OWN_IDS.fullmatch(self.header[column]):
                raise RaftLabError(
                    f"{path}: {first} and {name} both have {row[column]} in the column {self.header[column]}. "
                    "Correct one of them"
                )
            return False
        return True

    def _person_in(self, row: list[str]) -> "_Person":
        ids = tuple(row[at] for at in self._id_columns if row[at])
        name = " ".join(" ".join(restored_text(row[at]) for at in self._name_columns).split()) or " ".join(ids[:1])
        return _Person(re.sub("(.+?), (.+)", r"\2 \1", name), ids)

    def _refuse_damaged_numbers(self, path: Path, name: str, row: list[str]) -> None:
        """Check the numbers in a student's row on which the gradebook depends."""
        cells = dict(zip(self.titles, row, strict=True))
        way_out = "Export the list again, and use it without saving it in a spreadsheet"
        if self.platform == "Canvas" and re.search(r"\dE\+\d", cells["id"]):
            raise RaftLabError(f"{path}: a spreadsheet has rounded the ID of {name} to {cells['id']}. {way_out}")
        if (most := cells.get("maximum grade")) and number(most) is None:
            raise RaftLabError(f"{path}: the maximum grade of {name} is {most!r}, which is no plain number. {way_out}")

    def students_called(self, name: str) -> list[str]:
        """Return the students who match a name, an ID, an email address or the name of a submission.

        A submission such as leekim_1237 has a name and a number. It matches a student who has both. Otherwise, the
        number decides if it is one of the list's IDs. The name alone decides last. A number never gives
        one student the work that has exactly the name of another.
        """
        if name in self.rows:
            return [name]
        called = student_of(name, ())
        if called in self._namesakes:
            return []
        if found := self._exactly(called):
            return found
        with_id = _WITH_ID.fullmatch(called)
        if not with_id:
            return self._with_id(called) or self._despite_damage(called)
        own_name, own_id = with_id.groups()
        if self._members(called) or re.fullmatch(_GROUP_NAME, own_name, re.IGNORECASE):
            return []  # the number is that of the member who handed in
        by_id = self._with_id_in(called)
        # On the same platform, another number means another student with that name.
        is_certain = _platform_of(called) == self.platform and own_id.isdigit()
        is_gradescopes = "@" in own_id and " " in own_name  # "Kate Lee_kl@uni.edu", but not kate_kl@uni.edu
        if is_certain or (by_id and is_gradescopes):
            return [] if self._contradiction(called) else by_id
        # The number may be from another system and equal an ID by chance, so the name must not contradict it.
        if by_name := self._exactly(own_name) or self._despite_damage(own_name):
            return [student for student in by_name if student in by_id] or by_name
        return [student for student in by_id if resembles(self._people[student].name, own_name)]

    def _with_id_in(self, called: str) -> list[str]:
        """Return the students who have the ID in the name of a submission, such as leekim_1237."""
        with_id = _WITH_ID.fullmatch(called)
        if not with_id:
            return []
        if _platform_of(called) == self.platform and with_id[2].isdigit():
            column = self.titles.index(_NUMBER_COLUMNS[self.platform])
            return [student for student, row in self.rows.items() if re.sub(r"^\D+", "", row[column]) == with_id[2]]
        return self._with_id(with_id[2])

    def _contradiction(self, called: str) -> str:
        """Return a sentence if a submission has the name of one student on the list and the ID of another, or ''."""
        with_id = _WITH_ID.fullmatch(called)
        if not with_id:
            return ""
        by_name, by_id = self._exactly(with_id[1]), self._with_id_in(called)
        if not by_name or not by_id or set(by_name) & set(by_id):
            return ""
        return f"{called} has the name of {' and '.join(by_name)}, but the ID of {' and '.join(by_id)}."

    def among(self, names: Iterable[str]) -> "Roster":
        """Return the class list for these submissions, on which no student gets the work of a namesake.

        If several IDs of one platform match a student, only the one that is on the list still matches.
        """
        candidates = defaultdict(set)
        for name in names:
            called, students = student_of(name, ()), self.students_called(name)
            with_id = _WITH_ID.fullmatch(called)
            if with_id and len(students) == 1 and not re.fullmatch(r"0?\d", with_id[2]):  # ada_2 is a second version
                candidates[students[0], _platform_of(called)].add(called)
        namesakes = dict(self._namesakes)
        for (student, _), own in candidates.items():
            if len({called.rpartition("_")[2] for called in own}) > 1:
                listed = {called for called in own if student in self._with_id_in(called) + self._exactly(called)}
                namesakes |= dict.fromkeys(sorted(own - listed), student)
        roster = copy.copy(self)
        roster._namesakes = namesakes
        return roster

    def doubts(self, names: Iterable[str]) -> Iterator[str]:
        """Yield remarks about submissions whose name and ID do not agree with the list, and say who gets the points."""
        for name in names:
            called = student_of(name, ())
            if student := self._namesakes.get(called):
                yield (
                    f"{name} counts for nobody: submissions with different IDs have the name of {student}, "
                    "and this ID is not in that student's row."
                )
            elif contradiction := self._contradiction(called):
                owners = " and ".join(self._owners(name)) or "nobody"
                yield f"{contradiction} It counts for {owners}. Check the IDs on the class list."

    def _exactly(self, text: str) -> list[str]:
        """Return the students who have this name or ID, apart from accents, punctuation and the order of words."""
        letters = plain(text)
        return [student for student, names in self._called.items() if letters in names]

    def _with_id(self, text: str) -> list[str]:
        """Return the students who have this ID. Spreadsheets drop the zeros with which long numbers begin."""
        wanted = _comparable(restored_id(text))
        return [student for student, one in self._people.items() if wanted in map(_comparable, one.ids)]

    def _despite_damage(self, name: str) -> list[str]:
        """Return the students whose names on the list are this one, apart from letters that were lost."""
        if name.isascii():
            return []
        return [student for student, one in self._people.items() if fits_damaged(one.name, name)]

    def listed_as(self, name: str) -> str:
        """Return the name on the list for a submission, or its own name if it does not match exactly one student."""
        students = self.students_called(name)
        return students[0] if len(students) == 1 else name

    def matched_by_id(self, names: Iterable[str]) -> dict[str, str]:
        """Return the submissions that match a student who has another name on the list, each with that student."""
        found = {}
        for name in names:
            student = self.listed_as(name)
            if student != name and student not in self._exactly(name) + self._exactly(name.rpartition("_")[0]):
                found[name] = student
        return found

    def cells(self, name: str, column: str) -> list[str]:
        """Return what a column says about the student of a submission, or about each member of its group."""
        if column not in self.titles:
            return []
        return [row[self.titles.index(column)] for student in self._owners(name) for row in self._all_rows[student]]

    def _members(self, name: str) -> list[str]:
        """Return the members of the group after which a submission is named, or an empty list."""
        called = student_of(name, ())
        for text in (plain(re.sub(r"_\d+$", "", called)), plain(called)):
            found = [own for group, own in self.groups.items() if text == _group_called(group)]
            if len(found) == 1:
                return found[0]
        return []

    def _owners(self, name: str, group_work: bool = False) -> list[str]:
        """Return the students on the list who get the points of a submission. Its name may be that of a group."""
        students = self.students_called(name)
        if len(students) != 1:
            return self._members(name)
        return next((group for group in self.groups.values() if group_work and students[0] in group), students)

    def applied(self, results: Results, group_work: bool = False) -> Results:
        """Return the best result of each student on the list, followed by the results of unknown students.

        In group work, all members of a group get the best result of the group.
        """
        roster = self.among(result.student for result in results.results)
        first = results.results[0].marks
        blank = tuple(Mark(mark.exercise, 0.0, mark.max_points, False, _NOTHING, started=False) for mark in first)
        best = {student: Result(student, "", blank) for student in self.rows}
        for result in results.results:
            for student in roster._owners(result.student, group_work) or [result.student]:
                shared = student in self.rows and roster.students_called(result.student) != [student]
                told = *result.remarks, *[f"This includes the work that {result.student} handed in."] * shared
                other = best.get(student, Result(student, "", blank))
                pairs = zip(result.marks, other.marks, strict=True)
                marks = tuple(max(pair, key=lambda mark: (mark.points, mark.started, mark.shown)) for pair in pairs)
                unread, remarks = other.unread + result.unread, other.remarks + told
                best[student] = Result(student, other.key + result.key, marks, unread, remarks)
        return Results(tuple(best.values()))

    def gradebook(self, results: Results, title: str) -> str:
        """Return the points in the list's columns, to import. Leave out students without a graded answer."""
        columns: list[int | None] = [*range(len(self.header)), None]  # None stands for the points
        if self.platform == "Canvas":
            columns = [*self._canvas_columns(), None]
        elif {"identifier", "grade"} <= {*self.titles}:  # Moodle's grading worksheet
            grade = self.titles.index("grade")
            title = self.header[grade]
            columns = [None if at == grade else at for at in range(len(self.header))]
        rows = [[title if at is None else self.header[at] for at in columns]]
        if self.platform == "Canvas":
            rows.append(["Points Possible", *[""] * (len(columns) - 2), f"{results.results[0].max_points:g}"])
        for result in results.results:
            readable = any(mark.started and mark.summary not in result.unread for mark in result.marks)
            graded = result.key and (readable or not result.unread)
            if (row := self.rows.get(result.student)) and (graded or any(mark.corrected for mark in result.marks)):
                scale = number(dict(zip(self.titles, row, strict=True)).get("maximum grade", "")) or result.max_points
                points = f"{round(result.points * scale / result.max_points, 2):g}"
                rows.append([points if at is None else row[at] for at in columns])
        return as_csv(rows, formulas=True)

    def moodle_folder(self, student: str) -> str:
        """Return the name of the folder by which Moodle knows a student of its grading worksheet."""
        participant = re.sub(r"\D", "", self.rows[student][self.titles.index("identifier")])
        name = " ".join(re.findall(r"[^\W_]+", student))[:50]  # Moodle expects the number after the first underscore
        return f"{name}_{participant}_assignsubmission_file_"

    def _canvas_columns(self) -> list[int]:
        """Return the columns that identify a student, in the order that Canvas's import expects."""
        names = self._name_columns[::-1]  # LastName, FirstName
        ids = [self.titles.index(title) for title in _CANVAS_IDS if title in self.titles]
        return list(dict.fromkeys([*names, *ids, *self._id_columns, self.titles.index("section")]))


class _Person(NamedTuple):
    """A student on the list: the name, given name first, and all IDs and email addresses."""

    name: str
    ids: tuple[str, ...]

    def label(self, has_namesake: bool) -> str:
        """Return the name for all results. It includes IDs if the name alone does not tell who it is."""
        if has_namesake:
            return f"{self.name} ({', '.join(self.ids)})"
        if self.ids and not plain(self.name):
            return f"{self.name} ({self.ids[0]})"
        return self.name


def _platform_of(called: str) -> str:
    """Return the platform that writes names like this one: leekim_99 is Canvas's, and Lee Kim_99 is Moodle's."""
    return "Canvas" if called == called.lower() and " " not in called else "Moodle"


def _weight(cell: str) -> int:
    """Return how strongly a cell suggests that its row is the header of a class list."""
    if _NAMES.fullmatch(cell):
        return 2
    return 1 if _IDS.fullmatch(cell) else 0


def _name_columns(header: list[str]) -> list[int]:
    """Return the columns that make up a student's name, family name last."""
    columns = [at for at, head in enumerate(header) if _NAMES.fullmatch(head)]
    given = [at for at in columns if _GIVEN_NAME.match(header[at])]
    family = [at for at in columns if _FAMILY_NAME.match(header[at])]
    if given and family:
        return [*given, *family]
    if full := [at for at in columns if _FULL_NAME.fullmatch(header[at])]:
        return full[-1:]
    return sorted(columns, key=lambda at: (at not in given, at in family))


def _is_footer(row: list[str]) -> bool:
    """Return whether a row is a sum or a note below the students."""
    first = next(cell for cell in row if cell)
    return re.match(r"(total|average)s?( ?:|$| \d)|\d+ students$|# ", first, re.IGNORECASE) is not None


def _comparable(id: str) -> str:
    """Return an ID in the form in which it is compared."""
    return id.lstrip("0") if re.fullmatch(r"\d{4,}", id) else id.casefold()


def _group_called(group: str) -> str:
    """Return the name of a group's files, as `plain` writes it. The group 7 hands in as group7."""
    return f"group{group}" if group.isdigit() else plain(group)


def corrected(results: Results, path: Path, roster: Roster | None = None) -> Results:
    """Return the results with the instructor's points. Skip lines about tasks that were not graded this time."""
    needed = {"student", "task", "points"}
    header, *rows = read_table(path, lambda cell: cell.casefold() in needed)
    if missing := needed - {*map(str.casefold, header)}:
        raise RaftLabError(f"{path} has no column {min(missing)}; the first line must be: student,task,points,reason")
    new = {(result.student, mark.exercise): mark for result in results.results for mark in result.marks}
    for row in rows:
        line = dict(zip(map(str.casefold, header), row, strict=True))
        name, task, told = (line.get(column, "") for column in ("student", "task", "points"))
        students, points = (roster and roster.students_called(name)) or [name], number(told)
        mark = new.get((students[0], task)) if len(students) == 1 else None
        if mark and points is not None and points <= mark.max_points:
            change = f"Corrected from {mark.points:g} to {points:g} points: {line.get('reason', '')}"
            passed = mark.passed or points == mark.max_points
            new[students[0], task] = replace(mark, points=points, passed=passed, started=True, corrected=change)
        elif task not in POINTS or task in results.exercises:
            wrong = f"points {told!r}" if mark else f"student {name!r}" if task in POINTS else f"task {task!r}"
            raise RaftLabError(f"{path}: the line {', '.join(row)!r} matches no result; check the {wrong}")
    return Results(tuple(replace(r, marks=tuple(new[r.student, m.exercise] for m in r.marks)) for r in results.results))
