"""A scene with lanes: a run for each position of its handle, on each side of its switch."""

from collections.abc import Sequence
from dataclasses import KW_ONLY, asdict, dataclass
from typing import Literal

from raft_lab.course.pictures.handle import Side, Tone
from raft_lab.course.pictures.lanes.parts import Hue, Part
from raft_lab.view.lab.encoding.frames import compress
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


@dataclass(frozen=True)
class Person:
    """A customer at the end of a run, who has a ticket or says a few words."""

    name: str
    mood: Literal["calm", "waiting", "happy", "worried", "sad", "shocked"]
    _: KW_ONLY
    seat: str = ""
    says: str = ""


@dataclass(frozen=True)
class Ending:
    """What a run means: a stamp above one or two customers, and the caption. `result` is a sum, as in "41 + 2 = 42"."""

    tone: Tone
    stamp: str
    people: Sequence[Person]
    headline: str
    reason: str
    result: str = ""


@dataclass(frozen=True)
class Run:
    """All that the picture shows for one position.

    Attributes:
        at: the time at which the handle is. The positions of a scene are evenly spaced.
        handle: the words beside the handle, such as "pause: 12 s".
    """

    at: float
    handle: str
    parts: Sequence[Part]
    ending: Ending

    def parts_of[Kind: Part](self, kind: type[Kind]) -> list[Kind]:
        """Return the parts of one kind, such as all messages."""
        return [part for part in self.parts if isinstance(part, kind)]

    def __str__(self) -> str:
        """Tell the run in the order of time, for screen readers."""
        sentences = [str(part) for part in sorted(self.parts, key=lambda part: part.begin)]
        return " ".join([*filter(None, sentences), f"Result: {self.ending.stamp.lower()}."])


@dataclass(frozen=True)
class Lane:
    """A server, a pod or a person. `height` and the `gap` below are relative: the picture stretches them to fit."""

    name: str
    note: str = ""
    _: KW_ONLY
    is_person: bool = False
    hue: Hue = "none"
    height: int = 56
    gap: int = 58


@dataclass(frozen=True)
class Axis:
    """The time that is shown. Each tick is a time, and the words below it."""

    begin: float
    end: float
    ticks: Sequence[tuple[float, str]] = ()


@dataclass(frozen=True)
class Scene:
    """A race that the reader tries to win, first without a rule, and then with it.

    Attributes:
        sides: without the rule, and with it. Both have runs for the same positions.
        start: the index of the run that is shown first.
        invitation: the main button, which leads to the second side, such as "Add a fence".
        goal: the reader gets that button after finding a run with this tone.
        guide_to: the lane at which the handle's line ends. By default, it crosses all lanes.
    """

    title: str
    lanes: Sequence[Lane]
    axis: Axis
    sides: tuple[Side[Run], Side[Run]]
    _: KW_ONLY
    start: int = 0
    invitation: str = "Turn the rule on"
    goal: Tone = "harm"
    guide_to: str = ""


def lanes_picture(scene: Scene) -> Picture:
    """Return the widget of a scene. It has all runs, so it needs no kernel. Its attribute `scene` is the scene."""
    first = scene.sides[0]
    data = {
        "title": scene.title,
        "lanes": [asdict(lane) for lane in scene.lanes],
        "axis": {"begin": scene.axis.begin, "end": scene.axis.end, "ticks": [list(tick) for tick in scene.axis.ticks]},
        "sides": compress([side.encode(_encoded) for side in scene.sides]),  # a saved notebook contains every run
        "start": scene.start % len(first.runs),
        "invitation": scene.invitation,
        "goal": scene.goal,
        "guide_to": scene.guide_to,
    }
    text = f"{scene.title}\n{first.task.replace('*', '')}\n{first.runs[scene.start]}"
    return Picture("course/pictures/static/lanes/lanes.js", data, text, scene=scene)


def encoded_parts(parts: Sequence[Part]) -> list[Json]:
    """Return some parts as the scripts read them."""
    return [{"kind": type(part).__name__, **_filled_fields(part)} for part in parts]


def _encoded(run: Run) -> Json:
    parts = encoded_parts(run.parts)
    ending = vars(run.ending) | {"people": [_filled_fields(person) for person in run.ending.people]}
    return {"at": run.at, "handle": run.handle, "parts": parts, "ending": ending, "spoken": str(run)}


def _filled_fields(thing: Part | Person) -> Json:
    """Leave out what is empty or false, because a saved notebook contains every run."""
    return {name: value for name, value in vars(thing).items() if value not in ("", ()) and value is not False}
