"""Explain a mistake: with a short run, the student's own lines, the harm, and the rule of the card."""

import re
from collections.abc import Sequence
from dataclasses import replace

from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.capstone.evidence import Evidence, shown_run
from raft_lab.course.capstone.lines import Line
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.promises.mistake import Kind
from raft_lab.course.capstone.search import Finding
from raft_lab.course.capstone.stages import POINTS_PER_STAGE, STAGES
from raft_lab.course.capstone.trial import event_of
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.card.contents import contents
from raft_lab.course.exercises.feedback.harms import harm_of
from raft_lab.course.exercises.verdict import EXPLORATION
from raft_lab.sim import Violation
from raft_lab.sim.actions import Crash

_CONDITIONS = ("if ", "elif ", "while ", "case ")


def failed_at(stage: int, mistake: str) -> CapstoneVerdict:
    """Return the verdict on a page whose earlier stages have passed."""
    return CapstoneVerdict(
        False,
        f"Stage {stage}, the {STAGES[stage - 1].name}: {mistake}",
        points=POINTS_PER_STAGE * (stage - 1),
        stages_passed=stage - 1,
        failed_stage=stage,
        mistake=mistake,
    )


def explained(page: PageAnswer, finding: Finding, evidence: Evidence) -> CapstoneVerdict:
    """Return the verdict on a mistake, with the run in `evidence`."""
    mistake, wrong = evidence.broken.mistake, evidence.broken.steps[-1]
    sentence, kind = mistake.sentence(wrong), mistake.kind
    verdict = replace(failed_at(finding.stage, sentence), layer=EXPLORATION)
    if error := mistake.details.get("error"):  # its message already names the line
        run, number = shown_run(evidence, Violation(NO_HANDLER_FAILS, sentence, failure_kind=error.kind))
        return replace(verdict, counterexample=run, wrong_step=number, failure_kind=error.kind)

    promise = f"Rule {kind.rule}" if kind.rule else "The contract"
    violation = evidence.harmed.violation if evidence.harmed else Violation(promise, sentence, (wrong.new.id,))
    run, number = shown_run(evidence, violation)
    harm = f"In step {len(run.actions)}, {violation.reason} {harm_of(violation)}" if evidence.harmed else kind.harm
    code: tuple[Line, ...] = ()
    if not isinstance(wrong.action, Crash):
        lines = page.lines(finding.playing, finding.story.entries_per_message, wrong.old, event_of(wrong.action))
        code = tuple(Line(*line) for line in lines)
    verdict = replace(verdict, counterexample=run, wrong_step=number, harm=harm, code=code, blamed=_blamed(code, kind))
    return replace(verdict, rule=_rule_in_words(kind.rule), rule_number=kind.rule)


def _blamed(code: Sequence[Line], kind: Kind) -> tuple[int, ...]:
    """Return the line that had the wrong effect, after the line that most likely led to it."""
    positions = [position for position, line in enumerate(code) if kind.effect in line.effects]
    if not positions:
        return ()
    # A log often goes wrong where entries are deleted, before others are appended. Elsewhere, the last word counts.
    position = positions[0] if kind.effect == "log" else positions[-1]
    cause = _cause_of(code[position], code[:position], kind.clue)
    return (cause.number, code[position].number) if cause else (code[position].number,)


def _cause_of(effect: Line, earlier: Sequence[Line], clue: str) -> Line | None:
    """Return the latest line that matches the clue. Without a clue, return the condition around the effect."""
    if clue:
        handlers = (line for line in reversed(earlier) if line.function != "on_any_message")
        return next((line for line in handlers if re.search(clue, line.text.partition("#")[0])), None)
    for line in reversed(earlier):
        if line.function == effect.function and _indentation(line) < _indentation(effect):
            return line if line.text.lstrip().startswith(_CONDITIONS) else None
    return None


def _indentation(line: Line) -> int:
    return len(line.text) - len(line.text.lstrip())


def _rule_in_words(number: int) -> str:
    if not number:
        return ""
    rule = contents().rules[number - 1]
    return f'Rule {number}, "{rule.name}": {rule.exact} ({rule.section})'
