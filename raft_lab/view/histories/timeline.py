"""Customers' requests and the servers' work as bars on one time axis. The script is in `static/pictures/timeline/`.

As in `moments.py`, positions run from 0 to 1, and show the order of events, not their times.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from raft_lab.view.payload import Json
from raft_lab.view.questions import Question
from raft_lab.view.widget import Picture

_PART_OF_A_STEP = 0.25


@dataclass(frozen=True)
class Activity:
    """Something that a customer or a server begins, and then waits for.

    Attributes:
        actor: the name of that customer or server.
        words: what it does.
        begin: the number of the step in which it begins.
        end: the number of the step in which it ends.
        result: how it ends, or '' if it is still waiting at `end`.
        is_request: whether the actor is a customer.
    """

    actor: str
    words: str
    begin: int
    end: int
    result: str
    is_request: bool = False

    @property
    def first_event(self) -> float:
        """Its beginning, in steps. Within one step, a request arrives before the server acts on it."""
        return self.begin - _PART_OF_A_STEP if self.is_request else self.begin

    @property
    def last_event(self) -> float:
        """Its end, in steps. Within one step, a customer gets an answer after the server has acted."""
        return self.end + _PART_OF_A_STEP if self.is_request else self.end


@dataclass(frozen=True)
class TimelineStep:
    """What the reader sees after one press.

    Attributes:
        title: the name of the run. A story compares several runs.
        lanes: the activities of that run, from top to bottom.
        headline: what has happened.
        reason: why, or what follows from it.
        hidden: the activities that are not shown yet. They keep their room, so that no bar moves when they appear.
        stale: an order, and a later read that has missed it.
        moment: the step in which a server's activity begins or ends, and a label for a line there.
    """

    title: str
    lanes: Sequence[Activity]
    headline: str
    reason: str
    hidden: Sequence[Activity] = ()
    stale: tuple[Activity, Activity] | None = None
    moment: tuple[int, str] | None = None


def timeline_picture(story: Sequence[TimelineStep], question: Question) -> Picture:
    """Return a picture that asks a question about the first step of a story. The other steps answer it."""
    data: Json = {
        "steps": [_encode_step(step) for step in story],
        "question": {"text": question.text, "answers": question.encode_options(can_run=False)},
    }
    text = "\n".join([story[0].headline, story[0].reason, question.text])
    return Picture("pictures/timeline/timeline.js", data, text)


def _encode_step(step: TimelineStep) -> Json:
    events = sorted({event for lane in step.lanes for event in (lane.first_event, lane.last_event)})
    positions = {event: number / (len(events) - 1) for number, event in enumerate(events)}
    lanes: list[Json | None] = []
    for lane in step.lanes:
        span = {"begin": positions[lane.first_event], "end": positions[lane.last_event]}
        lanes.append(None if lane in step.hidden else {**vars(lane), **span})
    encoded: Json = {"title": step.title, "headline": step.headline, "reason": step.reason, "lanes": lanes}
    if step.stale:
        order, read = step.stale
        encoded["gap"] = {"begin": positions[order.last_event], "end": positions[read.first_event]}
    if step.moment:
        event, label = step.moment
        encoded["moment"] = {"position": positions[event], "label": label}
    return encoded
