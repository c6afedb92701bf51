"""Play the directed runs, which come first. Only harm and a standstill count; a broken rule says where to search."""

from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from math import ceil

from raft_lab.check.compare.baseline import Baseline
from raft_lab.check.compare.situations import situation
from raft_lab.check.counterexample import Counterexample
from raft_lab.check.directed_runs.continuation import Harmed, harm_after
from raft_lab.check.directed_runs.floods import CUT_SHORT, Allowance, OutOfSteps
from raft_lab.check.directed_runs.harm_trial import IN_DANGER, EndlessLoop, HarmTrial, as_actions
from raft_lab.check.directed_runs.moves import press_on
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import Broken, event_of
from raft_lab.check.fuzz.generation.performances import Performance, performances
from raft_lab.check.fuzz.plan import Plan
from raft_lab.check.fuzz.recovery.liveness import ANSWERS, is_enough_for_raft, recover
from raft_lab.check.fuzz.replaying import Replay, after_trouble
from raft_lab.check.fuzz.run_result import RunResult
from raft_lab.check.fuzz.severity import Severity, severity_of_lead
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.check.fuzz.variants import lacks_no_op_of
from raft_lab.raft import Outcome, Server
from raft_lab.sim import World
from raft_lab.sim.actions import Crash

SEARCHES = 8  # each variant of a class gets 8 searches for harm after broken rules, and 8 after commits in danger
STALLS = 4  # how many of a directed run's stalls to try with real timers
SUSPECTS = 12  # how many of its suspects to repeat in the lab
_OFF_SCRIPT = (StopIteration, LookupError)  # a directed run expects a leader, a message or an entry, and there is none

Found = Iterator[tuple[Counterexample, Severity]]


