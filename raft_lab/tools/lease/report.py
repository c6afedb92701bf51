"""`lease_report`: from durations, a Lease or a log to the three answers that an operator needs."""

from collections.abc import Mapping
from datetime import timedelta

from raft_lab.base.errors import unclear_truth
from raft_lab.base.values import Value
from raft_lab.base.words import names
from raft_lab.kube.election.settings import Settings
from raft_lab.kube.search.answer import ElectionAnswer, FaultCounts, can_two_work
from raft_lab.tools.layout.card import as_html
from raft_lab.tools.layout.sections import Section
from raft_lab.tools.layout.text import as_text
from raft_lab.tools.lease import figures
from raft_lab.tools.lease.durations import NAMES, seconds_of
from raft_lab.tools.lease.figures import Outage, Takeover
from raft_lab.tools.lease.sources import CALLED, Origin, Sources
from raft_lab.tools.lease.story import LeaseStory, story_of
from raft_lab.tools.lease.story_sections import story_sections
from raft_lab.tools.lease.verdicts import FAULTS, ONE_CUT, STOP, TWO_CUTS, facts_from, premises, verdict_sections

Duration = float | str | timedelta


class LeaseReport(Value):
    """The result of `lease_report`. Print it, or show it in a notebook.

    The printed report gives no verdict that rests on an assumed setting. These fields always have figures, also for
    assumed settings, so check `origins` before you rely on them.

    Attributes:
        settings: the settings that the figures are for.
        origins: for each of the six settings that matter, "given", "from the Lease", "from the log" or "assumed".
        outages: the outages that the leader survives if the API server "refuses" requests, "stalls" (it answers them
            after the outage), or "drops" them. Each has `always_survived` and `never_survived`, in seconds.
        after_crash: the `shortest` and the `longest` takeover after a crash, in seconds.
        after_stop: the same after an orderly stop.
        overlaps: for each fault, the answer of `can_two_work`. If it is "Yes", its `lab()` shows the run.
        stories: for each log, or each pod that it names, its `summary` and all its `events`.
        remarks: sentences about the Leases, and about input that was not used.
        assumptions: what the figures assume, in sentences.
        has_recovery: whether the input shows that the elector uses Recovery, an option of client-go 0.38. The work then
            outlives a lost lease, so `outages` and `overlaps` are empty.
    """

    settings: Settings
    origins: Mapping[str, Origin]
    outages: Mapping[str, Outage]
    after_crash: Takeover
    after_stop: Takeover
    overlaps: Mapping[str, ElectionAnswer]
    stories: tuple[LeaseStory, ...]
    remarks: tuple[str, ...]
    assumptions: tuple[str, ...]
    has_recovery: bool

    def __bool__(self) -> bool:
        raise unclear_truth("a report on a lease", "Test one of its answers, as in report.overlaps[fault].possible")

    def __repr__(self) -> str:
        return as_text(self._sections(is_for_notebook=False))

    def _repr_html_(self) -> str:
        return as_html(self._sections(is_for_notebook=True))

    def _sections(self, *, is_for_notebook: bool) -> list[Section]:
        verdicts = verdict_sections(
            self.settings,
            self.origins,
            self.overlaps,
            self.remarks,
            has_recovery=self.has_recovery,
            is_for_notebook=is_for_notebook,
        )
        return [*story_sections(self.stories), *verdicts]


