"""Calculate what no single line shows: how far a term rose, and how long a member looked for a leader.

Each sentence is about two lines of one member, and cites both. So it needs only one clock, and it stays true if you add
any other lines of the cluster. All other lines only decide whether the sentence is worth its room.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from raft_lab.tools.replay.grouping import grouped
from raft_lab.tools.replay.members import is_anonymous, is_hashicorp_server
from raft_lab.tools.replay.observation import LoggedRole, Observation
from raft_lab.tools.replay.report.citing import Citer
from raft_lab.tools.replay.sorting.times import SECOND_US
from raft_lab.tools.replay.symptoms import SymptomKind
from raft_lab.tools.replay.trouble.collecting import while_running

MAX_OF_EACH_KIND = 3
_MAX_SILENCE_US = 60 * SECOND_US  # a member without a leader asks for votes more often than this
_NOTABLE_WAIT_US = SECOND_US  # a shorter wait would mislead: the timeout before it took longer, and has no line
_USUAL_ATTEMPTS = 2  # a healthy cluster may need a second election, after a split vote

_Log = list[Observation]


class _Span(NamedTuple):
    """Two lines of one member, and the sentence about them."""

    first: Observation
    last: Observation
    sentence: str


def calculations(lines: Sequence[Observation], citer: Citer) -> list[str]:
    """Return the calculations about the lines of one run, which are in order. A healthy cluster usually has none."""
    with_writers = (line for line in while_running(lines) if line.has_known_writer)
    logs = list(grouped(with_writers, lambda line: line.writer).values())
    with_leader = [line for line in lines if _shows_present_leader(line)]

    spans = [*_longest(_waits(logs, citer)), *_longest(_campaigns(logs, with_leader, citer))]
    spans.sort(key=lambda span: span.first.sort_time_us)
    sentences = [span.sentence for span in spans if _have_one_writer(span.first, span.last)]
    return sentences + _rise_of_term(logs, with_leader, citer)


def _have_one_writer(earlier: Observation, later: Observation) -> bool:
    """Return False if lines that name no writer are out of order. They may have been pasted from several logs."""
    is_out_of_order = earlier.source.file == later.source.file and earlier.source.line > later.source.line
    is_inferred = is_hashicorp_server(earlier.writer) and not (earlier.writer_label and later.writer_label)
    return not (is_out_of_order and (is_inferred or is_anonymous(earlier.certain_writer)))


def _longest(spans: list[_Span]) -> list[_Span]:
    return sorted(spans, key=lambda span: -_between_us(span.first, span.last))[:MAX_OF_EACH_KIND]


def _shows_present_leader(line: Observation) -> bool:
    """Return whether a line's writer leads or has found a leader. Other hearsay may be about an earlier term."""
    if line.reported.role is LoggedRole.LEADER:
        return not line.is_hearsay or bool(line.received)
    return bool(line.reported.leader)


def _begins_attempt(line: Observation) -> bool:
    """Return whether a line's writer becomes a candidate or a pre-candidate."""
    return not line.is_hearsay and (line.reported.asks_for_votes or line.reported.role is LoggedRole.CANDIDATE)


def _subject(line: Observation, citer: Citer) -> str:
    """Name a line's writer, or else only its file: the lines of several servers may have been pasted into it."""
    return line.source.file if is_anonymous(line.certain_writer) else citer.member(line.certain_writer)


# --- From the loss of a leader to the next one ---


def _waits(logs: list[_Log], citer: Citer) -> list[_Span]:
    """Return the longest wait for each leader. Most members wait for about the same time."""
    shortest_first = sorted((wait for log in logs for wait in _waits_in(log)), key=lambda wait: _between_us(*wait))
    longest = {(found.server, found.reported.term): (loss, found) for loss, found in shortest_first}
    return [_Span(loss, found, _about_wait(loss, found, citer)) for loss, found in longest.values()]


def _waits_in(log: _Log) -> Iterator[tuple[Observation, Observation]]:
    """Yield each loss of a leader with the next line that shows one, unless a restart or a silence is between them."""
    loss = None
    active_us = 0
    for line in log:
        if SymptomKind.STARTS in line.symptoms or line.sort_time_us - active_us > _MAX_SILENCE_US:
            loss = None
        if SymptomKind.LEADERLESS in line.symptoms:
            loss = line
        elif loss and _shows_present_leader(line):
            if loss.source.time and line.source.time and _between_us(loss, line) >= _NOTABLE_WAIT_US:
                yield loss, line
            loss = None
        if line is loss or line.reported:
            active_us = line.sort_time_us


def _about_wait(loss: Observation, found: Observation, citer: Citer) -> str:
    if is_anonymous(loss.certain_writer):
        return (
            f"{_subject(loss, citer)} shows the loss of a leader at {loss.source.time_of_day}, "
            f"and {_how_much_later(loss, found)} a leader ({citer.lines(loss.source, found.source)})."
        )
    return (
        f"{_subject(loss, citer)} logged at {loss.source.time_of_day} that it had lost its leader, "
        f"and {_how_much_later(loss, found)} that it had one ({citer.lines(loss.source, found.source)})."
    )


