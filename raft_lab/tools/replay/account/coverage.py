"""What `replay` has made of each file and line, and the part of the report that says so."""

from collections.abc import Iterator, Sequence

from raft_lab.base.values import Value
from raft_lab.base.words import counted, inflected, names, printable
from raft_lab.tools.replay.account.levels import LogLevel
from raft_lab.tools.replay.files.logs import Unread
from raft_lab.tools.replay.observation import Source

_MAX_FILES = 5  # that the report names
_MAX_QUOTES = 4
_MAX_LINES_IN_REPR = 50


class Wording(Value):
    """Warnings or errors that `replay` cannot explain, and that differ only in their numbers, ids and addresses.

    Attributes:
        level: how serious they are: `WARNING`, `ERROR` or `FATAL`.
        count: how many lines have this wording.
        text: the first of these lines, shortened.
        source: its file and its number.
    """

    level: LogLevel
    count: int
    text: str
    source: Source

    def __str__(self) -> str:
        more = f", and {self.count - 1:,} more like it" if self.count > 1 else ""
        return f"{self.source}{more}: {self.text}"


class FileCoverage(Value):
    """What became of the lines of one file. Each line is counted once.

    Attributes:
        name: the name of the file.
        used: lines that say something about a server, a test or known trouble.
        harmless: warnings that healthy servers write, too.
        unexplained: all other warnings and errors. A stack trace counts once.
        damaged: lines that look important, but could not be read.
        other: the rest, such as lines of the level info that are not about Raft.
        gave_nothing: whether the readers made nothing of any line, not even in another part of a rotated log.
        first_damaged: the number of the first damaged line, or 0.
        hint: how to write lines that could not be read, if the cause is clear.
    """

    name: str
    used: int = 0
    harmless: int = 0
    unexplained: int = 0
    damaged: int = 0
    other: int = 0
    gave_nothing: bool = False
    first_damaged: int = 0
    hint: str = ""

    @property
    def lines(self) -> int:
        """How many lines the file has."""
        return self.used + self.harmless + self.unexplained + self.damaged + self.other

    def __str__(self) -> str:
        classes = ("used", "harmless", "unexplained", "damaged", "other")
        counts = [f"{getattr(self, name):,} {name}" for name in classes if getattr(self, name)]
        return f"{self.name}: {counted(self.lines, 'line')} ({', '.join(counts) or 'empty'})"


