"""A paused leader, its successor and a printer, on lanes.

Real electors decide who leads, and the printer of the rule "Fencing" prints or refuses. The script adds customers.
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import cache
from typing import Literal

from raft_lab.course.lessons.kubernetes.clauses.fencing import FencedPrinter
from raft_lab.course.lessons.kubernetes.clauses.printer import Printer, PrintJob
from raft_lab.course.lessons.kubernetes.pictures.handover import (
    RENEW_DEADLINE_S,
    RETRY_PERIOD_S,
    USUAL_LEASE_S,
    Handover,
    handover,
)
from raft_lab.course.pictures.handle import Side
from raft_lab.course.pictures.lanes.parts import Band, Bar, Fence, Mark, Message, Part
from raft_lab.course.pictures.lanes.scene import Axis, Ending, Lane, Person, Run, Scene

PAUSES_S = range(21)

_HUES = {"pod-a": "pod-0", "pod-b": "pod-1"}
_TRIP_S = 0.5  # between a pod and the printer
_BETWEEN_CUSTOMERS_S = 3.3  # leaves room for their tickets in the picture
_END_S = 29


@cache
def fence_scene() -> Scene:
    """Return the runs for all pauses, without a fence and with one."""
    unfenced, fenced = ([_run(pause, has_fence=has_fence) for pause in PAUSES_S] for has_fence in (False, True))
    lanes = (
        Lane("pod-a", "old leader", hue=_HUES["pod-a"], height=52, gap=88),
        Lane("printer", "tickets", height=56, gap=48),
        Lane("pod-b", "successor", hue=_HUES["pod-b"], height=52),
    )
    sides = (
        Side(
            "No fence",
            "pod-a leads, but is cut off, so pod-b will take over. *Drag the pause open: can you sell seat 14 twice?*",
            unfenced,
        ),
        Side(
            "Fence",
            "Now each leader has a number, its token, and the printer refuses old ones. *Can you still sell 14 twice?*",
            fenced,
        ),
    )
    axis = Axis(-1, _END_S, [(second, f"{second} s") for second in range(5, _END_S, 5)])
    return Scene("Two pods and a printer", lanes, axis, sides, start=3, invitation="Add a fence", guide_to="pod-a")


class _Sale:
    """The pods' dealings with the printer. Each pod counts the seats by itself."""

    def __init__(self, pods: Handover, *, has_fence: bool) -> None:
        self.printer = FencedPrinter() if has_fence else Printer()
        self.has_fence = has_fence
        self.tokens = dict(zip(_HUES, pods.tokens, strict=True))
        self.next_seats = {"pod-a": 13}
        self.parts: list[Part] = []

    def take_over(self, time: float) -> None:
        """Let pod-b ask for the next free seat."""
        token, arrival = self.tokens["pod-b"], time + _TRIP_S
        self.next_seats["pod-b"] = self.printer.next_seat(token)
        question = f"I have token {token}. Which seat is next?" if self.has_fence else "Which seat is next?"
        self.parts.append(Message("pod-b", "printer", time, arrival, question))
        self.parts.append(Message("printer", "pod-b", arrival, arrival + _TRIP_S))
        if self.has_fence:
            self.parts.append(Fence("printer", arrival, f"now refuses tokens below {token}"))

    def sell(self, time: float, pod: str, customer: str) -> bool:
        """Let a pod send its next ticket, and return whether that is printed."""
        job = PrintJob(pod, self.tokens[pod], self.next_seats[pod], customer)
        self.next_seats[pod] += 1
        is_taken = any(earlier.seat == job.seat for earlier in self.printer.printed)
        self.printer.print(job)
        seat, arrival = str(job.seat), time + _TRIP_S
        message = Message(pod, "printer", time, arrival)
        if job not in self.printer.printed:
            verdict = f"REFUSED: TOKEN {job.token} < {self.printer.highest_token}"
            self.parts.append(replace(message, look="bold", fate="bounced", verdict=verdict, seat=seat))
            return False
        self.parts.append(replace(message, words=f"Print {seat}!", look="harmful") if is_taken else message)
        look: Literal["harmful", "slip"] = "harmful" if is_taken else "slip"
        self.parts.append(Mark("printer", arrival, face=customer, seat=seat, look=look, anchor="middle"))
        return True


