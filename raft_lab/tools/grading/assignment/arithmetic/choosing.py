"""Choose which of a student's answers to a task counts, and compute its points with the weight and the penalty."""

import hashlib
from collections.abc import Sequence
from dataclasses import replace
from decimal import ROUND_HALF_UP, Decimal
from typing import Any, NamedTuple

from raft_lab.base.words import counted, in_points
from raft_lab.course.exercises.choice import Choice
from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.assignment.arithmetic.lateness import Lateness, TimeInDoubt
from raft_lab.tools.grading.classroom.deadlines import upload_of
from raft_lab.tools.grading.marks.choices import answer_in, mark_of_choice
from raft_lab.tools.grading.marks.drafts import is_the_draft
from raft_lab.tools.grading.marks.marking import IN_FILES
from raft_lab.tools.grading.register import Course
from raft_lab.tools.grading.results import TOO_LATE, Doubt, Mark, Result, fields_of, is_written, waits_for_points
from raft_lab.tools.grading.scores import NO_ANSWERS, Account, ScoredMark, WrittenAnswer
from raft_lab.tools.grading.submissions.submission import Submission
from raft_lab.tools.grading.written.answers import UNMARKED_VERSION, as_written_in

THE_LATEST = "The exercise was handed in more than once; the latest answer on time counts."
BEST_AFTER_PENALTY = "The exercise was handed in more than once; the best result after the late penalty counts."
NO_SECOND_TRY = "After the deadline of the class, a new file cannot change an earlier answer to a question."
RIGHT_TOO_LATE = "A file after the deadline of the class has the right answer. It counts only if an instructor agrees."
RIGHT_AFTER_WRONG = "This answer replaces a wrong one. An instructor should check that it came before any feedback."
GROUP_DISAGREES = "The group has handed in different answers. The best one counts, so an instructor should look at it."


class Dated(NamedTuple):
    """A hand-in with all that scoring knows about it.

    Attributes:
        files: the hand-in.
        digest: a hash of these files.
        sender: the student or group that handed them in, as named in the table.
        lateness: when they came, and how they count.
        result: their marks, before any weight or penalty.
        doubt: how else they might count.
    """

    files: Submission
    digest: str
    sender: str
    lateness: Lateness
    result: Result
    doubt: TimeInDoubt = TimeInDoubt()

    @property
    def may_count(self) -> bool:
        """Whether the files can earn points at any time that is possible."""
        return any(lateness.counts for lateness in (self.lateness, *self.doubt.possibilities))

    def is_after(self, other: "Dated") -> bool:
        """Return whether this hand-in is known to have come after the other one."""
        if self.lateness.time and other.lateness.time:
            return self.lateness.time > other.lateness.time
        if self.lateness.is_late != other.lateness.is_late:
            return self.lateness.is_late and not other.lateness.is_unknown
        return upload_of(self.files) > upload_of(other.files) > 0


class _Attempt(NamedTuple):
    """What one hand-in has for a task."""

    hand_in: Dated
    mark: Mark
    has_answer: bool
    is_draft: bool

    @property
    def is_counted_answer(self) -> bool:
        """Whether it has an answer that did not come too late."""
        return self.has_answer and self.hand_in.lateness.counts

    @property
    def points(self) -> float:
        """The points after the penalty, but before the weight."""
        return self.mark.points * (100 - self.hand_in.lateness.percent_off) / 100

    def changed(self, **fields: Any) -> "_Attempt":
        """Return the attempt with other values in these fields of its mark."""
        return self._replace(mark=replace(self.mark, **fields))


def counting_mark(hand_ins: Sequence[Dated], name: str, course: Course, weight: float, latest: bool) -> ScoredMark:
    """Return the mark that counts for a task, before any correction.

    Args:
        hand_ins: all that count for the student, the earliest first. There is at least one.
        name: the name of the task, level or puzzle.
        course: has the task, if it is one in a notebook.
        weight: what it is worth.
        latest: whether the latest answer counts, and not the best one.
    """
    task = course.tasks.get(name)
    attempts = [
        _Attempt(one, mark, _has_answer(one.files, mark, task), _is_a_failed_draft(mark, course))
        for one in hand_ins
        for mark in one.result.marks
        if mark.exercise == name
    ]
    texts = _texts_to_read(attempts, latest)
    if task and isinstance(task.exercise, Choice):
        best = _without_second_tries(attempts, task, latest)
    elif texts:
        best = _best_marked_text(attempts, texts, latest)
    else:
        best = _best(_chosen_for_each_sender(attempts, task, latest))
    unreadable = {one.digest[:8] for one in hand_ins if one.result.unread}  # these may have further answers
    hashes = sorted({_hash_of(attempt) for attempt in attempts if attempt.has_answer} | unreadable)
    given = {f"{one.mark.points:g}" for one in attempts if _is_marked_text(one)}
    mark = _scored(best, weight, all_answers=" ".join(hashes) or NO_ANSWERS, given=" ".join(sorted(given)))
    return replace(mark, written_answers=tuple(map(_as_written_answer, texts))) if texts else mark


