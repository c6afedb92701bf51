"""Puzzles: lead a cluster to a certain situation, by clicks or by code. The student's own run is checked."""

from collections.abc import Callable, Mapping, Sequence
from html import escape
from typing import TYPE_CHECKING, Any, TypeAlias

from raft_lab import Cluster, RaftLabError
from raft_lab.base.values import Value
from raft_lab.course.exercises.checking import checks_an_answer, is_recording
from raft_lab.course.exercises.record import Record
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import task_of
from raft_lab.sim import Step, World
from raft_lab.sim.actions import Swap, Wait
from raft_lab.sim.saved import share

if TYPE_CHECKING:
    from raft_lab.view.questions import Progress

Run: TypeAlias = Sequence[Step]  # the steps from the start of a puzzle to the current one


def ever(is_so: Callable[[World], bool]) -> Callable[[Run], bool]:
    """Return a function that tells whether something was true at any step of a run."""
    return lambda run: any(is_so(step.world) for step in run)


def leaders(world: World) -> list[str]:
    """Return the running servers that believe they are the leader."""
    return [name for name, state in world.servers.items() if state.is_leader and name not in world.crashed]


class Standing(Value):
    """How much of a puzzle a run has solved. A notebook displays it.

    Attributes:
        solved: whether the run reached all milestones within the budget.
        summary: the same in one sentence.
        reached: for each milestone, whether the run has reached it.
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

    def __str__(self) -> str:
        milestones = zip(self.reached, self.puzzle.milestones, strict=False)
        marks = [f"  {'✓' if ok else '·'} {words}" for ok, words in milestones]
        return "\n".join([("✓ " if self.solved else "… ") + self.summary, *marks])

    __repr__ = __str__

    def _record(self) -> Record | None:
        """Return a record of a run that earns points. With it, the run counts even if its line is never pasted."""
        task = task_of(self.puzzle)
        return Record(task.name, repr(self.way)) if task and self.way else None

    def _repr_html_(self) -> str:
        colour = "#009E73" if self.solved else "#0072B2"
        rows = "".join(
            f"<li style='list-style:none;margin:2px 0'>{'✓' if ok else '○'} {escape(words)}</li>"
            for ok, words in zip(self.reached, self.puzzle.milestones, strict=False)
        )
        line = f"<code style='overflow-wrap:anywhere;user-select:all'>{escape(self.way)}</code>"
        to_hand_in = f"<details><summary>To hand it in, in a course</summary>{line}</details>" if self.way else ""
        if record := self._record():
            to_hand_in += record.html()
        return (
            f"<div style='border-left:4px solid {colour};padding:2px 14px;margin:8px 0;max-width:760px'>"
            f"<p style='margin:6px 0'><strong>{'✓ ' if self.solved else ''}{escape(self.summary)}</strong></p>"
            f"<ul style='margin:4px 0;padding:0'>{rows}</ul>{to_hand_in}</div>"
        )


class Puzzle(Value):
    """A situation that students must create."""

    task: str  # what to do, in one or two sentences
    begin: Callable[[], Cluster]  # makes a new cluster in which the puzzle begins, at step 0
    # What the run must achieve, in words, each with a function that tells whether it has. The last one is the goal.
    milestones: Mapping[str, Callable[[Run], bool]]
    budget: int  # how many actions it may take; letting the clock run is free
    hint: str  # help for students who are stuck
    forbidden: frozenset[str] = frozenset({"wipe"})  # verbs that must not be used; no puzzle allows changing the rules
    points: float = 3.0  # how many points a solution earns

    def play(self, cluster: Cluster, **options: Any) -> Any:
        """Return a lab that shows the task and how much of it is solved. It takes the options of `cluster.lab()`."""
        return cluster.lab(goal=self.progress, **options)

    def progress(self, cluster: Cluster) -> "Progress":
        """Return how much is solved, for the lab."""
        now = self._standing(cluster)
        reached = now.reached or (False,) * len(self.milestones)
        milestones = tuple(zip(self.milestones, reached, strict=True))
        from raft_lab.view.questions import Progress

        return Progress(self.task, now.summary, now.solved, milestones, now.way)

    def check(self, cluster: Cluster) -> Standing:
        """Return how much of the puzzle is solved by the run that leads to the current step of `cluster`."""
        standing = self._standing(cluster)
        if is_recording() and (record := standing._record()):
            from raft_lab.grading.records.recording import show_after_the_cell

            show_after_the_cell(record)
        return standing

    def _standing(self, cluster: Cluster) -> Standing:
        if not isinstance(cluster, Cluster) or cluster.tape.start.world != self.begin().world:
            return Standing(self, False, "This run does not begin where the puzzle does. Use a cluster from begin().")
        run = cluster.history
        if refused := self._refused(run):
            return Standing(self, False, refused)
        if self._all_reached(run):
            run = next(run[:end] for end in range(1, len(run) + 1) if self._all_reached(run[:end]))
        reached = tuple(reached(run) for reached in self.milestones.values())
        done = sum(1 for step in run[1:] if not step.timed and not isinstance(step.action, Wait))
        used = f"{done} of {self.budget} actions"
        if not all(reached):
            over = " You have no actions left, but you can go back and try again." if done >= self.budget else ""
            return Standing(self, False, f"Not solved yet, after {used}.{over}", reached, done)
        if done > self.budget:
            said = f"You did it in {done} actions. Now try it with at most {self.budget}."
            return Standing(self, False, said, reached, done)
        return Standing(self, True, f"Solved, with {used}.", reached, done, self.points, share.write_way(run[-1]))

    def _all_reached(self, run: Run) -> bool:
        return all(reached(run) for reached in self.milestones.values())

    def _refused(self, run: Run) -> str:
        for number, step in enumerate(run):
            if isinstance(step.action, Swap):
                return f"Step {number} changes the rules of Raft. Solve this puzzle with all rules on."
            if step.action is not None and step.action.verb in self.forbidden:
                return f"Go back to step {number - 1}. This puzzle does not allow what comes next: {step.sentence}"
        return ""


class RunExercise:
    """Hand in a run that solves a puzzle."""

    def __init__(self, puzzle: Puzzle) -> None:
        self.puzzle = puzzle
        self.points = puzzle.points

    @property
    def praise(self) -> str:
        """A regular expression for the beginning of the sentence that a right answer gets."""
        return rf"Solved, with \d+ of {self.puzzle.budget} actions"

    @checks_an_answer
    def check(self, answer: str, *, seed: int = 0) -> Verdict:
        """Replay the run, and return whether it solves the puzzle."""
        if not isinstance(answer, str) or not answer.strip():
            return Verdict(False, "No run yet. Solve the puzzle, then paste the line that appears below the lab.")
        cluster = self.puzzle.begin()
        try:
            cluster.follow_way(answer)
        except RaftLabError as error:
            return Verdict(False, str(error))
        standing = self.puzzle.check(cluster)
        missing = [words for ok, words in zip(standing.reached, self.puzzle.milestones, strict=False) if not ok]
        said = f"Still missing from this run: {' '.join(missing)}" if missing else standing.summary
        return Verdict(standing.solved, said, points=standing.points)
