"""What `grade` and `correct` print about an assignment's folder: the result, who waits, and the next step.

Warnings are never left out. The lists of students take the lines that remain, and name the file with the rest.
"""

import statistics
from collections.abc import Iterator, Sequence
from pathlib import Path

from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted, in_points, inflected
from raft_lab.cli.grade_waiting import about_accepted, about_waiting, aligned
from raft_lab.tools.grading.assignment.commands.file_names import REMARKS, REPORTS
from raft_lab.tools.grading.assignment.commands.folder import Update
from raft_lab.tools.grading.assignment.commands.updating import CHANGES, SKIPPED
from raft_lab.tools.grading.assignment.publishing.causes import FIRST_MARK
from raft_lab.tools.grading.assignment.publishing.changes import StudentChange
from raft_lab.tools.grading.assignment.publishing.outputs import CLASS_PAGE
from raft_lab.tools.grading.assignment.received.hand_ins import MAX_NAMED
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.classroom.dates import in_words
from raft_lab.tools.grading.classroom.deadlines import missing_from_download
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.reporting.canvas_feedback import uploads_to_answer
from raft_lab.tools.grading.reporting.lecture import beliefs_on_slides
from raft_lab.tools.grading.reporting.moodle_feedback import without_page_in_moodle
from raft_lab.tools.grading.reporting.reports import page_name
from raft_lab.tools.grading.results import Result
from raft_lab.tools.grading.scores import ScoredResults, is_held_back

_MAX_LINES = 14  # besides the progress bar
_MIN_LINES_OF_A_LIST = 2
_MAX_CHANGES = 20
_MAX_NAMES = 10


def about_class(update: Update) -> list[str]:
    """Return the result of the first download. Later, return what has changed."""
    changes = update.changes
    new, changed, gone, _ = _submissions(update)
    has_new_files = bool(new or changed or gone)
    if not (changes.students or has_new_files or update.has_new_tables or update.news or update.accepted):
        return ["Nothing has changed.", *_left_out(update), *(_next_step(update) if update.waiting else ())]

    result = [_who_handed_in(update) if changes.is_first else _what_arrived(update), *_overview(update)]
    rest = [*_remarks(update), *(_about_returning(update) if update.has_new_tables else ()), *_left_out(update)]
    rest += about_accepted(update)
    if update.has_new_tables or update.waiting:
        rest += ["", *_next_step(update)]
    if not changes.is_first:
        others = [change for change in changes.students if not _is_only_a_first_mark(change)]
        room = _MAX_LINES - len(result) - len(rest) - 2  # the list's heading, and its last line
        if others or not update.new_marks:
            result += changed_grades(others, update.facts.home / CHANGES, max(room, _MIN_LINES_OF_A_LIST))
    return [*result, *rest]


def about_student(update: Update, student: str) -> list[str]:
    """Return one student's grade, and anything else that has changed."""
    result = _result_of(update, student)
    change = next((change for change in update.changes.students if change.student == student), None)
    score = f"{result.points:g} of {in_points(result.max_points)}"
    if change:
        grade = f"{student} now has {score} ({_points(change.old)} before): {change.cause}."
    elif result.has_submission or result.points:
        grade = f"{student} has {score}, as before."
    else:
        grade = f"{student} has handed in nothing."
    lines = [f"{grade} The report is {update.facts.home / REPORTS / page_name(student)}.", *result.remarks]
    if any(one.has_uncounted_files for one in update.results.results if one.student == student):
        lines.append(_how_to_count_late_files(update))
    lines += _side_effects(update, [other for other in update.changes.students if other is not change])
    return lines


def about_upload(results: ScoredResults) -> list[str]:
    """Return the grade for the log of Gradescope's autograder, and why it may not be final."""
    (result,) = results.results
    grade = f"The upload has {result.points:g} of {in_points(result.max_points)}."
    if result.waits:
        grade += " That is not final, so Gradescope gets no score."
    return [results.graded_with, grade, *result.unread, *(wait.why for wait in result.waits)]


def about_correction(update: Update, student: str, task: str) -> list[str]:
    """Return the effect of a correction, and anything else that has changed."""
    result = _result_of(update, student)
    points = next(mark.points for mark in result.marks if mark.exercise == task)
    row = update.before.rows.get(student)
    old_points = _points(row.cells[task].points if row and task in row.cells else None)
    old_total = _points(row.total if row else None)
    others = [
        change
        for change in update.changes.students
        if change.student != student or any(one.task != task for one in change.tasks)
    ]
    effect = f"{student}: {task} {old_points} -> {points:g}, in total {old_total} -> {result.points:g}."
    return [f"{effect} The table and the student's report are up to date.", *_side_effects(update, others)]


