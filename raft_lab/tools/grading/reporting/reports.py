"""Write results as web pages: one for each student, with the runs that broke an answer, and one for the class.

The pages work offline. Their layout is in templates/.
"""

import statistics
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace

from raft_lab.base.words import inflected
from raft_lab.tools.grading.register import LEVEL_OF, OURS, Course
from raft_lab.tools.grading.reporting import beliefs
from raft_lab.tools.grading.reporting.beliefs import is_excused
from raft_lab.tools.grading.reporting.misconceptions import misconceptions
from raft_lab.tools.grading.reporting.our_answers import our_answers_for
from raft_lab.tools.grading.reporting.similar import BY_CHANCE, equal_to_published, same_answers
from raft_lab.tools.grading.reporting.templating import rendered, style_of
from raft_lab.tools.grading.results import Mark, Result, Results, broken_property, is_written, waits_for_points
from raft_lab.tools.grading.scores import (
    ScoredResult,
    about_empty_hand_in,
    assignment_title,
    points_to_import,
    waits_of,
)
from raft_lab.tools.grading.submissions.names import file_name
from raft_lab.tools.grading.waiting import Kind

FEW = 5  # the class page hides longer lists of names until they are opened

_QUESTIONS_FOLLOW = "The points for multiple-choice questions follow with them, and are not included yet."
_STYLE = style_of("reports.css")


def student_page(result: Result, course: Course = OURS, assignment: str = "") -> str:
    """Return one student's report as HTML. The `course` has the titles of the tasks, and `assignment` is its title."""
    from raft_lab.view.lab import page

    runs = {mark.exercise: dict(mark.run) for mark in _explained(result) if mark.run is not None}
    body = _report(result, course, assignment, run_numbers={exercise: number for number, exercise in enumerate(runs)})
    return page.with_runs(f"{result.student}: {assignment or 'Raft'}", body, list(runs.values()), style=_STYLE)


def report_without_runs(result: Result, course: Course, assignment: str) -> str:
    """Return the content of a student's page for a place without scripts. It tells each run in sentences."""
    return _report(result, course, assignment, run_numbers={})


def _explained(result: Result) -> list[Mark]:
    """Return the marks that get a section of their own. Unchanged drafts are among them."""
    if isinstance(result, ScoredResult) and result.hides_answers:
        return []
    return [mark for mark in result.marks if mark.started or mark.notebook or is_written(mark)]


def _report(result: Result, course: Course, assignment: str, run_numbers: Mapping[str, int]) -> str:
    result = result.for_the_student(course)
    hides_questions = _has_hidden_questions(result, course)
    if hides_questions and isinstance(result, ScoredResult):
        result = _without_questions(result, course)
    return rendered(
        "student.html",
        result=result,
        assignment=assignment,
        is_excused=is_excused(result),
        on_platform=result.on_platform if isinstance(result, ScoredResult) else "",
        about_empty_hand_in=about_empty_hand_in(result),
        is_incomplete=bool(waits_of(result)) or hides_questions,
        title_of=course.title_of,
        is_quiz=course.is_quiz,
        levels=LEVEL_OF,
        questions=course.questions,
        explained=_explained(result),
        run_numbers=run_numbers,
        our_answers=our_answers_for(result, course),
        asides_of=_asides_of,
        traps_to_review=beliefs.traps_to_review,
        broken_property=broken_property,
        graded_with=Results((result,)).graded_with,
    )


def _has_hidden_questions(result: Result, course: Course) -> bool:
    hides_answers = isinstance(result, ScoredResult) and result.hides_answers
    return hides_answers and not course.questions.isdisjoint(mark.exercise for mark in result.marks)


def _without_questions(result: ScoredResult, course: Course) -> ScoredResult:
    """Leave out the multiple-choice questions, also from the sums. Their points would tell the right option."""
    marks = tuple(mark for mark in result.marks if mark.exercise not in course.questions)
    return replace(result, marks=marks, on_platform="", remarks=(*result.remarks, _QUESTIONS_FOLLOW))


