"""Say what follows from the settings, but give no verdict that rests on an assumed one.

Without all three durations, the report only says what to pass. With them, it has figures. Those that need an assumed
setting name it as their condition, and a question that this setting could decide stays "Open".
"""

from collections.abc import Mapping
from math import inf

from raft_lab.base.words import names
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.election.settings import Settings
from raft_lab.kube.search.answer import ElectionAnswer, FaultCounts
from raft_lab.kube.search.assumptions import joined
from raft_lab.tools.layout.sections import Bar, LabelledRow, Section, Stretch
from raft_lab.tools.lease import figures
from raft_lab.tools.lease.durations import NAMES, written
from raft_lab.tools.lease.figures import Takeover
from raft_lab.tools.lease.sources import CALLED, Origin

STOP, ONE_CUT, TWO_CUTS, _PAUSE = "an orderly stop", "one network cut", "two network cuts", "a long pause"
FAULTS: dict[str, FaultCounts] = {STOP: {"cuts": 0}, ONE_CUT: {"cuts": 1}, TWO_CUTS: {"cuts": 2}, _PAUSE: {"pauses": 1}}
_OUTAGES = {"refuses": "refuses requests", "stalls": "answers late", "drops": "drops requests"}
_VERDICTS = {True: "Yes", False: "Never", None: "Unknown"}
_OPTIONS = {
    "lease_duration": "`--lease-duration`",
    "renew_deadline": "`--renew-deadline`",
    "retry_period": "`--retry-period`",
    "release_on_cancel": "`--[no-]release-on-cancel`",
    "request_timeout": "`--request-timeout`",
    "time_to_stop": "`--time-to-stop`",
}
_DEFAULTS = "In general, Kubernetes' default durations are 15, 10 and 2 s, and OpenShift's are 137, 107 and 26 s."
_WITH_RECOVERY = Section(
    "There is no verdict on outages, or on two pods at once, because this elector uses Recovery.",
    notes=(
        "In general, such an elector does not cancel the work when it stops leading. It blocks only the writes of "
        "clients behind its write gate. It leads again if the Lease still names it when the API server answers.",
    ),
)
_LATE_RELEASE = (
    "Before client-go 0.38, a release that comes after a takeover erases the successor's name, so a third pod can "
    "start beside the successor. Since 0.38, the release leaves that name alone."
)


def verdict_sections(
    settings: Settings,
    origins: Mapping[str, Origin],
    overlaps: Mapping[str, ElectionAnswer],
    remarks: tuple[str, ...],
    *,
    has_recovery: bool,
    is_for_notebook: bool,
) -> list[Section]:
    """Return the settings that were read, what is missing, and the answers that the settings allow."""
    assumed = [setting for setting in CALLED if origins[setting] is Origin.ASSUMED]
    options = [f"`{setting}`" if is_for_notebook else _OPTIONS[setting] for setting in assumed]
    request = f"For a verdict, pass {names(options)}." if options else ""
    known = ", ".join(
        f"{spelling} {written(getattr(settings, setting))} ({origins[setting]})"
        for setting, spelling in NAMES.items()
        if setting not in assumed
    )
    read = (*facts_from(settings, origins, Origin.GIVEN, Origin.LEASE, Origin.LOG), *remarks)

    missing = [spelling for setting, spelling in NAMES.items() if setting in assumed]
    if has_recovery:
        found = [Section(known, read)] if known or read else []
        takeover = [] if missing else [_takeover_section(settings, assumed)]
        return [*found, *takeover, _WITH_RECOVERY]
    if missing:
        heading = f"There is no verdict on the settings without {names(missing)}."
        if known:
            return [Section(known, read), Section(heading, (request,), notes=(_DEFAULTS,))]
        return [Section(heading, (*read, request), notes=(_DEFAULTS,))]

    bars = _bars(settings, is_example=bool(assumed))
    if assumed:
        [assumption] = facts_from(settings, origins, Origin.ASSUMED)
        beginning = [Section(known, read), Section(assumption, (request,), bars)]
    else:
        beginning = [Section(known, read, bars)]
    return [
        *beginning,
        _outage_section(settings, assumed),
        _takeover_section(settings, assumed),
        _overlap_section(settings, assumed, overlaps),
        Section("What all answers assume", notes=premises(settings)),
    ]


def facts_from(settings: Settings, origins: Mapping[str, Origin], *wanted: Origin) -> list[str]:
    """Return a sentence for each of the wanted origins, with its settings other than the three durations."""
    facts = {
        "release_on_cancel": "ReleaseOnCancel is on" if settings.release_on_cancel else "ReleaseOnCancel is off",
        "request_timeout": _timeout_in_words(settings),
        "time_to_stop": (
            f"the work needs {written(settings.time_to_stop)} to stop"
            if settings.time_to_stop
            else "the work stops at once when it is canceled"
        ),
    }
    sentences = []
    for origin in wanted:
        of_origin = [fact for setting, fact in facts.items() if origins[setting] is origin]
        if of_origin:
            sentences.append(f"{origin[0].upper()}{origin[1:]}: {names(of_origin)}.")
    return sentences


def premises(settings: Settings) -> tuple[str, ...]:
    """Return what the arithmetic takes for granted, even if all settings are known."""
    sentences = []
    if settings.release_on_cancel:
        sentences.append("The answers about ReleaseOnCancel are for client-go 0.31 to 0.38.")
    if settings.release_on_cancel and settings.time_to_stop:
        sentences.append("In an orderly stop, the program cancels its elector without waiting for its work to end.")
    sentences.append(
        "All pods use client-go, Kubernetes' Go library, with these settings, an identity of their own, and a good "
        "clock. They do not use Recovery, an option of client-go 0.38. Nobody else writes the Lease. A healthy API "
        "server answers at once, and a retry gets a working connection."
    )
    return tuple(sentences)


