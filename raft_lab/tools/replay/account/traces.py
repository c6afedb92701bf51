"""Count a stack trace once, although several of its lines look like errors."""

from raft_lab.tools.replay.account.complaints import Complaint
from raft_lab.tools.replay.account.levels import EXCEPTION, LogLevel, is_aftermath
from raft_lab.tools.replay.observation import Source

_TRACEBACK = "Traceback (most recent call last)"
_CONTINUES_HCLOG = "  | "  # the first line of this message may be in another file
_CHAINS_TRACEBACKS = ("During handling of the above exception", "The above exception was the direct cause")


class Traces:
    """Follows the lines of one file, and says which of them are complaints of their own.

    Attributes:
        unfinished: the first line of a Python traceback whose exception has not come yet.
    """

    def __init__(self) -> None:
        self.unfinished: tuple[Source, Complaint] | None = None
        self._previous = LogLevel.INFO  # of the last line that was not blank
        self._last_complaint = ""
        self._is_counted = False  # whether the current traceback belongs to a line that was counted
        self._is_in_traceback = False
        self._has_crashed = False
        self._open_record = LogLevel.INFO  # of the last line that has a level or is JSON

    def own_complaint(self, text: str, complaint: Complaint | None, source: Source) -> Complaint | None:
        """Take the next line and its complaint, if any. Return the complaint that counts for it, if any."""
        if not text.strip():
            return None
        text = text.removeprefix("^C")  # a terminal shows this before the traceback of Ctrl-C
        previous, self._previous = self._previous, complaint.level if complaint else LogLevel.INFO
        if text.startswith(_CHAINS_TRACEBACKS):
            self._previous = LogLevel.ERROR
            return None
        if text.startswith(_TRACEBACK):
            self._begin_traceback(text, source, is_counted=previous >= LogLevel.ERROR)
            return None
        if self._is_in_traceback:
            return self._in_traceback(text, complaint)
        if complaint is None or self._repeats_failure(text, previous):
            return None
        self._last_complaint = complaint.text
        self._has_crashed |= complaint.level is LogLevel.FATAL
        return complaint

    def begin_record(self, level: LogLevel) -> None:
        """Note a line that cannot be the continuation of another."""
        self._open_record = level

    def continues_complaint(self, text: str) -> bool:
        """Return whether a line without a level belongs to a trace or to a warning that has several lines."""
        begins_traceback = text.removeprefix("^C").startswith((_TRACEBACK, *_CHAINS_TRACEBACKS))
        if begins_traceback or self._is_in_traceback or self._open_record >= LogLevel.ERROR:
            return True
        return text.startswith(_CONTINUES_HCLOG) or (self._open_record is LogLevel.WARNING and text[:1].isspace())

    def forget_previous(self) -> None:
        """Let a trace after the last line count for itself. A reader may explain that line, but not the trace."""
        if self._previous is LogLevel.ERROR:
            self._previous = LogLevel.INFO
            self._open_record = LogLevel.WARNING

    def _begin_traceback(self, text: str, source: Source, *, is_counted: bool) -> None:
        self._is_in_traceback = True
        self._is_counted = is_counted
        if not is_counted:
            self.unfinished = (source, Complaint(LogLevel.ERROR, text, {}))

    def _in_traceback(self, text: str, complaint: Complaint | None) -> Complaint | None:
        """Skip the indented lines. The next one names the exception, unless another thread has written in between."""
        if text[0].isspace():
            return None
        self._is_in_traceback = False
        is_exception = EXCEPTION.match(text) or text.split(":")[0].replace(".", "_").strip().isidentifier()
        if not is_exception:
            return complaint
        self._previous = LogLevel.INFO  # a traceback that follows this one counts again
        if self._is_counted:
            return None
        self.unfinished = None
        return Complaint(LogLevel.ERROR, text, {})

    def _repeats_failure(self, text: str, previous: LogLevel) -> bool:
        if is_aftermath(text):
            return self._has_crashed
        if text.lstrip().startswith("panic: "):  # Go's loggers write the message, and then panic with it
            return previous is LogLevel.FATAL and text.strip().removeprefix("panic: ") in self._last_complaint
        return previous >= LogLevel.ERROR and EXCEPTION.match(text) is not None