def lease_report(
    *given: object,
    name: str = "",
    lease_duration: Duration | None = None,
    renew_deadline: Duration | None = None,
    retry_period: Duration | None = None,
    release_on_cancel: bool | None = None,
    request_timeout: Duration | None = None,
    time_to_stop: Duration | None = None,
    encoding: str = "utf-8",
) -> LeaseReport:
    """Say how long the API server may be away, how long a takeover takes, and when two pods can work at once.

    For a log, it quotes the lines about the lease, and the errors near its loss. If a verdict needs a setting that you
    have not passed, the report asks for it. Passwords and tokens are masked. The command `raft-lab lease` does the
    same.

    Args:
        *given: any of the following, as text or as files:
            up to three durations, such as `15, 10, 2` or `"137/107/26"` or `"2m17s"`;
            flags or a manifest with their names, such as `"--leader-elect-lease-duration=15s"`;
            a Lease as kubectl prints it, or as a dict (see `explain`);
            the log of a controller that uses client-go's elector.
        name: the Lease that you mean, if there are several: "name" or "namespace/name".
        lease_duration: how long the others wait after the last renewal that they saw. All durations are seconds, or
            text such as "2m17s", and at most 24 hours.
        renew_deadline: how long a leader tries to renew.
        retry_period: the pause between attempts.
        release_on_cancel: whether a leader releases the lease when it stops.
        request_timeout: how long a request may take; 0 for no limit, as with a `LeaseLock` made by hand.
        time_to_stop: how long the work goes on after the elector has canceled it.
        encoding: that of the files, such as "utf-16" after `>` in Windows PowerShell.

    Raises:
        BadConfig: client-go refuses these durations, or the lease lasts for more than 10,000 retry periods.
        BadRecord: no input is about a lease, a Lease is malformed or not for an election, or `name` is needed.
        ReplayError: a file cannot be read.
        ValueError: a duration is invalid.

    Example:
        >>> from raft_lab.kube import lease_report
        >>> report = lease_report("137/107/26")
        >>> report.outages["refuses"]
        Outage(always_survived=104.0, never_survived=130.0)
        >>> report.overlaps["one network cut"].possible
        False
    """
    sources = Sources(name, encoding)
    durations = dict(zip(NAMES, (lease_duration, renew_deadline, retry_period), strict=True))
    sources.read(given, has_durations=any(duration is not None for duration in durations.values()))
    for setting, duration in (durations | {"request_timeout": request_timeout, "time_to_stop": time_to_stop}).items():
        if duration is not None:
            sources.add(setting, seconds_of(duration), Origin.GIVEN)
    if release_on_cancel is not None:
        sources.add("release_on_cancel", release_on_cancel, Origin.GIVEN)

    settings, found, source_of_guesses = sources.settle()
    origins = dict.fromkeys(CALLED, Origin.ASSUMED) | found
    after_crash = figures.takeover_after_crash(settings)
    return LeaseReport(
        settings=settings,
        origins=origins,
        outages={} if sources.has_recovery else figures.outages(settings),
        after_crash=after_crash,
        after_stop=figures.takeover_after_release(settings) if settings.release_on_cancel else after_crash,
        overlaps={} if sources.has_recovery else _overlaps(settings, origins),
        stories=tuple(map(story_of, sources.logs)),
        remarks=tuple(sources.remarks),
        assumptions=_assumptions(settings, origins, source_of_guesses),
        has_recovery=sources.has_recovery,
    )


def _overlaps(settings: Settings, origins: Mapping[str, Origin]) -> dict[str, ElectionAnswer]:
    """Ask about each fault. If the answer for one cut rests on an assumption, also ask without that assumption."""
    answers = {fault: _ask(settings, counts) for fault, counts in FAULTS.items()}
    if not settings.time_to_stop and answers[STOP].possible is False:  # that goes without saying
        del answers[STOP]
    if answers[ONE_CUT].possible:
        del answers[TWO_CUTS]
        if _guesses_no_timeout(settings, origins):
            usual = settings.with_changes({"request_timeout": None})
            answers["one cut, with the usual timeout"] = _ask(usual, FAULTS[ONE_CUT])
    if answers[ONE_CUT].possible is False:
        if origins["release_on_cancel"] is Origin.ASSUMED:
            releasing = settings.with_changes({"release_on_cancel": True})
            answers["one cut, with ReleaseOnCancel"] = _ask(releasing, FAULTS[ONE_CUT])
        if origins["request_timeout"] is Origin.ASSUMED:
            waiting = settings.with_changes({"request_timeout": 0})
            answers["one cut, with no request timeout"] = _ask(waiting, FAULTS[ONE_CUT])
    return answers


def _guesses_no_timeout(settings: Settings, origins: Mapping[str, Origin]) -> bool:
    return settings.request_timeout_us is None and origins["request_timeout"] is Origin.ASSUMED


def _ask(settings: Settings, faults: FaultCounts) -> ElectionAnswer:
    return can_two_work(
        settings.lease_duration,
        settings.renew_deadline,
        settings.retry_period,
        release_on_cancel=settings.release_on_cancel,
        request_timeout=settings.request_timeout,
        time_to_stop=settings.time_to_stop,
        **faults,
    )


def _assumptions(settings: Settings, origins: Mapping[str, Origin], source_of_guesses: str) -> tuple[str, ...]:
    sentences = []
    guessed = [spelling for setting, spelling in NAMES.items() if origins[setting] is Origin.ASSUMED]
    if guessed:
        sentences.append(f"For {names(guessed)}, this report uses {source_of_guesses}. Pass yours if they differ.")

    if _guesses_no_timeout(settings, origins):
        sentences.append(
            "A URL in the log has no `timeout=`. That suggests that requests have no timeout, but is no proof."
        )
    return (*sentences, *facts_from(settings, origins, *Origin), *premises(settings))
