"""Write the points in the columns of the class list, so that Canvas or Moodle can import them.

A platform imports every column that it knows. So the file has only the points, and what identifies their student:
a comment or another grade from an older export would overwrite the newer one.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace

from raft_lab.base.words import in_points
from raft_lab.tools.grading.classroom.class_list import POINTS_POSSIBLE, ClassList, Platform, Row
from raft_lab.tools.grading.classroom.tables import as_csv, never_a_formula, number, unescaped
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.reporting.gradebook_column import Column, about_the_column, column_for
from raft_lab.tools.grading.results import Result, Results
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults, is_held_back

_EXCUSED = "Excused in Canvas, so these points do not go to the gradebook."

_MAX_NAMES = 10  # in a remark that may apply to the whole class
_CANVAS_IDS = ("id", "sis user id", "sis login id", "integration id", "root account")  # as its import expects them
_MOODLES_COLUMNS = ("identifier", "grade", "last modified (grade)")  # with the last, it skips grades that are newer


def as_table(class_list: ClassList, results: Results, title: str) -> str:
    """Return a line of CSV for each student on the list who has a grade that does not wait, and is not excused.

    Args:
        class_list: gives the other columns.
        results: the results under the names on that list.
        title: the assignment's title, which chooses the column with the points.

    Raises:
        NoGradebook: the platform would not import the points correctly.
    """
    column = column_for(class_list, title)
    points = _points_to_import(class_list, results, column)
    if class_list.platform is Platform.CANVAS:
        maximum = results.results[0].max_points if column.maximum is None else column.maximum
        rows = _for_canvas(class_list, points, column.header, maximum)
    elif column.position is not None:
        rows = _for_moodles_worksheet(class_list, points, column.position)
    else:
        columns = sorted({*class_list.name_columns, *class_list.id_columns})
        rows = [[*_cells_in(class_list.header, columns), title]]
        rows += [[*_cells_in(class_list.rows[student], columns), text] for student, text in points.items()]
    return as_csv(rows, formulas=bool(class_list.platform))  # a platform must get its IDs and titles back unchanged


def remarks(class_list: ClassList, results: Results, title: str) -> list[str]:
    """Return what the instructor should know before importing `as_table`."""
    column = column_for(class_list, title)
    lines = about_the_column(class_list, title, results.results[0].max_points)
    if excused := excused_in(class_list, column):
        lines.append(f"These students are excused in Canvas, and the import leaves them so: {', '.join(excused)}.")

    imported = _points_to_import(class_list, results, column)
    explained = {*imported, *excused, *(result.student for result in results.results if is_held_back(result))}
    if zeros := [one.student for one in results.results if _is_an_unchecked_zero(one) and one.student in imported]:
        lines.append(
            "The import gives 0 to these students, whose files answer no task or came too late: "
            f"{listed(zeros, _MAX_NAMES)}."
        )
    if left_out := [student for student in class_list.rows if student not in explained]:
        lines.append(
            "No readable submission matches these students, so the import gives them no grade, not even 0: "
            f"{listed(left_out, _MAX_NAMES)}."
        )

    locked, replaced = [], []
    for student, points in imported.items():
        row = class_list.rows[student]
        present = _present_grade(class_list, student, column)
        if class_list.by_title(row).get("grade can be changed") == "No":
            locked.append(student)
        elif number(present) not in (None, number(points)):
            replaced.append(f"{student} ({present} -> {points})")
    if locked:
        lines.append(f"Moodle will skip these grades, which are locked or overridden: {listed(locked, _MAX_NAMES)}.")
    if replaced:
        lines.append(f"The import replaces these points: {listed(replaced, _MAX_NAMES)}.")
    return lines


def present_grades(class_list: ClassList, title: str) -> dict[str, str]:
    """Return the grade in the class list, which may be '', of each student who is not excused."""
    column = column_for(class_list, title)
    excused = excused_in(class_list, column)
    return {one: _present_grade(class_list, one, column) for one in class_list.rows if one not in excused}


def new_grades(class_list: ClassList, results: Results, title: str) -> dict[str, str]:
    """Return our grades as the platform would get them, including those that wait."""
    column = column_for(class_list, title)
    return {one.student: _scaled_points(one, column) for one in _graded(class_list, results, column)}


def totals_in(
    lines: Iterable[Mapping[str, str]], class_list: ClassList, results: Results, title: str
) -> Iterator[tuple[str, float]]:
    """Yield the student in each of these lines of `as_table`, and the total that its grade stands for."""
    column, max_points = column_for(class_list, title), results.results[0].max_points
    identifying = {class_list.header[place]: place for place in (*class_list.name_columns, *class_list.id_columns)}
    for line in lines:
        grade = number(line.get(column.header, [*line.values()][-1]))
        cells = {place: unescaped(line[name]) for name, place in identifying.items() if line.get(name)}
        for student, row in class_list.rows.items():
            # A spreadsheet drops the zeros in front of an ID.
            is_meant = cells and all(row[place].lstrip("0") == cell.lstrip("0") for place, cell in cells.items())
            if is_meant and grade is not None:
                yield student, round(grade * max_points / (column.maximum or max_points), 2)


def as_on_platform(class_list: ClassList, results: ScoredResults, title: str) -> ScoredResults:
    """Return the results with who is excused from the assignment with this title, and with what the others import."""
    column = column_for(class_list, title)
    excused = excused_in(class_list, column)
    imported = _points_to_import(class_list, results, column)

    def of_student(result: ScoredResult) -> ScoredResult:
        if result.student in excused:
            return replace(result, remarks=(*result.remarks, _EXCUSED), is_excused=True)
        if result.student in imported and column.maximum and class_list.platform:
            grade = f"{imported[result.student]} of {in_points(column.maximum)} in {class_list.platform}"
            return replace(result, on_platform=grade)
        return result

    return replace(results, results=tuple(map(of_student, results.results)))


def _present_grade(class_list: ClassList, student: str, column: Column) -> str:
    return "" if column.position is None else class_list.rows[student][column.position]


def excused_in(class_list: ClassList, column: Column) -> list[str]:
    """Return the students whom Canvas excuses from the assignment in this column."""
    if class_list.platform is not Platform.CANVAS or column.position is None:
        return []
    return [student for student, row in class_list.rows.items() if row[column.position].upper() == "EX"]


def _graded(class_list: ClassList, results: Results, column: Column) -> list[Result]:
    """Return the listed students' grades. Excused students get none, because points would replace the excuse."""
    students = class_list.rows.keys() - excused_in(class_list, column)
    return [result for result in results.results if result.student in students and result.has_a_grade]


