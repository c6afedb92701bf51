"""The lessons are short and plain notebooks. These tests read their code and their length, and hardly any words."""

import ast
import builtins
import re
import symtable

import nbformat
import pytest

from lessons.cells import COURSE, LESSONS, TOUR, code_cells, imports_of, parts_of, ungraded_code
from lessons.sittings import before_the_ending, minutes_of_parts, sittings, words_of_part_2

pytestmark = pytest.mark.slow

GIVEN_BY_A_NOTEBOOK = {"display", *dir(builtins)}
IN_TWO_PARTS = [lesson for lesson in LESSONS if len(parts_of(lesson)) == 2]


def each_of(lessons):
    return pytest.mark.parametrize("lesson", lessons, ids=lambda lesson: lesson.stem)


def ungraded_lines(cells):
    return [line for cell in ungraded_code(cells) for line in cell.source.splitlines() if line.strip()]


def names_made_by(source):
    symbols = symtable.symtable(source, "<cell>", "exec").get_symbols()
    return {symbol.get_name() for symbol in symbols if symbol.is_local()}


def names_needed_by(source):
    """Return the global names that some code reads, but does not make."""
    needed, scopes = set(), [symtable.symtable(source, "<cell>", "exec")]
    for scope in scopes:
        needed |= {symbol.get_name() for symbol in scope.get_symbols() if symbol.is_global()}
        scopes += scope.get_children()
    return needed - names_made_by(source) - GIVEN_BY_A_NOTEBOOK


@each_of(LESSONS[1:])
def test_a_sitting_takes_at_most_45_minutes(lesson):
    assert max(sittings(lesson)) <= 45


@each_of(LESSONS[1:8])
def test_a_second_part_has_at_most_1100_open_words_before_its_ending(lesson):
    assert parts_of(lesson)[1] != before_the_ending(parts_of(lesson)[1])
    assert words_of_part_2(lesson) <= 1100


def test_imports_are_at_most_a_tenth_of_the_courses_ungraded_code():
    lines = [line for lesson in COURSE for line in ungraded_lines(code_cells(lesson))]
    assert sum(line.lstrip().startswith(("import ", "from ", "needs(")) for line in lines) <= len(lines) / 10


@each_of(LESSONS)
def test_a_part_imports_each_name_once_outside_graded_cells(lesson):
    for part in parts_of(lesson):
        nodes = ast.walk(ast.parse("\n".join(ungraded_lines(part))))
        imported = [node.name for node in nodes if isinstance(node, ast.alias)]
        assert len(imported) == len(set(imported))


@each_of(LESSONS)
def test_a_sitting_needs_only_the_imports_and_a_graded_cell_needs_nothing(lesson):
    for part in parts_of(lesson):
        known = names_made_by(imports_of(part))
        for cell in part:
            if cell.id.endswith("-break"):
                known = names_made_by(imports_of(part))
            if cell.cell_type == "code":
                assert names_needed_by(cell.source) <= (set() if "nbgrader" in cell.metadata else known), cell.id
                known |= names_made_by(cell.source)


@each_of(IN_TWO_PARTS)
def test_a_break_names_the_cell_with_the_imports(lesson):
    _first, second = parts_of(lesson)
    code = [cell for cell in second if cell.cell_type == "code"]
    place = ("first", "second")[code.index(ungraded_code(second)[0])]

    advice = re.findall(r"run the (\w+) code cell of part 2", "".join(cell.source for cell in second))
    assert set(advice) == {place}


@each_of(IN_TWO_PARTS)
def test_a_first_part_is_short_and_has_a_shift_but_no_graded_code(lesson):
    first, _second = parts_of(lesson)

    assert minutes_of_parts(lesson)[0] <= 35
    assert any("-shift-" in cell.id for cell in ungraded_code(first))
    assert not any("nbgrader" in cell.metadata for cell in first)
    assert first[-1].id == f"l{int(lesson.name[:2])}-part-1-map"
    assert first[-1].source == f'course.course_map("{lesson.name[:2]}", part=1)'


@each_of(COURSE)
def test_a_lesson_of_the_course_has_code_to_drive_and_an_experiment_in_one_cell(lesson):
    cells = {cell.id.partition("-")[2]: cell for cell in code_cells(lesson)}
    names = list(cells)

    assert any(name.startswith("drive") and "editable" in cells[name].metadata.tags for name in names)
    assert names[names.index("experiment-guess") + 1] == "experiment-chart"
    assert {"pd", "px", "trial", "results"} <= names_made_by(cells["experiment-chart"].source)


@each_of(LESSONS[1:])
def test_a_lesson_ends_with_its_own_closing_cell(lesson):
    assert nbformat.read(lesson, as_version=4).cells[-1].source == f'course.course_map("{lesson.name[:2]}")'


@each_of(LESSONS)
def test_the_site_knows_which_cells_its_pages_cannot_run(lesson):
    for cell in code_cells(lesson):
        if re.search(r"\b(pandas|plotly|ipywidgets)\b", cell.source):
            assert "needs-notebook" in cell.metadata.get("tags", []), cell.id


@each_of([TOUR, *COURSE])
@pytest.mark.tools
def test_a_lesson_in_other_words_still_makes_a_page(lesson, tmp_path):
    from raft_lab.tools.website.content.lesson_pages import read_lesson

    notebook = nbformat.read(lesson, as_version=4)
    for cell in notebook.cells:
        if cell.cell_type == "markdown":
            cell.source = "## Another heading\n\nOther words."
    nbformat.write(notebook, tmp_path / lesson.name)

    assert all("Other words." in text for text in read_lesson(tmp_path / lesson.name, {}).texts.values())
