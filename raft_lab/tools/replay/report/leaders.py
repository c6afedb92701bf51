"""Say who led when. Each sentence cites a line that shows the leader, and none says how long it led."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from heapq import merge
from typing import NamedTuple

from raft_lab.tools.replay.members import is_hashicorp_server, is_member_id
from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.readers.hashicorp_names import NO_ADDRESS
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.symptoms import SymptomKind

MAX_LEADERS_LISTED = 10
MAX_OWN_LEADERS_LISTED = 20  # a report about the user's own Raft needs no room for quotations
_OLD_NEWS_US = 15_000_000  # for this long after an election, members may still mention the previous leader


class _Sentence(NamedTuple):
    time_us: int
    line_number: int  # decides the order if the times are equal
    text: str


def about_leaders(reigns: Sequence[tuple[int, str, str]], lines: Sequence[Observation], citer: Citer) -> list[str]:
    """Return a sentence for each leader, in order. A long list is shortened in the middle.

    Args:
        reigns: what `Replay.reigns` returns.
        lines: the lines of the run, in order. They may also name leaders without their terms.
        citer: names the members and the lines.
    """
    without_terms = sorted(_about_mentions(mentions, citer) for mentions in _mentions_without_term(lines))
    in_order = merge(_about_reigns(reigns, lines, citer), without_terms)
    sentences = [sentence.text for sentence in in_order]

    is_own_program = any(line.reported.is_from_own_program for line in lines)
    limit = MAX_OWN_LEADERS_LISTED if is_own_program else MAX_LEADERS_LISTED
    if len(sentences) > limit:
        at_each_end = limit // 2
        sentences[at_each_end:-at_each_end] = [f"… {len(sentences) - limit:,} more …"]
    return sentences


def _about_reigns(
    reigns: Sequence[tuple[int, str, str]], lines: Sequence[Observation], citer: Citer
) -> Iterator[_Sentence]:
    by_source = {str(line.source): line for line in lines if line.reported.role is LoggedRole.LEADER}
    positions = {source: position for position, source in enumerate(by_source)}  # for two leaders of one term
    for term, leader, source in sorted(reigns, key=lambda reign: (reign[0], positions.get(reign[2], 0))):
        if line := by_source.get(source):
            text = _led(term, _name(leader, line, citer), citer.line_and_time(line.source))
            yield _Sentence(line.sort_time_us, line.source.line, text)
        else:  # the run was not built from lines
            yield _Sentence(0, 0, _led(term, citer.member(leader), source))


def _mentions_without_term(lines: Sequence[Observation]) -> list[list[Observation]]:
    """Group the lines that name a leader without its term. Leave out those that only repeat a known election."""
    groups = []
    elected = set()
    election = None
    since_election: dict[str, list[Observation]] = defaultdict(list)
    for line in lines:
        leader = _leader_in(line)
        if line.reported.role is LoggedRole.LEADER or _is_victory(line):
            if _is_victory(line):
                groups.append([line])
            groups += (mentions for mentions in since_election.values() if not _announces(mentions[0], line))
            since_election.clear()
            elected.add(line.server)
            election = line
        elif leader:
            is_known = election and (leader == election.server or (leader in elected and _are_close(election, line)))
            if not is_known:
                since_election[leader].append(line)
    return [*groups, *since_election.values()]


def _leader_in(line: Observation) -> str:
    """Return the server that a line names as a present or former leader, or '' if there is none."""
    if lost := line.symptoms.get(SymptomKind.LEADERLESS):
        return lost.detail
    if SymptomKind.CUT_OFF in line.symptoms and is_member_id(line.writer):
        return line.writer  # only a leader steps down, and etcd names it in that line
    return line.reported.leader or line.mentioned_leader


def _is_victory(line: Observation) -> bool:
    """Return whether a line's writer reports that it leads, and leaves out the term."""
    return line.reported.leader == line.writer and line.reported.role is None


def _announces(mention: Observation, election: Observation) -> bool:
    """Return whether a line may be about an election that is listed just after it. Clocks differ."""
    return _leader_in(mention) == election.server and _are_close(mention, election)


def _are_close(earlier: Observation, later: Observation) -> bool:
    return later.sort_time_us - earlier.sort_time_us < _OLD_NEWS_US


def _about_mentions(mentions: list[Observation], citer: Citer) -> _Sentence:
    first, last = mentions[0], mentions[-1]
    where = citer.line_and_time(first.source)
    if not _are_close(first, last):
        where += f"; also named in {citer.line_and_time(last.source)}"
    return _Sentence(first.sort_time_us, first.source.line, _led(0, _name(_leader_in(first), first, citer), where))


def _name(leader: str, line: Observation, citer: Citer) -> str:
    """Name a leader, or only its file if the lines of several servers may have been pasted into that."""
    name = line.certain_writer if leader == line.writer else leader
    stream = line.written.stream if line.written else None
    is_stated = line.writer_label or line.mentioned_leader
    is_inferred = leader == line.writer and is_hashicorp_server(leader) and not is_stated
    if name.startswith(NO_ADDRESS) or name == stream or (is_inferred and stream == citer.only_file):
        return f"a server in {line.source.file}"
    return citer.member(name)


def _led(term: int, leader: str, where: str) -> str:
    """Say that a server led. Nobody leads in term 0, so that number stands for a line that leaves out the term."""
    return f"Term {term}: {leader} led ({where})." if term else f"Unknown term: {leader} led at some point ({where})."
