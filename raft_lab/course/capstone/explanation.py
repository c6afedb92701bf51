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
    position = next((position for position, line in enumerate(code) if kind.effect in line.effects), None)
    if position is None:
        return ()
    earlier = code[:position]
    if kind.clue:
        causes = [line for line in earlier if re.search(kind.clue, line.text.partition("#")[0])]
    else:
        causes = [line for line in earlier if line.text.lstrip().startswith(_CONDITIONS)]
    # These lines run for every message, and seldom explain what its own handler does.
    if code[position].function != "on_any_message":
        causes = [line for line in causes if line.function != "on_any_message"]
    return tuple(line.number for line in (*causes[-1:], code[position]))


def _rule_in_words(number: int) -> str:
    if not number:
        return ""
    rule = contents().rules[number - 1]
    return f'Rule {number}, "{rule.name}": {rule.exact} ({rule.section})'
