"""Say where a safe page lacks a rule, or is needlessly slow. That costs no points."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from raft_lab.check.directed_runs.directed import figure_8
from raft_lab.check.directed_runs.directed_run import LEADER
from raft_lab.check.directed_runs.promises.mistake import Mistake
from raft_lab.check.directed_runs.server_step import ServerStep
from raft_lab.check.directed_runs.trial import Broken, Trial
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.card.contents import contents
from raft_lab.raft import AppendEntries, Outcome, State
from raft_lab.sim.actions import Action


def remarks_on(noted: Iterable[tuple[Mistake, ServerStep]]) -> str:
    """Return one line for each harm that can follow from what the runs have `noted`."""
    lines: dict[str, str] = {}
    for mistake, step in noted:
        kind = mistake.kind
        rule = f' See the rule "{contents().rules[kind.rule - 1].name}".' if kind.rule else ""
        lines.setdefault(kind.harm, f"{mistake.sentence(step)} {kind.harm}{rule}")
    return "\n".join(lines.values())


def missing_term_test(page: PageAnswer, written: int) -> Iterator[tuple[Mistake, ServerStep]]:
    """Play Figure 8 with short messages. Other mistakes do not count: a right page may rely on whole messages.

    A leader that appends a no-op and sends all missing entries never meets Figure 8 by itself, because each
    confirmation includes the no-op.
    """
    if written < LEADER:
        return
    try:
        figure_8(_WithShortMessages(page.server(written, 1), 3))
    except Broken as broken:
        if broken.mistake.name == "old_term_committed":
            yield Mistake("lacks_term_test", **broken.mistake.details), broken.steps[-1]


class _WithShortMessages(Trial):
    """A run in which each AppendEntries loses all entries but the first."""

    def _outcome(self, state: State, action: Action) -> Outcome:
        outcome = super()._outcome(state, action)
        cut = (replace(m, entries=m.entries[:1]) if isinstance(m, AppendEntries) else m for m in outcome.messages)
        return replace(outcome, messages=tuple(cut))
