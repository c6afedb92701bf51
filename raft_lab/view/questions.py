"""Questions with their possible answers, and goals with their milestones, as the lab shows them."""

from collections.abc import Callable
from typing import Any

from raft_lab.base.values import Value
from raft_lab.sim import Cluster


class Option(Value):
    """One possible answer."""

    text: str
    right: bool
    because: str  # the explanation for those who choose it
    run: Callable[[Cluster], Any] | None = None  # shows this case on a cluster, or what would make the answer right


class Question(Value):
    """A question with its possible answers, at least one of them right."""

    text: str
    options: tuple[Option, ...]

    def __post_init__(self) -> None:
        if not any(option.right for option in self.options):
            raise ValueError(f"no answer to {self.text!r} is right")

    def told(self, *, can_run: bool) -> list[dict[str, Any]]:
        """Return the answers for the browser. `can_run` says whether there is a cluster that can show them."""
        return [
            {"text": o.text, "right": o.right, "because": o.because, "runs": can_run and o.run is not None}
            for o in self.options
        ]


class Progress(Value):
    """How far a run has come towards a goal."""

    task: str  # what to do
    summary: str  # how far the run is, in one sentence
    solved: bool  # whether the goal is reached
    milestones: tuple[tuple[str, bool], ...] = ()  # the parts of the goal, and whether the run has reached them
    way: str = ""  # the run as a line of text to hand in, or ""
    is_claim: bool = False  # whether the goal is to refute a claim