def _texts_to_read(attempts: list[_Attempt], latest: bool) -> list[_Attempt]:
    """Return the written answers that may count. No check can say which is best, so the instructor reads each."""
    by_sender: dict[str, list[_Attempt]] = {}
    for one in attempts:
        if is_written(one.mark) and one.is_counted_answer:
            by_sender.setdefault(one.hand_in.sender, []).append(one)
    return [one for answers in by_sender.values() for one in _candidates(answers, latest)]


def _best_marked_text(attempts: list[_Attempt], texts: list[_Attempt], latest: bool) -> _Attempt:
    """Return the written answer that counts. A new text replaces a marked one only when it has its own points."""
    marked = [one for one in attempts if one.is_counted_answer and _is_marked_text(one)]
    if not marked:
        return _best(texts)
    best = _best(_chosen_for_each_sender(marked, None, latest))
    return best.changed(shown=UNMARKED_VERSION) if any(waits_for_points(one.mark) for one in texts) else best


def _is_marked_text(attempt: _Attempt) -> bool:
    return is_written(attempt.mark) and attempt.has_answer and not waits_for_points(attempt.mark)


def _as_written_answer(attempt: _Attempt) -> WrittenAnswer:
    hand_in, late, mark = attempt.hand_in, attempt.hand_in.lateness, attempt.mark
    whole = as_written_in(hand_in.files, mark)
    return WrittenAnswer(hand_in.sender, mark.source, late.days_late, late.percent_off, as_written=whole)


def _has_answer(hand_in: Submission, mark: Mark, task: Task | None) -> bool:
    """Return whether a mark is about an answer, and not about a draft, an unreadable file or a skipped one."""
    if task and isinstance(task.exercise, Choice):
        return any(answer_in(task, file) for file in hand_in.notebooks)
    if mark.doubt is Doubt.SKIPPED:
        return bool(mark.source)
    return mark.started and bool(mark.notebook)


def _is_a_failed_draft(mark: Mark, course: Course) -> bool:
    return not mark.passed and is_the_draft(mark.exercise, mark.source, course)


def _without_second_tries(attempts: list[_Attempt], task: Task, latest: bool) -> _Attempt:
    """Return the attempt that counts for a question, whose answer a student's page gives away.

    Pages usually go out after the deadline of the class. From then on, neither a student nor a partner can change an
    answer, except within an extension if the `latest` answer counts. Only the instructor knows when the pages really
    went out, so each change from wrong to right waits.
    """
    answers = [one for one in attempts if one.is_counted_answer]

    def is_second_try(attempt: _Attempt) -> bool:
        lateness = attempt.hand_in.lateness
        is_closed = lateness.days_late > 0 if latest else lateness.is_late_for_class
        return is_closed and attempt.is_counted_answer and any(attempt.hand_in.is_after(one.hand_in) for one in answers)

    chosen = _chosen_for_each_sender([one for one in attempts if not is_second_try(one)] or attempts, task, latest)
    best = _best(chosen)
    if any(map(is_second_try, answers)):
        best = _with_note(best, NO_SECOND_TRY)
    if len({one.mark.passed for one in chosen if one.is_counted_answer}) > 1:
        return best.changed(shown=GROUP_DISAGREES)
    if best.mark.passed:
        if any(not one.mark.passed and not is_second_try(one) for one in answers):
            return best.changed(shown=RIGHT_AFTER_WRONG)
    elif any(one.points and not best.hand_in.is_after(one.hand_in) for one in answers):
        return best.changed(shown=best.mark.shown or RIGHT_TOO_LATE)
    return best


def _chosen_for_each_sender(attempts: list[_Attempt], task: Task | None, latest: bool) -> list[_Attempt]:
    senders = dict.fromkeys(one.hand_in.sender for one in attempts)
    return [_chosen([one for one in attempts if one.hand_in.sender == sender], task, latest) for sender in senders]


def _chosen(attempts: list[_Attempt], task: Task | None, latest: bool) -> _Attempt:
    """Return the attempt that counts, among those of one sender."""
    answers = [one for one in attempts if one.is_counted_answer]
    without_answer = [one for one in attempts if not one.has_answer and one.hand_in.lateness.counts]
    if not answers:
        return _with_doubt_about(without_answer, _best([_unless_too_late(one) for one in attempts]))
    if task and isinstance(task.exercise, Choice):
        return _with_doubt_about(without_answer, _answer_to_question(answers, task, task.exercise))

    candidates = _candidates(answers, latest)
    best = _best(candidates)
    if len(candidates) < len(answers) and not best.hand_in.lateness.days_late:
        best = _with_note(best, THE_LATEST)
    elif len(candidates) > 1:
        has_penalty = any(one.hand_in.lateness.percent_off for one in candidates)
        best = _with_note(best, BEST_AFTER_PENALTY if has_penalty else IN_FILES)
    return _with_doubt_about(candidates + without_answer, best)


def _candidates(answers: list[_Attempt], latest: bool) -> list[_Attempt]:
    """Return those of one sender's answers among which the best one counts."""
    if not latest:
        return answers
    late = [one for one in answers if one.hand_in.lateness.days_late]  # these count only if they earn more
    return _latest([one for one in answers if not one.hand_in.lateness.days_late]) + late