def _timeout_in_words(settings: Settings) -> str:
    timeout_us = settings.request_timeout_us
    return f"requests time out after {written(timeout_us / SECOND)}" if timeout_us else "requests have no timeout"


def _bars(settings: Settings, *, is_example: bool) -> tuple[Bar, ...]:
    """Return what the leader and the others do after the last renewal."""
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
    if is_example:
        leader = f"With these assumptions, a leader that is cut off after a renewal {names(steps)}."
    else:
        margin = _margin(earliest - sum(stretch.seconds for stretch in stretches))
        leader = f"A leader that is cut off after a renewal {names(steps)}. {margin}"
    return (
        Bar(leader, tuple(stretches)),
        Bar(others, (Stretch(earliest, "waiting"), Stretch(latest - earliest, "in which one takes over"))),
    )


def _margin(spare_s: float) -> str:
    if round(spare_s, 6) == 0:
        return "That leaves no time to spare."
    return f"That leaves {written(spare_s)} to spare." if spare_s > 0 else f"That is {written(-spare_s)} too long."


def _outage_section(settings: Settings, assumed: list[str]) -> Section:
    outages = figures.outages(settings)
    always = min(outage.always_survived for outage in outages.values())
    never = written(max(outage.never_survived for outage in outages.values()))
    if always:
        heading = f"The leader survives any outage of the API server under {written(always)}, and none over {never}."
    else:
        heading = f"Even a brief outage of the API server can cost the lease, and one over {never} always does."
    if "request_timeout" in assumed:
        heading = f"If {_timeout_in_words(settings)}, {heading[0].lower()}{heading[1:]}"
    rows = tuple(
        (_OUTAGES[how], f"under {written(shorter)}" if shorter else "none", f"over {written(longer)}")
        for how, (shorter, longer) in outages.items()
    )
    hints = ["To survive longer outages, raise RenewDeadline and LeaseDuration together. Takeovers then take longer."]
    if settings.request_timeout_us is None:
        hints.insert(0, "Without a request timeout, one dropped request uses up the whole RenewDeadline.")
    return Section(
        heading, table=(("If the API server", "always survived", "never survived"), *rows), notes=tuple(hints)
    )


def _takeover_section(settings: Settings, assumed: list[str]) -> Section:
    after_crash = _span(figures.takeover_after_crash(settings))
    after_release = _span(figures.takeover_after_release(settings))
    if settings.release_on_cancel:
        return Section(f"A takeover takes {after_crash} after a crash, and {after_release} after an orderly stop.")
    hint = f"With ReleaseOnCancel, a leader frees the lease when it stops. A takeover then takes {after_release}."
    if "release_on_cancel" in assumed:
        return Section(f"A takeover takes {after_crash} after a crash.", notes=(hint,))
    return Section(f"A takeover takes {after_crash}, after a crash or an orderly stop.", notes=(hint,))


def _span(takeover: Takeover) -> str:
    if takeover.shortest == 0:
        return f"up to {written(takeover.longest)}"
    return f"{written(takeover.shortest).removesuffix(' s')} to {written(takeover.longest)}"


def _overlap_section(settings: Settings, assumed: list[str], overlaps: Mapping[str, ElectionAnswer]) -> Section:
    rows = []
    harmful, undecided = [], []
    for fault, answer in overlaps.items():
        is_certain = fault in FAULTS and _holds_without_assumptions(fault, answer, settings, assumed)
        if is_certain:
            rows.append(LabelledRow(fault, answer.reason, _VERDICTS[answer.possible]))
        else:
            rows.append(LabelledRow(fault, f"Example: {answer.reason}", "Open"))
        if is_certain and answer.possible:
            harmful.append(fault)
        elif fault in FAULTS and (not is_certain or answer.possible is None):
            undecided.append(fault)

    may_release = settings.release_on_cancel or "release_on_cancel" in assumed
    if STOP not in overlaps and may_release and "time_to_stop" in assumed:
        undecided.insert(0, STOP)
    heading = f"Two pods can work at once after {joined(harmful, 'or')}." if harmful else "Can two pods work at once?"
    if undecided:
        heading += f" There is no verdict for {joined(undecided, 'or')}."
    notes = ["The calculations use assumed settings."] if assumed else []
    if may_release:
        notes.append(_LATE_RELEASE)
    return Section(heading, rows=tuple(rows), notes=tuple(notes))


def is_safe(settings: Settings, origins: Mapping[str, Origin], overlaps: Mapping[str, ElectionAnswer]) -> bool | None:
    """Return whether two pods never work at once after an orderly stop or one cut, or None if that is open."""
    assumed = [setting for setting in CALLED if origins[setting] is Origin.ASSUMED]
    if not overlaps or any(setting in assumed for setting in NAMES):
        return None
    certain = [
        answer.possible if _holds_without_assumptions(fault, answer, settings, assumed) else None
        for fault, answer in overlaps.items()
        if fault in (STOP, ONE_CUT)
    ]
    if True in certain:
        return False
    return None if None in certain else True


def _holds_without_assumptions(fault: str, answer: ElectionAnswer, settings: Settings, assumed: list[str]) -> bool:
    """Return whether an answer is sure to be the same for all values of the assumed settings.

    No release and no time to stop are the safest values, so other values cannot undo a "Yes". A shorter timeout can,
    unless the overlap needs no slow request.
    """
    if not answer.possible:
        return not assumed
    if "request_timeout" not in assumed or fault in (STOP, _PAUSE):
        return True
    stops_after_s = settings.retry_period + settings.renew_deadline + settings.time_to_stop
    return round(stops_after_s, 6) > settings.lease_duration
