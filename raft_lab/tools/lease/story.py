"""Tell when a controller took and lost its lease, and why, as far as the lines of its log prove it.

The lines stay in the order of their file, or in its reverse if the newest line comes first. Otherwise, times only
decide whether an error came just before a loss.
"""

import re
from collections import defaultdict
from typing import NamedTuple

from raft_lab.base.words import names, printable
from raft_lab.kube.election.elector import SECOND
from raft_lab.tools.replay.readers.lease_lines import Kind, LeaseLine


class Numbered(NamedTuple):
    """A line about a lease, with its number in the file."""

    number: int
    line: LeaseLine


class ElectorLog(NamedTuple):
    """The lines of a log that are about leases, how many lines it has in all, and whether some are from etcd.

    If the log names several pods, `pod` says whose lines these are.
    """

    name: str
    lines: list[Numbered]
    length: int
    has_lines_of_etcd: bool
    pod: str = ""


class Event(NamedTuple):
    """Something that a log shows.

    Attributes:
        number: the number of the line that shows it.
        time: that line's time, or "".
        sentence: what happened.
        error: the last error or other line that led to it, quoted with its line number, or "".
    """

    number: int
    time: str
    sentence: str
    error: str = ""


class Story(NamedTuple):
    """What one log says about leases.

    Attributes:
        log: the name of the log, or that of the pod if the log names several.
        summary: the last loss and its cause, or that the log shows none.
        events: everything that happened, oldest first.
        coverage: how much of the log was used.
        has_loss: whether the log shows that a lease was lost.
    """

    log: str
    summary: str
    events: tuple[Event, ...]
    coverage: str
    has_loss: bool


_NOT_SENT = "the time ran out before the client could send a request"
_CHANGED = "the Lease had changed since the pod last saw it"
_CANCELED = "a request was canceled"
_TIMED_OUT = "a request to the API server timed out"
_CAUSES = {
    r"rate limiter|rate: Wait": _NOT_SENT,
    r"context canceled": _CANCELED,
    # These errors quote another connection's error, so they come before the patterns for connections.
    r"failed calling webhook|admission webhook": "an admission webhook failed or denied a request",
    r"dial tcp: lookup |no such host": "the pod could not look up the API server's address",
    r"proxyconnect": "the pod could not connect to its proxy",
    r"etcdserver: ": "the API server reported an error of etcd",
    r"rpc error: ": "the API server reported an internal error",
    r"is being terminated": "the namespace was being deleted",
    r"connection refused|actively refused": "the connection to the API server was refused",
    r"no route to host|network is unreachable|dial tcp.*i/o timeout": "the pod could not reach the API server",
    r"forbidden": "the pod lacked permission",
    r"unauthorized|provide credentials": "the API server did not accept the pod's credentials",
    r"x509: ": "a certificate was not accepted",
    r"too many requests": "the API server had too many requests",
    r"operation cannot be fulfilled|already exists": _CHANGED,
    r"connection (lost|reset)|broken pipe|GOAWAY|\bEOF\b": "the connection to the API server broke",
    r"deadline exceeded|timeout|timed out|in the time allotted": _TIMED_OUT,
}
"""The first pattern that matches an error names its cause."""
_OTHER_CAUSE = "a request failed"
_LEFT_OPEN = {
    _CHANGED: "Another pod may have taken it.",
    _CANCELED: "That also happens when a program is asked to stop.",
    _TIMED_OUT: "These lines cannot tell whether the API server, the network or the pod was slow.",
}
"""What a summary adds if the errors have only this cause."""
_URL = re.compile(r'"?https?://[^\s"]*"?')
_MAX_QUOTE_CHARS = 200
_HALF_A_YEAR_US = 183 * 86_400 * SECOND


def split_by_pod(log: ElectorLog) -> list[ElectorLog]:
    """Return a log for each pod that the lines name. What one pod sees says nothing about another pod's requests."""
    lines_of: dict[str, list[Numbered]] = defaultdict(list)
    for numbered in log.lines:
        lines_of[numbered.line.writer].append(numbered)
    if len(lines_of.keys() - {""}) <= 1:
        return [log]
    return [log._replace(lines=lines, pod=pod or "an unnamed pod") for pod, lines in lines_of.items()]


