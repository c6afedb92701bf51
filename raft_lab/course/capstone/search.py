"""Play the runs on a page, and find the first stage that has a mistake.

At first, all written stages play. Then the earlier stages run again, with the engine in place of the others, just as
when the student had written no more. There are two reasons. A mistake ends its run, so it may hide one in an earlier
stage. And the engine sends legal messages that the student's later stages may never send. The reverse can happen, too,
so the engine finally votes and follows for a finished page. mixing.py keeps the engine from confusing a right page.

For a student who waits in a notebook, `slip` finds an error in the code without playing the earlier stages again.
"""

from collections.abc import Sequence
from typing import NamedTuple

from raft_lab.base.cell_progress import note_work
from raft_lab.check.directed_runs.directed_run import CRASH, LEADER, VOTER, DirectedRun
from raft_lab.check.directed_runs.promises.mistake import Mistake
from raft_lab.check.directed_runs.server_step import ServerStep, sending_step
from raft_lab.check.directed_runs.trial import Broken, Trial, event_of
from raft_lab.course.capstone.mixing import NeglectedFields, OwnStep
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.partner import has_unusual_reply, takes_same_steps
from raft_lab.course.capstone.stages import ENGINE_REPLIES, STAGE_OF, page_handles, stage_of
from raft_lab.course.capstone.surprises import Surprises
from raft_lab.guard.tracing.listing import CodeLine
from raft_lab.raft.state import Leader, State
from raft_lab.sim.actions import Crash


class FoundMistake(NamedTuple):
    """A mistake, and how it was found.

    Attributes:
        broken: the mistake and its run.
        directed_run: the script that it followed.
        playing: how many of the student's stages ran in it, or `ENGINE_REPLIES`. The engine played the others.
    """

    broken: Broken
    directed_run: DirectedRun
    playing: int

    @property
    def origin(self) -> ServerStep | None:
        """The earlier step that moved a next_index outside the log, if the wrong step may have tripped over that."""
        *earlier, wrong = self.broken.steps
        if self.broken.mistake.name not in ("fails", "prev_outside_log") or not _points_outside(wrong.old):
            return None
        return next(step for step in reversed(earlier) if step.new.id == wrong.new.id and not _points_outside(step.old))

    @property
    def stage(self) -> int:
        """The stage whose handler took the wrong step. If the engine played that one, the last of the student's."""
        wrong = self.origin or self.broken.steps[-1]
        if self.broken.mistake.name == "term_not_adopted" and wrong.new.current_term == wrong.old.current_term:
            return VOTER  # this is the duty of on_any_message
        return min(stage_of(wrong.action), self.playing)

    def lines(self, page: PageAnswer, step: ServerStep) -> tuple[CodeLine, ...]:
        """Return the student's lines that ran in a step. For a crash, return the line that says what survives."""
        if isinstance(step.action, Crash):
            lines = page.lines_of_persistent() if self.playing == CRASH else ()
        else:
            lines = page.lines(self.playing, self.directed_run.entries_per_message, step.old, event_of(step.action))
        return tuple(CodeLine(*line) for line in lines)

    def own_fields(self, page: PageAnswer) -> tuple[str, ...]:
        """Return the fields that the student has added, and on which the mistake may depend."""
        mistake, steps = self.broken.mistake, self.broken.steps
        if "error" in mistake.details and mistake.details["error"].kind:  # a step that never ends cannot be traced
            return page.own_fields()
        functions: tuple[str, ...] = ()
        for step in (steps[-1], sending_step(steps) if mistake.kind.is_stall else None):
            if step and not isinstance(step.action, Crash):
                entries_per_message = self.directed_run.entries_per_message
                functions += page.functions_called(self.playing, entries_per_message, step.old, event_of(step.action))
        return page.own_fields(functions)


def _points_outside(state: State) -> bool:
    known = state.role.progress.values() if isinstance(state.role, Leader) else ()
    return any(not 1 <= progress.next_index <= state.log.last_index + 1 for progress in known)


