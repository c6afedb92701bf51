"""Decide for each line of one file whether it is a complaint, damaged, or neither, and enter it in the ledger."""

import re
from collections import deque
from collections.abc import Sequence
from enum import Enum, auto

from raft_lab.tools.replay.account import hints
from raft_lab.tools.replay.account.alarms import alarm_in_fields, alarm_in_text
from raft_lab.tools.replay.account.complaints import CLOCK, Complaint
from raft_lab.tools.replay.account.ledger import Ledger
from raft_lab.tools.replay.account.levels import (
    EXCEPTION,
    LogLevel,
    error_in,
    later_record,
    level_of_fields,
    level_of_text,
    level_of_word,
)
from raft_lab.tools.replay.account.messages import message_in
from raft_lab.tools.replay.account.origins import origin_of
from raft_lab.tools.replay.account.traces import Traces
from raft_lab.tools.replay.account.transcript import Candidate, time_in
from raft_lab.tools.replay.account.weights import Weight
from raft_lab.tools.replay.files.logs import Log
from raft_lab.tools.replay.observation import Source
from raft_lab.tools.replay.readers.json_lines import fields_of
from raft_lab.tools.replay.readers.lease_lines import lease_line
from raft_lab.tools.replay.readers.wrappers import Part, without_prefixes
from raft_lab.tools.replay.sorting.times import time_of

_REASON_OF_GO_TEST = re.compile(r"\s+\S+\.go:\d+: ")
_LINES_FOR_END = 50  # the last lines may have no time
_LINES_FOR_HINT = 200  # a file that gives nothing shows the cause within its first lines


class LineOutcome(Enum):
    """What the readers have made of a line."""

    SKIPPED = auto()
    ACCEPTED = auto()  # by the reader of a program, which may explain its warning
    STATE = auto()  # it gave the state of a server or the result of a test, which explains no warning


class FileAccount:
    """Takes the lines of one file in order.

    Args:
        log: the file.
        ledger: where the lines are counted.
    """

    def __init__(self, log: Log, ledger: Ledger) -> None:
        self._ledger = ledger
        self._tally = ledger.files[log.name]
        self._tally.series = log.series
        self._traces = Traces()
        self._lost_state: Source | None = None
        self._follows_failed_test = False
        self._ends: dict[str, tuple[Source, Part]] = {}  # the latest line of each stream
        self._last_lines: deque[Part] = deque(maxlen=_LINES_FOR_END)

    def add_damaged(self, source: Source) -> None:
        """Count a line that cannot be read."""
        self._tally.lines += 1
        self._ledger.add_damaged(source, hint="")

    def add(self, source: Source, stream: str, parts: Sequence[Part], outcome: LineOutcome) -> None:
        """Count a line, which consists of these parts."""
        self._tally.lines += 1
        line = parts[0].innermost
        self._last_lines.append(line)
        self._ends.pop(stream, None)  # this keeps the streams in the order of their latest lines
        self._ends[stream] = (source, parts[0])
        if outcome is not LineOutcome.SKIPPED:
            self._tally.taken.add(hash(line.text.rstrip()))
        text = without_prefixes(line.text)
        self._ledger.mentions.add(text, source, is_state=outcome is LineOutcome.STATE)
        stated = _worst_stated(parts, may_infer=outcome is not LineOutcome.ACCEPTED)
        glued = _glued_complaint(line)
        complaint = _most_serious(glued, stated)
        if "lease" in text or "lection" in text:
            complaint = self._with_lost_lease(text, complaint)
        if self._follows_failed_test and _REASON_OF_GO_TEST.match(text):
            self._ledger.add_detail(text)

        has_level = bool(complaint or (stated and "PRIORITY" not in stated.fields))  # journald gives one to any line
        if has_level or line.data:
            self._traces.begin_record(complaint.level if complaint else LogLevel.INFO)
        may_alarm = not has_level and not self._traces.continues_complaint(text)
        is_serious = complaint is not None
        complaint = self._traces.own_complaint(text, complaint, source)
        repeats_failure = is_serious and complaint is None
        self._follows_failed_test = complaint is not None and outcome is LineOutcome.STATE and "--- FAIL" in text
        if outcome is LineOutcome.ACCEPTED:
            self._traces.forget_previous()
        if complaint and outcome is LineOutcome.SKIPPED:
            self._ledger.add_complaint(source, complaint)
        elif complaint:
            self._ledger.add_taken(source, complaint, may_be_explained=outcome is LineOutcome.ACCEPTED and not glued)
        elif outcome is not LineOutcome.ACCEPTED:
            complaint = self._add_without_complaint(source, parts[0], outcome, may_alarm=may_alarm)
        if complaint or not (repeats_failure or outcome is LineOutcome.STATE):
            self._offer_for_quoting(source, stream, parts[0], complaint or stated or _without_level(line), outcome)

    def _offer_for_quoting(
        self, source: Source, stream: str, line: Part, message: Complaint, outcome: LineOutcome
    ) -> None:
        transcript = self._ledger.transcript
        if outcome is LineOutcome.ACCEPTED:
            transcript.accepted.append(self._candidate(source, stream, line, message))
        elif message.level:
            weight = Weight.ROUTINE if self._ledger.is_harmless(message) else Weight.UNEXPLAINED
            transcript.add(self._candidate(source, stream, line, message), weight)
        elif weight := transcript.weight_of(message, source):
            transcript.add(self._candidate(source, stream, line, message), weight)

    def _candidate(self, source: Source, stream: str, line: Part, message: Complaint) -> Candidate:
        origin = origin_of(line, source.file, prefix=stream.removeprefix(self._tally.series))
        return Candidate(source, origin, time_in(line), message)

    def pop_lost_state(self) -> Source | None:
        """Return the latest damaged line since the previous call, if there is one."""
        source, self._lost_state = self._lost_state, None
        return source

    def finish(self) -> None:
        """Count a traceback that has not reached its exception, and record when the file ends."""
        times = map(_time_of_line, reversed(self._last_lines))
        self._tally.ends_us = next(filter(None, times), None)
        for stream, (source, line) in self._ends.items():
            end = self._candidate(source, stream, line, _without_level(line))
            self._ledger.transcript.ends[end.origin] = end.as_quotation(Weight.NONE).shown
        if self._traces.unfinished:
            source, complaint = self._traces.unfinished
            self._ledger.add_complaint(source, complaint)
            self._offer_for_quoting(source, "", Part(complaint.text, {}), complaint, LineOutcome.SKIPPED)

    def _with_lost_lease(self, text: str, complaint: Complaint | None) -> Complaint | None:
        """Note a line about a Kubernetes lease. Its loss is an error, although client-go gives it the level info."""
        line = lease_line(text)
        if line is None:
            return complaint
        self._ledger.mentions_lease = True
        if not line.kind.is_loss:
            return complaint
        self._ledger.has_lost_lease = True
        return complaint or Complaint(LogLevel.ERROR, text, {})

    def _add_lost_state(self, source: Source, hint: str) -> None:
        self._ledger.add_damaged(source, hint)
        self._lost_state = source

    def _add_without_complaint(
        self, source: Source, line: Part, outcome: LineOutcome, *, may_alarm: bool
    ) -> Complaint | None:
        """Count a line if it was meant for us but is damaged, or if it sounds like trouble. Return that alarm."""
        alarm = None
        part = line.innermost
        if hint := hints.lost_in(part):
            self._add_lost_state(source, hint)
        elif outcome is LineOutcome.STATE:
            if alarm := _alarm_in_field(part, "event"):
                self._ledger.add_taken(source, alarm, may_be_explained=False)
        elif hints.is_damaged(part):
            self._add_lost_state(source, hints.hint_for(part))
        elif may_alarm and (alarm := _alarm(part) or _alarm_in_field(line, "status")):
            self._ledger.add_alarm(source, alarm)
        elif not self._tally.hint and not self._tally.damaged and self._tally.lines <= _LINES_FOR_HINT:
            self._tally.hint = hints.hint_for(part)
        return alarm


