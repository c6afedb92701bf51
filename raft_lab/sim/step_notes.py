"""What a scene or a search knows about how its run should be told. Labs read these notes; saved runs do not keep them.

A note lasts as long as its step.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple
from weakref import WeakKeyDictionary

if TYPE_CHECKING:  # the narrator reads these notes, and a step calls the narrator
    from raft_lab.sim.actions import Action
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


class Finding(NamedTuple):
    """What a check knows about a run, for the workbench.

    Attributes:
        wrong_step: the number of the step in which the check has found the mistake, or None.
        stall: what never happens, as a part of a sentence, such as "S1 does not commit entry 2"; or ''.
        failing: the action after the last step, if its handler fails.
        unreached: for a right answer, the student's lines that no test has run, each as its file and its number.
        edit: if the run is an earlier failing one on the edited code, where the two first differ.
        subject: the names of the methods that the student has just written. They stay open if room is short.
        slip: the mistake in Python that the verdict points out, or None.
        opens_at: the number of the step to show first if none is wrong, or None for the cluster's present step.
    """

    wrong_step: int | None = None
    stall: str = ""
    failing: Action | None = None
    unreached: frozenset[tuple[str, int]] = frozenset()
    edit: Edit | None = None
    subject: tuple[str, ...] = ()
    slip: PythonMistake | None = None
    opens_at: int | None = None


class PythonMistake(NamedTuple):
    """A line that cannot do what it seems to do: the name of its function, its number, and sentences that say why."""

    function: str
    number: int
    words: str


class Edit(NamedTuple):
    """The first step of a run that an edit changes.

    Attributes:
        before: that step with the earlier code. Its trace was made while that code still ran as it did.
        now: the number of that step with the edited code.
        ending_before: how the earlier run ended, in a few words, such as "SOLD TWICE".
        ending_now: the same for this run. A repaired run is no pass.
    """

    before: Step
    now: int
    ending_before: str
    ending_now: str


findings: WeakKeyDictionary[Step, Finding] = WeakKeyDictionary()
"""For the first step of a run that a check or a search has found."""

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