def _between_us(first: Observation, last: Observation) -> int:
    """Return the difference between the times as they were written, before any clock was corrected."""
    return (last.source.time_us or 0) - (first.source.time_us or 0)


def _how_much_later(first: Observation, last: Observation) -> str:
    """Say how far apart two lines are, no more precisely than their times allow."""
    seconds = _between_us(first, last) / SECOND_US
    if seconds >= 120:
        return f"about {seconds / 60:,.0f} min later"
    if any(line.source.time and not line.source.time.microsecond for line in (first, last)):
        return f"about {seconds:.0f} s later"
    return f"{seconds:.1f} s later"


# --- Attempts to get elected ---


def _campaigns(logs: list[_Log], with_leader: _Log, citer: Citer) -> list[_Span]:
    """Return the series of attempts that are unusually long, or that no leader or shutdown follows."""
    spans = []
    for log in logs:
        shutdowns = [line for line in log if SymptomKind.STOPS in line.symptoms]
        endings = with_leader[-1:] + shutdowns[-1:]
        for candidacies in _series_of_candidacies(log):
            first, last = candidacies[0], candidacies[-1]
            is_open = all(ending.sort_time_us < first.sort_time_us for ending in endings)
            if _count_attempts(candidacies) > (1 if is_open else _USUAL_ATTEMPTS):
                spans.append(_Span(first, last, _about_candidacies(candidacies, citer)))
    return spans


def _series_of_candidacies(log: _Log) -> list[_Log]:
    """Return the lines in which a member begins an attempt, split wherever it starts or has had a leader."""
    series: list[_Log] = [[]]
    for line in log:
        has_had_leader = _shows_present_leader(line) or line.mentioned_leader
        # hashicorp/raft may name a leader only when it times out. etcd logs the loss after its first attempt.
        misses_leader = {SymptomKind.LEADERLESS, SymptomKind.TIMES_OUT} <= line.symptoms.keys()
        if has_had_leader or misses_leader or SymptomKind.STARTS in line.symptoms:
            series.append([])
        elif _begins_attempt(line):
            series[-1].append(line)
    return [candidacies for candidacies in series if candidacies]


def _count_attempts(candidacies: _Log) -> int:
    """Count the attempts. A pre-vote and the election that follows it are one attempt."""
    return sum(line.reported.asks_for_votes for line in candidacies) or len(candidacies)


def _about_candidacies(candidacies: _Log, citer: Citer) -> str:
    sources = [line.source for line in candidacies]
    if len({source.file for source in sources}) == 1:  # the cited range must contain them all, even at equal times
        sources.sort(key=lambda source: source.line)
    first, last = sorted((sources[0], sources[-1]), key=lambda source: source.time_us or 0)
    verb = "shows" if is_anonymous(candidacies[0].certain_writer) else "logged"
    sentence = f"{_subject(candidacies[0], citer)} {verb} attempts to get elected"
    if first.time and last.time:
        if first.time.date() != last.time.date():
            sentence += f" from {first.date_and_time} to {last.date_and_time}"
        elif first.time_of_day != last.time_of_day:
            sentence += f" from {first.time_of_day} to {last.time_of_day}"
        else:
            sentence += f" at {first.time_of_day}"
    return f"{sentence} ({citer.lines(first, last, 'to')})."


# --- Terms ---


def _rise_of_term(logs: list[_Log], with_leader: _Log, citer: Citer) -> list[str]:
    """Return a sentence about the member whose term rose most, unless the list of leaders has most of those terms."""
    with_terms = ([line for line in log if _stated_term(line)] for log in logs)
    rises = [(log[0], max(log, key=_stated_term)) for log in with_terms if log]
    if not rises:
        return []
    first, last = max(rises, key=lambda rise: _stated_term(rise[1]) - _stated_term(rise[0]))
    low, high = _stated_term(first), _stated_term(last)
    terms_with_leader = {line.reported.term for line in with_leader if low < line.reported.term_or(0) <= high}
    if high - low - len(terms_with_leader) <= _USUAL_ATTEMPTS or not _have_one_writer(first, last):
        return []
    member, where = _subject(first, citer), citer.lines(first.source, last.source)
    return [f"The term in the lines of {member} rose from {low:,} to {high:,} ({where})."]


def _stated_term(line: Observation) -> int:
    """Return the term in which a line's writer follows or campaigns, or else 0.

    In hashicorp/raft, a leader's line has no term, and that of a pre-candidate has one that it may never begin.
    """
    reported = line.reported
    is_pre_candidate = reported.asks_for_votes and reported.role is LoggedRole.FOLLOWER
    if line.is_hearsay or is_pre_candidate or reported.role is LoggedRole.LEADER:
        return 0
    return reported.term_or(0)
