"""Draw the capstone's verdict: the row of stages, and then either the mistake or what to write next.

The page grows to several screens, and the lesson's text is far from its end. So the card repeats the instructions.
"""

import re
from html import escape
from typing import TYPE_CHECKING

from raft_lab.base.words import names
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.course.capstone.blame import two_likeliest
from raft_lab.course.capstone.briefs import brief_of
from raft_lab.course.capstone.lines import Line
from raft_lab.course.capstone.stages import STAGES, Stage
from raft_lab.course.exercises.feedback.card import (
    ACCENT,
    ALARM,
    CODE_FONT,
    LINE,
    LINK,
    SOFT,
    WASH,
    element,
    folded,
    invitation,
    marked_up,
    paragraph,
    with_inline_styles,
)
from raft_lab.one_page.mistakes import PLACE

if TYPE_CHECKING:
    from raft_lab.course.capstone.verdict import CapstoneVerdict

_MAX_LINES = 2  # more do not fit beside the run; the listing below it has them all
_STAGE = "flex:1 1 auto;padding:2px 1px;border-radius:8px;text-align:center;white-space:nowrap"
_LOOKS = {
    "passed": f"border:2px solid {ACCENT};background:{ACCENT};color:#fff",
    "failed": f"border:2px solid {ALARM};background:{ALARM};color:#fff",
    "next": f"border:2px solid {LINK}",
    "later": f"border:2px dashed {LINE};color:{SOFT}",
}
_SIGNS = {"passed": "✓", "failed": "✗"}
_SIGNATURE = f"margin:10px 0 3px;font:700 {CODE_FONT};color:{LINK}"
_RULES = f"align-self:start;padding:2px 12px 8px;border-radius:11px;background:{WASH};font-size:13px"
_COLUMN = "flex:1 1 320px;min-width:0"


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


def reminder_of(stage: int) -> str:
    """Return the folded instructions for a stage, to show below its failing run."""
    return with_inline_styles(folded(f"Show what stage {stage} asks for", _instructions(stage)))


def listing_of(verdict: "CapstoneVerdict") -> str:
    """Return all blamed lines with their values, a folded list of all lines that ran, and the caveat."""
    blamed = [line for line in verdict.code if line.number in verdict.blamed]
    html = ""
    if len(blamed) > _MAX_LINES or any(line.values for line in blamed):
        heading = paragraph(f"All lines to look at in step {verdict.wrong_step}", "heading")
        html += element("div", "case", heading + "".join(map(_line_with_values, blamed)))
    if len(verdict.code) > len(blamed):
        html += folded(f"Show every line that ran in step {verdict.wrong_step}", "".join(map(_line, verdict.code)))
    if verdict.caveat:
        html += paragraph(marked_up(verdict.caveat))
    return with_inline_styles(html)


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
    return "later"


def _praise(verdict: "CapstoneVerdict") -> list[str]:
    # The grader looks for the ✓ and its sentence in saved output, so no element may come between their words.
    return [
        paragraph(escape(verdict.headline), "headline"),
        paragraph(f"{brief_of(len(STAGES)).achieved} Noor is waiting below, under <b>The longest night</b>."),
        paragraph(marked_up(verdict.looked), "quiet"),
    ]


def _next_stage(verdict: "CapstoneVerdict") -> list[str]:
    stage = STAGES[verdict.stages_passed]
    headline = f"Next is stage {stage.number}, the {stage.name}."
    if verdict.stages_passed:
        headline = f"{brief_of(verdict.stages_passed).achieved} {headline}"
    parts = [paragraph(headline, "headline")]
    if len(verdict.unwritten) < len(stage.needs):
        parts.append(paragraph(marked_up(f"Its check begins when you have also written {names(verdict.unwritten)}.")))
    return [*parts, _instructions(stage.number)]


