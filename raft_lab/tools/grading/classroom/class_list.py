"""Read the class list, as Canvas, Moodle or a spreadsheet saved it. `roster.py` matches submissions with it."""

import re
from collections import Counter, defaultdict
from collections.abc import Iterator
from enum import StrEnum
from pathlib import Path
from typing import NamedTuple
from unicodedata import normalize

from raft_lab.base.errors import RaftLabError
from raft_lab.tools.grading.classroom.name_order import given_name_first
from raft_lab.tools.grading.classroom.tables import number, read_table, restored_id, unescaped
from raft_lab.tools.grading.earlier_readings import restored_text
from raft_lab.tools.grading.submissions.names import plain

Row = list[str]

# The titles of columns with names, in English, German, French and Spanish
_KINDS = "student|full|first|given|last|family|sur|vor|nach|vollständiger"
_NAMES = re.compile(f"student|(({_KINDS})[ _-]?)?name|(pré)?nom( de.*)?|nombre|apellido.*", re.IGNORECASE)
_FULL_NAME = re.compile("student.*|full.*|voll.*", re.IGNORECASE)
_GIVEN_NAME = re.compile("first|given|vor|prénom", re.IGNORECASE)
_FAMILY_NAME = re.compile("last|family|sur|nach|apellido|nom$", re.IGNORECASE)

# The titles of columns with IDs and addresses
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
_GROUPS = re.compile("(group|team)s?([ _]name)?|gruppen?|groupes?|grupos?", re.IGNORECASE)
_CANVAS_ASSIGNMENT = re.compile(r"(?P<title>.*\S)\s+\((?P<id>\d+)\)")

# The contents of cells
_NO_GROUP = ("", "na", "nan", "none", "null")  # as `plain` writes them
_NO_ID = (*_NO_GROUP, "0", "tbd", "unknown")
POINTS_POSSIBLE = "Points Possible"  # begins the row in which Canvas says what each assignment is worth
_NOBODY = ("", POINTS_POSSIBLE, "Test Student")  # rows of Canvas that are not students
_CONTROL_CHARACTER = re.compile(r"(?!\s)[\x00-\x1f\x7f]")  # these break file names, pages and terminals
_ROUNDED = re.compile(r"\dE\+\d")  # a spreadsheet saves a long number as 1.23E+11
_FOOTER = re.compile(r"(total|average)s?( ?:|$| \d)|\d+ students$|# ", re.IGNORECASE)


class Platform(StrEnum):
    """A learning platform whose class lists and file names have a known form."""

    CANVAS = "Canvas"
    MOODLE = "Moodle"
    UNKNOWN = ""


NUMBER_COLUMNS = {Platform.CANVAS: "id", Platform.MOODLE: "identifier"}  # these numbers are also in the files' names


class Person(NamedTuple):
    """A student on the list: the name, given name first, and all IDs and email addresses."""

    name: str
    ids: tuple[str, ...]

    def label(self, has_namesake: bool) -> str:
        """Return the name for all results. It includes IDs if the name alone does not tell who it is."""
        if has_namesake:
            return f"{self.name} ({', '.join(self.ids)})"
        has_letters_or_digits = bool(plain(self.name))  # a spreadsheet may have left only question marks
        if self.ids and not has_letters_or_digits:
            return f"{self.name} ({self.ids[0]})"
        return self.name


class CanvasAssignment(NamedTuple):
    """An assignment that exists in Canvas.

    Attributes:
        title: its name in Canvas.
        id: Canvas's number for it.
        column: the number of its column in the class list.
        points_possible: the cell that says what it is worth, or '' if there is none.
    """

    title: str
    id: str
    column: int
    points_possible: str

    @property
    def header(self) -> str:
        """The name of its column, such as "Homework 1 (5501)"."""
        return f"{self.title} ({self.id})"