class DirectedRunPlayer:
    """Plays the directed runs for one class. They share their steps, and skip searches that have already failed.

    Attributes:
        seeds: the seeds of all directed runs.
        allowance: the steps that are left if the servers flood each other.
    """

    def __init__(self, plan: Plan) -> None:
        self._performances = performances(plan.server, plan.size)  # type: ignore[arg-type]  # classes are hashable
        self.seeds = range(-1, -1 - len(self._performances), -1)
        self.allowance = Allowance()
        self._server = plan.server
        self._starts: dict[tuple[type[Server], int], HarmTrial] = {}
        self._known_leads: set[tuple[str, HarmTrial]] = set()
        self._searches: Counter[tuple[object, bool]] = Counter()
        self._is_stuck = False
        self._endless_loop = ""

    @property
    def _different_steps(self) -> int:
        return sum(len(start.taken) for start in self._starts.values())

    def steps(self) -> Iterator[tuple[type[Server], situation.Situation, Outcome]]:
        """Yield each different step of the directed runs that may not be Raft's, to compare it with Raft's."""
        for (server, _), start in self._starts.items():
            if lacks_no_op_of(server, self._server):  # that alone makes steps differ
                continue
            for (state, action, now_us), outcome in start.taken.items():
                if start.is_rafts(outcome):
                    continue
                event = situation.Crash() if isinstance(action, Crash) else event_of(action)
                yield server, situation.Situation(state, event, now_us), outcome

    def play(self, seed: int) -> RunResult:
        """Play the directed run with this seed, and return the worst that it has led to."""
        steps_before = self._different_steps
        performance = self._performances[self.seeds.index(seed)]
        key = (performance.server, performance.size)
        if key not in self._starts:
            has_no_op = not lacks_no_op_of(performance.server, self._server)
            self._starts[key] = HarmTrial(*key, Baseline.of(performance.server, has_no_op), self.allowance)
            self._starts[key].notes_floods = has_no_op  # a change may rely on the no-op
        trial = self._starts[key].begin(performance.leads_in)
        worst = None
        for run, severity in self._findings(performance, self._starts[key], trial):
            if worst is None or severity < worst[1]:
                worst = run, severity
            if severity is Severity.HARM:
                break
        new_steps = self._different_steps - steps_before
        found, severity_found = worst or (None, None)
        cut_short = CUT_SHORT if self.allowance.is_spent else self._endless_loop
        result = RunResult(
            seed, new_steps, {}, found, severity_found, _flood=self.allowance.flood, _cut_short=cut_short
        )
        return result if performance.is_trouble else replace(result, _idleness=trial.elections.idleness)

    def _findings(self, performance: Performance, start: HarmTrial, run: HarmTrial) -> Found:
        # A change may rely on the no-op. Without it, only harm counts, and neither an error nor a standstill.
        is_as_given = not lacks_no_op_of(performance.server, self._server)
        run.compacts_after = performance.compacts_after
        try:
            with suppress(*_OFF_SCRIPT, OutOfSteps):
                performance.play(run)
        except Harmed as harmed:
            yield from _replayed(start.world, harmed.steps)
        except Broken as broken:
            run.elections.were_cut_short = True
            if is_as_given:
                yield from _replayed(start.world, broken.steps)
        except EndlessLoop as loop:
            run.elections.were_cut_short = True
            if is_as_given:  # this ends the search even if the lab's clocks prevent the loop
                self._endless_loop = f"an endless loop made the search stop early. {loop.reason}"
                yield from _replayed(start.world, loop.steps)
        for steps in _spread(run.suspects, SUSPECTS):
            yield from _replayed(start.world, steps)
        if not self._endless_loop:
            with suppress(OutOfSteps):
                yield from self._further_findings(performance, start, run, is_as_given)

    def _further_findings(self, performance: Performance, start: HarmTrial, run: HarmTrial, is_as_given: bool) -> Found:
        """Yield what follows from the leads of a directed run that has ended, and from its stalls."""
        for rule, steps in run.leads.items():
            yield from self._after_lead(rule, start, steps)
        if performance.is_trouble:
            yield from self._recovery(start.world, run, run.names)
        if is_as_given:
            stalls = [(stalled, group) for stalled, group in run.stalls if is_enough_for_raft(stalled.world, group)]
            for stalled, group in _spread(stalls, STALLS):
                yield from self._recovery(start.world, stalled, group)

    def _after_lead(self, rule: str, start: HarmTrial, steps: Sequence[ServerStep]) -> Found:
        """Yield the harm that a broken inner rule leads to, and then the invariant that its run breaks."""
        is_new = (rule, start) not in self._known_leads
        self._known_leads.add((rule, start))
        budget = (start.world.behaviour, rule == IN_DANGER)
        if (is_new or rule == IN_DANGER) and self._searches[budget] < SEARCHES:
            self._searches[budget] += 1
            if harmed := _harm_after(start.after(steps)):
                yield from _replayed(start.world, harmed.steps)
        replay = Replay.for_directed_run(start.world, steps, only_harm=False)
        if is_new and (violation := replay.perform(as_actions(steps))) is not None:
            yield replay.as_run(violation), severity_of_lead(violation)

    def _recovery(self, start: World, run: HarmTrial, group: Sequence[str]) -> Found:
        """Yield what goes wrong if only this group goes on from the end of a run, by its own timers."""
        if self._is_stuck:  # waiting in vain takes long, and a second standstill would say nothing new
            return
        if self.allowance.is_spent:
            raise OutOfSteps
        replay = after_trouble(start, run, group)
        recovery = recover(replay.stepper, ANSWERS)
        self.allowance.flood = self.allowance.flood or recovery.flood
        self.allowance.spend(len(recovery.actions), entries=max(len(run[name].log) for name in group))
        if recovery.violation is None:
            return
        self._is_stuck = recovery.missed_its_goal
        if not recovery.missed_its_goal:
            replay.actions += recovery.actions
        yield replay.as_run(recovery.violation), Severity.of(recovery.violation, only_harm=True)


def _spread[T](items: list[T], count: int) -> list[T]:
    """Return at most `count` items from all parts of a list, because neighbours usually have the same cause."""
    return items[:: ceil(len(items) / count) or 1]


def _harm_after(lead: HarmTrial) -> Harmed | None:
    """Search for harm as the capstone does, and then also with reads."""
    with suppress(*_OFF_SCRIPT, EndlessLoop):  # after a broken rule, a handler may fail, too
        return harm_after(lead, lead.watch_for_harm) or press_on(lead)
    return None


def _replayed(start: World, steps: Sequence[ServerStep]) -> Found:
    """Yield the run if it does harm or fails in the lab, too, where clocks need not stand still."""
    replay = Replay.for_directed_run(start, steps)
    if (violation := replay.perform(as_actions(steps))) is not None:
        yield replay.as_run(violation), Severity.FAILURE if violation.invariant == NO_HANDLER_FAILS else Severity.HARM
