"""What `grade` and `correct` print about an assignment's folder. Even for 300 students, it should fit on a screen."""

import textwrap
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from raft_lab.base.terminal import own_command
from raft_lab.base.words import counted, in_points, inflected
from raft_lab.tools.grading.assignment.commands.folder import REMARKS, REPORTS, Update
from raft_lab.tools.grading.assignment.commands.updating import CHANGES, SKIPPED
from raft_lab.tools.grading.assignment.publishing.changes import StudentChange
from raft_lab.tools.grading.assignment.publishing.outputs import CLASS_PAGE
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE
from raft_lab.tools.grading.classroom.class_list import Platform
from raft_lab.tools.grading.classroom.deadlines import missing_from_download
from raft_lab.tools.grading.long_lists import listed
from raft_lab.tools.grading.reporting.canvas_feedback import uploads_to_answer
from raft_lab.tools.grading.reporting.gradebook import SECOND_UPLOAD
from raft_lab.tools.grading.reporting.reports import page_name
from raft_lab.tools.grading.reporting.similar import equal_to_published
from raft_lab.tools.grading.results import TOO_LATE, Doubt, Mark, Result, is_written, waits_for_points
from raft_lab.tools.grading.scores import about_empty_hand_in

_MAX_CHANGES = 20
_MAX_LOOKS = 10
_MAX_NAMES = 10
_MAX_REASON_CHARS = 120


def about_class(update: Update) -> list[str]:
    """Return an overview after the first download. Later, return what has changed."""
    changes = update.changes
    new, changed, gone, _ = _submissions(update)
    has_new_files = bool(new or changed or gone)
    if not (changes.students or has_new_files or update.has_new_tables or update.news):
        return ["Nothing has changed."]
    if changes.is_first:
        return _paragraphs(
            [_who_handed_in(update), *_work_done(update)],
            _tasks(update),
            _needing_a_look(update, update.results.results),
            _remarks(update),
            _next_steps(update),
        )
    return _paragraphs(
        [_what_arrived(update), *_work_done(update)],
        [*changed_grades(changes.students, update.facts.home / CHANGES), *_still_open(update)],
        _remarks(update),
        _next_steps(update) if update.has_new_tables else [],
    )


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
    lines = [f"{grade} The page is {update.facts.home / REPORTS / page_name(student)}.", *result.remarks]
    if any(one.has_uncounted_files for one in update.results.results if one.student == student):
        lines.append(_how_to_count_late_files(update))
    lines += _needing_a_look(update, [result])
    lines += _side_effects(update, [other for other in update.changes.students if other is not change])
    return lines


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
    return [f"{effect} The table and the student's page are up to date.", *_side_effects(update, others)]


def changed_grades(changes: Sequence[StudentChange], log: Path) -> Iterator[str]:
    """Yield a line for each changed grade. If there are many, begin with the greatest losses, and refer to the log."""
    if not changes:
        yield "No grade has changed."
        return
    yield f"{counted(len(changes), 'grade has', 'grades have')} changed:"
    if len(changes) > _MAX_CHANGES:
        changes = sorted(changes, key=lambda change: (change.new or 0) - (change.old or 0))
    yield from _aligned(
        (change.student, f"{_points(change.old):>4} -> {_points(change.new)}", change.cause)
        for change in changes[:_MAX_CHANGES]
    )
    if len(changes) > _MAX_CHANGES:
        yield f"  and {len(changes) - _MAX_CHANGES} more, which are in {log}"


def _side_effects(update: Update, others: Sequence[StudentChange]) -> Iterator[str]:
    if others:
        yield from changed_grades(others, update.facts.home / CHANGES)
    yield from update.news
    yield from update.results.remarks
    waiting = list(_written_to_read(update))
    yield from waiting
    if not waiting and (update.changes.students or update.facts.settings.written):
        yield from _about_import(update)
        roster = update.facts.roster
        if roster and roster.platform is Platform.MOODLE and update.outputs.gradebook:
            yield SECOND_UPLOAD


def _result_of(update: Update, student: str) -> Result:
    return next(result for result in update.results.handed_in().results if result.student == student)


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


def _work_done(update: Update) -> Iterator[str]:
    answers, different = update.marked.answers, update.marked.different
    if answers and update.changes.is_first:
        yield f"Graded {counted(answers, 'answer')}, of which {counted(different, 'was', 'were')} different."


def _tasks(update: Update) -> Iterator[str]:
    results = update.results.handed_in()
    width = len(str(len(results.results)))
    counts = Counter(
        (mark.exercise, _outcome(mark, result))
        for result in results.results
        for mark in result.marks
        if (result.has_submission or mark.corrected) and not is_written(mark)
    )
    outcomes = dict.fromkeys(["passed", "wrong", "not started", *sorted(outcome for _, outcome in counts)])
    like_published = {equal.task: str(equal) for equal in equal_to_published(results)}
    yield from _aligned(
        (task, *(f"{counts[task, outcome]:{width}} {outcome}" for outcome in outcomes), like_published.get(task, ""))
        for task in results.exercises
        if task not in update.facts.settings.written
    )
    if results is not update.results:
        yield f"Nobody handed in the other lessons. The gradebook counts them only if {SETTINGS_FILE} names them."