def _asides_of(mark: Mark) -> list[str]:
    """Return the sentences in small print below a mark."""
    asides = [sentence for sentence in (mark.looked, mark.note) if sentence]
    if mark.notebook:
        asides.append(f"From {mark.notebook}.")
    return asides


def class_page(results: Results, links: Mapping[str, str], *, has_lecture: bool = False) -> str:
    """Return the class page: how the class did, what it misunderstood, and whose grade waits.

    Args:
        results: the class's results.
        links: the address of each student's report, by name.
        has_lecture: whether the assignment's folder has lecture.html.
    """
    from raft_lab.view.lab import page

    title = assignment_title(results)
    not_excused = replace(results, results=tuple(result for result in results.results if not is_excused(result)))
    graded = [result for result in not_excused.results if _has_work(result)]
    submission_count = sum(result.has_submission for result in results.results)
    body = rendered(
        "class.html",
        title=title,
        submissions=f"{submission_count} {inflected(submission_count, 'submission')}",
        questions=results.course.questions,
        title_of=results.course.title_of,
        graded=graded,
        median=statistics.median(result.points for result in graded) if graded else 0,
        note_counts=Counter(note for result in results.results for note in _notes_on(result)),
        passed_by=Counter(mark.exercise for result in graded for mark in result.marks if mark.passed),
        beliefs=beliefs.commonest_beliefs(results),
        tallies=beliefs.tallies(results),
        turnouts=list(beliefs.turnouts(results)),
        predictions=beliefs.wrong_predictions(results),
        misconceptions=misconceptions(not_excused),
        has_lecture=has_lecture,
        waiting=[(one, wait) for one in results.results for wait in waits_of(one) if wait.kind is not Kind.WRITTEN],
        unmarked=[one.student for one in results.results if any(wait.kind is Kind.WRITTEN for wait in waits_of(one))],
        points_to_import=points_to_import,
        too_late=[one.student for one in graded if isinstance(one, ScoredResult) and one.has_uncounted_files],
        written=_written_answers(not_excused),
        exercises=results.exercises,
        results=results.results,
        points_of=_points_of,
        notes_on=_notes_on,
        is_excused=is_excused,
        scenarios_passed=results.scenarios_passed,
        same_answers=same_answers(results),
        equal_to_published=equal_to_published(results),
        by_chance=BY_CHANCE,
        links=links,
        few=FEW,
        graded_with=results.graded_with,
    )
    return page.with_runs(f"{title}: grades" if title else "Grades", body, [], style=_STYLE)


def _has_work(result: Result) -> bool:
    return result.has_submission or any(mark.corrected for mark in result.marks)


def _written_answers(results: Results) -> dict[str, dict[str, Mark]]:
    """Return the marks for each written question, by the names of the students who have handed in."""
    answers: dict[str, dict[str, Mark]] = {}
    for result in results.results:
        for mark in filter(is_written, result.marks):
            answers.setdefault(mark.exercise, {})[result.student] = mark
    return answers


def _notes_on(result: Result) -> list[str]:
    """Return a word for each thing besides the answers that may have changed a student's points."""
    if is_excused(result):
        return ["excused"]
    notes = [] if result.has_submission else ["no submission"]
    if isinstance(result, ScoredResult):
        if any(mark.account.has_extension for mark in result.marks):
            notes.append("extension")
        if result.was_late:
            notes.append("late")
    if any(mark.corrected and not is_written(mark) for mark in result.marks):
        notes.append("corrected")
    if waits_of(result):
        notes.append("waiting")
    return notes


def _points_of(result: Result, exercises: Sequence[str]) -> list[str]:
    """Return a student's cells in the table of points."""
    cells = {mark.exercise: f"{mark.points:g}" if mark.started else "–" for mark in result.marks}
    cells |= {mark.exercise: "?" for mark in result.marks if waits_for_points(mark)}
    return [cells.get(exercise, "0") for exercise in exercises]


def page_name(student: str) -> str:
    """Return the name of the file with a student's page."""
    return f"{file_name(student)}.html"
