"""Find the doubts about a student's grade, and apply the instructor's decisions. `waiting.py` has the rule."""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import NamedTuple

from raft_lab.base.values import FrozenMap
from raft_lab.base.words import names
from raft_lab.tools.grading.assignment.arithmetic import gaps
from raft_lab.tools.grading.assignment.arithmetic.choosing import Dated, counting_mark
from raft_lab.tools.grading.assignment.received.arrivals import id_of
from raft_lab.tools.grading.assignment.settings.settings import SETTINGS_FILE, Settings
from raft_lab.tools.grading.assignment.settings.settings_text import statement
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.result_keys import hash_of
from raft_lab.tools.grading.results import UNTESTED, Mark, is_written, waits_for_points
from raft_lab.tools.grading.scores import ScoredMark, ScoredResult, ScoredResults
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.waiting import REASONS, Kind, Wait
from raft_lab.tools.grading.written.answers import UNMARKED_VERSION

_ACCEPTED = "Your instructor has accepted these points, although {}."


class Circumstances(NamedTuple):
    """What is known besides the hand-ins and their marks.

    Attributes:
        held: since when we have held each hand-in, by its id.
        misdated: the hand-ins whose reported time may be that of other files.
        may_be_earlier: the hand-ins whose reported time may be that of a later upload.
        missing_uploads: by sender, the time of an upload that we may lack.
        skipped: by student, the names of the files that were not graded.
        handed_out: the lines above the written questions in the notebooks that students got.
    """

    held: Mapping[str, str] = FrozenMap()
    misdated: Collection[Submission] = ()
    may_be_earlier: Collection[Submission] = ()
    missing_uploads: Mapping[str, str] = FrozenMap()
    skipped: Mapping[str, Sequence[str]] = FrozenMap()
    handed_out: Collection[str] = ()


class Decisions(NamedTuple):
    """What one command decides about the grades that wait now.

    Attributes:
        import_anyway: the kinds of doubt in spite of which our grades are imported.
        leave_out: the kinds for which the platform keeps what it has.
        student: the only student whom this is about, or '' for the whole class.
    """

    import_anyway: Collection[str] = ()
    leave_out: Collection[str] = ()
    student: str = ""


