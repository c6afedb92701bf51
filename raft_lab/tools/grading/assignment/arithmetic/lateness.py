"""Decide how late each hand-in is, and what that costs.

Most platforms report times without a zone. These are read on the clock of the deadline, so the zone of this computer
never matters. Seconds are ignored: the whole last minute is on time.
"""

import math
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress
from datetime import UTC, datetime, time, timedelta
from typing import NamedTuple

from raft_lab.base.errors import RaftLabError
from raft_lab.base.values import FrozenMap
from raft_lab.base.words import counted
from raft_lab.tools.grading.assignment.received.arrivals import id_of
from raft_lab.tools.grading.assignment.settings.settings import Late, Settings
from raft_lab.tools.grading.classroom.deadlines import (
    MOODLES_TIME,
    as_text,
    is_unreadable_time,
    listed_deadlines,
    possible_extensions,
    read_time,
    reported_time,
)
from raft_lab.tools.grading.classroom.finding import find_student
from raft_lab.tools.grading.classroom.moodle_dates import MoodlesDates, moodles_dates, on_time_in_moodle
from raft_lab.tools.grading.classroom.roster import Roster
from raft_lab.tools.grading.submissions.names import LATE, ON_TIME
from raft_lab.tools.grading.submissions.submission import Submission

_SUMMER_TIME = timedelta(hours=1)


class Lateness(NamedTuple):
    """When a hand-in came, and how it counts.

    Attributes:
        time: such as 2026-10-05 23:59, or '' if it is not known.
        due: its deadline in the same form, or ''.
        has_extension: whether that deadline is later than the one of the class.
        is_unknown: whether nothing tells if it came in time. Then it counts as on time.
        is_late: whether it came after the deadline and its grace. Without a deadline, only Canvas can say so.
        is_late_for_class: whether it would be late without an extension.
        counts: whether it can earn points.
        days_late: for how many days there is a penalty.
        percent_off: that penalty.
        unclear_date: if it counts as on time only because a date is not clear, a sentence about that date.
    """

    time: str = ""
    due: str = ""
    has_extension: bool = False
    is_unknown: bool = False
    is_late: bool = False
    is_late_for_class: bool = False
    counts: bool = True
    days_late: int = 0
    percent_off: float = 0.0
    unclear_date: str = ""

    def late_remark(self) -> str:
        """Return the words that come before the names of late files."""
        remark = f"Handed in late ({self.time})" if self.time else "Handed in late"
        if not self.counts:
            return f"{remark} and not counted"
        if self.percent_off:
            return f"{remark}, with a penalty of {self.percent_off:g}% for {counted(self.days_late, 'day')}"
        return remark

    def in_words(self) -> str:
        """Return "on time", "too late", or words such as "2 days late"."""
        if not self.counts:
            return "too late"
        return f"{counted(self.days_late, 'day')} late" if self.days_late else "on time"


class TimeInDoubt(NamedTuple):
    """Why we do not know how a hand-in counts, and how else it might count. The worst case comes last."""

    why: str = ""
    possibilities: Sequence[Lateness] = ()


