"""Explain a mistake: with a short run, the student's own lines, the harm, and the rule of the card."""

from dataclasses import replace

from raft_lab.check.directed_runs.promises.stalls import first_wrong_step
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.capstone.evidence import Evidence, shown_run
from raft_lab.course.capstone.notes import caveat_on, notes_on
from raft_lab.course.capstone.page_answer import PageAnswer
from raft_lab.course.capstone.search import FoundMistake
from raft_lab.course.capstone.stages import POINTS_PER_STAGE, STAGES
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.card.contents import contents
from raft_lab.course.exercises.feedback.harms import harm_of
from raft_lab.course.exercises.verdict import EXPLORATION
from raft_lab.sim import Violation

_RETRY = 13  # the rule on what a leader does after a refusal
_NO_HARM_FOUND = "The check has found no run in which this harms a customer, but Raft does not allow this step."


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


def explained(page: PageAnswer, finding: FoundMistake, evidence: Evidence) -> CapstoneVerdict:
    """Return the verdict on a mistake, with the run in `evidence`."""
    mistake, wrong = evidence.broken.mistake, evidence.broken.steps[-1]
    sentence, kind = mistake.sentence(wrong), mistake.kind
    shortened = finding._replace(broken=evidence.broken)
    verdict = replace(failed_at(finding.stage, sentence), layer=EXPLORATION)
    if note := " ".join(notes_on(shortened, page)):
        verdict = replace(verdict, summary=f"{verdict.summary}\n{note}", note=note)
    if caveat := caveat_on(shortened, page):
        verdict = replace(verdict, summary=f"{verdict.summary}\n{caveat}", caveat=caveat)
    if error := mistake.details.get("error"):
        run, number = shown_run(evidence, Violation(NO_HANDLER_FAILS, sentence, failure_kind=error.kind))
        code = () if error.kind else finding.lines(page, wrong)  # a step that never ends cannot be traced
        verdict = replace(verdict, harm=kind.harm, code=code, failure_kind=error.kind)
        return replace(verdict, counterexample=run, wrong_step=number)

    cause = first_wrong_step(evidence.broken.steps, mistake)
    rule = _RETRY if mistake.name == "never_goes_on" and not getattr(cause.message, "success", True) else kind.rule
    promise = f'The rule "{contents().rules[rule - 1].name}"' if rule else "The contract"
    violation = evidence.harmed.violation if evidence.harmed else Violation(promise, sentence, (wrong.new.id,))
    run, number = shown_run(evidence, violation)
    when = "After" if violation.invariant == "Leader Completeness" else "In"  # the leader may have won much earlier
    harm = kind.harm or _NO_HARM_FOUND
    if evidence.harmed:
        harm = f"{when} step {len(run.actions)}, {violation.reason} {harm_of(violation)}"
    verdict = replace(verdict, counterexample=run, wrong_step=number, harm=harm, code=finding.lines(page, cause))
    stall = sentence.partition(". ")[0].removesuffix(".") if kind.is_stall else ""
    return replace(verdict, rule=_rule_in_words(rule), rule_number=rule, _stall=stall)


def _rule_in_words(number: int) -> str:
    if not number:
        return ""
    rule = contents().rules[number - 1]
    return f"{rule.name}. {rule.exact} ({rule.section})"