class Doubts:
    """Finds the doubts about one student's grade. A correction ends those about its task, until a newer answer comes.

    Args:
        result: the student's final marks.
        hand_ins: all that count for the student.
        settings: the assignment's rules.
        course: its tasks.
        known: the circumstances. Its missing uploads are only those that would count.
    """

    def __init__(
        self, result: ScoredResult, hand_ins: Sequence[Dated], settings: Settings, course: Course, known: Circumstances
    ) -> None:
        self._result = result
        self._hand_ins = hand_ins
        self._settings = settings
        self._course = course
        self._known = known
        self._open = [mark for mark in result.marks if not mark.corrected]
        self._undated = [one for one in hand_ins if one.doubt.possibilities]
        self._stamps = sorted(
            {stamp for one in hand_ins for file in one.files.notebooks for stamp in file.other_stamps}
        )

    def all(self) -> Iterator[Wait]:
        """Yield the doubts."""
        unmarked = [mark for mark in self._open if waits_for_points(mark) or mark.shown == UNMARKED_VERSION]
        if self._settings.counts == "best":  # then no further version can change full points
            unmarked = [mark for mark in unmarked if mark.points < mark.max_points]
        if tasks := _tasks_of(unmarked):
            yield Wait(Kind.WRITTEN, tasks, f"The answer to {names(tasks)} has no points in written.csv yet.")
        yield from self._about_times()
        if untested := [mark for mark in self._open if mark.shown and not is_written(mark)]:
            why = " ".join(f"{mark.exercise}: {_reason_for(mark)}" for mark in untested)
            yield self._about_points(Kind.UNTESTED, _tasks_of(untested), why, untested)
        found = list(self._gaps())
        lacking = [mark for mark in self._open if mark.points < mark.max_points]
        if open_gaps := [gap for gap in found if set(gap.tasks).intersection(_tasks_of(lacking))]:
            marks = [mark for mark in lacking if any(mark.exercise in gap.tasks for gap in open_gaps)]
            about = (*dict.fromkeys(gap.cause for gap in open_gaps), *_tasks_of(marks))
            wait = self._about_points(Kind.FILE, about, " ".join(dict.fromkeys(gap.why for gap in open_gaps)), marks)
            notebooks = {task: gap.notebook for gap in open_gaps if gap.notebook for task in gap.tasks}
            yield replace(wait, missing_notebooks=FrozenMap(notebooks))
        yield from self._about_corrections({task for gap in found for task in gap.tasks})
        if self._stamps and lacking:
            setting = statement("stamps", [*self._settings.stamps, *self._stamps])
            why = f"A notebook is from another assignment. To count it, write {setting} in {SETTINGS_FILE}."
            yield self._about_points(Kind.NOTEBOOK, tuple(self._stamps), why, lacking)

    def _about_points(self, kind: Kind, about: tuple[str, ...], why: str, marks: Sequence[Mark]) -> Wait:
        most = self._result.points + sum(mark.max_points - mark.points for mark in marks)
        otherwise = f"up to {most:g}" if most > self._result.points else "fewer points"
        if self._result.was_late:
            why += " This work was late, and no penalty lowers the points that you give."
        return Wait(kind, about, why, otherwise, _tasks_of(marks))

    def _gaps(self) -> Iterator[gaps.Gap]:
        marks, hand_ins = self._result.marks, self._hand_ins
        for time in dict.fromkeys(filter(None, (self._known.missing_uploads.get(one.sender) for one in hand_ins))):
            why = f"Moodle has an upload of {time}, which your download may lack. Download the files again."
            yield gaps.Gap(time, why, list(_tasks_of(marks)))
        if not any(one.may_count for one in hand_ins):
            return
        unreadable = list(gaps.in_unreadable_files(hand_ins))
        yield from unreadable
        unanswered = [mark.exercise for mark in marks if is_written(mark) or not (mark.started and mark.notebook)]
        yield from gaps.in_skipped_files(self._known.skipped.get(self._result.student, ()), unanswered)
        yield from gaps.above_questions(hand_ins, marks, self._known.handed_out)
        if self._stamps:  # that doubt is about all tasks
            return
        explained = {task for gap in unreadable for task in gap.tasks}
        missing = gaps.in_missing_notebooks(hand_ins, marks, self._course, self._settings.part)
        yield from (gap for gap in missing if not explained.issuperset(gap.tasks))
        yield from gaps.in_shortened_notebooks(hand_ins, marks, self._course)
        for mark in filter(is_written, marks):
            if mark.shown not in ("", UNMARKED_VERSION):
                yield gaps.Gap("question", f"{mark.exercise}: {mark.shown}", [mark.exercise])

    def _about_corrections(self, in_gaps: Collection[str]) -> Iterator[Wait]:
        for mark in self._result.marks:
            if not mark.has_newer_answer or mark.points == mark.max_points:
                continue
            task, own_points = mark.exercise, mark.account.before_correction
            others = self._at_other_times(mark)
            best = max([own_points, *(other.points for other in others)])
            is_unknown = is_written(mark) or task in in_gaps or any(one.shown for one in (mark, *others))
            if is_unknown or best > mark.points:
                most = mark.max_points if is_unknown else best
                earns = f"{most:g}" if most == own_points else f"up to {most:g}"
                why = f"{task}: your correction gives {mark.points:g}, but an answer that may be newer earns {earns}."
                total = f"up to {self._result.points - mark.points + most:g}"
                yield Wait(Kind.CORRECTION, (task, f"{mark.points:g}", f"{most:g}"), why, total, (task,))

    def _about_times(self) -> Iterator[Wait]:
        def differs(mark: Mark, other: Mark) -> bool:
            is_lost = bool(other.shown) and not mark.shown  # what came too late is not doubted
            return is_lost or (mark.points, waits_for_points(mark)) != (other.points, waits_for_points(other))

        marks = [mark for mark in self._open if any(differs(mark, other) for other in self._at_other_times(mark))]
        if not marks:
            return
        last = self._undated[-1]
        totals = {}
        for lateness in (*last.doubt.possibilities[:-1], last.lateness, last.doubt.possibilities[-1]):
            case = [one._replace(lateness=lateness) if one in self._undated else one for one in self._hand_ins]
            total = sum((mark if mark.corrected else self._in_case(case, mark)).points for mark in self._result.marks)
            totals[lateness.in_words()] = f"{total:g} if {lateness.in_words()}"
        reasons = " ".join(dict.fromkeys(one.doubt.why for one in self._undated))
        files = {id_of(one.files): ", ".join(file.name for file in one.files.notebooks) for one in self._undated}
        yield Wait(
            Kind.TIME,
            tuple(f"{mark.exercise} {mark.points:g}" for mark in marks),
            why=f"{reasons} For now, it counts as {last.lateness.in_words()}.",
            otherwise=", ".join(totals.values()),
            files=FrozenMap(files),
        )

    def _at_other_times(self, mark: Mark) -> list[ScoredMark]:
        """Return what a mark would be if one hand-in came at another possible time, or all at their worst."""
        if not self._undated:
            return []
        hand_ins = self._hand_ins
        cases = [[one._replace(lateness=(one.lateness, *one.doubt.possibilities)[-1]) for one in hand_ins]]
        cases += (
            [one._replace(lateness=lateness) if one is moved else one for one in hand_ins]
            for moved in self._undated
            for lateness in moved.doubt.possibilities
        )
        return [self._in_case(case, mark) for case in cases]

    def _in_case(self, hand_ins: Sequence[Dated], mark: Mark) -> ScoredMark:
        return counting_mark(hand_ins, mark.exercise, self._course, mark.max_points, self._settings.counts == "latest")


