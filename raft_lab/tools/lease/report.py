"""`lease_report`: from durations, a Lease or a log to the three answers that an operator needs."""

from collections.abc import Mapping
from datetime import timedelta
from math import inf
from typing import TypeAlias

from raft_lab.base.values import Value
from raft_lab.base.words import names
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.election.settings import Settings
from raft_lab.kube.search.answer import ElectionAnswer, FaultCounts, can_two_work
from raft_lab.kube.search.assumptions import joined
from raft_lab.tools.lease import figures
from raft_lab.tools.lease.durations import NAMES, seconds_of, written
from raft_lab.tools.lease.figures import Outage, Takeover
from raft_lab.tools.lease.layout import Bar, Row, Section, Stretch, as_html, as_text
from raft_lab.tools.lease.sources import Origin, Sources
from raft_lab.tools.lease.story import Story, story_of

Duration: TypeAlias = float | str | timedelta

_STOP, _ONE_CUT, _TWO_CUTS = "an orderly stop", "one network cut", "two network cuts"
_WITH_TIMEOUT = "one cut, with the usual timeout"
_FAULTS: dict[str, FaultCounts] = {
    _STOP: {"cuts": 0},
    _ONE_CUT: {"cuts": 1},
    _TWO_CUTS: {"cuts": 2},
    "a long pause": {"pauses": 1},
}
_OUTAGES = {"refuses": "refuses requests", "stalls": "answers late", "drops": "drops requests"}
_VERDICTS = {True: "Yes", False: "Never", None: "Unknown"}
_PREVIOUS_LOG = "If the container has restarted, `kubectl logs --previous POD` prints its earlier log."
_MAX_EVENTS = 6  # of one log
_MAX_STORIES = 4


class LeaseReport(Value):
    """The result of `lease_report`. Print it, or show it in a notebook.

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
    """

    settings: Settings
    origins: Mapping[str, Origin]
    outages: Mapping[str, Outage]
    after_crash: Takeover
    after_stop: Takeover
    overlaps: Mapping[str, ElectionAnswer]
    stories: tuple[Story, ...]
    remarks: tuple[str, ...]
    assumptions: tuple[str, ...]

    def __repr__(self) -> str:
        return as_text(_sections(self))

    def _repr_html_(self) -> str:
        return as_html(_sections(self))


