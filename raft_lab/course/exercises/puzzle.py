"""Puzzles: lead a cluster to a certain state, by clicks or by code. The student's own run is checked."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from html import escape
from typing import TYPE_CHECKING, NamedTuple, TypedDict, Unpack

from raft_lab import Cluster, RaftLabError
from raft_lab.base.browser import on_a_page
from raft_lab.base.showing import NO_FORMULAS
from raft_lab.base.values import Value
from raft_lab.course.exercises.check_modes import is_recording
from raft_lab.course.exercises.checking import checks_an_answer
from raft_lab.course.exercises.record import Record
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import task_of
from raft_lab.sim import Step, World
from raft_lab.sim.actions import Swap, Wait
from raft_lab.sim.saved import share
from raft_lab.view.questions import Progress, Question

if TYPE_CHECKING:
    from raft_lab.view.lab import Lab

Run = Sequence[Step]  # the steps from the start of a puzzle to the current one


def ever(condition: Callable[[World], bool]) -> Callable[[Run], bool]:
    """Return a function that tells whether something was true at any step of a run.

    Args:
        condition: tells whether it is true in one world. If it asks for an entry that a log does not have, which
            raises an `IndexError`, it counts as false in that world.

    Example:
        >>> from raft_lab import Cluster
        >>> from raft_lab.course import ever
        >>> s1_has_crashed = ever(lambda world: "S1" in world.crashed)
        >>> cluster = Cluster(3)
        >>> _ = cluster.crash("S1")
        >>> _ = cluster.restart("S1")
        >>> s1_has_crashed(cluster.history)
        True
    """

    def is_true_in(world: World) -> bool:
        try:
            return condition(world)
        except IndexError:  # students reach logs that the puzzle's author has never seen
            return False

    return lambda run: any(is_true_in(step.world) for step in run)


def leaders(world: World) -> list[str]:
    """Return the running servers that believe they are the leader."""
    return [name for name, state in world.servers.items() if state.is_leader and name not in world.crashed]


def _count_actions(run: Run) -> int:
    """Count what the student did. The start, the steps that the clock caused, and waiting do not count."""
    return sum(1 for step in run[1:] if not step.timed and not isinstance(step.action, Wait))


class Standing(Value):
    """How much of a puzzle a run has solved. A notebook displays it.

    Attributes:
        puzzle: the puzzle that was checked.
        solved: whether the run reached all milestones within the budget.
        summary: the same in one sentence.
        reached: for each milestone, whether the run has reached it; empty if the run is not allowed.
        actions: how many actions the student took. Letting the clock run is free.
        points: how many points the run earns.
        way: the run as a line of text to hand in; '' if it does not solve the puzzle.
    """

    puzzle: "Puzzle"
    solved: bool
    summary: str
    reached: tuple[bool, ...] = ()
    actions: int = 0
    points: float = 0.0
    way: str = ""

    def __bool__(self) -> bool:
        return self.solved

    def __str__(self) -> str:
        sign = "✓" if self.solved else "…"
        lines = [f"{sign} {self.summary}"]
        for milestone, is_reached in self._milestones():
            lines.append(f"  ✓ {milestone}" if is_reached else f"  · {milestone}")
        return "\n".join(lines)

    __repr__ = __str__

    def _milestones(self) -> Iterable[tuple[str, bool]]:
        """Return each milestone with whether it is reached, or nothing if the run is not allowed."""
        return zip(self.puzzle.milestones, self.reached, strict=False)

    def _record(self) -> Record | None:
        """Return a record of a run that earns points. With it, the run counts even if its line is never pasted."""
        task = task_of(self.puzzle)
        return Record(task.name, repr(self.way)) if task and self.way else None

    def _repr_html_(self) -> str:
        colour = "#009E73" if self.solved else "#0072B2"
        headline = f"✓ {self.summary}" if self.solved else self.summary
        items = ""
        for milestone, is_reached in self._milestones():
            sign = "✓" if is_reached else "○"
            items += f"<li style='list-style:none;margin:2px 0'>{sign} {escape(milestone)}</li>"
        return (
            f"<div class='{NO_FORMULAS}' "
            f"style='border-left:4px solid {colour};padding:2px 14px;margin:8px 0;max-width:760px'>"
            f"<p style='margin:6px 0'><strong>{escape(headline)}</strong></p>"
            f"<ul style='margin:4px 0;padding:0'>{items}</ul>{self._hand_in_html()}</div>"
        )

    def _hand_in_html(self) -> str:
        if not self.way:
            return ""
        line = f"<code style='overflow-wrap:anywhere;user-select:all'>{escape(self.way)}</code>"
        details = f"<details><summary>To hand it in (only in a course)</summary>{line}</details>"
        record = self._record()
        return details + record.html() if record else details


class PlayOptions(TypedDict, total=False):
    """The options of `cluster.lab()` that `Puzzle.play` takes. `Lab` explains them."""

    title: str
    speed: float
    ask: str | Question
    show: str | Iterable[str] | None
    play: bool


class Puzzle(Value):
    """A state of the cluster that students must create, by clicks or by code.

    Attributes:
        task: what to do, in one or two sentences.
        begin: makes a new cluster in which the puzzle begins, at step 0.
        milestones: what the run must achieve, in words, each with a function that tells whether it has. The function
            gets the steps of the run so far. The last milestone is the goal.
        budget: how many actions the run may take. Letting the clock run is free.
        hint: help for students who are stuck.
        forbidden: the verbs of the actions that must not happen at all. With "timeout", no election timer may run out,
            even by itself. No puzzle allows changing the rules.
        points: how many points a solution earns.
        is_practice: whether nobody hands it in. Its lab then offers no line to copy.
        forbidden_by_hand: the verbs of the actions that students must not take, but that may happen while the clock
            runs. With "timeout", students must wait until an election timer runs out.

    Example:
        >>> from raft_lab.course import TWO_LEADERS
        >>> cluster = TWO_LEADERS.begin()
        >>> lab = TWO_LEADERS.play(cluster)
        >>> _ = cluster.timeout("S2")
        >>> TWO_LEADERS.check(cluster)
        … Not solved yet, after 1 of 8 actions.
          · Two leaders are running, in different terms.
    """

    task: str
    begin: Callable[[], Cluster]
    milestones: Mapping[str, Callable[[Run], bool]]
    budget: int
    hint: str
    forbidden: frozenset[str] = frozenset({"wipe"})
    points: float = 3.0
    is_practice: bool = False
    forbidden_by_hand: frozenset[str] = frozenset()

    def play(self, cluster: Cluster, **options: Unpack[PlayOptions]) -> "Lab":
        """Return a lab that shows the task and how much of it is solved.

        Args:
            cluster: a cluster from `begin()`.
            **options: `title`, `speed`, `ask`, `show` and `play`, as for `cluster.lab()`.
        """
        return self._lab(cluster, shows_the_line=not self.is_practice, **options)

    def _lab(self, cluster: Cluster, shows_the_line: bool, **options: Unpack[PlayOptions]) -> "Lab":
        """Return the puzzle's lab. In a notebook, that of a graded puzzle begins with the saved solution."""
        from raft_lab.course.exercises.puzzle_lab import PuzzleLab

        task = task_of(self) if is_recording() else None
        saved_line = ""
        if task and isinstance(task.exercise, RunExercise):
            saved_line = task.exercise.saved_solution()  # running the cell again has cleared its output
        return PuzzleLab(self, cluster, shows_the_line, task, saved_line, **options)

    def progress(self, cluster: Cluster) -> Progress:
        """Return how much is solved at the current step of `cluster`, in the form that a lab shows."""
        standing = self._standing(cluster)
        reached = dict(standing._milestones())
        milestones = tuple((milestone, reached.get(milestone, False)) for milestone in self.milestones)
        return Progress(self.task, standing.summary, standing.solved, milestones, standing.way)

    def check(self, cluster: Cluster) -> Standing:
        """Return how much of the puzzle is solved.

        Args:
            cluster: a cluster from `begin()`. What counts is the run that leads to its current step.
        """
        standing = self._standing(cluster)
        if is_recording() and (record := standing._record()):
            from raft_lab.course.records.recording import show_after_the_cell

            show_after_the_cell(record)
        return standing

    def _standing(self, cluster: Cluster) -> Standing:
        if refusal := self._refusal(cluster):
            return Standing(self, False, refusal)
        run = self._up_to_the_solution(cluster.history)
        reached = tuple(is_reached(run) for is_reached in self.milestones.values())
        actions = _count_actions(run)
        used = f"{actions} of {self.budget} actions"
        if not all(reached):
            summary = f"Not solved yet, after {used}."
            if actions >= self.budget:
                summary += " You have no actions left, but you can go back and try again."
            return Standing(self, False, summary, reached, actions)
        if actions > self.budget:
            summary = f"You did it in {actions} actions. Now try it with at most {self.budget}."
            return Standing(self, False, summary, reached, actions)
        return Standing(self, True, f"Solved, with {used}.", reached, actions, self.points, share.write_way(run[-1]))

    def _refusal(self, cluster: Cluster) -> str:
        """Return why the cluster's run does not count, or ''."""
        if not isinstance(cluster, Cluster) or cluster.tape.start.world != self.begin().world:
            return "This run does not begin where the puzzle does. Use a cluster from begin()."
        for number, step in enumerate(cluster.history):
            if isinstance(step.action, Swap):
                return f"Step {number} changes the rules of Raft. Solve this puzzle with all rules on."
            if step.action is None:
                continue
            if step.action.verb in self.forbidden:
                return f"Go back to step {number - 1}. This puzzle does not allow what comes next: {step.sentence}"
            # A client's timed request counts as made by hand, because the grader replays it that way.
            if step.action.verb in self.forbidden_by_hand and not step.is_by_servers:
                return f"Go back to step {number - 1}. In this puzzle, you may not do this by hand: {step.sentence}"
        return ""

    def _up_to_the_solution(self, run: Run) -> Run:
        """Cut off what a student did after solving the puzzle, so that it does not count against the budget."""
        if not self._is_solved_by(run):
            return run
        beginnings = (run[:length] for length in range(1, len(run) + 1))
        return next(filter(self._is_solved_by, beginnings))

    def _is_solved_by(self, run: Run) -> bool:
        return all(is_reached(run) for is_reached in self.milestones.values())