class Coverage(Value, repr=False):
    """What `replay` has made of each file and line. Print it to see more than the report shows.

    Attributes:
        files: the counts for each file that had text.
        unread: the files, folders and parts of files that gave no text, each with its `name` and a `reason`.
        unexplained: the wordings of unexplained lines: the most serious first, and among those the most frequent.
            It has at most 1,000 for each level. The counts in `files` include all lines.
        has_own_program: whether some lines are states from the user's own program, whose logging the user can change.
    """

    files: tuple[FileCoverage, ...] = ()
    unread: tuple[Unread, ...] = ()
    unexplained: tuple[Wording, ...] = ()
    has_own_program: bool = False

    @property
    def is_readable(self) -> bool:
        """Whether all input gave text, and no file has damaged lines instead of useful ones."""
        return not self._missed and not any(file.damaged for file in self._unused)

    @property
    def is_complete(self) -> bool:
        """Whether each file was read and used, and no line is damaged or unexplained. An all-clear requires this."""
        return not self._gaps()

    @property
    def _missed(self) -> list[Unread]:
        return [unread for unread in self.unread if not unread.is_harmless]

    @property
    def _unused(self) -> list[FileCoverage]:
        return [file for file in self.files if file.gave_nothing]

    @property
    def _partly_damaged(self) -> list[FileCoverage]:
        return [file for file in self.files if file.damaged and not file.gave_nothing]

    def __repr__(self) -> str:
        lines = _at_most(_MAX_LINES_IN_REPR, [*map(str, self.files), *map(str, self.unread)], "file")
        if self.unexplained:
            lines.append("Unexplained:")
            lines += _indented(_at_most(_MAX_LINES_IN_REPR, [*map(str, self.unexplained)], "kind"))
        return "\n".join(map(printable, lines))

    # --- For the report ---

    def _gaps(self) -> list[str]:
        """Return a short clause for each thing that stands in the way of an all-clear."""
        gaps = []
        if count := sum(file.unexplained for file in self.files):
            gaps.append(f"{self._unexplained_in_words()} {inflected(count, 'is', 'are')} unexplained")
        if missed := list(dict.fromkeys(unread.name for unread in self._missed)):
            in_part = " completely" if any(file.name in missed for file in self.files) else ""
            gaps.append(f"{_files_in_words(missed)} could not be read{in_part}")
        if self._unused:
            gaps.append(f"no line of {_files_in_words([file.name for file in self._unused])} could be used")
        if count := sum(file.damaged for file in self._partly_damaged):
            gaps.append(f"{counted(count, 'line')} {inflected(count, 'is', 'are')} damaged")
        return gaps

    def _extent(self) -> str:
        """Return a sentence that says which files were read."""
        return f"This report is about {_files_in_words([file.name for file in self.files])}." if self.files else ""

    def _about_unexplained(self) -> Iterator[str]:
        """Yield the lines about the warnings and errors of the user's own program."""
        if not self.unexplained:
            return
        yield f"Not explained: {self._unexplained_in_words()}."
        quoted = _worth_quoting(self.unexplained)
        yield from _indented([*map(str, quoted)])
        if left_out := len(self.unexplained) - len(quoted):
            yield f"  … and {counted(left_out, 'more kind')}. To see more, add --coverage or print run.coverage."
        if self.unexplained[0].level < LogLevel.FATAL:
            yield "  If such lines are routine in your program, give them the level INFO."

    def _account(self, *, lists_unused: bool = True) -> Iterator[str]:
        """Yield the lines of the report about everything that was not read or used."""
        yield from _at_most(_MAX_FILES, [f"Not read: {unread}" for unread in self._missed], "file")
        unused = [file for file in self._unused if lists_unused or file.hint or file.damaged]
        yield from _at_most(_MAX_FILES, [*map(_about_unused, unused)], "file")
        if self.has_own_program and unused:
            yield "If a file is not a log, leave it out: pass a pattern such as *.log."
        if damaged := self._partly_damaged:
            count = sum(file.damaged for file in damaged)
            first = Source(damaged[0].name, damaged[0].first_damaged)
            yield f"Damaged lines: {count:,}. The first is {first}. {damaged[0].hint}".rstrip()

    def _unexplained_in_words(self) -> str:
        total = sum(file.unexplained for file in self.files)
        if total > sum(wording.count for wording in self.unexplained):  # there were too many wordings to keep them all
            return f"{total:,} warnings or errors"
        warnings = sum(wording.count for wording in self.unexplained if wording.level is LogLevel.WARNING)
        counts = {"error": total - warnings, "warning": warnings}
        return names([counted(count, noun) for noun, count in counts.items() if count])


def _worth_quoting(wordings: Sequence[Wording]) -> list[Wording]:
    """Choose the most frequent wording of each level, and fill up with the most serious others."""
    first_of_level = {wording.level: wording for wording in reversed(wordings)}
    others = [wording for wording in wordings[:_MAX_QUOTES] if wording is not first_of_level[wording.level]]
    chosen = [*first_of_level.values(), *others][:_MAX_QUOTES]
    return sorted(chosen, key=wordings.index)


def _about_unused(file: FileCoverage) -> str:
    problem = f"Damaged lines: {file.damaged:,}" if file.damaged else "No Raft server was recognized in it"
    return f"Not used: {file.name}. {problem}. {file.hint}".rstrip()


def _files_in_words(files: Sequence[str]) -> str:
    return files[0] if len(files) == 1 else f"{len(files):,} files"


def _at_most(max_lines: int, lines: list[str], noun: str) -> list[str]:
    if len(lines) <= max_lines:
        return lines
    return [*lines[:max_lines], f"… and {counted(len(lines) - max_lines, f'more {noun}')}."]


def _indented(lines: list[str]) -> list[str]:
    return [f"  {line}" for line in lines]