def lease_report(
    *given: object,
    name: str = "",
    lease_duration: Duration | None = None,
    renew_deadline: Duration | None = None,
    retry_period: Duration | None = None,
    release_on_cancel: bool | None = None,
    request_timeout: Duration | None = None,
    time_to_stop: Duration | None = None,
) -> LeaseReport:
    """Say how long the API server may be away, how long a takeover takes, and when two pods can work at once.

    For a log, it also says when the lease was taken and lost, and why. The report marks the settings that it has to
    assume. The command `raft-lab lease` does the same.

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

    Raises:
        BadConfig: client-go refuses these durations, or the lease lasts for more than 10,000 retry periods.
        BadRecord: a text has nothing about a lease, a Lease is malformed or not for an election, or `name` is needed.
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
    sources = Sources(name)
    sources.read(given)
    durations = dict(zip(NAMES, (lease_duration, renew_deadline, retry_period), strict=True))
    for setting, duration in (durations | {"request_timeout": request_timeout, "time_to_stop": time_to_stop}).items():
        if duration is not None:
            sources.add(setting, seconds_of(duration), Origin.GIVEN)
    if release_on_cancel is not None:
        sources.add("release_on_cancel", release_on_cancel, Origin.GIVEN)

    settings, found, source_of_guesses = sources.settle()
    origins = dict.fromkeys([*NAMES, "release_on_cancel", "request_timeout", "time_to_stop"], Origin.ASSUMED) | found
    after_crash = figures.takeover_after_crash(settings)
    return LeaseReport(
        settings=settings,
        origins=origins,
        outages=figures.outages(settings),
        after_crash=after_crash,
        after_stop=figures.takeover_after_release(settings) if settings.release_on_cancel else after_crash,
        overlaps=_overlaps(settings, origins),
        stories=tuple(story_of(log, settings.renew_deadline) for log in sources.logs),
        remarks=tuple(sources.remarks),
        assumptions=_assumptions(settings, origins, source_of_guesses),
    )


def _overlaps(settings: Settings, origins: Mapping[str, Origin]) -> dict[str, ElectionAnswer]:
    """Ask about each fault. If the answer for one cut rests on an assumption, also ask without that assumption."""
    answers = {fault: _ask(settings, counts) for fault, counts in _FAULTS.items()}
    if not settings.time_to_stop and answers[_STOP].possible is False:  # that goes without saying
        del answers[_STOP]
    if answers[_ONE_CUT].possible:
        del answers[_TWO_CUTS]
        if _guesses_no_timeout(settings, origins):
            usual = settings.with_changes({"request_timeout": None})
            answers[_WITH_TIMEOUT] = _ask(usual, _FAULTS[_ONE_CUT])
    if answers[_ONE_CUT].possible is False:
        if origins["release_on_cancel"] is Origin.ASSUMED:
            releasing = settings.with_changes({"release_on_cancel": True})
            answers["one cut, with ReleaseOnCancel"] = _ask(releasing, _FAULTS[_ONE_CUT])
        if origins["request_timeout"] is Origin.ASSUMED:
            waiting = settings.with_changes({"request_timeout": 0})
            answers["one cut, with no request timeout"] = _ask(waiting, _FAULTS[_ONE_CUT])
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

    timeout_us = settings.request_timeout_us
    facts = {
        "release_on_cancel": "ReleaseOnCancel is on" if settings.release_on_cancel else "ReleaseOnCancel is off",
        "request_timeout": (
            f"requests time out after {written(timeout_us / SECOND)}" if timeout_us else "requests have no timeout"
        ),
        "time_to_stop": (
            f"the work needs {written(settings.time_to_stop)} to stop"
            if settings.time_to_stop
            else "the work stops at once when it is canceled"
        ),
    }
    for origin in Origin:
        of_origin = [fact for setting, fact in facts.items() if origins[setting] is origin]
        if of_origin:
            sentences.append(f"{origin[0].upper()}{origin[1:]}: {names(of_origin)}.")
    if settings.release_on_cancel:
        sentences.append("The answers about ReleaseOnCancel are for client-go 0.31 or newer.")
    if settings.release_on_cancel and settings.time_to_stop:
        sentences.append("In an orderly stop, the program cancels its elector without waiting for its work to end.")
    sentences.append(
        "All pods use client-go, Kubernetes' Go library, with these settings, an identity of their own, and a good "
        "clock. Nobody else writes the Lease. A healthy API server answers at once, and a retry gets a working "
        "connection."
    )
    return tuple(sentences)


# --- The report in words ---
def _sections(report: LeaseReport) -> list[Section]:
    settings = report.settings
    durations = [
        f"{spelling} {written(getattr(settings, setting))} ({report.origins[setting]})"
        for setting, spelling in NAMES.items()
    ]
    return [
        *_story_sections(report.stories),
        Section(", ".join(durations), sentences=report.remarks, bars=_bars(report)),
        _outage_section(report),
        _takeover_section(report),
        _overlap_section(report),
        Section("What these answers assume", notes=report.assumptions),
    ]


def _story_sections(stories: tuple[Story, ...]) -> list[Section]:
    """Return a section for each of the first stories. Those with a loss come first."""
    ordered = sorted(stories, key=lambda story: not story.has_loss)
    sections = [_story_section(story, is_one_of_several=len(stories) > 1) for story in ordered[:_MAX_STORIES]]
    if others := ordered[_MAX_STORIES:]:
        with_loss = sum(story.has_loss for story in others)
        sections.append(Section(f"Not shown: {len(others):,} more of the pods or logs, {with_loss:,} with a loss."))
    if sections and not ordered[0].has_loss:
        sections[-1] = sections[-1]._replace(notes=(*sections[-1].notes, _PREVIOUS_LOG))
    return sections


def _story_section(story: Story, *, is_one_of_several: bool) -> Section:
    shown = story.events[-_MAX_EVENTS:]
    rows = tuple(Row(event.time, f"{event.sentence} (line {event.number})", quote=event.error) for event in shown)
    note = story.coverage
    if len(story.events) > _MAX_EVENTS:
        note += f" These are the last {_MAX_EVENTS} of {len(story.events):,} events."
    heading = f"{story.log}: {story.summary}" if is_one_of_several else story.summary
    return Section(heading, rows=rows, notes=(note,))


def _bars(report: LeaseReport) -> tuple[Bar, ...]:
    """Return what the leader and the others do after the last renewal."""
    settings = report.settings
    stretches = [Stretch(settings.retry_period, "waiting"), Stretch(settings.renew_deadline, "trying to renew")]
    steps = [f"waits {written(settings.retry_period)}", f"tries again for {written(settings.renew_deadline)}"]
    if settings.release_on_cancel:
        releasing = min(settings.renew_deadline, (settings.request_timeout_us or inf) / SECOND)
        stretches.append(Stretch(releasing, "releasing"))
        steps.append(f"tries to release the lease for {written(releasing)}")
    if settings.time_to_stop:
        stretches.append(Stretch(settings.time_to_stop, "stopping"))
    steps.append(f"needs {written(settings.time_to_stop)} to stop" if settings.time_to_stop else "stops")

    earliest, latest = figures.takeover_after_renewal(settings)
    recorded = int(settings.lease_duration)
    others = f"The others wait {recorded} s from the last change that they saw"
    if earliest < recorded:
        others += ", and they compare times in whole seconds"
    others += f". One takes over {_span(Takeover(earliest, latest))} after that renewal."
    margin = _margin(earliest - sum(stretch.seconds for stretch in stretches))
    return (
        Bar(f"A leader that is cut off after a renewal {names(steps)}. {margin}", tuple(stretches)),
        Bar(others, (Stretch(earliest, "waiting"), Stretch(latest - earliest, "in which one takes over"))),
    )


def _margin(spare_s: float) -> str:
    if round(spare_s, 6) == 0:
        return "That leaves no time to spare."
    return f"That leaves {written(spare_s)} to spare." if spare_s > 0 else f"That is {written(-spare_s)} too long."


def _outage_section(report: LeaseReport) -> Section:
    outages = report.outages
    always = min(outage.always_survived for outage in outages.values())
    never = written(max(outage.never_survived for outage in outages.values()))
    if always:
        heading = f"The leader survives any outage of the API server under {written(always)}, and none over {never}."
    else:
        even = "If requests have no timeout, even" if _guesses_no_timeout(report.settings, report.origins) else "Even"
        heading = f"{even} a brief outage of the API server can cost the lease. One over {never} always does."
    rows = tuple(
        (_OUTAGES[how], f"under {written(shorter)}" if shorter else "none", f"over {written(longer)}")
        for how, (shorter, longer) in outages.items()
    )
    hints = ["To survive longer outages, raise RenewDeadline and LeaseDuration together. Takeovers then take longer."]
    if report.settings.request_timeout_us is None:
        hints.insert(0, "Without a request timeout, one dropped request uses up the whole RenewDeadline.")
    return Section(
        heading, table=(("If the API server", "always survived", "never survived"), *rows), notes=tuple(hints)
    )


def _takeover_section(report: LeaseReport) -> Section:
    after_crash = _span(report.after_crash)
    after_release = _span(figures.takeover_after_release(report.settings))
    if report.settings.release_on_cancel:
        return Section(f"A takeover takes {after_crash} after a crash, and {after_release} after an orderly stop.")
    hint = f"With ReleaseOnCancel, a leader frees the lease when it stops. A takeover then takes {after_release}."
    return Section(f"A takeover takes {after_crash}, after a crash or an orderly stop.", notes=(hint,))


def _span(takeover: Takeover) -> str:
    if takeover.shortest == 0:
        return f"up to {written(takeover.longest)}"
    return f"{written(takeover.shortest).removesuffix(' s')} to {written(takeover.longest)}"


def _overlap_section(report: LeaseReport) -> Section:
    overlaps = report.overlaps
    harmful = [fault for fault in _FAULTS if fault in overlaps and overlaps[fault].possible]
    rests_on_a_guess = _WITH_TIMEOUT in overlaps and not overlaps[_WITH_TIMEOUT].possible
    if rests_on_a_guess:
        harmful.remove(_ONE_CUT)
    heading = f"Two pods can work at once after {joined(harmful, 'or')}." if harmful else "Can two pods work at once?"
    if rests_on_a_guess:
        heading += " If requests have no timeout, one network cut is enough."
    undecided = [fault for fault in _FAULTS if fault in overlaps and overlaps[fault].possible is None]
    if undecided:
        heading += f" For {names(undecided)}, the answer is unknown."
    rows = tuple(Row(fault, answer.reason, _VERDICTS[answer.possible]) for fault, answer in overlaps.items())
    return Section(heading, rows=rows)
