"""What a scene or a search knows about how its run should be told. Labs read these notes; saved runs do not keep them.

A note lasts as long as its step.
"""

from weakref import WeakKeyDictionary

from raft_lab.sim.tape import Step

captions: WeakKeyDictionary[Step, tuple[str, str]] = WeakKeyDictionary()
"""The headline and the reason of each step that a scene has made a key step."""

prologues: WeakKeyDictionary[Step, Step] = WeakKeyDictionary()
"""For the first step of a scene, the last step of the run that has set the scene up."""

endings: WeakKeyDictionary[Step, int] = WeakKeyDictionary()
"""For the first step of a run that a search has found, the number of its last step."""

stories: WeakKeyDictionary[Step, tuple[int, ...]] = WeakKeyDictionary()
"""For the first step of a clause's run, the numbers of the steps that its strip shows. Each has a caption."""


def copy_caption(original: Step, copy: Step) -> None:
    """Give a repeated step the caption of its original, if that has one."""
    if original in captions:
        captions[copy] = captions[original]
