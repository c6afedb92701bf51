"""Draw the capstone's verdict: the row of stages, and then either the mistake or what to write next.

The lesson folds the text of all stages. So the card shows the instructions for the one that the student is working on.
"""

from html import escape
from typing import TYPE_CHECKING

from raft_lab.base.words import names
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.capstone.briefs import brief_of
from raft_lab.course.capstone.stages import POINTS_PER_STAGE, STAGES, Stage
from raft_lab.course.exercises.feedback.card import (
    ACCENT,
    ALARM,
    CODE_FONT,
    LINE,
    LINK,
    SOFT,
    WASH,
    earnings,
    folded,
    invitation,
    marked_up,
    opening,
    paragraph,
    remark_of,
    with_inline_styles,
)

if TYPE_CHECKING:
    from raft_lab.course.capstone.verdict import CapstoneVerdict

_STAGE = "flex:1 1 auto;padding:2px 1px;border-radius:8px;text-align:center;white-space:nowrap"
_LOOKS = {
    "passed": f"border:2px solid {ACCENT};background:{ACCENT};color:#fff",
    "failed": f"border:2px solid {ALARM};background:{ALARM};color:#fff",
    "next": f"border:2px solid {LINK}",
    "later": f"border:2px dashed {LINE};color:{SOFT}",
    "not checked": f"border:2px solid {LINE};color:{SOFT}",
}
_SIGNS = {"passed": "✓", "failed": "✗"}
_SIGNATURE = f"margin:10px 0 3px;font:700 {CODE_FONT};color:{LINK}"
_RULES = f"align-self:start;padding:2px 12px 8px;border-radius:11px;background:{WASH};font-size:13px"
_COLUMN = "flex:1 1 320px;min-width:0"
_WHAT_FOLLOWS = "Noor is waiting below, under <b>The longest night</b>. After her come etcd and real Kubernetes."


def content_of(verdict: "CapstoneVerdict") -> str:
    """Return the HTML inside the card."""
    if verdict.passed:
        parts = _praise(verdict)
    elif verdict.unwritten:
        parts = _next_stage(verdict)
    else:
        parts = _mistake(verdict)
    if verdict.advice:
        parts.append(paragraph(escape(verdict.advice), "quiet"))
    return _row(verdict) + "".join(parts)


def instructions_below(verdict: "CapstoneVerdict") -> str:
    """Return what comes below the run: the instructions for the stage that fails or is next, and the caveat."""
    if not (verdict.failed_stage or (verdict.unwritten and verdict._shown.has_a_run)):
        return ""
    caveat = paragraph(marked_up(verdict.caveat)) if verdict.caveat else ""
    stage = STAGES[verdict.failed_stage - 1 if verdict.failed_stage else verdict.stages_passed]
    heading = paragraph(f"You are working on stage {stage.number}, the {stage.name}", "heading")
    return with_inline_styles(caveat + heading + _instructions(stage.number))


def _row(verdict: "CapstoneVerdict") -> str:
    boxes = []
    for stage in STAGES:
        status = _status_of(stage, verdict)
        sign = _SIGNS.get(status, stage.number)
        label = f"Stage {stage.number}, the {stage.name}: {status}"
        style = f"{_STAGE};{_LOOKS[status]}"
        boxes.append(f'<div role="img" aria-label="{label}" style="{style}"><b>{sign}</b><br>{stage.name}</div>')
    style = "display:flex;gap:3px;max-width:520px;font-size:12px;line-height:1.2"
    return f'<div style="{style}">{"".join(boxes)}</div>'


def _status_of(stage: Stage, verdict: "CapstoneVerdict") -> str:
    if stage.number <= verdict.stages_passed:
        return "passed"
    if stage.number == verdict.failed_stage:
        return "failed"
    if verdict.unwritten and stage.number == verdict.stages_passed + 1:
        return "next"
    return "not checked" if stage.number < verdict.failed_stage else "later"


def _praise(verdict: "CapstoneVerdict") -> list[str]:
    # The grader looks for the ✓ and its sentence in saved output, so no element may come between their words.
    return [
        paragraph(escape(verdict.headline), "headline"),
        paragraph(f"{brief_of(len(STAGES)).achieved} {_WHAT_FOLLOWS}"),
        *remark_of(verdict),
        *invitation(verdict),
        paragraph(f"{earnings(verdict)} {marked_up(verdict.looked)}", "quiet"),
    ]


def _next_stage(verdict: "CapstoneVerdict") -> list[str]:
    stage = STAGES[verdict.stages_passed]
    headline = f"Next is stage {stage.number}, the {stage.name}."
    if verdict.stages_passed:
        headline = f"{brief_of(verdict.stages_passed).achieved} {headline}"
    parts = [paragraph(headline, "headline")]
    if verdict.points:
        parts.append(paragraph(f"{earnings(verdict)} Each stage adds {POINTS_PER_STAGE:g}.", "small"))
    if len(verdict.unwritten) < len(stage.needs):
        parts.append(paragraph(marked_up(f"Its check begins when you have also written {names(verdict.unwritten)}.")))
    below = paragraph(f"<b>The instructions for stage {stage.number} are below the lab.</b>")
    instructions = below if verdict._shown.has_a_run else _instructions(stage.number)
    return [*parts, *remark_of(verdict), *invitation(verdict), instructions]


def _instructions(stage: int) -> str:
    brief = brief_of(stage)
    duties = "".join(
        f'<div translate="no" style="{_SIGNATURE}">{escape(code)}</div><div>{marked_up(duty)}</div>'
        for code, duty in brief.write.items()
    )
    duties += paragraph(f"Stuck? There are hints below, under <b>Stage {stage}</b>.", "quiet")
    rules = "".join(paragraph(f"<b>{escape(rule.name)}.</b> {escape(rule.exact)}") for rule in brief.rules)
    strip = f"{_COLUMN};{_RULES}"
    columns = f'<div style="{_COLUMN};flex-grow:3">{duties}</div><div style="{strip}">{rules}</div>'
    return f'<div style="display:flex;flex-wrap:wrap;gap:18px;margin-top:8px">{columns}</div>'


def _mistake(verdict: "CapstoneVerdict") -> list[str]:
    sentence = verdict.mistake or verdict.summary
    run = verdict.counterexample
    parts = opening(verdict, sentence, is_error=bool(run and run.violation.invariant == NO_HANDLER_FAILS))
    if verdict.note:
        parts.append(paragraph(marked_up(verdict.note)))
    if verdict.harm:
        parts.append(paragraph(escape(verdict.harm), "harm"))
    if verdict.looked:
        parts.append(paragraph(marked_up(verdict.looked), "quiet"))
    if verdict.rule:
        parts.append(folded("Show the rule", paragraph(marked_up(verdict.rule))))
    return parts + invitation(verdict)
