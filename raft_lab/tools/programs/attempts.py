"""Tell the author of a program how it did at a level."""

from collections.abc import Sequence
from dataclasses import replace

from raft_lab.base.errors import FailureKind
from raft_lab.base.values import Value
from raft_lab.base.words import inflected
from raft_lab.check.counterexample import Counterexample, as_wrapping_html
from raft_lab.tools.programs.level_mixes import Level
from raft_lab.tools.programs.reporting.cost import Cost
from raft_lab.tools.programs.reporting.reports import WIDTH, lines_of_run, verdict_of, wrapped
from raft_lab.tools.programs.reporting.standstill import standstill_after
from raft_lab.tools.programs.scenarios.catalog import scenarios_of
from raft_lab.tools.programs.scenarios.results import ScenarioResult

HOW_TO_WATCH = "To watch this run, call .whole_run.lab() on this result."
_IDLE_ACTIONS = 200  # how many actions without progress `Attempt.whole_run` has, unless the report shows later ones
_INDENT = "  "
_GAP = 3  # between the columns of scenarios


class Attempt(Value):
    """How a program did at a level. Print it to read the report.

    Attributes:
        level: the level.
        runs: how many runs were made.
        counterexample: a short run that goes wrong, or None. `whole_run.lab()` opens it.
        failure: why the level could not be judged, or ''.
        scenarios: how it did in each of the level's directed scenarios.
        cost: the messages and bytes per command, if the program has passed a level with commands; otherwise None.
        failure_kind: if the `failure` is that the program failed in only one of two tries, how it failed.
    """

    level: Level
    runs: int
    counterexample: Counterexample | None = None
    failure: str = ""
    scenarios: tuple[ScenarioResult, ...] = ()
    cost: Cost | None = None
    failure_kind: FailureKind | None = None

    @property
    def passed(self) -> bool:
        """Whether all runs were made, and none went wrong."""
        return not self.failure and self.counterexample is None

    @property
    def whole_run(self) -> Counterexample | None:
        """The run that goes wrong. If it leads to no progress, it includes the steps that show this."""
        run = self.counterexample
        if run is None or (standstill := standstill_after(run)) is None:
            return run
        shown = [moment.number - len(run.actions) for moment in (*standstill.last_changes, *standstill.repeated)]
        return replace(run, actions=(*run.actions, *standstill.waiting[: max([_IDLE_ACTIONS, *shown])]))

    def __str__(self) -> str:
        lines = wrapped(f"{'✓' if self.passed else '✗'} {self.level}: {self._verdict()}", rest=_INDENT)
        if self.scenarios and not self.passed:
            lines.append("")
        lines += _scenario_lines(self.scenarios)
        if self.cost:
            lines.append(f"{_INDENT}Without faults, three servers send {self.cost}.")
        if self.counterexample and not self.failure:
            lines += ["", *self._origin(self.counterexample), *lines_of_run(self.counterexample)]
        return "\n".join(lines)

    __repr__ = __str__

    def _repr_html_(self) -> str:
        return as_wrapping_html(f"{self}\n\n{HOW_TO_WATCH}" if self.counterexample else str(self))

    def _verdict(self) -> str:
        if self.failure:
            return self.failure
        if self.counterexample:
            return verdict_of(self.counterexample)
        return f"nothing went wrong in {self.runs} {inflected(self.runs, 'run')}."

    def _origin(self, run: Counterexample) -> list[str]:
        """Say which scenario the run comes from, and what that scenario is about."""
        name = next((result.name for result in self.scenarios if result.counterexample == run), None)
        if name is None:
            return [f"{_INDENT}This is a random run, shortened:"] if run.actions else []
        story = next((scenario.story for scenario in scenarios_of(self.level) if scenario.name == name), "")
        # The run may end long before the story does, so the story must not read like an account of it.
        return [*wrapped(f'This run comes from the scenario "{name}". Its plan: {story}', _INDENT), ""]


def _scenario_lines(results: Sequence[ScenarioResult]) -> list[str]:
    """List the scenarios that were played in columns, and below them those that were not reached."""
    played = [f"{'✓' if result.passed else '✗'} {result.name}" for result in results if not _was_not_reached(result)]
    lines = _in_columns(played)
    for result in filter(_was_not_reached, results):
        lines += wrapped(f"{result.name} (not reached: {result.not_reached.rstrip('.')})", f"{_INDENT}○ ")
    return lines


def _was_not_reached(result: ScenarioResult) -> bool:
    return result.counterexample is None and not result.passed


def _in_columns(cells: list[str]) -> list[str]:
    """Arrange texts in rows, with as many columns as fit."""
    for count in range(len(cells), 0, -1):
        widths = [max(map(len, cells[column::count])) + _GAP for column in range(count)]
        if count == 1 or len(_INDENT) + sum(widths) - _GAP <= WIDTH:
            rows = [cells[start : start + count] for start in range(0, len(cells), count)]
            return [(_INDENT + "".join(map(str.ljust, row, widths))).rstrip() for row in rows]
    return []
