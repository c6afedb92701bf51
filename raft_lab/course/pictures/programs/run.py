"""A run of a student's function, as its workbench shows it."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, dataclass
from typing import TYPE_CHECKING, NamedTuple

from raft_lab.course.pictures.lanes.parts import Part
from raft_lab.course.pictures.lanes.scene import Axis, Lane
from raft_lab.course.pictures.programs.turns import Turn

if TYPE_CHECKING:
    from raft_lab.sim.why.cause import Cause


class ProgramStep(NamedTuple):
    """A moment at which the reader can stop.

    Attributes:
        lane: who runs the function, such as "pod-a".
        at: the time on the axis.
        caption: what happens, in a sentence.
        turn: the function's latest turn.
    """

    lane: str
    at: float
    caption: str
    turn: Turn


class Lanes(NamedTuple):
    """The picture of programs that run at the same time.

    Attributes:
        lanes: from top to bottom. Up to five fit.
        axis: the time of the whole run.
        parts: what is drawn on the lanes.
        span: how much of the axis is in view at once. The view follows the steps.
    """

    lanes: Sequence[Lane]
    axis: Axis
    parts: Sequence[Part]
    span: float


@dataclass(frozen=True)
class ProgramRun:
    """The steps of a run, and what is beside their code.

    Attributes:
        title: a few words, such as "Your elector".
        steps: at least one, in the order of time. Sentences count them from 1.
        picture: lanes, or else some lists under their headings, such as the arguments of a call.
        start: the index of the step that is shown first, unless there is a cause.
        cause: the answer to "Why?", or None; see `causes.py`.
    """

    title: str
    steps: Sequence[ProgramStep]
    picture: Lanes | dict[str, list[str]]
    _: KW_ONLY
    start: int = 0
    cause: "Cause | None" = None


def step_with(steps: Sequence[ProgramStep], turn: Turn) -> int:
    """Return the index of the first step that shows a turn."""
    return next(index for index, step in enumerate(steps) if step.turn is turn)
