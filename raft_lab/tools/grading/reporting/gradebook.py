"""Write the points in the columns of the class list, so that Canvas or Moodle can import them."""

from raft_lab.tools.grading.classroom.class_list import ClassList, Platform, Row
from raft_lab.tools.grading.classroom.tables import as_csv, number
from raft_lab.tools.grading.results import Mark, Result, Results

_CANVAS_IDS = ("id", "sis user id", "sis login id", "integration id", "root account")  # as its import expects them


def as_table(class_list: ClassList, results: Results, title: str) -> str:
    """Return a line of CSV for each student on the list who has a grade.

    Args:
        class_list: gives the other columns.
        results: the results under the names on that list.
        title: the title of the column with the points. Moodle's grading worksheet already has such a column.
    """
    points = {}
    for result in results.results:
        if result.student in class_list.rows and _has_a_grade(result):
            points[result.student] = _scaled_points(result, class_list)

    if class_list.platform is Platform.CANVAS:
        rows = _for_canvas(class_list, points, title, max_points=results.results[0].max_points)
    elif class_list.platform is Platform.MOODLE and "grade" in class_list.titles:
        rows = _for_moodles_worksheet(class_list, points)
    else:
        rows = [[*class_list.header, title]]
        rows += [[*class_list.rows[student], text] for student, text in points.items()]
    return as_csv(rows, formulas=True)  # the platform must get its own cells back unchanged


def _has_a_grade(result: Result) -> bool:
    """Return whether the gradebook gets points for this student, rather than no line at all.

    A student without a submission, or with only unreadable answers, gets none, because a 0 would look final. Points
    that the instructor has corrected always count.
    """
    if any(mark.corrected for mark in result.marks):
        return True
    if not result.has_submission:
        return False
    if not result.unread:
        return True
    return any(mark.started and not _is_for_an_unreadable_file(mark, result) for mark in result.marks)


def _is_for_an_unreadable_file(mark: Mark, result: Result) -> bool:
    """Saved results have no flag for this. But such a mark's summary is one of the complaints in `result.unread`."""
    return mark.summary in result.unread


def _scaled_points(result: Result, class_list: ClassList) -> str:
    """Return the points, converted to the assignment's maximum grade if the list has one."""
    cells = class_list.by_title(class_list.rows[result.student])
    maximum = number(cells.get("maximum grade", "")) or result.max_points
    return f"{round(result.points * maximum / result.max_points, 2):g}"


def _for_canvas(class_list: ClassList, points: dict[str, str], title: str, max_points: float) -> list[Row]:
    columns = _canvas_columns(class_list)

    def identifying_cells(row: Row) -> Row:
        return [row[column] for column in columns]

    empty_cells = [""] * (len(columns) - 1)
    rows = [[*identifying_cells(class_list.header), title], ["Points Possible", *empty_cells, f"{max_points:g}"]]
    for student, text in points.items():
        rows.append([*identifying_cells(class_list.rows[student]), text])
    return rows


def _canvas_columns(class_list: ClassList) -> list[int]:
    """Return the columns that identify a student, in the order that Canvas's import expects."""
    titles = class_list.titles
    family_name_first = class_list.name_columns[::-1]
    known_ids = [titles.index(title) for title in _CANVAS_IDS if title in titles]
    return list(dict.fromkeys([*family_name_first, *known_ids, *class_list.id_columns, titles.index("section")]))


def _for_moodles_worksheet(class_list: ClassList, points: dict[str, str]) -> list[Row]:
    grade_column = class_list.titles.index("grade")
    rows = [class_list.header]
    for student, text in points.items():
        row = list(class_list.rows[student])
        row[grade_column] = text
        rows.append(row)
    return rows