class MistakeSearch:
    """The runs of one check.

    Args:
        page: the student's page.
        directed_runs: the runs for all of its stages.

    Attributes:
        runs: how many runs were played.
    """

    def __init__(self, page: PageAnswer, directed_runs: Sequence[DirectedRun]) -> None:
        self.runs = 0
        self._page = page
        self._directed_runs = directed_runs
        self._starts: dict[tuple[int, int, int], Trial] = {}
        self._findings: dict[tuple[DirectedRun, int], FoundMistake | None] = {}
        self._passed: dict[tuple[DirectedRun, int], Sequence[ServerStep]] = {}
        self._neglected: dict[int, NeglectedFields] = {}
        self._surprises = {
            playing: Surprises({kind for kind, stage in STAGE_OF.items() if stage <= playing})
            for playing in range(VOTER, ENGINE_REPLIES + 1)
        }

    @property
    def different_steps(self) -> int:
        """How many different steps were judged."""
        return sum(len(start.outcomes) for start in self._starts.values())

    def start_of(self, directed_run: DirectedRun, playing: int) -> Trial:
        """Return a new cluster for a directed run, in which this many of the student's stages run."""
        key = (playing, directed_run.entries_per_message, directed_run.size)
        if key not in self._starts:
            self._starts[key] = Trial(self._page.server(playing, directed_run.entries_per_message), directed_run.size)
        return self._starts[key].fork()

    def remarks(self, written: int) -> list[tuple[Mistake, ServerStep]]:
        """Return what deserves a remark in the runs in which all written stages have played."""
        starts = (start for (playing, _, _), start in self._starts.items() if playing == written)
        return [remark for start in starts for remark in start.remarks.values()]

    def slip(self, written: int) -> FoundMistake | None:
        """Return the first mistake if it is an error in the student's code, without a look at the earlier stages."""
        finding = self._any_mistake(written, written) if written else None
        return finding if finding and "error" in finding.broken.mistake.details else None

    def first_mistake(self, written: int) -> FoundMistake | None:
        """Return a mistake in the earliest stage that has one, or None."""
        earliest = self._any_mistake(written, written) if written else None
        for playing in range(written - 1, 0, -1):
            may_be_earlier = playing < earliest.stage if earliest else not self._repeats(playing, written)
            if may_be_earlier:
                earliest = self._any_mistake(playing, written) or earliest
        if written == CRASH and earliest is None:
            return self._unsafe_with_engines_replies()
        return earliest

    def needs_later_stages(self, finding: FoundMistake) -> bool:
        """Return whether a mistake's run shows nothing when the engine plays the stages after the one that fails."""
        return self._play(finding.directed_run, finding.stage) is None

    def _any_mistake(self, playing: int, written: int) -> FoundMistake | None:
        for directed_run in self._directed_runs:
            finding = self._play(directed_run, playing) if directed_run.first_stage <= playing else None
            if finding and playing < written:
                finding = self._confirmed(finding, written)
            if finding:
                return finding
        return None

    def _repeats(self, playing: int, written: int) -> bool:
        """Return whether fewer stages would only repeat the runs that all written stages have passed."""
        if playing < LEADER:  # the engine's leader is meant to differ from the page's
            return False
        return all(
            takes_same_steps(self._page.server(playing, entries_per_message), playing, start)
            for (stages, entries_per_message, _), start in self._starts.items()
            if stages == written
        )

    def _unsafe_with_engines_replies(self) -> FoundMistake | None:
        """Return an unsafe step of a leader or a candidate that gets replies which its own page never sends.

        Other mistakes do not count here, because a leader may rely on its own followers' hints to make progress.
        """
        for directed_run in self._directed_runs:
            if not any(map(has_unusual_reply, self._passed.get((directed_run, CRASH), ()))):
                continue
            finding = self._play(directed_run, ENGINE_REPLIES)
            if finding is None or not finding.broken.mistake.kind.is_unsafe:
                continue
            if page_handles(finding.broken.steps[-1].action, ENGINE_REPLIES) and self._confirmed(finding, CRASH):
                return finding
        return None

    def _confirmed(self, mixed: FoundMistake, written: int) -> FoundMistake | None:
        """Return a mistake, if possible in a run of all written stages. Return None if the engine may be its cause."""
        own = self._play(mixed.directed_run, written)
        if own and own.stage <= mixed.playing:
            return own
        if not self._engine_may_cause(mixed, written):
            return mixed
        # If a later stage breaks every run, nothing shows that the earlier ones deserve their points.
        ever_works = any(
            self._play(directed_run, written) is None for directed_run in self._directed_runs if directed_run.size > 1
        )
        return None if ever_works else mixed

    def _engine_may_cause(self, mixed: FoundMistake, written: int) -> bool:
        used = mixed.own_fields(self._page)
        if used and self._any_mistake(written, written):
            return True  # the page's own runs have ended too early to show what it does with these fields
        if mixed.playing not in self._neglected:
            starts = [start for (stages, _, _), start in self._starts.items() if stages == written]
            own_steps = [OwnStep(*step, outcome) for start in starts for step, outcome in start.outcomes.items()]
            self._neglected[mixed.playing] = NeglectedFields(self._page, own_steps, mixed.playing)
        return self._neglected[mixed.playing].may_cause(
            mixed.broken.steps[-1], used, mixed.broken.mistake.kind.is_unsafe
        )

    def _play(self, directed_run: DirectedRun, playing: int) -> FoundMistake | None:
        if (directed_run, playing) not in self._findings:
            note_work("runs")
            self.runs += 1
            self._findings[directed_run, playing] = None
            try:
                self._direct(directed_run, playing)
            except Broken as broken:
                self._findings[directed_run, playing] = FoundMistake(broken, directed_run, playing)
        return self._findings[directed_run, playing]

    def _direct(self, directed_run: DirectedRun, playing: int) -> None:
        """Play a directed run, and raise `Broken` at a mistake. Surprises reuse the steps of the plain run."""
        plain = (directed_run._replace(with_surprises=False), playing)
        if plain not in self._passed:
            run = self.start_of(directed_run, playing)
            directed_run.play(run)
            self._passed[plain] = run.steps
            self._surprises[playing].note(run.steps)
        if directed_run.with_surprises:
            self._surprises[playing].try_along(self.start_of(directed_run, playing), self._passed[plain])
