"""Questions with their possible answers, and goals with their milestones, as the lab shows them."""

from collections.abc import Callable

from raft_lab.base.values import Value
from raft_lab.sim import Cluster
from raft_lab.view.payload import Json


class Option(Value):
    """One possible answer to a `Question`.

    Attributes:
        text: the answer as the reader sees it.
        right: whether it is right.
        because: the explanation for those who choose it.
        run: a function that shows this case on a cluster, or shows what would make the answer right; None if there is
            nothing to show.
    """

    text: str
    right: bool
    because: str
    run: Callable[[Cluster], object] | None = None


class Question(Value):
    """A question with its possible answers. Show it with `cluster.lab(ask=question)` or `Quiz(question)`.

    Attributes:
        text: the question as the reader sees it.
        options: the possible answers, in the order in which they are shown.

    Raises:
        ValueError: if none of the answers is right.
    """

    text: str
    options: tuple[Option, ...]

    def __post_init__(self) -> None:
        if not any(option.right for option in self.options):
            raise ValueError(f"no answer to {self.text!r} is right")

    def run_of(self, number: int) -> Callable[[Cluster], object] | None:
        """Return the `run` of the answer with this number, counted from 0, or None if there is no such answer."""
        return self.options[number].run if 0 <= number < len(self.options) else None

    def encode_options(self, *, can_run: bool) -> list[Json]:
        """Return the answers for the browser. `can_run` says whether there is a cluster that can show them."""
        return [
            {
                "text": option.text,
                "right": option.right,
                "because": option.because,
                "runs": can_run and option.run is not None,
            }
            for option in self.options
        ]


class Progress(Value):
    """How far a run has come towards a goal. The function that you give a lab as `goal` returns one.

    Attributes:
        task: what to do.
        summary: how far the run is, in one sentence.
        solved: whether the goal is reached.
        milestones: the parts of the goal in words, each with whether the run has reached it.
        way: the run as a line of text to hand in, or "".
        is_claim: whether the goal is to refute a claim.
    """

    task: str
    summary: str
    solved: bool
    milestones: tuple[tuple[str, bool], ...] = ()
    way: str = ""
    is_claim: bool = False
