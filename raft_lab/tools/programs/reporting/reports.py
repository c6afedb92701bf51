"""Write down a program's run that goes wrong, for a terminal of 80 columns."""

import textwrap
from itertools import groupby

from raft_lab.check.counterexample import AFTER_THE_RUN, Counterexample
from raft_lab.check.fuzz.recovery.liveness import GOALS
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.raft import Log, State
from raft_lab.sim import Step
from raft_lab.sim.narration.wording import Entries
from raft_lab.tools.programs.narration.events import event_in_words
from raft_lab.tools.programs.processes.input_history import InputHistory
from raft_lab.tools.programs.reporting.standstill import HealthyStep, Standstill, standstill_after
from raft_lab.tools.programs.reporting.transcript import transcript

WIDTH = 80
_MAX_TERMS = 4  # of how many terms a log's entries are listed


def wrapped(text: str, first: str = "", rest: str | None = None) -> list[str]:
    """Break a text into lines. The first begins with `first`, and the others with `rest`, or else below its text.

    Indented lines stay whole. They quote the program, and a traceback's markers must stay below their code.
    """
    indent = " " * len(first) if rest is None else rest
    lines: list[str] = []
    for paragraph in text.splitlines():
        opening = indent if lines else first
        if paragraph.startswith(" "):
            lines.append(opening + paragraph)
        else:
            lines += textwrap.wrap(
                paragraph, WIDTH, initial_indent=opening, subsequent_indent=indent, break_on_hyphens=False
            )
    return lines


def describe_run(run: Counterexample) -> str:
    """Return what goes wrong in a run, and how it comes to that."""
    return "\n".join([*wrapped(verdict_of(run)), *lines_of_run(run)])


def verdict_of(run: Counterexample) -> str:
    """Say what goes wrong in a run."""
    rule, reason = run.violation.invariant, run.violation.reason
    if rule == NO_HANDLER_FAILS:
        return f"The program fails. {reason}"
    if rule not in GOALS:
        return f'The rule "{rule}" is broken: {reason}'
    return reason if run.actions else reason.replace(AFTER_THE_RUN, "")


def lines_of_run(run: Counterexample) -> list[str]:
    """Return the numbered steps of a run, and the evidence that follows them."""
    steps = [line for number, text in enumerate(_steps_of(run), start=1) for line in _numbered(number, text)]
    evidence = _evidence_of(run)
    return [*steps, "", *evidence] if steps and evidence else [*steps, *evidence]


def _steps_of(run: Counterexample) -> list[str]:
    """Return one text for each step of a run."""
    cluster = run.cluster()  # it stops before an action at which the program fails
    texts = [str(step.sentence) for step in cluster.history[1:]]
    if len(texts) < len(run.actions):
        texts.append(f"{event_in_words(cluster.world, run.actions[len(texts)])} The program fails here.")
    return texts


def _evidence_of(run: Counterexample) -> list[str]:
    """Return the lines that the program read and wrote in the last step of a run.

    If the run leads to no progress, return the steps that repeat, their lines, the final logs and who is stuck.
    """
    steps = run.cluster().history[1:]
    if len(steps) < len(run.actions):  # the verdict has the line at which the program failed, and what it printed
        return []
    standstill = standstill_after(run)
    paragraphs = _waiting(run, standstill) if standstill else _last_exchange(run, steps)
    return paragraphs[1:]  # without the empty line before the first paragraph


def _numbered(number: int, text: str) -> list[str]:
    return wrapped(text, f"{number:4}. ")


def _last_exchange(run: Counterexample, steps: list[Step]) -> list[str]:
    """Show the lines of the last step in which a program has read one."""
    for number, step in reversed(list(enumerate(steps, start=1))):
        name = step.action.actor if step.action else ""
        before = step.parent.world if step.parent else run.start
        if name in before.servers and _input_history(before.servers[name]) != _input_history(step.world.servers[name]):
            return _exchange(run, number, step.world.servers[name])
    return []


def _input_history(state: State) -> InputHistory:
    inputs: InputHistory = state.extra["program"]
    return inputs


def _exchange(run: Counterexample, number: int, state: State) -> list[str]:
    runner = getattr(run.start.behaviour, "runner", None)
    return ["", f"  In step {number}, {state.id} read and wrote:", *transcript(runner, _input_history(state), WIDTH)]


# No progress


def _waiting(run: Counterexample, standstill: Standstill) -> list[str]:
    lines = []
    if standstill.last_changes:
        lines += ["", "  Time passes without faults. The last important steps are:"]
        lines += _moments(standstill.last_changes)
    if standstill.repeated:
        opening = "From then on," if standstill.last_changes else "Time passes without faults, and"
        lines += ["", f"  {opening} steps like these repeat:", *_moments(standstill.repeated)]
    if moment := standstill.telling_moment:
        lines += _exchange(run, moment.number, moment.step.new)
    last_number = len(run.actions) + len(standstill.waiting)
    lines += ["", f"  After step {last_number}, the healthy servers have:", *_final_states(standstill.states)]
    if standstill.stuck:
        lines += ["", *wrapped(standstill.stuck, "  ")]
    return lines


def _moments(moments: list[HealthyStep]) -> list[str]:
    return [line for moment in moments for line in _numbered(moment.number, moment.text)]


def _final_states(states: list[State]) -> list[str]:
    """Return a table with one row for each server."""
    rows = [
        (state.id, type(state.role).__name__.lower(), f"term {state.current_term}", f"commit {state.commit_index}")
        for state in states
    ]
    widths = [max(map(len, column)) + 2 for column in zip(*rows, strict=True)]
    lines = []
    for state, row in zip(states, rows, strict=True):
        cells = "".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True))
        lines += wrapped(_log_in_words(state.log), f"      {cells}")
    return lines


def _log_in_words(log: Log) -> str:
    """Describe a log by its terms: "a snapshot up to entry 2 of term 1, entries 3 to 5 of term 2"."""
    parts = []
    for term, of_that_term in groupby(log, key=lambda numbered: numbered[1].term):
        indexes = [index for index, _ in of_that_term]
        parts.append(f"{Entries(indexes[0], indexes[-1])} of term {term}")
    if len(parts) > _MAX_TERMS:
        parts[:-_MAX_TERMS] = ["…"]
    if snapshot_index := log.snapshot.last_included_index:
        parts.insert(0, f"a snapshot up to entry {snapshot_index} of term {log.snapshot.last_included_term}")
    return ", ".join(parts) or "an empty log"