class ClassList:
    """The students in a CSV file. Each is known by a label: the name under which the student appears in all results.

    Args:
        path: the file.
        table: rows to use instead of those in the file, the header first.
        encoding: that of the file, if it is not in UTF-8.

    Attributes:
        table: the header and all rows, including those that are not about a student.
        header: the names of the columns.
        titles: the same in lower case.
        platform: the platform that exported the list.
        is_worksheet: whether it is Moodle's grading worksheet. That shows extensions, and the group that hands in.
        canvas_assignments: the assignments that have a column, if the list is from Canvas.
        name_columns: the numbers of the columns that make up a name, family name last.
        id_columns: the numbers of the columns with IDs and addresses that tell students apart.
        people: each student's name and IDs, by label.
        all_rows: each student's rows, by label. A student in two sections is listed twice.
        rows: the last of these rows, by label.
        groups: the labels of each group's members, by the group's name in lower case.

    Raises:
        RaftLabError: the file is no table, lists no students, has damaged numbers or letters, has two
            indistinguishable rows, or gives two students the same ID.
    """

    def __init__(self, path: Path, table: list[Row] | None = None, encoding: str = "") -> None:
        self._path = path
        table = table or cells_of_class_list(path, encoding)
        self.table = [[_CONTROL_CHARACTER.sub("", cell).strip() for cell in row] for row in table]
        self.header, *rows = self.table
        self.titles = [normalize("NFKC", title).casefold() for title in self.header]
        self.platform = _platform_with(self.titles)
        self.is_worksheet = self.platform is Platform.MOODLE and "status" in self.titles
        self.canvas_assignments = _canvas_assignments(self.header, rows) if self.platform is Platform.CANVAS else []
        self.name_columns = _name_columns(self.header)

        # The titles suggest which columns have IDs. These help to find the students' rows, and the rows then show
        # which of the columns really tell students apart.
        with_points = {assignment.column for assignment in self.canvas_assignments}  # such as "Login server (12)"
        self.id_columns = [
            column for column, title in enumerate(self.header) if _IDS.fullmatch(title) and column not in with_points
        ]
        self._refuse_garbled_letters(rows)
        rows = [row for row in map(self._with_restored_ids, rows) if self._is_student(row)]
        self.id_columns = [column for column in self.id_columns if self._tells_students_apart(column, rows)]
        rows_by_person = self._rows_by_person(rows)

        name_counts = Counter(person.name for person in rows_by_person)
        self.people = {person.label(has_namesake=name_counts[person.name] > 1): person for person in rows_by_person}
        self.all_rows = {student: rows_by_person[person] for student, person in self.people.items()}
        self.rows = {student: own_rows[-1] for student, own_rows in self.all_rows.items()}
        self.groups: defaultdict[str, list[str]] = defaultdict(list)
        for group, student in self._memberships():
            self.groups[group].append(student)

    def by_title(self, row: Row) -> dict[str, str]:
        """Return the cells of a row by the titles of their columns."""
        return dict(zip(self.titles, row, strict=True))

    def own_ids(self, student: str) -> list[str]:
        """Return the IDs and addresses that only this student can have, in the form in which they are compared.

        Unlike those in `people`, they depend neither on other students' rows nor on the order of the columns.
        """
        columns = [column for column in self.id_columns if _OWN_IDS.fullmatch(self.header[column])]
        columns.sort(key=lambda column: plain(self.header[column]))
        cells = (normalize("NFKC", self.rows[student][column]) for column in columns)
        return [comparable_id(cell) for cell in cells if _is_an_id(cell)]

    def is_unknown_to_platform(self, student: str) -> bool:
        """Return whether a student's row lacks the platform's number, as one that was kept from another list does."""
        title = NUMBER_COLUMNS.get(self.platform)
        return title is not None and not self.by_title(self.rows[student])[title]

    def _refuse_garbled_letters(self, rows: list[Row]) -> None:
        """Check the cells that match students to their files, and points to their column."""
        columns = (*self.name_columns, *self.id_columns)
        for cell in (*self.header, *(row[column] for row in rows for column in columns)):
            if restored_text(cell) != cell:
                raise RaftLabError(
                    f"{self._path}: {cell!r} has garbled letters, because a program has read UTF-8 as Windows-1252. "
                    "Export the list again, and do not save it with a spreadsheet. Or correct these letters"
                )

    def _with_restored_ids(self, row: Row) -> Row:
        return [restored_id(cell) if column in self.id_columns else cell for column, cell in enumerate(row)]

    def _is_student(self, row: Row) -> bool:
        if not plain("".join(row)):  # for example, a line of dashes
            return False
        first_cell = next(cell for cell in row if cell)
        return self._person_in(row).name not in _NOBODY and not _FOOTER.match(first_cell)

    def _person_in(self, row: Row) -> Person:
        ids = tuple(row[column] for column in self.id_columns if row[column])
        name = self._name_as_listed(row)
        if not name and ids:
            name = ids[0]
        return Person(given_name_first(name), ids)

    def _name_as_listed(self, row: Row) -> str:
        name = " ".join(unescaped(row[column]) for column in self.name_columns)
        return " ".join(name.split())

    def _tells_students_apart(self, column: int, rows: list[Row]) -> bool:
        """Return whether each student has a different value in a column. That is not so in "School ID", for example.

        Raises:
            RaftLabError: two students share a value, although the column is for their own IDs or addresses.
        """
        shared = self._first_shared_value(column, rows)
        if shared is None:
            return True
        if _OWN_IDS.fullmatch(self.header[column]):
            value, first_owner, second_owner = shared
            raise RaftLabError(
                f"{self._path}: {first_owner} and {second_owner} both have {value} in the column "
                f"{self.header[column]}. Correct one of them"
            )
        return False

    def _first_shared_value(self, column: int, rows: list[Row]) -> tuple[str, str, str] | None:
        """Return a value that two different students have in a column, followed by their names, or None."""
        owners: dict[str, str] = {}
        for row in rows:
            value = row[column]
            if not _is_an_id(value):
                continue
            name = self._person_in(row).name
            first_owner = owners.setdefault(comparable_id(value), name)
            if plain(first_owner) != plain(name):  # the same student may be listed twice
                return value, first_owner, name
        return None

    def _rows_by_person(self, rows: list[Row]) -> dict[Person, list[Row]]:
        rows_by_person: defaultdict[Person, list[Row]] = defaultdict(list)
        for row in rows:
            person = self._person_in(row)
            self._refuse_damaged_numbers(person.name, row)
            if not person.ids and person in rows_by_person:
                raise RaftLabError(
                    f"{self._path} lists two students called {person.name}: add a column with their IDs or emails"
                )
            rows_by_person[person].append(row)
        if not rows_by_person:
            raise RaftLabError(f"{self._path} lists no students: it needs a column called Name, ID or Email")
        return rows_by_person

    def _refuse_damaged_numbers(self, name: str, row: Row) -> None:
        """Check the numbers in a student's row on which the gradebook depends."""
        cells = self.by_title(row)
        advice = "Export the list again, and use it without saving it in a spreadsheet"
        if self.platform is Platform.CANVAS and _ROUNDED.search(cells["id"]):
            raise RaftLabError(f"{self._path}: a spreadsheet has rounded the ID of {name} to {cells['id']}. {advice}")
        maximum = cells.get("maximum grade")
        if maximum and number(maximum) is None:
            raise RaftLabError(
                f"{self._path}: the maximum grade of {name} is {maximum!r}, which is no plain number. {advice}"
            )

    def _memberships(self) -> Iterator[tuple[str, str]]:
        """Yield pairs of a group and one of its members."""
        group_columns = [column for column, title in enumerate(self.header) if _GROUPS.fullmatch(title)]
        for column in group_columns:
            for student, row in self.rows.items():
                for group in _groups_in(row[column], is_one_name=self.is_worksheet):
                    yield group, student


