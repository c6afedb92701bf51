"""Turn marks into grades. This is only arithmetic: it runs no answer, reads no file, and does not look at the clock.

`lateness.py` dates each hand-in, `choosing.py` finds the answer that counts for each task, and `correcting.py` applies
the instructor's points.
"""

import hashlib
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace

from raft_lab import __version__
from raft_lab.base.values import FrozenMap
from raft_lab.base.words import names
from raft_lab.tools.grading.assignment.arithmetic.choosing import Dated, counting_mark
from raft_lab.tools.grading.assignment.arithmetic.correcting import corrected
from raft_lab.tools.grading.assignment.arithmetic.doubts import Circumstances, Doubts
from raft_lab.tools.grading.assignment.arithmetic.gaps import was_replaced
from raft_lab.tools.grading.assignment.arithmetic.lateness import Deadlines
from raft_lab.tools.grading.assignment.settings.settings import Settings
from raft_lab.tools.grading.classroom.deadlines import files_with_work, order_of_arrival, reported_time
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.levels.partial_credit import with_partial_credit
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import NOTHING_HANDED_IN, Result, waits_for_points
from raft_lab.tools.grading.scores import ScoredMark, ScoredResult, ScoredResults
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.written.answers import AnswerId, Given, written_mark
from raft_lab.tools.grading.written.wording import with_own_words

_UNKNOWN = "Counted, although the time is not known"
_NOTHING_ELSE = Circumstances()


def scored(
    hand_ins: Sequence[Submission],
    marked: Sequence[Result],
    settings: Settings,
    roster: Roster | None,
    course: Course,
    given: Mapping[AnswerId, Given] = FrozenMap(),
    wording: Mapping[str, Sequence[str]] = FrozenMap(),
    known: Circumstances = _NOTHING_ELSE,
    old_ids: Collection[AnswerId] = (),
) -> ScoredResults:
    """Return the grade of each student on the class list, followed by those of unknown students.

    Args:
        hand_ins: the files that arrived together, for all students, in any order.
        marked: the result of each of these hand-ins, with a mark for each task that counts.
        settings: the assignment's rules.
        roster: the class list, from `Roster.among` for these hand-ins.
        course: the tasks, with their usual points.
        given: the instructor's points for written answers.
        wording: the instructor's words in the written questions that students got.
        known: what else decides whether a grade waits.
        old_ids: the written answers whose ids do not depend on their pictures.

    Raises:
        RaftLabError: an extension or a correction names no single student, or a correction has too many points.
    """
    owners = owners_of(hand_ins, roster, settings.group_work)
    by_student: dict[str, list[Dated]] = {student: [] for student in students_in_table(owners, roster)}
    deadlines = Deadlines(settings, roster, by_student, known.held)
    weights = settings.max_points(course)
    questions = {name: question for name, question in settings.written.items() if name in weights}
    dated = []
    for hand_in, checked in zip(hand_ins, marked, strict=True):
        sender = sender_of(hand_in, roster)
        result = with_partial_credit(checked) if settings.partial_credit else checked
        written = (
            written_mark(hand_in, sender, name, text, weights[name], given, wording.get(name, ()), old_ids)
            for name, text in questions.items()
        )
        result = replace(result, marks=(*result.marks, *written))
        doubt = deadlines.doubt_about(hand_in, hand_in in known.misdated, hand_in in known.may_be_earlier)
        dated.append(Dated(hand_in, hand_in.digest(), sender, deadlines.lateness(hand_in), result, doubt))
    for one in sorted(dated, key=lambda one: (order_of_arrival(one.files), one.digest)):
        for student in owners[one.files.student]:
            by_student[student].append(one)
    results = ScoredResults(
        tuple(_result_of(student, own, weights, settings, course) for student, own in by_student.items()),
        course,
        title=settings.title,
    )
    results = corrected(results, settings, roster)
    final = (with_own_words(_with_what_is_missing(result), wording) for result in results.results)
    results = replace(results, results=tuple(final))
    uploads = {name: time for name, time in known.missing_uploads.items() if time and deadlines.would_count(name, time)}
    known = known._replace(missing_uploads=uploads)
    return results.with_waits(
        (grade.student, wait)
        for grade in results.results
        for wait in Doubts(grade, by_student[grade.student], settings, course, known).all()
    )


