"""Draw what the reader's elector has done: when each pod worked, and whom the Lease in etcd named."""

from collections.abc import Mapping, Sequence

from raft_lab.course.lessons.kubernetes.challenge.own_elector import (
    CUT_AT_S,
    CUT_POD,
    RUN_S,
    Elector,
    ElectorRun,
    Holder,
    Period,
    Ticket,
)
from raft_lab.view import palette
from raft_lab.view.plain_charts import PlainChart, Span, spans_in_rows

_BAR = 0.65  # of a row's height
_LINE = 0.02
_TICKET_S = 1
_MAX_NAME_CHARS = 30


def two_pods_run(elector: Elector) -> PlainChart:
    """Run your elector in two pods for 45 s, and draw who works. After 15 s, pod-a is cut off from etcd.

    Args:
        elector: a function that takes a pod, and yields requests to etcd and pauses. The pod has a `name`, a `clock()`
            and `work_until(deadline)`. At first, the key "lease" is empty.

    Raises:
        HandlerError: the elector raises an error, or loops without waiting.

    Example:
        >>> from raft_lab.course.scenes import kubernetes
        >>> from raft_lab.kv import Pause
        >>> def asks_nobody(pod):
        ...     pod.work_until(pod.clock() + 5)
        ...     yield Pause(5_000_000)
        >>> str(kubernetes.two_pods_run(asks_nobody)).splitlines()[0]
        'Two pods lead: both work for 5 s.'
    """
    run = ElectorRun(elector)
    spans = _rows(run.work, run.holders, RUN_S)
    spans += [_bar("both", period, "work", palette.ALARM, palette.PAPER) for period in run.overlaps()]
    key = f"The row “etcd” shows the name in the Lease. From {CUT_AT_S} s on, {CUT_POD} cannot reach etcd."
    if not run.overlaps():
        key += " One run does not prove that an elector is safe: a pod might read the Lease at another moment."
    return spans_in_rows(_verdict(run), key, spans, "seconds")


def _verdict(run: ElectorRun) -> str:
    if overlaps := run.overlaps():
        together_s = sum(period.end_s - period.begin_s for period in overlaps)
        return f"Two pods lead: both work for {together_s:.2g} s."
    workers = [name for name, periods in run.work.items() if periods]
    if not workers:
        return f"In these {RUN_S} s, no pod works."
    if len(workers) == 1:
        return f"In these {RUN_S} s, only {workers[0]} works."
    return "In this run, the two pods never work at once."


def chart_of(
    work: Mapping[str, Sequence[Period]],
    holders: Sequence[Holder],
    end_s: float,
    story: str = "",
    tickets: Sequence[Ticket] = (),
) -> PlainChart:
    """Draw when each pod worked and whom the Lease named, up to `end_s`. The `story` says what else happened."""
    key = f"{story} The row “etcd” shows the name in the Lease.".strip()
    spans = _rows(work, holders, end_s)
    for number, ticket in enumerate(tickets):
        is_twin = any(other.seat == ticket.seat and not other.is_refused for other in tickets[:number])
        if ticket.is_refused:
            row, fill = f"{ticket.customer}: refused", palette.WIRE
        else:
            row, fill = f"{ticket.customer}: seat {ticket.seat}", palette.ALARM if is_twin else palette.INK
        spans.append(_bar(row, Period(ticket.time_s, ticket.time_s + _TICKET_S), "", fill, palette.PAPER))
    return spans_in_rows("", key, spans, "seconds")


def _rows(work: Mapping[str, Sequence[Period]], holders: Sequence[Holder], end_s: float) -> list[Span]:
    def so_far(period: Period) -> Period:
        return Period(period.begin_s, min(period.end_s, end_s))

    hues = {name: palette.hue_of_pod(position) for position, name in enumerate(work)}
    spans = []
    for name, periods in work.items():
        line = _bar(name, Period(0, end_s), "", palette.WIRE, palette.INK)  # an idle pod has a row, too
        spans.append(line._replace(thickness=_LINE, words=f"The row of {name}"))
        spans += [_bar(name, so_far(period), "works", hues[name].colour, hues[name].text) for period in periods]
    for name, period in holders:
        fill = hues[name].tint if name in hues else palette.OFF
        bar = _bar("etcd", so_far(period), name[:_MAX_NAME_CHARS] or "nobody", fill, palette.INK)
        words = f"The Lease names {bar.label} {_from_to(so_far(period))}"
        spans.append(bar._replace(outline=palette.SOFT, words=words))
    return spans


def _bar(row: str, period: Period, label: str, fill: str, ink: str) -> Span:
    words = f"{row} {label} {_from_to(period)}"
    return Span(row, period.begin_s, period.end_s, _BAR, fill, ink, fill, is_dashed=False, label=label, words=words)


def _from_to(period: Period) -> str:
    return f"from {period.begin_s:.1f} to {period.end_s:.1f} s"
