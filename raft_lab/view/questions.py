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
        is_hint: whether it only asks for help. A lab then shows `because` at once, and does not count it as a guess.
    """

    text: str
    right: bool
    because: str
    run: Callable[[Cluster], object] | None = None
    is_hint: bool = False


class Decision(Value):
    """The run that decides a `Question` in a lab. "Find out" plays it, and the guess is marked at its last step.

    Attributes:
        run: a function that takes a cluster from the step of the question to the step that shows the answer. The lab
            also calls it on a copy of the cluster when the question is asked. If the copy refuses one of its actions,
            the question is asked without a run.
        server: the server to look at in that step. By default, it is the one that acts.
        index: the index of the log entries to look at, or 0 for none.
        remark: a sentence that says what to see in that step, or "".
        is_example: whether the run only illustrates the answer, as for a question about what *should* happen. The right
            answer is then labelled "The answer", and not "What happened".
        headline: how the run ends, in a few words, or "" for the step's own headline. Like the remark, it appears once
            the guess is marked, unless the step announces a broken promise.

    Raises:
        TypeError: if `run` is not a function, `server` not a name, or `index` not a whole number.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.view.questions import Decision, Option, Question  # in a module, not in a cell
        >>> options = (Option("Yes", True, "A majority is running."), Option("No", False, "Count again."))
        >>> election = Decision(lambda cluster: cluster.run_until(leader=True))
        >>> lab = Cluster(3).lab(ask=Question("Will there be a leader?", options, election))
    """

    run: Callable[[Cluster], object]
    server: str = ""
    index: int = 0
    remark: str = ""
    is_example: bool = False
    headline: str = ""

    def __post_init__(self) -> None:
        if not (callable(self.run) and isinstance(self.server, str) and isinstance(self.index, int)):
            raise TypeError("a decision looks like Decision(lambda cluster: cluster.run(100), server='S1', index=2)")

    def encode(self) -> Json:
        """Return what the browser shows at the decisive step."""
        return {
            "server": self.server,
            "index": self.index,
            "headline": self.headline,
            "remark": self.remark,
            "is_example": self.is_example,
        }


class Question(Value):
    """A question with its possible answers. Show it with `cluster.lab(ask=question)` or `ask(question)`.

    Write it in a module beside your notebook, and import it there. In a cell, students would see `right=True` above the
    question. They can still open the module, so use `Homework.question` for a question with points. The guide
    lessons/manual/your-own-lesson.md has a complete example.

    Attributes:
        text: the question as the reader sees it.
        options: the possible answers, in the order in which they are shown.
        decision: the run that decides it in a lab. Without one, the `run` of the right answer does. If there is nothing
            to run, the lab marks the guess when the reader presses "Check".

    Raises:
        TypeError: if an answer is not an `Option`, or `decision` is not a `Decision`.
        ValueError: if none of the answers is right.

    Example:
        >>> from raft_lab.course import Option, Question  # in a module, not in a cell
        >>> yes = Option("Yes", right=True, because="Two of three are a majority.")
        >>> no = Option("No", right=False, because="Count the servers that still run.")
        >>> Question("Can two of three servers elect a leader?", (yes, no)).options[0].text
        'Yes'
    """

    text: str
    options: tuple[Option, ...]
    decision: Decision | None = None

    def __post_init__(self) -> None:
        if not all(isinstance(option, Option) for option in self.options):
            raise TypeError("each answer is an Option, such as Option('Yes', True, 'A majority is running.')")
        if not isinstance(self.decision, Decision | None):
            raise TypeError("the third argument is a Decision, such as Decision(lambda cluster: cluster.run(100))")
        if not any(option.right for option in self.options):
            raise ValueError(f"no answer to {self.text!r} is right")

    @property
    def deciding_run(self) -> Callable[[Cluster], object] | None:
        """The function that takes a cluster to the step that shows the answer, or None."""
        if self.decision:
            return self.decision.run
        return next((option.run for option in self.options if option.right and option.run), None)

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
                "is_hint": option.is_hint,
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
        asks_for: what `summary` tells the reader to press, or "". It is a button's label, such as "Play", or the name
            of a server or a customer. The lab makes it stand out.
    """

    task: str
    summary: str
    solved: bool
    milestones: tuple[tuple[str, bool], ...] = ()
    way: str = ""
    is_claim: bool = False
    asks_for: str = ""