def comparable_id(id: str) -> str:
    """Return an ID in the form in which it is compared. Spreadsheets drop the zeros with which long numbers begin."""
    return id.lstrip("0") if re.fullmatch(r"\d{4,}", id) else id.casefold()


def _is_an_id(cell: str) -> bool:
    """Return whether a cell has neither a placeholder nor a number that a spreadsheet has rounded."""
    return plain(cell) not in _NO_ID and not _ROUNDED.search(cell)


def _groups_in(cell: str, is_one_name: bool) -> list[str]:
    if "unable to make submissions" in cell:  # Moodle says this about a student in no group, or in several
        return []
    text = restored_id(normalize("NFKC", cell))
    groups = [text] if is_one_name else text.split(",")
    return [group.strip().casefold() for group in groups if plain(group) not in _NO_GROUP]


def _platform_with(titles: list[str]) -> Platform:
    if "id" in titles and "section" in titles:
        return Platform.CANVAS
    if "identifier" in titles:
        return Platform.MOODLE
    return Platform.UNKNOWN


def _canvas_assignments(header: Row, rows: list[Row]) -> list[CanvasAssignment]:
    points_possible = next((row for row in rows if POINTS_POSSIBLE in row), [""] * len(header))
    return [
        CanvasAssignment(found["title"], found["id"], column, points_possible[column])
        for column, title in enumerate(header)
        if (found := _CANVAS_ASSIGNMENT.fullmatch(title))
    ]


def cells_of_class_list(path: Path, encoding: str = "") -> list[Row]:
    """Return a class list's header and its rows, as they are written."""
    return read_table(path, _weight_in_header, encoding)


def _weight_in_header(cell: str) -> int:
    """Return how strongly a cell suggests that its row is the header of a class list."""
    if _NAMES.fullmatch(cell):
        return 2
    return 1 if _IDS.fullmatch(cell) else 0


def _name_columns(header: Row) -> list[int]:
    """Return the columns that make up a student's name, family name last."""
    columns = [column for column, title in enumerate(header) if _NAMES.fullmatch(title)]
    given = [column for column in columns if _GIVEN_NAME.match(header[column])]
    family = [column for column in columns if _FAMILY_NAME.match(header[column])]
    if given and family:
        return given + family
    if full := [column for column in columns if _FULL_NAME.fullmatch(header[column])]:
        return full[-1:]  # each of them has the whole name, so one is enough
    unspecific = [column for column in columns if column not in given + family]  # such as "Name" beside "Vorname"
    return given + unspecific + family