def _tasks_of(marks: Sequence[Mark]) -> tuple[str, ...]:
    return tuple(mark.exercise for mark in marks)


def _reason_for(mark: Mark) -> str:
    return mark.shown.removeprefix(UNTESTED).strip() or mark.summary


def name_of(wait: Wait, result: ScoredResult) -> str:
    """Return how the settings name a doubt. Saved decisions contain this text, so its form must never change."""
    return f"{result.student}: {wait.kind} {hash_of(result.key, wait.about)[:8]}"


def names_of(results: ScoredResults, kinds: Collection[str], student: str = "") -> list[str]:
    """Return the names of all doubts of these kinds, for one student or for the whole class."""
    chosen = [result for result in results.results if student in ("", result.student)]
    return [name_of(wait, result) for result in chosen for wait in result.waits if wait.kind in kinds]


def settled(results: ScoredResults, import_anyway: Collection[str], leave_out: Collection[str]) -> ScoredResults:
    """Remove the doubts with these names. Each student's remarks say which remain, and which were accepted."""

    def of_student(result: ScoredResult) -> ScoredResult:
        if any(name_of(wait, result) in leave_out for wait in result.waits):
            return replace(result, waits=(), is_left_out=True)
        waits = tuple(wait for wait in result.waits if name_of(wait, result) not in import_anyway)
        remarks = dict.fromkeys(
            ("This grade is not final: {}." if wait in waits else _ACCEPTED).format(REASONS[wait.kind])
            for wait in result.waits
            if wait.kind is not Kind.WRITTEN and (wait in waits or wait.kind in (Kind.UNTESTED, Kind.FILE))
        )
        return replace(result, waits=waits, remarks=(*result.remarks, *remarks))

    return replace(results, results=tuple(map(of_student, results.results)))
