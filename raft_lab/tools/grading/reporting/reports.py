"""Write results as web pages: one for each student, with the runs that broke an answer, and one for the class.

The pages work offline. Their layout is in templates/, which escapes all values, so everything that a student wrote
appears as plain text.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from os import PathLike
from pathlib import Path
from urllib.parse import quote

import jinja2

from raft_lab.base.files import write_whole
from raft_lab.base.words import in_points, inflected
from raft_lab.course.exercises.verdict import EXPLORATION, WALKS
from raft_lab.tools.grading.plain_text import words_and_code
from raft_lab.tools.grading.register import LEVEL_OF, OURS, Course
from raft_lab.tools.grading.reporting.outdated import write_page
from raft_lab.tools.grading.reporting.similar import BY_CHANCE, equal_to_published, same_answers
from raft_lab.tools.grading.results import LEFT_OUT, NOT_STARTED, UNREAD, Mark, Result, Results, broken_property
from raft_lab.tools.grading.scores import ScoredResult, ScoredResults
from raft_lab.tools.grading.submissions.names import file_name

FEW = 5  # the class page hides longer lists of names until they are opened
_WHAT_A_LAYER_COUNTS = {EXPLORATION: "states", WALKS: "actions"}

_FOLDER = Path(__file__).with_name("templates")
_STYLE = (_FOLDER / "reports.css").read_text(encoding="utf-8")
_TEMPLATES = jinja2.Environment(
    loader=jinja2.FileSystemLoader(_FOLDER),
    autoescape=True,
    undefined=jinja2.StrictUndefined,
    trim_blocks=True,
    lstrip_blocks=True,
)
_TEMPLATES.filters["number"] = lambda points: f"{points:g}"
_TEMPLATES.filters["in_points"] = in_points
_TEMPLATES.filters["words_and_code"] = words_and_code
_TEMPLATES.filters["without_its_number"] = lambda step: step.split(". ", 1)[-1]


def student_page(result: Result, course: Course = OURS) -> str:
    """Return one student's report as HTML. The `course` has the titles of the tasks."""
    from raft_lab.view.lab import page

    result = result.for_the_student(course)
    explained = [mark for mark in result.marks if mark.started or mark.notebook]  # including unchanged drafts
    runs = {mark.exercise: dict(mark.run) for mark in explained if mark.run is not None}
    body = _TEMPLATES.get_template("student.html").render(
        result=result,
        title_of=course.title_of,
        is_quiz=course.is_quiz,
        levels=LEVEL_OF,
        questions=course.questions,
        explained=explained,
        run_numbers={exercise: number for number, exercise in enumerate(runs)},
        asides_of=_asides_of,
        broken_property=broken_property,
        graded_with=Results((result,)).graded_with,
    )
    return page.with_runs(f"{result.student}: Raft", body, list(runs.values()), style=_STYLE)


def _asides_of(mark: Mark) -> list[str]:
    """Return the sentences in small print below a mark."""
    asides = [sentence for sentence in (mark.looked, mark.note) if sentence]
    if mark.layer and mark.states and not mark.passed:
        unit = _WHAT_A_LAYER_COUNTS.get(mark.layer, "of them")
        asides.append(f"Caught by {mark.layer}, after {mark.states:,} {unit}.")
    if mark.notebook:
        asides.append(f"From {mark.notebook}.")
    return asides


def class_page(results: Results, links: Mapping[str, str]) -> str:
    """Return the class page: what to look at, mistakes and points. `links` lead to the students' reports, by name."""
    from raft_lab.view.lab import page

    counted = results.handed_in()
    mistakes = {
        mistake: students
        for mistake, students in counted.mistakes().items()
        if mistake.exercise != UNREAD and mistake.reason != NOT_STARTED
    }
    title = results.title if isinstance(results, ScoredResults) else ""
    submission_count = sum(result.has_submission for result in results.results)
    body = _TEMPLATES.get_template("class.html").render(
        title=title,
        submissions=f"{submission_count} {inflected(submission_count, 'submission')}",
        about_corrections=results.remarks if isinstance(results, ScoredResults) else (),
        notes_on=_notes_on,
        has_left_out_lessons=counted is not results,
        left_out=LEFT_OUT,
        is_quiz=results.course.is_quiz,
        questions=results.course.questions,
        are_for_programs=results.are_for_programs,
        title_of=results.course.title_of,
        to_check=[result for result in counted.results if _needs_a_look(result)],
        same_answers=same_answers(counted),
        equal_to_published=equal_to_published(counted),
        by_chance=BY_CHANCE,
        mistakes=mistakes,
        exercises=counted.exercises,
        scenarios_passed=counted.scenarios_passed,
        passed_by=Counter(mark.exercise for result in counted.results for mark in result.marks if mark.passed),
        results=counted.results,
        points_of=_points_of,
        links=links,
        few=FEW,
        graded_with=results.graded_with,
    )
    return page.with_runs(f"{title}: grades" if title else "Grades", body, [], style=_STYLE)


def _needs_a_look(result: Result) -> bool:
    return bool(result.unread) or any(mark.needs_a_look() for mark in result.marks)


def _notes_on(result: Result) -> list[str]:
    """Return a word for each thing besides the answers that may have changed a student's points."""
    notes = [] if result.has_submission else ["no submission"]
    if isinstance(result, ScoredResult):
        if any(mark.account.has_extension for mark in result.marks):
            notes.append("extension")
        if result.was_late:
            notes.append("late")
    if any(mark.corrected for mark in result.marks):
        notes.append("corrected")
    return notes


def _points_of(result: Result, exercises: Sequence[str]) -> list[str]:
    """Return a student's cells in the table of points."""
    cells = {mark.exercise: f"{mark.points:g}" if mark.started else "–" for mark in result.marks}
    return [cells.get(exercise, "0") for exercise in exercises]


def page_name(student: str) -> str:
    """Return the name of the file with a student's page."""
    return f"{file_name(student)}.html"


def write_reports(results: Results, folder: str | PathLike[str]) -> Path:
    """Write a page for each student, and index.html for the class, and return the path of the latter.

    Each file appears complete or not at all. Other pages in the folder stay; `raft-lab grade` removes outdated ones.
    """
    folder = Path(folder)
    folder.mkdir(parents=True, exist_ok=True)
    links = {}
    for result in results.handed_in().results:
        name = page_name(result.student)
        write_page(folder, name, student_page(result, results.course))
        links[result.student] = quote(name)
    return write_whole(folder / "index.html", class_page(results, links))


def write_gradescope(results: Results, folder: str | PathLike[str], *, alone: bool = False) -> Path:
    """Write Gradescope's `results.json` into a folder for each student, or, if a student is `alone`, into `folder`."""
    handed_in = [result for result in results.results if result.has_submission]
    for result in handed_in if alone and handed_in else results.results:  # a class list adds the other students
        own_folder = Path(folder) if alone else Path(folder, file_name(result.student))
        own_folder.mkdir(parents=True, exist_ok=True)
        write_whole(own_folder / "results.json", result.gradescope(results.course))
    return Path(folder)