def _outcome(mark: Mark, result: Result) -> str:
    if mark.passed:
        return "passed"
    if mark.summary == TOO_LATE:
        return "too late"
    if mark.summary in result.unread:
        return "unreadable"
    return "wrong" if mark.started else "not started"


# --- What is left to do ---


def _looks(results: Iterable[Result]) -> Iterator[tuple[str, str, str, str]]:
    """Yield the student, the task, the points and the reason for each grade that may be too low."""
    for result in results:
        if reason := about_empty_hand_in(result):
            yield result.student, "all tasks", f"0 of {result.max_points:g}", reason
        if result.unread and not all(mark.passed or mark.corrected for mark in result.marks):
            yield result.student, "all tasks", f"{result.points:g} of {result.max_points:g}", result.unread[0]
        for mark in filter(Mark.needs_a_look, result.marks):
            reason = mark.summary if mark.doubt is Doubt.UNTESTED else mark.shown
            yield result.student, mark.exercise, f"{mark.points:g} of {mark.max_points:g}", reason


def _count_of_looks(update: Update, count: int) -> str:
    return f"{counted(count, 'grade needs', 'grades need')} a look ({update.facts.home / REPORTS / CLASS_PAGE}#look)"


def _needing_a_look(update: Update, results: Iterable[Result]) -> Iterator[str]:
    looks = list(_looks(results))
    if looks:
        yield f"{_count_of_looks(update, len(looks))}:"
    yield from _aligned(
        (*cells, textwrap.shorten(reason, _MAX_REASON_CHARS, placeholder="…")) for *cells, reason in looks[:_MAX_LOOKS]
    )
    if len(looks) > _MAX_LOOKS:
        yield f"  and {len(looks) - _MAX_LOOKS} more"


def _still_open(update: Update) -> Iterator[str]:
    results = update.results.results
    sentences = []
    if corrections := sum(bool(mark.corrected) for result in results for mark in result.marks if not is_written(mark)):
        sentences.append(f"{counted(corrections, 'correction still applies', 'corrections still apply')}.")
    if looks := list(_looks(results)):
        sentences.append(f"{_count_of_looks(update, len(looks))}.")
    if sentences:
        yield " ".join(sentences)


def _remarks(update: Update) -> Iterator[str]:
    """Yield what is new, and what keeps work from counting. Only count the remarks that were printed before."""
    folder, roster, results = update.facts.home, update.facts.roster, update.results
    yield from update.news
    if skipped := update.facts.handed_in.skipped:
        yield f"{counted(len(skipped), 'skipped file is', 'skipped files are')} listed in {folder / SKIPPED}."
    yield from results.remarks
    if too_late := [result.student for result in results.results if result.has_uncounted_files]:
        yield f"These students have files that came too late to count: {listed(too_late, _MAX_NAMES)}."
        yield _how_to_count_late_files(update)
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


def _written_to_read(update: Update) -> Iterator[str]:
    marks = [mark for result in update.results.results if not result.is_excused for mark in result.marks]
    if count := sum(map(waits_for_points, marks)):
        waiting = counted(count, "written answer waits", "written answers wait")
        page = update.facts.home / REPORTS / CLASS_PAGE
        yield f"{waiting} for your points ({page}). Give them before you import grades or return feedback."


def _about_feedback(update: Update) -> Iterator[str]:
    outputs, roster = update.outputs, update.facts.roster
    if outputs.feedback_zip and roster and roster.platform is Platform.CANVAS:
        yield f"To return the students' pages, give {outputs.feedback_zip} to Canvas's Re-Upload Submissions."
        handed_in = [result for result in update.results.results if result.has_submission]
        answered = uploads_to_answer(update.results)
        if others := [result.student for result in handed_in if result.student not in answered]:
            yield (
                "It lacks these students, who have no .ipynb or .html file of their own in Canvas. "
                f"Send them their pages from {outputs.reports}: {listed(others, _MAX_NAMES)}."
            )
    elif outputs.feedback_zip:
        yield f"To return the students' pages, upload {outputs.feedback_zip} to Moodle as feedback files."
    elif update.changes.is_first:
        yield f"The students' pages are in {outputs.reports}."


def _next_steps(update: Update) -> Iterator[str]:
    outputs = update.outputs
    if update.changes.is_first:
        yield f"To see how the class did, open {update.facts.home / REPORTS / CLASS_PAGE}."
    yield from _written_to_read(update)
    yield " ".join([*_about_import(update), f"All points are in {outputs.table}."])
    yield from update.about_gradebook
    yield from _about_feedback(update)


def _about_import(update: Update) -> Iterator[str]:
    roster, file = update.facts.roster, update.outputs.gradebook
    if not (roster and file):
        return
    yield f"Import {file} into {roster.platform or 'your gradebook'}."


# --- Layout ---


def _points(points: float | None) -> str:
    return "none" if points is None else f"{points:g}"


def _aligned(rows: Iterable[Sequence[str]]) -> Iterator[str]:
    table = list(rows)
    widths = [max(map(len, column)) for column in zip(*table, strict=True)]
    for row in table:
        yield "  " + "   ".join(map(str.ljust, row, widths)).rstrip()


def _paragraphs(*paragraphs: Iterable[str]) -> list[str]:
    texts = ("\n".join(lines) for lines in paragraphs)
    return "\n\n".join(filter(None, texts)).split("\n")