def _answer_to_question(answers: list[_Attempt], task: Task, choice: Choice) -> _Attempt:
    """Count the last of the answers that are least late. If the best one counted, trying every option would pay.

    If their order is not known, they must agree.
    """
    fewest_days = min(one.hand_in.lateness.days_late for one in answers)
    least_late = [one for one in answers if one.hand_in.lateness.days_late == fewest_days]
    counting = _latest(least_late)
    answer = counting[-1]
    if len(counting) > 1:
        files = [file for one in reversed(counting) for file in one.hand_in.files.notebooks if answer_in(task, file)]
        answer = answer._replace(mark=mark_of_choice(task, choice, files))
    return _with_note(answer, THE_LATEST) if len(counting) < len(least_late) else answer


def _latest(attempts: list[_Attempt]) -> list[_Attempt]:
    """Return the attempts that may be the latest. There are several if their order is not known."""
    return [one for one in attempts if not any(other.hand_in.is_after(one.hand_in) for other in attempts)]


def _best(attempts: list[_Attempt]) -> _Attempt:
    """Return the attempt with the most points. Break ties by how far the student got, and then take the last."""

    def rank(attempt: _Attempt) -> tuple[float, ...]:
        mark, lateness = attempt.mark, attempt.hand_in.lateness
        has_own_answer = attempt.has_answer and not attempt.is_draft
        progress = (len(mark.passed_scenarios()), has_own_answer, attempt.has_answer, bool(mark.notebook), mark.started)
        return attempt.points, *progress, lateness.counts, -lateness.days_late, bool(mark.shown)

    return max(reversed(attempts), key=rank)


def _unless_too_late(attempt: _Attempt) -> _Attempt:
    """If an attempt came too late, remove its points and its verdict, and do not ask anyone to look at it."""
    mark = attempt.mark
    if attempt.hand_in.lateness.counts or not (attempt.has_answer or mark.shown):
        return attempt
    if is_written(mark):
        return attempt.changed(points=0.0, passed=False, summary=TOO_LATE, source="", shown="")
    return attempt._replace(mark=Mark(mark.exercise, 0.0, mark.max_points, False, TOO_LATE, notebook=mark.notebook))


def _with_note(attempt: _Attempt, note: str) -> _Attempt:
    return attempt.changed(note=f"{attempt.mark.note.removesuffix(IN_FILES).strip()} {note}".strip())


def _with_doubt_about(others: list[_Attempt], best: _Attempt) -> _Attempt:
    """Return the best attempt. Ask the instructor to look at it if a doubtful one might deserve more points."""
    if best.mark.shown:
        return best
    for other in others:
        mark = other.mark
        if mark.shown and other.changed(points=mark.max_points).points > best.points:
            remark = f"{mark.shown} This is about another hand-in, for which the grader says: {mark.summary}"
            return best.changed(shown=remark, doubt=mark.doubt, checked=mark.checked, started=True)
    return best


def _hash_of(attempt: _Attempt) -> str:
    """Return a short text that changes with the answer, but not with the rest of its notebook or with the seed."""
    mark = attempt.mark
    programs = sorted(part for file in attempt.hand_in.files.notebooks for part in map(tuple, file.files))
    answer = programs or mark.source or (mark.summary, mark.steps)  # questions and puzzles have no code
    return hashlib.sha256(ascii(answer).encode()).hexdigest()[:8]


def _scored(attempt: _Attempt, weight: float, all_answers: str, given: str) -> ScoredMark:
    """Apply the weight and the penalty, and explain both to the student."""
    mark, lateness = attempt.mark, attempt.hand_in.lateness
    share = mark.points / mark.max_points if mark.max_points else float(mark.passed)
    earned = mark.points
    if weight != mark.max_points:
        earned = weight if share == 1 else _rounded(share * weight)
        worth = f"In this assignment, the exercise is worth {in_points(weight)} instead of {mark.max_points:g}."
        mark = replace(mark, max_points=weight, note=f"{mark.note} {worth}".strip())
    points = earned
    if earned and lateness.percent_off:
        points = _rounded(earned * (100 - lateness.percent_off) / 100)
        penalty = (
            f"The answer earns {in_points(earned)}. It counts as {counted(lateness.days_late, 'day')} late, "
            f"which costs {lateness.percent_off:g}% and leaves {points:g}."
        )
        mark = replace(mark, credit=f"{mark.credit} {penalty}".strip())
    account = Account(
        answer=attempt.hand_in.digest,
        all_answers=all_answers,
        share=share,
        handed_in=lateness.time,
        due=lateness.due,
        has_extension=lateness.has_extension,
        days_late=lateness.days_late,
        percent_off=lateness.percent_off,
        before_penalty=earned,
        before_correction=points,
        given=given,
    )
    return ScoredMark(**{**fields_of(mark, Mark), "points": points}, account=account)


def _rounded(points: float) -> float:
    """Round to two decimals as people do: 2.675 becomes 2.68, although the float is slightly less than that."""
    return float(Decimal(f"{points:.9f}").quantize(Decimal("0.01"), ROUND_HALF_UP))
