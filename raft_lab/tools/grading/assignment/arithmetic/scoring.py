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
from raft_lab.tools.grading.assignment.arithmetic.doubts import doubts_about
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


def scored(
    hand_ins: Sequence[Submission],
    marked: Sequence[Result],
    settings: Settings,
    roster: Roster | None,
    course: Course,
    given: Mapping[AnswerId, Given] = FrozenMap(),
    wording: Mapping[str, Sequence[str]] = FrozenMap(),
    doubtful_times: Collection[Submission] = (),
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
        doubtful_times: the hand-ins whose reported time may be that of other files.
        old_ids: the written answers whose ids do not depend on their pictures.

    Raises:
        RaftLabError: an extension or a correction names no single student, or a correction has too many points.
    """
    owners = owners_of(hand_ins, roster, settings.group_work)
    by_student: dict[str, list[Dated]] = {student: [] for student in students_in_table(owners, roster)}
    deadlines = Deadlines(settings, roster, by_student)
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
        possibilities = deadlines.other_possibilities(hand_in, hand_in in doubtful_times)
        dated.append(Dated(hand_in, hand_in.digest(), sender, deadlines.lateness(hand_in), result, possibilities))
    for one in sorted(dated, key=lambda one: (order_of_arrival(one.files), one.digest)):
        for student in owners[one.files.student]:
            by_student[student].append(one)
    results = ScoredResults(
        tuple(_result_of(student, own, weights, settings, course) for student, own in by_student.items()),
        course,
        title=settings.title,
        has_chosen_tasks=bool(settings.lessons or settings.exercises),
    )
    results = corrected(results, settings, roster)
    final = (with_own_words(_with_what_is_missing(result), wording) for result in results.results)
    results = replace(results, results=tuple(final))
    waits = []
    for grade in results.results:
        own = by_student[grade.student]
        stamps = {stamp for one in own for file in one.files.notebooks for stamp in file.other_stamps}
        depend_on_time = _tasks_that_depend_on_time(own, weights, settings, course)
        waits += [(grade.student, wait) for wait in doubts_about(grade, depend_on_time, stamps)]
    return results.with_waits(waits)


def _tasks_that_depend_on_time(
    hand_ins: list[Dated], weights: dict[str, float], settings: Settings, course: Course
) -> list[str]:
    """Return the tasks whose points change if one hand-in came at another possible time, or all at their worst."""
    if not any(one.possibilities for one in hand_ins):
        return []
    cases = [[one._replace(lateness=one.possibilities[-1]) if one.possibilities else one for one in hand_ins]]
    cases += (
        [one._replace(lateness=lateness) if one is moved else one for one in hand_ins]
        for moved in hand_ins
        for lateness in moved.possibilities
    )

    def outcome(case: list[Dated], name: str) -> tuple[float, bool]:
        mark = counting_mark(case, name, course, weights[name], settings.counts == "latest")
        return mark.points, waits_for_points(mark)

    return [name for name in weights if len({outcome(case, name) for case in (hand_ins, *cases)}) > 1]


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
    unread = (reason for one in hand_ins if not _was_replaced(one, hand_ins) for reason in one.result.unread)
    unclear_dates = filter(None, (one.lateness.unclear_date for one in hand_ins))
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
            dict.fromkeys(file.name for one in hand_ins for file in one.files.notebooks if not file.other_stamps)
        ),
        filed_as=tuple(dict.fromkeys(one.files.student for one in hand_ins)),
        surprises=tuple(dict.fromkeys(f"{sentence}, so the work counts as on time." for sentence in unclear_dates)),
    )


def _was_replaced(hand_in: Dated, hand_ins: list[Dated]) -> bool:
    """Return whether later files that count have every task that this hand-in lacks. Then its damage is repaired."""
    later = [one for one in hand_ins if one.lateness.counts and one.is_after(hand_in)]
    found = [mark for one in later for mark in one.result.marks if mark.notebook]
    lacking = {mark.exercise for mark in hand_in.result.marks if not mark.passed}
    has_more_than_drafts = any(mark.started for mark in found)
    return has_more_than_drafts and lacking.issubset(mark.exercise for mark in found)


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