def _without_level(line: Part) -> Complaint:
    if message := message_in(line.data):
        return Complaint(LogLevel.INFO, message, line.data)
    text = without_prefixes(line.text)
    return Complaint(LogLevel.INFO, text, {}, prefix=line.text.removesuffix(text))


def _time_of_line(line: Part) -> int | None:
    return time_of(fields_of(line.data).get("time", line.text))


def _most_serious(*complaints: Complaint | None) -> Complaint | None:
    """Return the first of the most serious complaints, or None if none is at least a warning."""
    serious = (complaint for complaint in complaints if complaint and complaint.level > LogLevel.INFO)
    return max(serious, key=lambda complaint: complaint.level, default=None)


def _alarm(part: Part) -> Complaint | None:
    """Return a complaint if a line without a level sounds like trouble."""
    if part.data and (level := alarm_in_fields(part.data)):
        return Complaint(level, message_in(part.data), part.data)
    text = without_prefixes(part.text)
    level = alarm_in_text(without_prefixes(" ".join(part.outside)))
    return Complaint(level, text, {}, prefix=part.text.removesuffix(text)) if level else None


def _alarm_in_field(part: Part, name: str) -> Complaint | None:
    """Return a complaint if a field is a word such as "panic". The other fields, such as commands, may say anything."""
    level = level_of_word(str(part.data.get(name)))
    return Complaint(level, message_in(part.data), part.data) if level else None


def _glued_complaint(part: Part) -> Complaint | None:
    """Return a warning or a crash that another thread has written into this line."""
    if not part.data:
        later = later_record(part.text)
        return Complaint(*later, {}) if later else None
    is_only_json = not part.outside[0].rstrip().rpartition(" ")[2].isalpha()  # not a value within a sentence
    after = " ".join(part.outside[1:]).strip()
    level = level_of_text(after) if after and is_only_json else None
    return Complaint(level, f"… {after}", {}) if level else None


def _worst_stated(parts: Sequence[Part], *, may_infer: bool) -> Complaint | None:
    """Return the part with the most serious level. With `may_infer`, an error field counts if no level is stated."""
    worst = None
    for part in parts:
        stated = _stated(part)
        if stated is None and may_infer and error_in(part.data):
            stated = Complaint(LogLevel.ERROR, message_in(part.data), part.data)
        if stated and (worst is None or stated.level > worst.level):
            worst = stated
    return worst


def _stated(part: Part) -> Complaint | None:
    """Return a part with the level that it states, which may be `INFO`. That of a wrapped line beats its wrapper's."""
    inner = max(filter(None, map(_stated, part.inner)), key=lambda stated: stated.level, default=None)
    if inner and _is_log_line(inner):
        return inner
    if part.data and (level := level_of_fields(part.data)) is not None:
        return Complaint(level, part.innermost.text if part.inner else message_in(part.data), part.data)
    text = without_prefixes(part.text)
    level = level_of_text(text[: text.find("{")] if part.data else text)
    if level is None:
        return inner
    return Complaint(level, text, {}, prefix=part.text.removesuffix(text))


def _is_log_line(wrapped: Complaint) -> bool:
    """Return whether a text is a log line or a crash, and not a message that has a word such as INFO by chance."""
    is_crash = wrapped.level is LogLevel.FATAL or EXCEPTION.match(wrapped.text)
    return bool(is_crash or wrapped.fields or CLOCK.search(wrapped.text))