class Deadlines:
    """The deadline of each student.

    Args:
        settings: has the deadline of the class, extensions, and the rules for late work.
        roster: the class list, which may have more extensions.
        students: the names in the table of those who have handed in.
        held: since when we have held each hand-in, by its id.

    Attributes:
        on_the_list: the dates on the class list, by student.
        in_settings: the dates in the settings, by student.
        in_moodle: the dates in Moodle's worksheet. They count only for students who have neither of the above.
        extensions: the date that counts, for the students for whom it is after the deadline of the class.
        unmatched: a message for each extension whose student is unknown. Without a class list, that is no mistake,
            because the student may not have handed in yet.

    Raises:
        RaftLabError: an extension is not clear, or there is a class list and it names no single student.
    """

    def __init__(
        self,
        settings: Settings,
        roster: Roster | None,
        students: Collection[str],
        held: Mapping[str, str] = FrozenMap(),
    ) -> None:
        self._held = held
        self._unclear: dict[str, str] = {}  # a sentence about each student who may have an extension
        self._on_time_in_moodle: set[str] = set()
        self._settings = settings
        self._roster = roster
        self.on_the_list: dict[str, datetime] = {}
        self.in_settings: dict[str, datetime] = {}
        self.in_moodle = MoodlesDates({}, {})
        self.extensions: dict[str, datetime] = {}
        self.unmatched: list[str] = []
        if settings.deadline is None:
            return
        if roster:
            self.on_the_list = listed_deadlines(roster, settings.deadline.tzinfo)
            self.in_moodle = moodles_dates(roster, settings.deadline)
        for name, due in settings.extensions.items():
            if student := self._student_called(name, students):
                self.in_settings[student] = max(due, self.in_settings.get(student, due))
        from_moodle = [item for item in self.in_moodle.personal.items() if not self.is_set_by_hand(item[0])]
        for student, due in (*self.on_the_list.items(), *self.in_settings.items(), *from_moodle):
            if due > self.extensions.get(student, settings.deadline):
                self.extensions[student] = _on_the_clock_of(settings.deadline, due)
        if roster:
            unclear = possible_extensions(roster, settings.deadline) | self.in_moodle.unclear
            self._unclear = {student: why for student, why in unclear.items() if not self.is_set_by_hand(student)}
            answered = filter(self.is_set_by_hand, self.in_moodle.unclear)
            self._on_time_in_moodle = set(on_time_in_moodle(roster)).difference(answered)

    def last_minute(self) -> datetime | None:
        """Return until when a file of any student can earn points, or None if no such time is known."""
        deadline, late = self._settings.deadline, self._settings.late or Late(last_day=0)
        limits = [] if late.last_day is None else [late.last_day]
        if late.percent_per_day:
            limits.append(math.ceil(100 / late.percent_per_day) - 1)
        if deadline is None or self._unclear or not limits:
            return None
        dates = (deadline, *self.extensions.values(), *self._settings.extensions.values())
        with suppress(OverflowError):
            return max(dates) + max(timedelta(days=min(limits)), timedelta(minutes=late.grace_minutes))
        return None

    def is_set_by_hand(self, student: str) -> bool:
        """Return whether the instructor has given a student a date in the assignment's folder."""
        return student in self.on_the_list or student in self.in_settings

    def _student_called(self, name: str, students: Collection[str]) -> str | None:
        try:
            return find_student(name, self._roster, students)
        except RaftLabError as error:
            if self._roster:
                advice = "If a student has left the class, delete that line."
                raise RaftLabError(f"Check the names under [extensions]. {error} {advice}") from None
            self.unmatched.append(str(error))
            return None

    def lateness(self, hand_in: Submission) -> Lateness:
        """Return how a hand-in counts. It is never later than when we first held it."""
        reported, at_worst = self._lateness(hand_in.student, reported_time(hand_in)), self._at_worst(hand_in)
        if at_worst.is_late and (not at_worst.counts or (reported.counts and reported.days_late <= at_worst.days_late)):
            return reported
        return at_worst._replace(
            time=reported.time, is_late_for_class=reported.is_late_for_class and at_worst.is_late_for_class
        )

    def _at_worst(self, hand_in: Submission) -> Lateness:
        """Return how a hand-in would count if it had come just when we first held it."""
        extension, due = self._extension_for(hand_in.student), self._settings.deadline
        if not (due and self._held):
            return Lateness(is_late=True, is_late_for_class=True, counts=False)
        held = self._held[id_of(hand_in)]
        lateness = self._lateness_with(extension, held)
        return lateness._replace(time="", is_late_for_class=self._lateness_with(None, held).is_late)

    def would_count(self, filed_as: str, reported: str) -> bool:
        """Return whether files with this name and this time could earn points."""
        return self._lateness(filed_as, reported).counts

    def doubt_about(self, hand_in: Submission, is_misdated: bool, may_be_earlier: bool) -> TimeInDoubt:
        """Return how else a hand-in might count if we knew more. `HandIns` explains the doubts about a worksheet."""
        settings, lateness, reported = self._settings, self.lateness(hand_in), reported_time(hand_in)
        at_worst = self._at_worst(hand_in)
        if settings.unknown_times_are_on_time or settings.deadline is None or not at_worst.is_late:
            return TimeInDoubt()
        on_time = Lateness(due=lateness.due)
        any_time = [on_time._replace(time=as_text(datetime.max)), at_worst]
        day = read_time(reported)
        if lateness.unclear_date:
            without_extension = self._lateness_with(self._extension_for(hand_in.student), reported)
            is_dated = lateness.time and not is_misdated
            return TimeInDoubt(f"{lateness.unclear_date}.", [without_extension] if is_dated else any_time)
        if is_misdated:
            why = "Moodle's worksheet does not fit the download. Download both again, and grade them together."
            return TimeInDoubt(why, any_time)
        if day and not isinstance(day, datetime):
            at_its_end = self._lateness(hand_in.student, as_text(datetime.combine(day, time(23, 59))))
            return TimeInDoubt(f"Only the day is known, {day}.", [at_its_end])
        if lateness.is_unknown:
            marked = "Canvas says LATE, but does not know your extension."
            return TimeInDoubt(marked if reported == LATE else "Nothing says when the file came.", any_time)
        if self.depends_on_clock_change(hand_in):
            on_its_own_clock = self._lateness(hand_in.student, as_text(datetime.fromisoformat(reported)))
            return TimeInDoubt("The time and the deadline are in zones that differ by an hour.", [on_its_own_clock])
        late = settings.late or Late()
        if reported == LATE and late.if_time_unknown is None:
            possibilities = [on_time, at_worst] if late.grace_minutes else [at_worst]
            return TimeInDoubt("Canvas says LATE, but not how late.", possibilities)
        if lateness.is_late and (why := self._contradiction(hand_in, may_be_earlier)):
            return TimeInDoubt(why, [on_time, lateness])
        return TimeInDoubt()

    def _contradiction(self, hand_in: Submission, may_be_earlier: bool) -> str:
        """Return a sentence if Moodle has a sign that late files were on time, or else ''."""
        reported = reported_time(hand_in)
        if may_be_earlier:
            return (
                f"Moodle's time, {reported}, is after the dates in the zip file, so it may be that of a newer upload."
            )
        is_moodles = self._roster and reported in self._roster.cells(hand_in.student, MOODLES_TIME)
        if is_moodles and self._on_time_in_moodle.intersection(self._students_with(hand_in.student)):
            return f"Moodle calls {reported} on time, but it is after your deadline. Check the deadline and its zone."
        return ""

    def _lateness(self, filed_as: str, reported: str) -> Lateness:
        lateness = self._lateness_with(self._extension_for(filed_as), reported)
        if lateness.is_late and (unclear := self._unclear_deadline_for(filed_as)):
            lateness = Lateness(lateness.time, is_unknown=True, unclear_date=unclear)
        elif lateness.due and is_unreadable_time(reported):
            lateness = lateness._replace(unclear_date=f"The time “{reported:.100}” cannot be read")
        return lateness._replace(is_late_for_class=self._lateness_with(None, reported).is_late)

    def _lateness_with(self, extension: datetime | None, reported: str) -> Lateness:
        due = extension or self._settings.deadline
        lateness = Lateness(due=as_text(due) if due else "", has_extension=bool(extension))
        if reported == LATE and not extension:  # Canvas's mark is about the deadline of the class
            days = (self._settings.late or Late()).if_time_unknown
            return self._late_by(1 if days is None else days, lateness)
        when = read_time(reported, due.tzinfo if due else UTC)
        if when is None:
            return lateness._replace(is_unknown=reported != ON_TIME)

        if isinstance(when, datetime):
            earliest = latest = when
        else:  # only the day is known, so the penalty is that of its first minute
            earliest, latest = datetime.combine(when, time(0, 0)), datetime.combine(when, time(23, 59))
        dated = lateness._replace(time=as_text(latest))
        if due is None or self._is_within_grace(latest, due):
            return dated
        days = math.ceil((earliest - due.replace(tzinfo=None)) / timedelta(days=1))
        return self._late_by(days, dated) if days > 0 else lateness._replace(is_unknown=True)

    def depends_on_clock_change(self, hand_in: Submission) -> bool:
        """Return whether the hour between summer time and winter time decides how a hand-in counts."""
        due = self._extension_for(hand_in.student) or self._settings.deadline
        try:
            when = datetime.fromisoformat(reported_time(hand_in))
        except ValueError:
            return False
        if not (due and when.tzinfo and _zones_differ_by_summer_time(due, when)):
            return False
        on_its_own_clock = self._lateness(hand_in.student, as_text(when))
        actual = self.lateness(hand_in)
        return on_its_own_clock._replace(time=actual.time, is_late_for_class=actual.is_late_for_class) != actual

    def _extension_for(self, filed_as: str) -> datetime | None:
        """Return the extension for the files with this name. A group has the latest one of its members."""
        if not self.extensions:
            return None
        students = self._students_with(filed_as)
        return max((self.extensions[student] for student in students if student in self.extensions), default=None)

    def _unclear_deadline_for(self, filed_as: str) -> str:
        """Return a sentence if the class list may allow more time for the files with this name, or else ''."""
        return next((self._unclear[one] for one in self._students_with(filed_as) if one in self._unclear), "")

    def _students_with(self, filed_as: str) -> list[str]:
        return (self._roster and self._roster.owners(filed_as)) or [filed_as]

    def _is_within_grace(self, when: datetime, due: datetime) -> bool:
        minutes_late = (when - due.replace(tzinfo=None)) / timedelta(minutes=1)
        return minutes_late <= (self._settings.late or Late()).grace_minutes

    def _late_by(self, days: int, lateness: Lateness) -> Lateness:
        late = self._settings.late
        if self._settings.deadline is None:
            return lateness._replace(is_late=True)
        if late is None or (late.last_day is not None and days > late.last_day):
            return lateness._replace(is_late=True, counts=False)
        return lateness._replace(is_late=True, days_late=days, percent_off=min(100, days * late.percent_per_day))


def _on_the_clock_of(deadline: datetime, extension: datetime) -> datetime:
    """Convert an extension to the deadline's zone, unless the zones differ only as summer and winter time do."""
    return extension if _zones_differ_by_summer_time(deadline, extension) else extension.astimezone(deadline.tzinfo)


def _zones_differ_by_summer_time(one: datetime, other: datetime) -> bool:
    return abs(other.replace(tzinfo=one.tzinfo) - other) == _SUMMER_TIME