def story_of(log: ElectorLog, renew_deadline: float) -> Story:
    """Return the story of a log. `renew_deadline` says how long before a loss an error can be its cause."""
    is_reversed = _is_newest_first(log.lines)
    lines = log.lines[::-1] if is_reversed else log.lines
    leases = {numbered.line.lease for numbered in lines} - {""}
    only_lease = min(leases) if len(leases) == 1 else ""
    events = []
    losses: list[str] = []
    setbacks: dict[str, list[Numbered]] = defaultdict(list)  # for each lease, since its last success or loss
    has_given_up = False
    last_loss: LeaseLine | None = None

    for numbered in lines:
        number, line = numbered
        lease = line.lease or only_lease
        called = lease or "the lease"
        match line.kind:
            case Kind.REQUEST_FAILED | Kind.SAW_HOLDER:
                setbacks[lease].append(numbered)
            case Kind.RENEWED:
                setbacks.pop(lease, None)
            case Kind.WAITS | Kind.TOOK:
                verb = "took" if line.kind is Kind.TOOK else "began to wait for"
                events += _failed_requests(called, setbacks.pop(lease, []))
                events.append(Event(number, line.time, f"It {verb} {called}."))
                has_given_up, last_loss = False, None
            case Kind.RELEASE_FAILED:
                events.append(_failed_release(numbered, called, last_loss))
            case Kind.GAVE_UP if "context canceled" in line.detail:
                events.append(Event(number, line.time, f"It was told to stop, and no longer renewed {called}."))
                setbacks.pop(lease, None)
                has_given_up = True
            case Kind.GAVE_UP | Kind.REPORTED_LOSS if line.kind is Kind.GAVE_UP or not has_given_up:
                earlier = setbacks.pop(lease, [])
                recent = [setback for setback in earlier if _is_just_before(setback.line, line, renew_deadline)]
                events += _failed_requests(called, earlier[: len(earlier) - len(recent)])
                event, loss = _loss(numbered, called, recent)
                events.append(event)
                losses.append(loss)
                has_given_up, last_loss = True, line

    for lease, unresolved in setbacks.items():
        events += _failed_requests(lease or "a lease", unresolved) + _last_holder(lease or "the lease", unresolved)
    events.sort(reverse=is_reversed)
    return Story(log.pod or log.name, _summary(losses, lines), tuple(events), _coverage(log), bool(losses))


def _is_newest_first(lines: list[Numbered]) -> bool:
    """Return whether the times only fall. The program's own lines do not count, since they may have another format."""
    times_us = [line.time_us for _, line in lines if line.time_us is not None and line.kind is not Kind.REPORTED_LOSS]
    if len(times_us) < 2 or times_us != sorted(times_us, reverse=True):
        return False
    return 0 < times_us[0] - times_us[-1] < _HALF_A_YEAR_US  # klog writes no year, so its times also fall at New Year


def _is_just_before(earlier: LeaseLine, later: LeaseLine, renew_deadline: float) -> bool:
    if earlier.time_us is None or later.time_us is None:
        return True
    return abs(later.time_us - earlier.time_us) <= (renew_deadline + 1) * SECOND


def _loss(numbered: Numbered, lease: str, setbacks: list[Numbered]) -> tuple[Event, str]:
    """Return the event in which a pod loses its lease, and the sentences for a summary."""
    number, line = numbered
    errors = [setback for setback in setbacks if setback.line.kind is Kind.REQUEST_FAILED]
    holders = [setback for setback in setbacks if setback.line.kind is Kind.SAW_HOLDER]
    causes = _causes(errors)
    if holders:
        why = "Another pod had taken it."
    elif len(causes) == 1 and causes[0] in _LEFT_OPEN:
        why = f"Just before, {causes[0]}. {_LEFT_OPEN[causes[0]]}"
    elif causes:
        why = f"Just before, {names(causes)}."
    elif line.kind is Kind.GAVE_UP:
        why = "The lines about this lease do not show why. A pause, a shutdown or a takeover may leave no error."
    else:
        why = "The lines about the election do not show why. Many programs also write this when they are asked to stop."

    if errors and not causes and not holders:
        why += " The rate limiter's error may only mean that the time had run out."

    what = f"gave up renewing {lease}" if line.kind is Kind.GAVE_UP else "reported that it had lost the election"
    when = f"at {line.time}" if line.time else f"in line {number}"
    error = _quoted(_most_telling(holders or errors)) if setbacks else ""
    return Event(number, line.time, f"It {what}.", error), f"{what} {when}. {why}"


