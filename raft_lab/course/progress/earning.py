"""Give a tick for what the reader does in a lab. Watching "Find out" alone earns none.

The lab also notes its ticks in its own state, which is saved with the notebook, and `notebooks.py` finds them there.
So they travel with a download. And a reader can finish a saved story on the next day, when it has no kernel.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from raft_lab.course.progress import answers, outline

if TYPE_CHECKING:
    from raft_lab.sim import Cluster
    from raft_lab.view.lab import Lab
    from raft_lab.view.tours import Tour
    from raft_lab.view.widget import Widget


def give_tick(widget: "Widget", lesson: int, goal: str) -> None:
    """Give the tick for a goal that the reader has reached in this widget."""
    answers.tick(lesson, goal)
    _note(widget, outline.goal(lesson, goal), earned=True)


def _note(widget: "Widget", item: outline.Item, earned: bool | str) -> None:
    """Note that a tick is earned, or name the fact in the widget's memory that will earn it."""
    widget._ticks = {**widget._ticks, item.key: earned}


def story_with_tick(cluster: "Cluster", tour: "Tour", lesson: int, goal: str, speed: float = 1) -> "Lab":
    """Return a lab that leads the reader through a story, and gives a tick at its end or for its outcome."""
    rewarded = replace(tour, on_end=lambda: give_tick(lab, lesson, goal))
    lab: Lab = cluster.lab(show="ring", goal=rewarded, speed=speed)
    _note(lab, outline.goal(lesson, goal), earned="has_ended_story")
    return lab


def tick_for_right_guess(lab: "Lab", lesson: int, goal: str) -> None:
    """Give a tick when the reader presses "Find out" with the right answer chosen."""
    choices = lab.options["ask"]["answers"]
    right_keys = [str(number) for number, choice in enumerate(choices) if choice["right"]]

    def listen(_lab: object, request: object, _buffers: object) -> None:
        match request:
            case {"do": "run", "until": "decided", "guess": [key]} if key in right_keys:
                give_tick(lab, lesson, goal)

    _note(lab, outline.goal(lesson, goal), earned="has_guessed_right")
    lab.on_msg(listen)


def on_reached_by_hand(lab: "Lab", reached_at: Callable[[], int | None], reward: Callable[[], object]) -> None:
    """Call `reward` when one of the reader's own moves reaches a goal.

    Args:
        lab: the lab to watch.
        reached_at: returns the step at which the current run has reached the goal, or None.
        reward: what to call.
    """

    def listen(_lab: object, request: object, _buffers: object) -> None:
        match request:
            case {"do": "run", "until": "decided"}:
                return
            case {"do": "act" | "step" | "run", "at": int(start)}:
                step = reached_at()
                if step is not None and step > start:  # otherwise, the reader only continues a finished run
                    reward()

    lab.on_msg(listen)
