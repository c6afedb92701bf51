"""Say who the members are that the quotations mention, but that have no heading, and where their logs end."""

import re
from collections.abc import Iterator, Mapping, Sequence

from raft_lab.tools.replay.account.origins import Origin
from raft_lab.tools.replay.account.transcript import QuotedLine, with_times
from raft_lab.tools.replay.observation import Source
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.report.writers import Entry

_MAX_MEMBERS = 5


def legend(
    shown: Sequence[Entry], entries: Sequence[Entry], ends: Mapping[Origin, QuotedLine], citer: Citer
) -> Iterator[str]:
    """Yield a paragraph for each such member. `ends` has the last line of each origin."""
    listed = [name for entry in shown for names in entry.quotation.differences for name in names]
    words = " ".join([entry.quotation.shown.words for entry in shown] + listed)
    known = {*citer.names, *(entry.writer.member for entry in entries)}
    without_heading = known - {"", *(entry.writer.member for entry in shown)}
    mentioned = sorted(member for member in without_heading if re.search(rf"\b{re.escape(member)}\b", words))
    for member in mentioned[:_MAX_MEMBERS]:
        origins = {entry.writer.origin for entry in entries if entry.writer.member == member}
        log = [entry for entry in entries if entry.writer.origin in origins]
        has_own_log = len({entry.writer for entry in log}) == 1
        name = citer.member(member)
        sentences = [f"{member} is {name}."] if name != member else []
        if has_own_log and (end := _end_of(log[0], ends)):
            sentences.append(f"The last line that was attributed to {name} is {citer.line_and_time(end)}.")
        yield " ".join(sentences)


def _end_of(entry: Entry, ends: Mapping[Origin, QuotedLine]) -> Source | None:
    """Return the last line of an entry's origin, unless it has no time, or the newest lines come first."""
    last = ends.get(entry.writer.origin)
    if last is None:
        return None
    timed = with_times((entry.quotation.first, last))
    earlier, end = timed[entry.quotation.first.source], timed[last.source]
    return end if end.time_us and end.time_us >= (earlier.time_us or 0) else None
