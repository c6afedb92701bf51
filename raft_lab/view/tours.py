"""Tours: a lab that leads the reader through a story, one move at a time."""

from collections.abc import Callable, Sequence

from raft_lab.base.values import Value
from raft_lab.sim import Cluster, World

SCISSORS = "scissors"
_EXAMPLE = "Move('Click S1.', 'Crash S1', lambda cluster: cluster.crash('S1'), at='S1')"


class Detour(Value):
    """Another button beside that of a `Move`. It plays a choice that fails, and then the reader chooses again.

    Attributes:
        label: the words on its button. The buttons are in alphabetical order, so their places give nothing away.
        run: a function that makes this choice on a cluster, and lets it run until the reader can see the result.
        result: what has happened by then.

    Raises:
        TypeError: if `run` is not a function, or if one of the others is not a string.
    """

    label: str
    run: Callable[[Cluster], object]
    result: str

    def __post_init__(self) -> None:
        if not (callable(self.run) and isinstance(self.label, str) and isinstance(self.result, str)):
            raise TypeError("a detour needs a label, a function and a text that says what comes of it")


class Move(Value):
    """One thing that the reader does in a `Tour`.

    Attributes:
        text: what to do now, and why. It may begin with what the previous move has led to. Words between
            asterisks are stressed.
        label: the words on the move's button.
        run: a function that makes the move on a cluster, and lets it run as far as the reader should watch. It must
            take at least one step. The lab first tries it on a copy, so it must change only the cluster that it gets.
        at: what to click in the picture: the name of a server or a customer, or "scissors" for the cable between two
            servers. With "", there is only the button.
        watch: what to look at while the move plays.
        detours: what the reader can choose in place of this move.

    Raises:
        TypeError: if `run` is not a function, if `detours` is not a tuple of detours, or if a text is not a string.

    Example:
        >>> from raft_lab.course import Move
        >>> def replace_s1(cluster):
        ...     cluster.crash("S1")
        ...     cluster.run_until(leader=True)
        >>> move = Move("*Click S1* to crash it.", "Crash S1", replace_s1, at="S1", watch="Watch the timers.")
    """

    text: str
    label: str
    run: Callable[[Cluster], object]
    at: str = ""
    watch: str = "Watch."
    detours: tuple[Detour, ...] = ()

    def __post_init__(self) -> None:
        texts = (self.text, self.label, self.at, self.watch)
        if not (callable(self.run) and all(isinstance(text, str) for text in texts)):
            raise TypeError(f"a move needs a text, a label and a function, as in {_EXAMPLE}")
        if not (isinstance(self.detours, Sequence) and all(isinstance(detour, Detour) for detour in self.detours)):
            raise TypeError("the detours of a move must be Detour objects in a tuple or a list")


class Tour(Value):
    """A story that the reader plays by hand. Show it with `cluster.lab(goal=tour)`.

    The lab says what to do next, and marks where to click. The reader can leave the story at any time. The lab then
    shows none of the story's texts, which may no longer be true, and offers a button that leads back. A tour also plays
    in a saved notebook, without a kernel. The guide lessons/manual/your-own-lesson.md has a complete example.

    Attributes:
        task: what the reader is trying to do.
        moves: the moves, in order.
        ending: what the lab says after the last move.
        on_end: a function without arguments, or None. It is called when the reader makes the last move, or reaches the
            outcome in any other way.
        outcome: a function that notices when the task is done, or None if only the moves lead there. It gets the world
            after a step. If the task is done there, it returns a sentence that says so, and otherwise "". A reader who
            has left the story sees that sentence in place of the ending.

    Raises:
        TypeError: if `moves` is not a tuple or list of moves, or if `on_end` or `outcome` is not a function.

    Example:
        >>> from raft_lab.course import Move, Tour
        >>> from raft_lab.sim import scenarios
        >>> crash = Move("Click S1 to crash it.", "Crash S1", lambda cluster: cluster.crash("S1"), at="S1")
        >>> wait = Move("Who notices?", "Wait", lambda cluster: cluster.run_until(leader=True))
        >>> def s1_is_replaced(world):
        ...     return "" if world.servers["S1"].is_leader else "S1 no longer leads."
        >>> tour = Tour("Replace S1", (crash, wait), "Another server took over.", outcome=s1_is_replaced)
        >>> lab = scenarios.led(3).lab(goal=tour)
    """

    task: str
    moves: tuple[Move, ...]
    ending: str
    on_end: Callable[[], object] | None = None
    outcome: Callable[[World], str] | None = None

    def __post_init__(self) -> None:
        moves = self.moves if isinstance(self.moves, Sequence) else ()
        if not moves or not all(isinstance(move, Move) for move in moves):
            raise TypeError(f"a tour needs moves in a tuple or a list, such as [{_EXAMPLE}]")
        if not (self.on_end is None or callable(self.on_end)):
            raise TypeError(f"on_end must be a function without arguments, not {self.on_end!r:.60}")
        if not (self.outcome is None or callable(self.outcome)):
            raise TypeError(f"outcome must be a function that gets a world, not {self.outcome!r:.60}")