def changed_grades(changes: Sequence[StudentChange], log: Path, max_lines: int = _MAX_CHANGES) -> Iterator[str]:
    """Yield a line for each changed grade. If there are many, begin with the greatest losses, and refer to the log."""
    if not changes:
        yield "No grade has changed."
        return
    yield f"{counted(len(changes), 'grade has', 'grades have')} changed:"
    if len(changes) > max_lines:
        changes = sorted(changes, key=lambda change: (change.new or 0) - (change.old or 0))
    yield from aligned(
        (change.student, f"{_points(change.old):>4} -> {_points(change.new)}", change.cause)
        for change in changes[:max_lines]
    )
    if len(changes) > max_lines:
        yield f"  and {len(changes) - max_lines} more, which are in {log}"


def _side_effects(update: Update, others: Sequence[StudentChange]) -> Iterator[str]:
    if others:
        yield from changed_grades(others, update.facts.home / CHANGES)
    yield from update.news
    yield from _left_out(update)
    yield from about_accepted(update)
    if update.waiting or update.has_new_tables:
        yield from _about_feedback(update)
        yield from _next_step(update)


def _left_out(update: Update) -> Iterator[str]:
    if kept := [one.student for one in update.results.results if one.is_left_out]:
        undo = own_command("grade", update.facts.home, "--import-anyway", "REASON", "--student", "NAME")
        yield f"As you have decided, the import leaves out {listed(kept, _MAX_NAMES)}. To change that: {undo}"


def _is_only_a_first_mark(change: StudentChange) -> bool:
    return all(task.cause.startswith(FIRST_MARK) for task in change.tasks)


def _result_of(update: Update, student: str) -> Result:
    return next(result for result in update.results.results if result.student == student)


# --- The submissions ---


def _who_handed_in(update: Update) -> str:
    roster = update.facts.roster
    results = [result for result in update.results.results if result.has_submission]
    if roster:
        results = [result for result in results if result.student in roster.rows]
        students = f"{len(results)} of {counted(len(roster.rows), 'student')}"
    else:
        students = counted(len(results), "student")
    line = f"{update.results.title}: {students} handed in."
    if late := sum(result.was_late for result in results):
        line += f" {counted(late, 'was', 'were')} late."
    return line


def _submissions(update: Update) -> tuple[int, int, int, int]:
    """Count the submissions that are new, changed, gone and unchanged. If `.saved` was lost, all counts are 0."""
    before = {student: row.hand_ins for student, row in update.before.rows.items() if row.hand_ins}
    if any(row.rules is None for row in update.before.rows.values()):
        return 0, 0, 0, 0
    now = {result.student: result.hand_ins for result in update.results.results if result.has_submission}
    in_both = before.keys() & now.keys()
    same = sum(before[student] == now[student] for student in in_both)
    return len(now) - len(in_both), len(in_both) - same, len(before) - len(in_both), same


def _what_arrived(update: Update) -> str:
    verbs = [
        ("is new", "are new"),
        ("has changed", "have changed"),
        ("is gone", "are gone"),
        ("is unchanged", "are unchanged"),
    ]
    parts: list[str] = []
    for count, forms in zip(_submissions(update), verbs, strict=True):
        if count:
            subject = str(count) if parts else counted(count, "submission")
            parts.append(f"{subject} {inflected(count, *forms)}")
    if not parts:
        return _who_handed_in(update)
    *first, last = parts
    text = f"{', '.join(first)}, and {last}" if first else last
    return f"{update.results.title}: {text}."


def _overview(update: Update) -> Iterator[str]:
    results = update.results
    graded = [result for result in results.results if result.has_submission]
    sentences = []
    if update.new_marks:
        sentences.append(f"{counted(update.new_marks, 'written answer has', 'written answers have')} got your points.")
    if graded:
        median = f"{statistics.median(result.points for result in graded):g} of {in_points(graded[0].max_points)}"
        sentences.append(f"The median is {median}{' so far' if update.unmarked else ''}.")
    corrected = [mark for result in results.results for mark in result.marks if mark.corrected]
    if corrected:
        sentences.append(f"{counted(len(corrected), 'correction still applies', 'corrections still apply')}.")
    yield " ".join([*sentences, f"See {update.facts.home / REPORTS / CLASS_PAGE}."])
    if beliefs_on_slides(results):
        yield f"The slides about the commonest false beliefs are in {update.outputs.lecture}."
    if results is not update.results:
        yield f"Nobody handed in the other lessons. The gradebook counts them only if {SETTINGS_FILE} names them."