def _failed_release(numbered: Numbered, lease: str, loss: LeaseLine | None) -> Event:
    """Return the event in which a release fails. Its delay matters, because the work may go on until then."""
    number, line = numbered
    cause = _cause(numbered)
    sentence = f"It could not release {lease}" + ("." if cause in (_OTHER_CAUSE, _NOT_SENT) else f": {cause}.")
    if loss and loss.time_us is not None and line.time_us is not None and line.time_us - loss.time_us >= SECOND:
        delay_s = (line.time_us - loss.time_us) / SECOND
        sentence += f" That was {delay_s:.1f} s after the loss, and its work may have gone on until then."
    return Event(number, line.time, sentence, _quoted(numbered))


def _last_holder(lease: str, setbacks: list[Numbered]) -> list[Event]:
    """Return an event for the last line that shows another holder, or none."""
    holders = [setback for setback in setbacks if setback.line.kind is Kind.SAW_HOLDER]
    sentence = f"This is the last line in which it saw another pod hold {lease}."
    return [Event(last.number, last.line.time, sentence, _quoted(last)) for last in holders[-1:]]


def _failed_requests(lease: str, setbacks: list[Numbered]) -> list[Event]:
    """Return one event for all failed requests among some lines, or none."""
    errors = [setback for setback in setbacks if setback.line.kind is Kind.REQUEST_FAILED]
    if not errors:
        return []
    how_many = "A request" if len(errors) == 1 else f"From here on, {len(errors):,} requests"
    causes = [cause for cause in _causes(errors) if cause != _OTHER_CAUSE]
    sentence = f"{how_many} for {lease} failed: {names(causes)}." if causes else f"{how_many} for {lease} failed."
    return [Event(errors[0].number, errors[0].line.time, sentence, _quoted(_most_telling(errors)))]


def _cause(error: Numbered) -> str:
    words = _URL.sub("", error.line.detail.replace(error.line.lease or "\0", ""))  # names may contain any word
    return next((cause for known, cause in _CAUSES.items() if re.search(known, words, re.IGNORECASE)), _OTHER_CAUSE)


def _causes(errors: list[Numbered]) -> list[str]:
    """Return each cause once. A request that was not sent only shows that the deadline had come, but not why."""
    return [cause for cause in dict.fromkeys(map(_cause, errors)) if cause != _NOT_SENT]


def _most_telling(errors: list[Numbered]) -> Numbered:
    return next((error for error in reversed(errors) if _cause(error) != _NOT_SENT), errors[-1])


def _quoted(numbered: Numbered) -> str:
    words = printable(" ".join(_URL.sub("…", numbered.line.detail).split()))
    if len(words) > _MAX_QUOTE_CHARS:
        words = f"{words[:_MAX_QUOTE_CHARS]}…"
    return f"line {numbered.number}: {words}"


def _summary(losses: list[str], lines: list[Numbered]) -> str:
    if len(losses) > 1:
        return f"The log shows {len(losses):,} losses. In the last one, the program {losses[-1]}"
    if losses:
        return f"The program {losses[0]}"
    if any(line.kind is Kind.GAVE_UP for _, line in lines):
        return "The program stopped renewing its lease because it was told to stop."
    if any(line.kind in (Kind.TOOK, Kind.RENEWED) for _, line in lines):
        return "The program had a lease, and no line says that it failed to renew it. A crash leaves no such line."
    summary = "No line says that the program took a lease, or that it failed to renew one."
    causes = _causes([numbered for numbered in lines if numbered.line.kind is Kind.REQUEST_FAILED])
    return f"{summary} But {names(causes)}." if causes else summary


def _coverage(log: ElectorLog) -> str:
    whose = "from this pod" if log.pod else "taken to be from one pod"
    sentence = f"Read {len(log.lines):,} of {log.length:,} lines in {log.name}: those about the election, {whose}."
    if _is_newest_first(log.lines):
        sentence += " Their times fall, so they were read from the bottom up."
    if log.has_lines_of_etcd:
        sentence += " `raft-lab replay` reads those of etcd, which may show the cause."
    return sentence