def _points_to_import(class_list: ClassList, results: Results, column: Column) -> dict[str, str]:
    graded = _graded(class_list, results, column)
    return {result.student: _scaled_points(result, column) for result in graded if not is_held_back(result)}


def _is_an_unchecked_zero(result: Result) -> bool:
    return isinstance(result, ScoredResult) and not result.points and (result.is_empty or result.has_uncounted_files)


def _scaled_points(result: Result, column: Column) -> str:
    """Return the points, converted to the assignment's maximum grade if the list has one."""
    maximum = column.maximum or result.max_points
    return f"{round(result.points * maximum / result.max_points, 2):g}"


def _for_canvas(class_list: ClassList, points: dict[str, str], title: str, max_points: float) -> list[Row]:
    columns = _canvas_columns(class_list)
    empty_cells = [""] * (len(columns) - 1)
    rows = [[*_cells_in(class_list.header, columns), title], [POINTS_POSSIBLE, *empty_cells, f"{max_points:g}"]]
    for student, text in points.items():
        row = list(class_list.rows[student])
        for column in class_list.name_columns:  # Canvas finds the student by the IDs
            row[column] = never_a_formula(row[column])
        rows.append([*_cells_in(row, columns), text])
    return rows


def _canvas_columns(class_list: ClassList) -> list[int]:
    """Return the columns that identify a student, in the order that Canvas's import expects."""
    titles = class_list.titles
    family_name_first = class_list.name_columns[::-1]
    known_ids = [titles.index(title) for title in _CANVAS_IDS if title in titles]
    return list(dict.fromkeys([*family_name_first, *known_ids, *class_list.id_columns, titles.index("section")]))


def _for_moodles_worksheet(class_list: ClassList, points: dict[str, str], grade_column: int) -> list[Row]:
    columns = [column for column, title in enumerate(class_list.titles) if title in _MOODLES_COLUMNS]
    rows = [_cells_in(class_list.header, columns)]
    for student, text in points.items():
        row = list(class_list.rows[student])
        row[grade_column] = text
        rows.append(_cells_in(row, columns))
    return rows


def _cells_in(row: Row, columns: list[int]) -> Row:
    return [row[column] for column in columns]
