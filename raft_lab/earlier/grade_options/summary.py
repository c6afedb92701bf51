"""The summary that `raft-lab grade` prints at the end if it has no assignment's folder."""

from collections.abc import Collection, Iterator

from raft_lab.base.words import inflected
from raft_lab.tools.grading.reporting.similar import BY_CHANCE, equal_to_published
from raft_lab.tools.grading.results import TOO_LATE, Mark, Results
from raft_lab.tools.grading.scores import ScoredResults


def summary(results: ScoredResults, unmatched: bool = False, lost: Collection[str] = ()) -> str:
    """Say which students need the instructor's attention, and how many passed each exercise.

    Args:
        results: the results of the class.
        unmatched: whether some submissions match no student on the class list. They may belong to students who seem to
            have handed in nothing.
        lost: students without a submission, although Moodle's worksheet says that they handed in.
    """
    count = sum(result.has_submission for result in results.results)
    lines = [
        f"{count} {inflected(count, 'submission')}.",
        *_about_uncounted_work(results),
        *_about_missing_work(results, unmatched, lost),
        *results.to_check(),
        *_about_exercises(results),
    ]
    return "\n".join(lines)


def _about_uncounted_work(results: ScoredResults) -> Iterator[str]:
    unreadable = []
    too_late = []
    partly_late = []
    for result in results.results:
        if result.unread:
            unreadable.append(result.student)
        if any(mark.summary == TOO_LATE for mark in result.marks):
            too_late.append(result.student)
        elif result.has_uncounted_files:
            partly_late.append(result.student)
    if unreadable and results.are_for_programs:
        yield (
            "Look at the submissions of these students, because a program is missing or a file could not be read. "
            f"Perhaps it did not compile: {', '.join(unreadable)}."
        )
    elif unreadable:
        yield f"Ask these students to hand in again, because a notebook could not be read: {', '.join(unreadable)}."
    if empty := [result.student for result in results.results if result.is_empty]:
        yield (
            "These students' files answer no task. Perhaps they did not save, cleared the outputs, or chose the wrong "
            f"file: {', '.join(empty)}."
        )
    if too_late:
        yield f"These students handed in work too late to count: {', '.join(too_late)}."
    if partly_late:
        yield f"These students have late files that were not graded, and may be better: {', '.join(partly_late)}."


def _about_missing_work(results: Results, unmatched: bool, lost: Collection[str]) -> Iterator[str]:
    if lost:
        yield (
            f"Moodle's worksheet has a time for these students, but no file matches them: {', '.join(lost)}. "
            "Look at their submissions in Moodle."
        )
    without_submission = [result.student for result in results.results if not result.has_submission]
    absent = ", ".join(student for student in without_submission if student not in lost)
    if absent and unmatched:
        yield f"No submission matches these students, but one of those named above may be theirs: {absent}."
    elif absent:
        yield f"These students handed in nothing: {absent}."


def _about_exercises(all_results: Results) -> Iterator[str]:
    """Yield a line for each exercise, except for the lessons that nobody handed in."""
    results = all_results.handed_in()  # the same object, unless lessons are left out
    has_left_out_lessons = results is not all_results
    # For some exercises, students' answers are equal to the published solution.
    like_published = {equal.task: equal for equal in equal_to_published(results)}
    for exercise in results.exercises:
        marks = list(_marks_that_count(results, exercise))
        passed = sum(mark.passed for mark in marks)
        not_started = sum(not mark.started for mark in marks)
        line = f"  {exercise}: {passed} of {len(marks)} passed"
        if not_started:
            line += f", {not_started} not started"
        if exercise in like_published:
            line += f", {like_published[exercise]}"
        yield line
        for scenario, students in results.scenarios_passed(exercise).items():
            yield f"    {scenario}: {len(students)} of {len(marks)} passed"
    if like_published:
        yield BY_CHANCE
    if has_left_out_lessons:
        yield f"Nobody handed in the other lessons. To remove them from the table, add {_lessons_option(results)}."


def _lessons_option(results: Results) -> str:
    """Return the option that chooses the lessons in these results, such as "--lessons 01,04"."""
    course = results.course
    lessons = dict.fromkeys(course.short_name(course.tasks[exercise].lesson) for exercise in results.exercises)
    return f"--lessons {','.join(lessons)}"


def _marks_that_count(results: Results, exercise: str) -> Iterator[Mark]:
    """Yield the marks of the students who handed in work, and those that the instructor has corrected."""
    for result in results.results:
        for mark in result.marks:
            if mark.exercise == exercise and (result.has_submission or mark.corrected):
                yield mark
