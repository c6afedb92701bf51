"""Draw a run of the student's elector on lanes, beside the line at which each pod waits.

A request takes milliseconds, and a pause takes seconds. So each event gets the same room, and ticks show the time.
"""

import bisect
import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, Literal, NamedTuple

from raft_lab.course.lessons.kubernetes.challenge.own_elector import Period
from raft_lab.course.pictures.lanes.parts import Bar, Mark, Message, Part
from raft_lab.course.pictures.lanes.programs import Followed, ProgramStep, Turn, programs_picture
from raft_lab.course.pictures.lanes.scene import Axis, Lane
from raft_lab.kv import Pause
from raft_lab.kv.clients.process import Program
from raft_lab.kv.protocol.responses import PutResponse, RangeResponse, TxnResponse
from raft_lab.view.widget import Picture

_IN_VIEW = 13  # events
_MAX_EVENTS = 400  # the latest ones
_MAX_PODS = 4


class _Event(NamedTuple):
    """A pod's turn, a fault that hits it, or the arrival of its request, after which the Lease names `words`."""

    kind: Literal["turn", "fault", "arrival"]
    pod: str
    time_s: float
    words: str
    outcome: object = None
    turn: Turn = Turn()


class Turns:
    """The events of a run, in order.

    Attributes:
        time_s: returns the run's time.
        holder: returns the name in the Lease, for a run that does not call `arrive` itself; otherwise None.
    """

    def __init__(self) -> None:
        self.time_s: Callable[[], float] = float
        self.holder: Callable[[], str] | None = None
        self._events: list[_Event] = []
        self._turns: dict[str, Turn] = {}

    def following(self, elector: Callable[[Any], Program]) -> Callable[[Any], Program]:
        """Return an elector that behaves the same, and notes each of its turns."""

        def followed(pod: Any) -> Program:
            program, outcome, yielded = Followed(elector, pod), None, None
            while True:
                if self.holder and outcome is not None:
                    self.arrive(pod.name, self.holder())
                news = _news_of(yielded, outcome)
                try:
                    yielded = program.throw(outcome) if isinstance(outcome, Exception) else program.send(outcome)
                except StopIteration:
                    return
                finally:
                    self._turns[pod.name] = program.turn
                    self._events.append(
                        _Event("turn", pod.name, self.time_s(), f"{pod.name} {news}", outcome, program.turn)
                    )
                try:
                    outcome = yield yielded
                except Exception as error:
                    outcome = error

        return followed

    def arrive(self, pod: str, holder: str) -> None:
        """Note that etcd has carried out a pod's request, and whom the Lease names now."""
        self._events.append(_Event("arrival", pod, self.time_s(), holder))

    def disturb(self, pod: str, sentence: str) -> None:
        """Note a fault."""
        self._events.append(_Event("fault", pod, self.time_s(), sentence, turn=self._turns.get(pod, Turn())))

    def picture(self, title: str, work: Mapping[str, Sequence[Period]], harm: str = "") -> Picture:
        """Return the widget. A run with `harm` opens at its end, and any other when the first pod starts to work."""
        pods = list(dict.fromkeys(event.pod for event in self._events))[-_MAX_PODS:]
        events = [event for event in self._events if event.pod in pods][-_MAX_EVENTS:]
        times = [event.time_s for event in events]
        end = len(events) + 2
        hues = {pod: f"pod-{number % 3}" for number, pod in enumerate(pods)}
        parts: list[Part] = [*_holders(events, hues, end), *_messages(events)]
        starts = []
        for pod, period in [(name, period) for name in pods for period in work.get(name, ())]:
            first = bisect.bisect_left(times, period.begin_s)
            starts.append(next((at for at in range(first, len(events)) if events[at][:2] == ("turn", pod)), first))
            until = end if period.end_s > times[-1] else bisect.bisect_left(times, period.end_s)
            parts.append(Bar(pod, starts[-1], until, "solid", "works", hue=hues[pod], has_crown=True))
        steps = [
            ProgramStep(event.pod, at, f"At {event.time_s:.1f} s: {event.words}", event.turn)
            for at, event in enumerate(events)
            if event.kind != "arrival"
        ]
        if harm:
            faults = [event for event in events if event.kind == "fault"]
            caption = f"It goes wrong here. Earlier, at {faults[0].time_s:.1f} s: {faults[0].words}" if faults else harm
            steps.append(ProgramStep(events[-1].pod, len(events) - 0.7, caption, self._turns[events[-1].pod]))
        start = -1 if harm else next(n for n, step in enumerate(steps) if step.at >= min(starts, default=0))
        ticks = tuple((at, f"{times[at]:.1f} s") for at in range(0, len(events), 3))
        lanes = [Lane(name, height=30, gap=44) for name in (pods[0], "etcd", *pods[1:])]
        return programs_picture(title, lanes, Axis(-1, end, ticks), parts, steps, start=start, span=_IN_VIEW)


def _news_of(yielded: object, outcome: object) -> str:
    """Say why a pod goes on, as the rest of a sentence that begins with its name."""
    match outcome:
        case RangeResponse(kvs=[lease]):
            return f"reads “{lease.value.decode(errors='replace')}”, with the mod_revision {lease.mod_revision}."
        case TxnResponse(succeeded=False):
            return "hears that its condition has failed."
        case TxnResponse() | PutResponse():
            return "hears that its write has succeeded."
        case Exception():
            return f"gets the error {type(outcome).__name__}."
    if yielded is None:
        return "starts."
    return "ends its pause." if isinstance(yielded, Pause) else "goes on."


def _holders(events: Sequence[_Event], hues: Mapping[str, str], end: float) -> Iterator[Bar]:
    arrivals = [(-1, ""), *((at, event.words) for at, event in enumerate(events) if event.kind == "arrival")]
    changes = [next(same) for _, same in itertools.groupby(arrivals, key=lambda arrival: arrival[1])]
    for (begin, name), (until, _) in itertools.pairwise([*changes, (end, "")]):
        yield Bar("etcd", begin, until, "solid" if name else "off", name or "nobody", hue=hues.get(name, "none"))


def _messages(events: Sequence[_Event]) -> Iterator[Part]:
    """Yield an arrow for each request that has arrived and for its answer, and a mark for each fault and error."""
    sent: dict[str, tuple[int, str]] = {}
    arrived: dict[str, int] = {}
    for at, (kind, pod, _, _, outcome, turn) in enumerate(events):
        if kind == "arrival":
            arrived[pod] = at
            if pod in sent:
                yield Message(pod, "etcd", sent[pod][0], at, sent[pod][1])
        elif kind == "fault":
            yield Mark(pod, at, "fault", look="harmful", anchor="middle")
        else:
            sent[pod] = (at, turn.request.partition(" ")[0])
            if isinstance(outcome, Exception):
                yield Mark(pod, at, type(outcome).__name__, anchor="middle")
            elif outcome is not None and pod in arrived:
                has_failed = isinstance(outcome, TxnResponse) and not outcome.succeeded
                yield Message("etcd", pod, arrived.pop(pod), at, look="faint", fate="refused" if has_failed else "")
