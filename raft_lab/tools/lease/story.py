"""Quote what one pod has logged about its leases.

A story names no cause and no state, because the log may be an excerpt. It says what the lines say, and counts them.
A line belongs to a lease only if it names that lease.
"""

from collections import defaultdict
from collections.abc import Container
from typing import NamedTuple

from raft_lab.base.terminal import own_name
from raft_lab.base.words import counted
from raft_lab.kube.election.elector import SECOND
from raft_lab.tools.lease.pod_logs import MAX_DISTANCE_S, ElectorLog, Numbered, Similar
from raft_lab.tools.lease.quoting import message_of
from raft_lab.tools.replay.readers.lease_lines import LeaseLine, LeaseLineKind

MAX_LEASES = 3  # that a report shows for one pod
_SENTENCES = {
    LeaseLineKind.WAITS: "It began to wait for {lease}.",
    LeaseLineKind.TOOK: "It took {lease}.",
    LeaseLineKind.RENEWED: "It renewed {lease}.",
    LeaseLineKind.SAW_HOLDER: "It saw another holder of {lease}.",
    LeaseLineKind.NOT_TAKEN: "It did not get {lease}.",
    LeaseLineKind.SAW_SUCCESSOR: "It was asked to give way to another holder of {lease}.",
    LeaseLineKind.SAW_EXPIRY: "It saw that {lease} had expired.",
    LeaseLineKind.IS_CANDIDATE: "It tried to register as a candidate in a coordinated election.",
    LeaseLineKind.SAW_NO_LEASE: "It did not find {lease}.",
    LeaseLineKind.REQUEST_FAILED: "A request for {lease} failed.",
    LeaseLineKind.RELEASE_FAILED: "An attempt to release {lease} failed.",
    LeaseLineKind.IS_STUCK: "Its health check reported that the elector was stuck.",
    LeaseLineKind.GAVE_UP: "It gave up renewing {lease}.",
    LeaseLineKind.REPORTED_LOSS: "It reported that it had lost the election.",
    LeaseLineKind.RECOVERS: "It began trying to recover {lease}.",
    LeaseLineKind.RECOVERED: "It led {lease} again.",
    LeaseLineKind.NOT_RECOVERED: "An attempt to recover {lease} failed.",
    LeaseLineKind.SAW_TAKEOVER: "It saw that another pod had taken {lease}.",
    LeaseLineKind.SAW_DELETION: "It saw that {lease} had been deleted.",
    LeaseLineKind.ENDED_RECOVERY: "It stopped trying to recover {lease}.",
}
_STOPPED_LEADING = "It stopped leading {lease}."  # an elector with Recovery has not given up at that point
_STARTS = (LeaseLineKind.WAITS, LeaseLineKind.TOOK, LeaseLineKind.RECOVERED)
_RECOVERY = (LeaseLineKind.RECOVERS, LeaseLineKind.RECOVERED, LeaseLineKind.ENDED_RECOVERY)
_OUTCOMES = (LeaseLineKind.RECOVERED, LeaseLineKind.SAW_TAKEOVER, LeaseLineKind.SAW_DELETION)
_TURNS = (*_STARTS, *_RECOVERY, LeaseLineKind.RELEASE_FAILED)
_WITHOUT_ERROR = (*_STARTS, LeaseLineKind.RENEWED, LeaseLineKind.RECOVERS)


class LeaseEvent(NamedTuple):
    """A line of a log, which also stands for the lines that repeat its wording.

    Attributes:
        number: the number of the line.
        time: its time, or "".
        sentence: what it says, if it is from the elector.
        error: the quotation with its line number, or "" if the elector reports a start or a success.
        quote: the line's own words.
        calculation: how often they are repeated, or how long after a loss they came, or "".
        lease: the lease that the elector names in it, or "".
        is_loss: whether it says that the program stopped renewing, or lost the election.
        is_recovery: whether it reports the beginning or the end of an attempt to lead again after a loss.
    """

    number: int
    time: str
    sentence: str
    error: str = ""
    quote: str = ""
    calculation: str = ""
    lease: str = ""
    is_loss: bool = False
    is_recovery: bool = False


