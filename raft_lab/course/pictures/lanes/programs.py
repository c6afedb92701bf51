"""Show programs that yield requests, step by step: their run on lanes, beside the code at which one of them waits.

A program is a client of etcd, such as `increment`, or an elector. To show a run:

1. Create each generator with `Followed`, and run that. It behaves the same, but is much slower, so do this only for
   the run that is shown. Whenever it has yielded or returned, its `turn` has the lines that led there.
2. Describe the run with lanes and with the parts in `parts.py`, and make a `ProgramStep` for each moment of interest.
3. Call `programs_picture`.

A `StackMilestone` can return that picture. For a wrong answer, an exercise returns it from its method
`_picture_of(verdict, answer, seed)`, which only a notebook calls, after the check. So no points depend on it.
Only a student's own code has lines. For ours, a step shows just the request.
"""

from collections.abc import Callable, Generator, Sequence
from dataclasses import asdict
from functools import partial
from types import FrameType
from typing import Any, NamedTuple

from raft_lab.course.pictures.lanes.parts import Part
from raft_lab.course.pictures.lanes.scene import Axis, Lane, encoded_parts
from raft_lab.guard.printing import silence
from raft_lab.guard.tracing.building import TraceBuilder
from raft_lab.guard.tracing.fields import shown
from raft_lab.guard.tracing.listing import indent_of, lines_in
from raft_lab.guard.tracing.recording import Recorder, Recording, record
from raft_lab.guard.tracing.source import function_of
from raft_lab.guard.work_limit import is_students_file
from raft_lab.view.lab.encoding.frames import compress
from raft_lab.view.widget import Picture

_MAX_CHARS = 160  # of a request


class Turn(NamedTuple):
    """What a program did between two of its `yield`s.

    Attributes:
        request: what it has yielded, in words; or '' if it has ended.
        listing: the numbers and the code of the lines of the function in which it waits, without comments.
        ran: the values that each line has read and set in this turn, by its number.
        waits_at: the number of the line at which it waits, or 0.
        variables: the function's numbers and texts, such as "count = 41".
    """

    request: str = ""
    listing: tuple[tuple[int, str], ...] = ()
    ran: tuple[tuple[int, str], ...] = ()
    waits_at: int = 0
    variables: tuple[str, ...] = ()


class ProgramStep(NamedTuple):
    """A moment at which the reader can stop.

    Attributes:
        lane: the name of the program's lane.
        at: the time on the axis.
        caption: what happens, in a sentence.
        turn: the program's latest turn.
    """

    lane: str
    at: float
    caption: str
    turn: Turn


class Followed(Generator[Any, Any, Any]):
    """The program that a function creates, with its lines recorded. Its attribute `turn` is its latest `Turn`."""

    def __init__(self, function: Callable[..., Generator[Any, Any, Any]], *arguments: Any) -> None:
        self._function = function
        self._builder = TraceBuilder()
        with record(function):
            self._program = function(*arguments)
        self.turn = Turn()

    def send(self, value: Any) -> Any:
        """Resume the program with a response, and return what it yields."""
        return self._take_turn(partial(self._program.send, value))

    def throw(self, *error: Any) -> Any:
        """Raise an error where the program waits, and return what it yields."""
        return self._take_turn(partial(self._program.throw, *error))

    def _take_turn(self, resume: Callable[[], Any]) -> Any:
        began_in, recorder, request = _waiting_frame(self._program), Recorder(), None
        try:
            with silence(), record(self._function, recorder):
                yielded = resume()
            request = str(yielded)[:_MAX_CHARS]
            return yielded
        finally:
            self.turn = self._turn_of(recorder.recording(), request, _waiting_frame(self._program) or began_in)

    def _turn_of(self, recording: Recording, request: str | None, frame: FrameType | None) -> Turn:
        visits = self._builder.add(recording)
        if frame is None:
            return Turn(request or "")
        function = function_of(frame.f_code)
        lines = lines_in(function, [visit for visit in visits if visit.call.function is function])
        waits_at = 0 if request is None else frame.f_lineno + function.offset
        ran = tuple((line.number, line.values) for line in lines)
        return Turn(request or "", _listing_of(frame), ran, waits_at, _variables_in(frame))


def _waiting_frame(program: Any) -> FrameType | None:
    """Return the frame of the student's innermost generator, which the others have called with `yield from`."""
    found = None
    while frame := getattr(program, "gi_frame", None):
        found = frame if is_students_file(frame.f_code.co_filename) else found
        program = program.gi_yieldfrom
    return found


def _listing_of(frame: FrameType) -> tuple[tuple[int, str], ...]:
    function = function_of(frame.f_code)
    if function.node is None:
        return ()
    first, last = function.node.lineno, function.node.end_lineno or 0
    margin = indent_of(function.text(first))
    lines = ((number, function.text(number)[margin:]) for number in range(first, last + 1))
    return tuple((number, text) for number, text in lines if text.strip()[:1] not in ("", "#"))


def _variables_in(frame: FrameType) -> tuple[str, ...]:
    return tuple(f"{name} = {text}" for name, value in frame.f_locals.items() if (text := shown(value)))


def programs_picture(
    title: str,
    lanes: Sequence[Lane],
    axis: Axis,
    parts: Sequence[Part],
    steps: Sequence[ProgramStep],
    *,
    start: int = 0,
    span: float | None = None,
) -> Picture:
    """Return the widget of a run. It needs no kernel. Its attributes `parts` and `steps` are the arguments.

    Args:
        title: a few words above the instruction.
        lanes: from top to bottom. Up to five fit.
        axis: the time of the whole run.
        parts: what is drawn on the lanes.
        steps: at least one, in the order of time.
        start: the index of the step that is shown first.
        span: how much of the axis is in view at once, by default all of it. The view follows the steps.
    """
    listings = list(dict.fromkeys(step.turn.listing for step in steps))
    encoded = [
        {**step._asdict(), "turn": step.turn._asdict() | {"listing": listings.index(step.turn.listing)}}
        for step in steps
    ]
    run = {"axis": asdict(axis), "parts": encoded_parts(parts), "steps": encoded, "listings": listings}
    data: dict[str, Any] = {"title": title, "lanes": [asdict(lane) for lane in lanes], "run": compress([run])}
    data |= {"start": start % len(steps), "span": span or axis.end - axis.begin}
    text = "\n".join([title, *(step.caption for step in steps)])
    return Picture("course/pictures/static/lanes/programs.js", data, text, parts=parts, steps=steps)