def _instructions(stage: int) -> str:
    brief = brief_of(stage)
    duties = "".join(
        f'<div translate="no" style="{_SIGNATURE}">{escape(code)}</div><div>{_with_code(duty)}</div>'
        for code, duty in brief.write.items()
    )
    duties += paragraph(f"Stuck? There are hints below, under <b>Stage {stage}</b>.", "quiet")
    rules = "".join(paragraph(f"<b>Rule {rule.number}.</b> {escape(rule.exact)}") for rule in brief.rules)
    strip = f"{_COLUMN};{_RULES}"
    columns = f'<div style="{_COLUMN};flex-grow:3">{duties}</div><div style="{strip}">{rules}</div>'
    return f'<div style="display:flex;flex-wrap:wrap;gap:18px;margin-top:8px">{columns}</div>'


def _with_code(text: str) -> str:
    return re.sub("`(.*?)`", element("span", "code", r"\1"), escape(text))


def _mistake(verdict: "CapstoneVerdict") -> list[str]:
    sentence = verdict.mistake or verdict.summary
    run = verdict.counterexample
    is_error = PLACE.search(sentence) or (run and run.violation.invariant == NO_HANDLER_FAILS)
    if is_error:  # its message is too long for a headline
        parts = [paragraph("✗ Your code stops with an error.", "headline"), *map(_error, sentence.splitlines())]
    else:
        parts = [paragraph(escape(f"✗ {sentence}"), "headline")]
    if verdict.code:
        parts.append(_own_lines(verdict))
    if verdict.note:
        parts.append(paragraph(marked_up(verdict.note)))
    if verdict.harm:
        parts.append(paragraph(escape(verdict.harm), "harm"))
    if verdict.looked:
        parts.append(paragraph(marked_up(verdict.looked), "quiet"))
    if verdict.rule:
        parts.append(folded("Show the rule", paragraph(marked_up(verdict.rule))))
    if run:
        parts.append(paragraph(invitation(run), "quiet"))
    return parts


def _error(sentence: str) -> str:
    """Return a sentence about an error. If it names one of the student's lines, that line follows in a box."""
    html = paragraph(marked_up(PLACE.sub("", sentence)))
    if place := PLACE.search(sentence):
        line = Line(int(place["number"]), place["function"], place["text"])
        html += element("div", "case", paragraph(escape(f"Your code in {line.function}"), "heading") + _line(line))
    return html


def _own_lines(verdict: "CapstoneVerdict") -> str:
    """Return a box with up to two blamed lines. If there are none, it lists the lines that ran."""
    blamed = [line for line in verdict.code if line.number in verdict.blamed]
    if blamed:
        heading = f"Your code in step {verdict.wrong_step}"
        if len(blamed) > _MAX_LINES:
            heading += " (more below)"
            blamed = two_likeliest(blamed)
        rows = [_line(line) for line in blamed]
    else:
        heading = f"The lines that ran in step {verdict.wrong_step}"
        functions = dict.fromkeys(line.function for line in verdict.code)
        rows = [paragraph(marked_up(f"{name}: {_ranges(verdict.code, name)}")) for name in functions]
    return element("div", "case", paragraph(heading, "heading") + "".join(rows))


def _ranges(code: tuple[Line, ...], function: str) -> str:
    """Return the numbers of a function's lines, as in "31–33, 36"."""
    numbers = sorted({line.number for line in code if line.function == function})
    starts = [number for number in numbers if number - 1 not in numbers]
    ends = [number for number in numbers if number + 1 not in numbers]
    return ", ".join(str(start) if start == end else f"{start}–{end}" for start, end in zip(starts, ends, strict=True))


def _line_with_values(line: Line) -> str:
    values = f'<div style="margin-left:32px;font-size:12px;color:{SOFT}">{escape(line.values)}</div>'
    return _line(line) + (values if line.values else "")


def _line(line: Line) -> str:
    style = f"display:flex;gap:8px;margin-top:4px;font:{CODE_FONT};font-size:12px;line-height:1.35"
    code = escape(line.text.strip() or f"in {line.function}").replace("(", "(<wbr>")
    return f'<div translate="no" style="{style}"><b style="flex:none">{line.number}</b><span>{code}</span></div>'