def _with_what_is_missing(result: ScoredResult) -> ScoredResult:
    """Note that a student's files answer no task, or that written answers still wait for their points."""
    if waiting := [mark.exercise for mark in result.marks if waits_for_points(mark)]:
        remark = f"The total is incomplete: there are no points yet for {names(waiting)}."
        return replace(result, remarks=(*result.remarks, remark))
    all_was_read = result.has_submission and not (result.unread or result.has_uncounted_files)
    return replace(result, is_empty=all_was_read and not any(mark.started for mark in result.marks))


def sender_of(hand_in: Submission, roster: Roster | None) -> str:
    """Return the student or group that a hand-in came from, as named in the table."""
    return roster.listed_as(hand_in.student) if roster else hand_in.student


def owners_of(hand_ins: Sequence[Submission], roster: Roster | None, group_work: bool) -> dict[str, list[str]]:
    """Return who gets the points for each name on the hand-ins. A name that is not on the list keeps its own."""
    senders = sorted({hand_in.student for hand_in in hand_ins})
    if roster is None:
        return {name: [name] for name in senders}
    return {name: roster.owners(name, group_work) or [name] for name in senders}


def students_in_table(owners: dict[str, list[str]], roster: Roster | None) -> list[str]:
    """Return the students on the class list, and then the other `owners`."""
    listed = list(roster.rows) if roster else []
    return list(dict.fromkeys(listed + [student for students in owners.values() for student in students]))


def _result_of(
    student: str, hand_ins: list[Dated], weights: dict[str, float], settings: Settings, course: Course
) -> ScoredResult:
    if not hand_ins:
        blank = (ScoredMark(name, 0.0, most, False, NOTHING_HANDED_IN, started=False) for name, most in weights.items())
        return ScoredResult(student, key="", marks=tuple(blank), graded_with=__version__)
    latest = settings.counts == "latest"
    marks = (counting_mark(hand_ins, name, course, most, latest) for name, most in weights.items())
    unread = (reason for one in hand_ins if not was_replaced(one, hand_ins) for reason in one.result.unread)
    return ScoredResult(
        student,
        key=hashlib.sha256(" ".join(sorted(one.digest for one in hand_ins)).encode()).hexdigest(),
        marks=tuple(marks),
        unread=tuple(dict.fromkeys(unread)),
        remarks=tuple(dict.fromkeys(_remarks_for(student, hand_ins, times_matter=latest or bool(settings.deadline)))),
        graded_with=__version__,
        was_late=any(one.lateness.is_late for one in hand_ins),
        has_uncounted_files=not all(one.lateness.counts for one in hand_ins),
        hand_ins=tuple((one.digest, reported_time(one.files)) for one in hand_ins),
        files=tuple(
            dict.fromkeys(file.name for one in hand_ins for file in one.files.notebooks if not file.is_foreign)
        ),
        filed_as=tuple(dict.fromkeys(one.files.student for one in hand_ins)),
    )


def _remarks_for(student: str, hand_ins: list[Dated], times_matter: bool) -> Iterator[str]:
    """Yield sentences about extensions, late files, unknown tasks, and who of a group has handed in."""
    files_by_remark: defaultdict[str, list[str]] = defaultdict(list)
    for one in hand_ins:
        lateness = one.lateness
        if lateness.has_extension:
            yield f"The deadline was extended to {lateness.due}."
        elif lateness.days_late:
            yield f"The deadline was {lateness.due}."
        if lateness.is_late:
            files_by_remark[lateness.late_remark()] += [file.name for file in one.files.notebooks]
        elif lateness.is_unknown and times_matter and not lateness.time:
            files_by_remark[_UNKNOWN] += files_with_work(one.files)
    for remark, files in files_by_remark.items():
        if files:
            yield f"{remark}: {', '.join(dict.fromkeys(files))}."
    if any(one.lateness.percent_off for one in hand_ins) and not all(one.lateness.is_late for one in hand_ins):
        yield "The penalty does not lower points that were earned on time."
    for one in hand_ins:
        yield from one.result.remarks
        if one.sender != student:
            yield f"This includes the work that {one.files.student} handed in."