# --- Remarks ---


def _remarks(update: Update) -> Iterator[str]:
    """Yield what is new, and what keeps work from counting. Only count the remarks that were printed before."""
    folder, roster, results = update.facts.home, update.facts.roster, update.results
    yield from update.news
    if len(skipped := update.facts.handed_in.skipped) > MAX_NAMED and update.changes.is_first:
        yield f"{len(skipped)} skipped files are listed in {folder / SKIPPED}."
    if too_late := [result.student for result in results.results if result.has_uncounted_files]:
        yield f"Files came too late to count from {listed(too_late, _MAX_NAMES)}. {_how_to_count_late_files(update)}"
    if unmatched := [result.student for result in results.results if roster and result.student not in roster.rows]:
        command = own_command("grade", folder, "FILE", "--student", "NAME")
        yield (
            f"These names match no student on the class list, or several: {listed(unmatched, _MAX_NAMES)}. Give a "
            f"newer list with --roster, or say whose work it is: {command}"
        )
    if lost := missing_from_download(results, roster):
        yield f"Moodle's worksheet has a time for these students, but no file matches them: {listed(lost, _MAX_NAMES)}."
    if count := len(update.old_remarks):
        yield f"{counted(count, 'earlier remark still applies', 'earlier remarks still apply')} ({folder / REMARKS})."


def _how_to_count_late_files(update: Update) -> str:
    return f"To count late files, edit [late] or [extensions] in {update.facts.home / SETTINGS_FILE}."


# --- The next step ---


def _about_returning(update: Update) -> Iterator[str]:
    """Yield what to know about the gradebook and the feedback, once it is time to return them."""
    if not update.unmarked:
        yield from update.about_gradebook
    yield from _about_feedback(update)


def _about_feedback(update: Update) -> Iterator[str]:
    outputs, roster, results = update.outputs, update.facts.roster, update.results
    if update.unmarked or not (outputs.feedback_zip and roster):
        return
    if roster.platform is Platform.CANVAS:
        answered = uploads_to_answer(results)
        lacking = [
            one.student
            for one in results.results
            if one.has_submission and one.student not in answered and not is_held_back(one)
        ]
        reason = "have no .ipynb or .html file of their own for this assignment in Canvas"
    else:
        lacking = without_page_in_moodle(results, roster)
        reason = "cannot share a report with their group. Delete any older report of theirs in Moodle"
    if lacking:
        yield (
            f"{outputs.feedback_zip.name} lacks these students, who {reason}. "
            f"Send them their reports from {outputs.reports}: {listed(lacking, _MAX_NAMES)}."
        )


def _next_step(update: Update) -> Iterator[str]:
    folder, outputs, roster = update.facts.home, update.outputs, update.facts.roster
    if update.waiting:
        yield from about_waiting(update)
        return
    if any(result.hides_answers for result in update.results.results):
        yield _about_hidden_answers(update)
        if not update.results.course.questions.isdisjoint(update.results.exercises):
            yield "Until then, show students only their reports. A total would give multiple-choice answers away."
            return
    if not (roster and outputs.gradebook):
        yield f"Next, return the points in {outputs.table}, and the students' reports in {outputs.reports}."
        return
    feedback = {
        Platform.CANVAS: f"give {outputs.feedback_zip} to Re-Upload Submissions",
        Platform.MOODLE: f"upload {outputs.feedback_zip} as feedback files",
        Platform.UNKNOWN: f"send the students their reports from {outputs.reports}",
    }[roster.platform]
    if roster.platform and not (update.changes.is_first or update.has_new_class_list):
        command = own_command("grade", folder, "--roster", "FILE")
        yield f"If you have imported grades before, first export the class list again, and run: {command}"
    yield f"Next, import {outputs.gradebook} into {roster.platform or 'your gradebook'}, and then {feedback}."


def _about_hidden_answers(update: Update) -> str:
    hidden, folder = "The feedback has points, but no answers", update.facts.home
    if update.last_minute:
        return f"{hidden}. To add them, grade again after {in_words(update.last_minute)}, when the last file can come."
    release = own_command("grade", folder, "--release-answers")
    return (
        f"{hidden}, because no last deadline is known. To add them, run: {release}\n"
        "With --show-solutions, students also get our code for the tasks that they missed."
    )


# --- Layout ---


def _points(points: float | None) -> str:
    return "none" if points is None else f"{points:g}"