def _run(pause: int, *, has_fence: bool) -> Run:
    pods = handover(USUAL_LEASE_S, pause)
    wakes_at = RETRY_PERIOD_S + pause
    sale = _Sale(pods, has_fence=has_fence)
    sale.sell(0.4, "pod-a", "Mia")
    sale.take_over(pods.starts_at)
    leaderships = _leaderships(pods, sale.next_seats["pod-b"], has_fence=has_fence)
    # If both pods lead, Cleo goes to pod-a: after Ben's visit to pod-b if there is time for that, and else before it.
    first = pods.starts_at + 2
    second = max(first + _BETWEEN_CUSTOMERS_S, wakes_at + 0.5)
    if pods.stops_at <= pods.starts_at:
        visits = [(first, "pod-b", "Ben"), (second, "pod-b", "Cleo")]
    elif second < pods.stops_at:
        visits = [(first, "pod-b", "Ben"), (second, "pod-a", "Cleo")]
    else:
        visits = [(min(first, pods.stops_at - 0.1), "pod-a", "Cleo"), (second, "pod-b", "Ben")]
    refused = [customer for time, pod, customer in visits if not sale.sell(time, pod, customer)]
    for customer in refused:
        sale.sell(second + _BETWEEN_CUSTOMERS_S, "pod-b", customer)
    parts = [*leaderships, *sale.parts]
    return Run(wakes_at, f"pause: {pause} s", parts, _ending(pods, sale.printer, is_refused=bool(refused)))


def _leaderships(pods: Handover, free_seat: int, *, has_fence: bool) -> Iterator[Part]:
    old, new = (f"token {token}" if has_fence else "leads" for token in pods.tokens)
    wakes_at = RETRY_PERIOD_S + pods.pause
    leads = Bar("pod-a", -1, pods.stops_at, "solid", old, hue=_HUES["pod-a"], has_crown=True)
    if pods.pause:
        yield replace(leads, end=RETRY_PERIOD_S, words="")
        yield Bar("pod-a", RETRY_PERIOD_S, wakes_at, "dark", "paused", note="thinks that 14 is next")
        yield replace(leads, begin=wakes_at, note=f"gives up after {RENEW_DEADLINE_S} s")
    else:
        yield replace(leads, note=f"gives up at {pods.stops_at:g} s")
    waiting = f"hears nothing for {pods.lease} s"
    yield Bar("pod-b", pods.seen_at, pods.starts_at, "outline", "waits", note=waiting)
    note = f"starts at seat {free_seat}"
    yield Bar("pod-b", pods.starts_at, _END_S, "solid", new, note=note, hue=_HUES["pod-b"], has_crown=True)
    begin, end = sorted((pods.starts_at, pods.stops_at))
    yield Band(begin, end, "both lead" if pods.stops_at > pods.starts_at else "nobody leads")


def _ending(pods: Handover, printer: Printer, *, is_refused: bool) -> Ending:
    seats = {job.customer: str(job.seat) for job in printer.printed}
    is_sold_twice = seats["Ben"] == seats["Cleo"]
    people = [Person(name, "shocked" if is_sold_twice else "happy", seat=seats[name]) for name in ("Ben", "Cleo")]
    if is_sold_twice:
        headline = "pod-a sells seat 14 to Cleo, and pod-b sells it to Ben."
        reason = (
            "After its pause, pod-a still believes that it leads, and that 14 is next. The printer prints anything."
        )
        return Ending("harm", "SOLD TWICE", people, headline, reason)
    if is_refused:
        old, new = pods.tokens
        headline = "The printer refuses pod-a, so Cleo buys the next seat from pod-b."
        reason = (
            f"It has seen token {new}, so token {old} is out of date. That needs no clock, so no pause is too long."
        )
        return Ending("saved", "SOLD ONCE", people, headline, reason)
    headline = f"pod-a stops {pods.starts_at - pods.stops_at:.1f} s before pod-b starts."
    reason = "pod-b asks the printer once for the next free seat. From then on, it counts by itself."
    return Ending("calm", "SOLD ONCE", people, headline, reason)
