"""Find the column of Canvas or Moodle that gets an assignment's points, and what the assignment is worth there.

Canvas matches a column by the number behind its title, or else by the exact title. For an assignment that exists, it
ignores the row "Points Possible" of an import. So the points must be converted to the maximum that Canvas has.
"""

import difflib
import re
from unicodedata import normalize

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import Value
from raft_lab.tools.grading.classroom.class_list import CanvasAssignment, ClassList, Platform
from raft_lab.tools.grading.classroom.tables import number

_TITLE = "the title in assignment.toml"


class NoGradebook(RaftLabError):
    """The platform would not import the points correctly. The message says why, and what to do."""


class Column(Value):
    """The column that gets the points.

    Attributes:
        header: its name in the file to import.
        position: its number in the class list, or None if it is new.
        maximum: what the assignment is worth on the platform, or None if the class list does not say.
    """

    header: str
    position: int | None = None
    maximum: float | None = None


def column_for(class_list: ClassList, title: str) -> Column:
    """Return the column for the assignment with this title.

    Raises:
        NoGradebook: Moodle expects the words of a scale, several assignments in Canvas have this title, or the
            assignment's maximum in Canvas is missing.
    """
    if class_list.platform is Platform.CANVAS:
        return _in_canvas(class_list, title)

    cells = class_list.by_title(next(iter(class_list.rows.values())))
    maximum = number(cells.get("maximum grade", ""))
    if class_list.platform is not Platform.MOODLE or "grade" not in cells:
        return Column(title, maximum=maximum)
    if "scale" in cells:
        raise NoGradebook(
            f"Moodle grades this assignment with a scale ({', '.join(cells['scale'].splitlines())}), so it would "
            'ignore points. In Moodle, set the assignment\'s grade type to "Point". '
            "Then download the grading worksheet again, and pass it with --roster"
        )
    position = class_list.titles.index("grade")
    return Column(class_list.header[position], position, maximum)


def about_the_column(class_list: ClassList, title: str, max_points: float) -> list[str]:
    """Return lines that say where the points go, and what `max_points` become there. See `column_for`."""
    column = column_for(class_list, title)
    if column.position is not None:
        place = f'In {class_list.platform}, the points go to the column "{column.header}".'
        if not column.maximum:
            place += " The class list gives it no maximum above 0, so the points are not converted."
        elif column.maximum != max_points:
            place += f" Its maximum is {column.maximum:g}, so {max_points:g} becomes {column.maximum:g}."
        return [place]

    if class_list.platform is Platform.CANVAS:
        return _about_a_new_column(class_list, title, max_points)
    is_moodles_whole_gradebook = any(other.endswith("(real)") for other in class_list.titles)
    if is_moodles_whole_gradebook:
        return [f"The points are not converted, so the grade item in Moodle needs the maximum grade {max_points:g}."]
    return []


def _in_canvas(class_list: ClassList, title: str) -> Column:
    matches = _assignments_called(title, class_list.canvas_assignments)
    if not matches:
        return Column(title)
    if len(matches) > 1:
        choices = " or ".join(f'"{assignment.header}"' for assignment in matches)
        raise NoGradebook(f'Several assignments in Canvas match "{title}". Change {_TITLE} to {choices}')

    (assignment,) = matches
    maximum = number(assignment.points_possible)
    if maximum is None:
        raise NoGradebook(
            f'The class list does not say what "{assignment.header}" is worth: the row "Points Possible" needs a plain '
            "number for it. Set its points in Canvas, export the grades again, and pass that file with --roster"
        )
    return Column(assignment.header, assignment.column, maximum)


def _assignments_called(title: str, assignments: list[CanvasAssignment]) -> list[CanvasAssignment]:
    """Return the assignments that match best: by Canvas's number, by the exact title, or by another spelling."""
    return (
        [assignment for assignment in assignments if title.endswith(f"({assignment.id})")]
        or [assignment for assignment in assignments if assignment.title == title]
        or [assignment for assignment in assignments if _words(assignment.title) == _words(title)]
    )


def _words(title: str) -> list[str]:
    """Return a title's words and numbers. They are the same for "hw1" and "Homework #01", but not for "HW 1.1"."""
    text = normalize("NFKC", title).casefold()
    words = re.findall(r"\d+|[^\W\d_]+", text)
    return ["homework" if word == "hw" else re.sub(r"^0+(?=\d)", "", word) for word in words]


def _about_a_new_column(class_list: ClassList, title: str, max_points: float) -> list[str]:
    lines = [
        f'The class list has no assignment "{title}", so Canvas will offer to create it, with a maximum of '
        f"{max_points:g}."
    ]
    if similar := _most_similar(title, class_list.canvas_assignments):
        lines.append(f'If you mean "{similar}", change {_TITLE} to that.')
    lines.append(
        "If you create it in Canvas yourself, publish it, export the grades again, and grade with --roster and that "
        "file. Otherwise the points are not converted to its maximum."
    )
    return lines


def _most_similar(title: str, assignments: list[CanvasAssignment]) -> str | None:
    """Return the title in Canvas that the instructor may mean. It has the same numbers, so it is not last week's."""
    numbers = {word for word in _words(title) if word.isdecimal()}
    titles = {
        " ".join(_words(assignment.title)): assignment.title
        for assignment in assignments
        if numbers.issubset(_words(assignment.title))
    }
    wanted = " ".join(_words(title))
    similar = [words for words in titles if wanted in words] or difflib.get_close_matches(wanted, titles, cutoff=0.3)
    return titles[similar[0]] if similar else None