class LeaseStory(NamedTuple):
    """What one log says about leases.

    Attributes:
        log: the name of the log, or that of the pod if the log names several.
        summary: which lines report the last loss of each lease and the recoveries, or that no loss was recognized.
        events: the elector's lines, oldest first.
        coverage: how much of the log was used.
        has_loss: whether a line reports a loss, other than by "context canceled".
        nearby: the pod's other errors and telling lines near the loss, the most telling ones first.
        has_several_leases: whether the log names more than one lease.
    """

    log: str
    summary: str
    events: tuple[LeaseEvent, ...]
    coverage: str
    has_loss: bool
    nearby: tuple[LeaseEvent, ...] = ()
    has_several_leases: bool = False


def story_of(log: ElectorLog) -> LeaseStory:
    """Return the story of one pod's lines."""
    losses = _losses(log.lines)
    recovering = {line.lease for _, line in log.lines if line.shows_recovery}
    return LeaseStory(
        log=log.pod or log.name,
        summary=_summary(log.lines, losses, recovering),
        events=_events(log.lines, recovering),
        coverage=_coverage(log),
        has_loss=not all(map(_is_canceled, losses)),
        nearby=tuple(map(_quoted, log.nearby)),
        has_several_leases=len(log.leases) > 1,
    )


def _sentence(line: LeaseLine, recovering: Container[str]) -> str:
    """Return what a line says. `recovering` has the leases whose elector uses Recovery."""
    goes_on = line.kind is LeaseLineKind.GAVE_UP and line.lease in recovering
    return (_STOPPED_LEADING if goes_on else _SENTENCES[line.kind]).format(lease=line.lease or "a lease")


def _events(lines: list[Numbered], recovering: Container[str]) -> tuple[LeaseEvent, ...]:
    events = []
    last_losses: dict[str, Numbered] = {}
    for numbered, similar in _grouped(lines):
        line = numbered.line
        event = _quoted(similar)._replace(sentence=_sentence(line, recovering), lease=line.lease)
        event = event._replace(is_loss=line.kind.is_loss, is_recovery=line.kind in _RECOVERY)
        if line.kind in _WITHOUT_ERROR:
            event = event._replace(error="")
        elif line.kind is LeaseLineKind.GAVE_UP and line.lease:
            last_losses[line.lease] = numbered
        elif line.kind is LeaseLineKind.RELEASE_FAILED and line.lease in last_losses:
            event = event._replace(calculation=_delay(last_losses.pop(line.lease), numbered))
        events.append(event)
    return tuple(events)


def _grouped(lines: list[Numbered]) -> list[tuple[Numbered, Similar]]:
    """Group the lines that repeat a wording for the same lease. A start, a takeover or a loss ends all groups."""
    groups = []
    current: dict[tuple[str, str], Similar] = {}
    for numbered in lines:
        number, line = numbered
        message = message_of(line.text)
        if line.kind in _TURNS or line.kind.is_loss:
            current.clear()
        # A wording leaves out names with digits, but another holder is news.
        key = (line.lease, message.quote if line.kind is LeaseLineKind.SAW_HOLDER else message.wording)
        if key not in current:
            current[key] = Similar(number, line.time, message)
            groups.append((numbered, current[key]))
        current[key].add(number, line.time, message)
    return groups


def _quoted(similar: Similar) -> LeaseEvent:
    calculation = ""
    if similar.count > 1:
        calculation = f"{similar.count:,} such lines, up to {cited(*similar.last)}"
        _, duration, number = similar.longest
        if duration:
            calculation += f"; line {number} reports {duration}"
    quote = similar.message.quote
    return LeaseEvent(similar.number, similar.time, "", f"line {similar.number}: {quote}", quote, calculation)


