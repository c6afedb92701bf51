"""Guess the durations that a user has not given. A Lease has only one of the three, and a log usually has none."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from raft_lab.base.words import names
from raft_lab.kube.election.elector import JITTER_FACTOR, BadConfig
from raft_lab.kube.election.settings import Settings, check_durations
from raft_lab.tools.lease.durations import NAMES, written

_KUBERNETES = (15, 10, 2)
_OPENSHIFT = (137, 107, 26)
_MAX_RETRY_PERIODS = 10_000  # in one lease. The lab's pods go through each of them to show an overlap.


def completed(known: Mapping[str, Any], logged_timeout: float) -> tuple[dict[str, float], str]:
    """Return all three durations, and where the missing ones come from. The first guess that fits counts.

    Args:
        known: the fields of `Settings` that were found.
        logged_timeout: the timeout of the requests in a log, or 0.

    Raises:
        BadConfig: no guess fits the known durations.
    """
    problem = ""
    for guess, source in _guesses(known, logged_timeout):
        durations = {setting: known.get(setting, seconds) for setting, seconds in zip(NAMES, guess, strict=True)}
        problem = _problem_with(Settings().with_changes(durations))
        if not problem:
            return durations, source
    given = names([f"{NAMES[setting]} {written(known[setting])}" for setting in NAMES if setting in known])
    raise BadConfig(f"cannot use {given}: {problem}")


def _guesses(known: Mapping[str, Any], logged_timeout: float) -> Iterator[tuple[Sequence[float], str]]:
    """Yield guesses with their sources, the most likely one first. A timeout is half or all of RenewDeadline."""
    if known.get("lease_duration") == _OPENSHIFT[0] or logged_timeout in (_OPENSHIFT[1] / 2, _OPENSHIFT[1]):
        yield _OPENSHIFT, "OpenShift's defaults"
    if logged_timeout not in (0, _KUBERNETES[1] / 2, _KUBERNETES[1]):
        yield from _scaled(2 * logged_timeout / _KUBERNETES[1], "the log's request timeout")
    yield _KUBERNETES, "Kubernetes' defaults"
    for setting, usual in zip(NAMES, _KUBERNETES, strict=True):
        if setting in known:
            yield from _scaled(known[setting] / usual, f"this {NAMES[setting]}")
    if "lease_duration" in known and "retry_period" in known:  # they may leave no room for the usual RenewDeadline
        lease, retry = known["lease_duration"], known["retry_period"]
        yield (lease, (lease + JITTER_FACTOR * retry) / 2, retry), "the middle of the range that client-go allows"


def _scaled(factor: float, to: str) -> Iterator[tuple[Sequence[float], str]]:
    source = f"Kubernetes' defaults, scaled to {to}"
    yield [max(1, round(seconds * factor)) for seconds in _KUBERNETES], source  # people choose whole seconds
    yield [round(seconds * factor, 2) for seconds in _KUBERNETES], source


def _problem_with(settings: Settings) -> str:
    """Return why client-go, the API server or this report refuses the durations, or ""."""
    try:
        check_durations(settings)
    except BadConfig as refusal:
        return str(refusal)
    if settings.lease_duration < 1:
        return "a Lease records whole seconds, and the API server refuses 0"
    if settings.lease_duration > _MAX_RETRY_PERIODS * settings.retry_period:
        return f"LeaseDuration may be at most {_MAX_RETRY_PERIODS:,} times RetryPeriod in this report"
    return ""
