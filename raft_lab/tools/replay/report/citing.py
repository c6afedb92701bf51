"""Name members and cite lines in the report's own sentences. Quotations keep the words of the log."""

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from raft_lab.tools.replay.observation import Source

_WORD_START, _WORD_END = r"(?<![\w./-])", r"(?![\w/-]|\.\w|, line )"  # the name of a file may contain an id


class Citer(NamedTuple):
    """Words the references of one report.

    Attributes:
        names: the names of members, by their ids.
        only_file: the name of the file, if there is just one. Citations then leave it out.
    """

    names: Mapping[str, str]
    only_file: str = ""

    def member(self, member: str) -> str:
        """Return a member's name, or else its id or address."""
        return self.names.get(member, member)

    def line(self, source: Source) -> str:
        """Return `line 12`, or `a.log, line 12`."""
        return f"{self._file(source)}line {source.line}"

    def line_and_time(self, source: Source) -> str:
        """Return `line 12, Feb 01 09:00:04`, or as much of that as the line shows."""
        return f"{self.line(source)}, {source.date_and_time}" if source.time else self.line(source)

    def lines(self, first: Source, last: Source, joint: str = "and") -> str:
        """Return `lines 2 and 18`, or with the joint "to", `lines 2 to 18`."""
        if first.file != last.file:
            return f"{self.line(first)} {joint} {self.line(last)}"
        if first.line == last.line:
            return self.line(first)
        return f"{self._file(first)}lines {first.line} {joint} {last.line}"

    def restyled(self, paragraphs: Iterable[str]) -> list[str]:
        """Apply this style to the sentences of the rules and of the account, which know only ids and whole sources."""
        text = "\n".join(paragraphs)
        if self.only_file:
            text = text.replace(f"{self.only_file}, line ", "line ")
        if self.names:
            members = "|".join(map(re.escape, sorted(self.names, key=len, reverse=True)))
            text = re.sub(f"{_WORD_START}(?:{members}){_WORD_END}", lambda match: self.names[match[0]], text)
        return text.split("\n")

    def _file(self, source: Source) -> str:
        return "" if self.only_file else f"{source.file}, "