def cited(number: int, time: str) -> str:
    """Return "line 4, 09:30:10", or "line 4" for a line without a time."""
    return f"line {number}, {time}" if time else f"line {number}"


def _delay(loss: Numbered, release: Numbered) -> str:
    """Say how long after a loss a release failed. That matters, because the work may go on until then."""
    if loss.line.time_us is None or release.line.time_us is None:
        return ""
    delay_s = (release.line.time_us - loss.line.time_us) / SECOND
    return f"{delay_s:.1f} s after line {loss.number}" if 0 < delay_s <= MAX_DISTANCE_S else ""


def _losses(lines: list[Numbered]) -> list[Numbered]:
    """Return the lines that report a loss, except those in which the program only repeats what its elector said."""
    losses = []
    has_given_up = False
    for numbered in lines:
        kind = numbered.line.kind
        if kind is LeaseLineKind.GAVE_UP or (kind is LeaseLineKind.REPORTED_LOSS and not has_given_up):
            losses.append(numbered)
            has_given_up = True
        elif kind in _STARTS:
            has_given_up = False
    return losses


def _is_canceled(loss: Numbered) -> bool:
    return loss.line.kind is LeaseLineKind.GAVE_UP and "context canceled" in loss.line.detail


def _summary(lines: list[Numbered], losses: list[Numbered], recovering: Container[str]) -> str:
    """Say in order when each lease was last lost, and what came of the attempts to recover it."""
    loss_groups = _by_sentence(losses, recovering)[:MAX_LEASES]
    outcome_groups = _by_sentence(_outcomes(lines), recovering)[: MAX_LEASES * len(_OUTCOMES)]
    groups = sorted([*loss_groups, *outcome_groups], key=lambda group: lines.index(group[0]))
    sentences = [] if losses else ["No line was recognized as the loss of a lease."]
    for group in groups:
        sentences.append(_with_source(_sentence(group[0].line, recovering), group))
        if _is_canceled(group[0]):
            sentences.append('That line says "context canceled", as in an orderly stop.')
    return " ".join(sentences)


def _by_sentence(lines: list[Numbered], recovering: Container[str]) -> list[list[Numbered]]:
    """Group the lines that say the same, newest first. An orderly stop does not count as one of the losses."""
    groups: dict[tuple[str, bool], list[Numbered]] = defaultdict(list)
    for numbered in reversed(lines):
        groups[_sentence(numbered.line, recovering), _is_canceled(numbered)].append(numbered)
    return list(groups.values())


def _outcomes(lines: list[Numbered]) -> list[Numbered]:
    """Return the lines that say how a recovery ended, and for each lease how far the last one has come."""
    of_recovery = [numbered for numbered in lines if numbered.line.kind in (*_OUTCOMES, *_RECOVERY)]
    latest = {numbered.line.lease: numbered for numbered in of_recovery}
    return [each for each in of_recovery if each.line.kind in _OUTCOMES or each is latest[each.line.lease]]


def _with_source(sentence: str, lines: list[Numbered]) -> str:
    """Turn "It took …" into a sentence for a summary, with the time and the number of the first of its lines."""
    number, line = lines[0]
    when = f" at {line.time}" if line.time else ""
    repeats = f", one of at least {len(lines):,} such lines" if len(lines) > 1 else ""
    return f"The program {sentence.removeprefix('It ').removesuffix('.')}{when} (line {number}{repeats})."


def _coverage(log: ElectorLog) -> str:
    whose = f" from {log.pod}" if log.pod else ""
    sentence = f"This report uses {counted(len(log.lines), 'line')} about the election{whose} in {log.name}."
    if not log.lines[0].line.writer:
        sentence += " The report assumes that one pod wrote them."
    if log.lines[0].number > log.lines[-1].number:
        sentence += " Their times fall, so they were read from the bottom up."
    if log.has_lines_of_etcd:
        sentence += f" `{own_name()} replay` reads the lines of etcd."
    return sentence