class RunExercise:
    """An exercise in which students hand in a run that solves a puzzle.

    Attributes:
        puzzle: that puzzle.
        earlier: the puzzles that earlier editions of the lesson had in its place. Their solutions still count.
        points: how many points a solution earns.

    Raises:
        ValueError: an earlier puzzle is worth another number of points.
    """

    def __init__(self, puzzle: Puzzle, earlier: Iterable[Puzzle] = ()) -> None:
        self.puzzle = puzzle
        self.earlier = tuple(earlier)
        self.points = puzzle.points
        if any(old.points != self.points for old in self.earlier):
            raise ValueError("a puzzle must be worth as many points as the earlier ones that it replaces")

    @property
    def puzzles(self) -> tuple[Puzzle, ...]:
        """All puzzles whose solutions count, beginning with today's."""
        return (self.puzzle, *self.earlier)

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        budgets = "|".join(str(puzzle.budget) for puzzle in self.puzzles)
        return rf"Solved, with \d+ of (?:{budgets}) actions"

    def play(self, **options: Unpack[PlayOptions]) -> "Lab":
        """Return a lab in which the puzzle begins. Its attribute `cluster` lets you work in code.

        Once the puzzle is solved, the cell's output records the solution, so the saved notebook earns the points.
        Running the cell again keeps that solution.

        Args:
            **options: `title`, `speed`, `ask`, `show` and `play`, as for `cluster.lab()`.
        """
        is_recorded = task_of(self) is not None  # a puzzle that no lesson declares is handed in as a line
        return self.puzzle._lab(self.puzzle.begin(), shows_the_line=not is_recorded, **options)

    def saved_solution(self) -> str:
        """Return the line with which you have solved the puzzle, even on an earlier day. Return '' if there is none."""
        from raft_lab.course.exercises.saved_lines import saved_lines

        return next((line for line in saved_lines(self) if self._verdict_on(line).passed), "")

    @checks_an_answer
    def check(self, answer: str, *, seed: int = 0) -> Verdict:
        """Replay the run, and return whether it solves the puzzle.

        Args:
            answer: a solution as a line of text. If it is empty, the verdict shows the line that you can paste.
            seed: is ignored, because nothing in this check is random.
        """
        if not isinstance(answer, str) or not answer.strip():
            return self._ask_for_the_line()
        return self._verdict_on(answer)

    def _ask_for_the_line(self) -> Verdict:
        """Return the verdict on an empty cell. It earns nothing, since nbgrader sees only what is pasted there."""
        if line := self.saved_solution():
            summary = "You have solved this puzzle. Paste this line between the quotes."
            return Verdict(False, summary, line=line, is_reminder=True)
        here, again = ("here", "press Check again") if on_a_page() else ("in this cell", "run the cell again")
        summary = f"No run yet {here}. Once you have solved the puzzle, {again} to get a line to paste."
        return Verdict(False, summary, is_reminder=True)

    def _verdict_on(self, line: str) -> Verdict:
        attempts = [_attempt(puzzle, line) for puzzle in self.puzzles]
        return max(attempts, key=_Attempt.fit).verdict


class _Attempt(NamedTuple):
    """The result of replaying a line in one puzzle.

    Attributes:
        verdict: whether the line solves this puzzle, or why not.
        is_replayed: whether the whole line could be replayed, and ended as it should.
        steps: how many steps could be replayed.
    """

    verdict: Verdict
    is_replayed: bool
    steps: int

    def fit(self) -> tuple[bool, bool, int]:
        """Return a key that is largest for the puzzle from which the line most likely comes."""
        return self.verdict.passed, self.is_replayed, self.steps


def _attempt(puzzle: Puzzle, line: str) -> _Attempt:
    cluster = puzzle.begin()
    try:
        cluster.follow_way(line)
    except RaftLabError as error:
        return _Attempt(Verdict(False, str(error)), False, len(cluster.history))
    standing = puzzle._standing(cluster)
    if missing := [milestone for milestone, is_reached in standing._milestones() if not is_reached]:
        verdict = Verdict(False, f"Still missing from this run: {' '.join(missing)}")
    else:
        verdict = Verdict(standing.solved, standing.summary, points=standing.points)
    return _Attempt(verdict, True, len(cluster.history))
