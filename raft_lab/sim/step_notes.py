"""What a scene or a search knows about how its run should be told. Labs read these notes; saved runs do not keep them.

A note lasts as long as its step.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple
from weakref import WeakKeyDictionary

if TYPE_CHECKING:  # the narrator reads these notes, and a step calls the narrator
    from raft_lab.sim.tape import Step


class Departure(NamedTuple):
    """How a step of a found run differs from Raft's.

    Attributes:
        about: what differs, such as "log".
        words: whole sentences that say how.
        is_in_caption: whether they are part of the step's own caption. Otherwise, only a key step tells them.
    """

    about: str
    words: str
    is_in_caption: bool = False


departures: WeakKeyDictionary[Step, Departure] = WeakKeyDictionary()
"""The steps of a found run that differ from Raft's; see `check/compare/departures.py`."""

captions: WeakKeyDictionary[Step, tuple[str, str]] = WeakKeyDictionary()
"""The headline and the reason of each step that a scene has made a key step."""

prologues: WeakKeyDictionary[Step, Step] = WeakKeyDictionary()
"""For the first step of a scene, the last step of the run that has set the scene up."""

endings: WeakKeyDictionary[Step, int] = WeakKeyDictionary()
"""For the first step of a run that a search has found, the number of its last step."""

stories: WeakKeyDictionary[Step, tuple[int, ...]] = WeakKeyDictionary()
"""For the first step of a clause's run, the numbers of the steps that its strip shows. Each has a caption."""


def mark_of(step: Step | None) -> str:
    """Return what a step's own caption says about its difference from Raft, or ''."""
    departure = departures.get(step) if step else None
    return departure.words if departure and departure.is_in_caption else ""


def copy_caption(original: Step, copy: Step) -> None:
    """Give a repeated step the caption of its original, if that has one."""
    if original in captions:
        captions[copy] = captions[original]
