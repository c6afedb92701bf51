"""Draw a verdict as a card in the look of the lab.

The card of a wrong answer shows what goes wrong. What Raft does instead is folded, so students can work it out first.
All styles are inline, because some editors remove a style sheet from an output. The colours follow the notebook's text.
"""

import re
from html import escape
from typing import TYPE_CHECKING

from raft_lab.base.browser import on_a_page
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS

if TYPE_CHECKING:
    from raft_lab.check.counterexample import Counterexample
    from raft_lab.compare.differences import Difference
    from raft_lab.course.exercises.verdict import Verdict

PAPER = "https://raft.github.io/raft.pdf"
DISSERTATION = "https://github.com/ongardie/dissertation"
_SOURCES = re.compile(r"(?P<ours>Figure 2\b)|(?P<paper>§\d+(?:\.\d+)*|Figure \d+)|dissertation(?: \d+(?:\.\d+)*)?")
_NAME_IN_CODE = re.compile(r"\b(?:self\.)?[a-z]+(?:_[a-z]+)+\b")
_SMALLEST = "The smallest case"
_PLACE = re.compile(rf"(?P<place>Step \d+ of the run below|{_SMALLEST}): ")

# As in view/static/frame/theme.css. White text is readable on the first three in both themes.
_ALARM, _ACCENT, _GREY = "#c24400", "#00629c", "#565b64"
_LINE = "color-mix(in srgb, currentColor 20%, transparent)"
_WASH = "color-mix(in srgb, currentColor 5%, transparent)"
_LINK = "color-mix(in srgb, #2b93d1 65%, currentColor)"
_FONT = "14px/1.45 Inter, system-ui, sans-serif"
_CODE_FONT = "0.92em ui-monospace, Menlo, Consolas, monospace"
_QUIET = "font-size:13px;color:color-mix(in srgb, currentColor 80%, transparent)"  # opacity would make links too pale


def card_of(verdict: "Verdict") -> str:
    """Return the HTML of a verdict, with its invisible record."""
    parts = _reminder(verdict) if verdict.is_reminder else _judgement(verdict)
    if verdict.record:
        parts.append(verdict.record.html())
    border = f"2px solid {_LINK}" if verdict.passed else f"1px solid {_LINE}"
    style = f"box-sizing:border-box;margin:4px 0;padding:12px 18px;border:{border};border-radius:14px;font:{_FONT}"
    return f'<div class="raft-verdict" style="{style};overflow-wrap:anywhere">{"".join(parts)}</div>'


def _reminder(verdict: "Verdict") -> list[str]:
    parts = [_paragraph(escape(verdict.summary), "margin:0")]
    if verdict.line:
        parts.append(_paragraph(escape(verdict.line), f"font:{_CODE_FONT};user-select:all"))
    return parts


def _judgement(verdict: "Verdict") -> list[str]:
    # The grader looks for the ✓ and its sentence in saved output, so no element may come between their words.
    headline = _paragraph(escape(verdict.headline), "margin:6px 0 0;font-size:17px;font-weight:700;line-height:1.3")
    parts = [_tag(verdict), headline]
    if verdict.harm:
        parts.append(_paragraph(escape(verdict.harm)))
    if verdict.difference:
        parts.append(_situation(verdict.difference, is_open=verdict.passed, has_a_lab=bool(verdict.counterexample)))
    if verdict.picture:
        parts.append(verdict.picture)
    if verdict.looked and (verdict.passed or not verdict.picture):
        parts.append(_paragraph(_marked_up(verdict.looked), _QUIET if verdict.passed else ""))
    if verdict.rule:
        parts.append(_folded("Show the rule", _paragraph(_marked_up(verdict.rule))))
    if verdict.counterexample:
        parts.append(_paragraph(_invitation(verdict.counterexample), _QUIET))
    if links := _links_for(verdict.summary):
        parts.append(_paragraph(links, _QUIET))
    if verdict.advice:
        parts.append(_paragraph(escape(verdict.advice), _QUIET))
    return parts


def _tag(verdict: "Verdict") -> str:
    if verdict.passed:
        words, colour = "Passed", _ACCENT
    elif verdict.harm:
        words, colour = "A promise breaks", _ALARM
    else:
        words, colour = "Partly right" if verdict.points else "Not yet", _GREY
    shape = "display:inline-block;padding:0 9px;border-radius:10px;font-size:12px;font-weight:700;line-height:20px"
    return f'<span style="{shape};background:{colour};color:#fff">{words}</span>'


def _situation(difference: "Difference", *, is_open: bool, has_a_lab: bool) -> str:
    """Return a box with the situation in which the answer differs from Raft."""
    place = _PLACE.match(difference.situation)
    title = place["place"] if place else _SMALLEST
    is_another_story = has_a_lab and title == _SMALLEST
    if is_another_story:
        title = "A smaller case than the run below"
    situation = difference.situation[place.end() :] if place else difference.situation
    heading = "How these servers differ from Raft" if is_open else f"{title}: your code differs from Raft"
    seen = _paragraph(heading, "margin:0;font-size:13px;font-weight:700")
    seen += _paragraph(_marked_up(situation), "margin:2px 0 0")
    contrast = _paragraph(_marked_up(f"{difference.expected} {difference.found}"))
    rule = _paragraph(_marked_up(difference.rule)) if difference.rule else ""
    is_error = difference.about in ("error", "purity")
    if is_open:
        rest = contrast + rule
    elif is_error:  # nobody can guess an error message
        rest = contrast + (rule and _folded("Show the rule", rule))
    else:
        rest = _folded("What should happen here? Show what Raft does, and why", contrast + rule)
    style = f"margin:10px 0 0;padding:9px 12px;border-radius:11px;background:{_WASH}"
    box = f'<div style="{style}">{seen}{rest}</div>'
    if is_another_story and not (is_open or is_error):  # the headline and the lab already tell one story
        return _folded("Stuck? Show a small case in which your code goes wrong", box)
    return box


def _invitation(run: "Counterexample") -> str:
    steps = len(run.actions)
    if run.violation.invariant == NO_HANDLER_FAILS:
        return "The lab below shows the moment before your code fails."
    if steps == 0:
        return "The lab below shows this situation."
    if steps == 1:
        return "The lab below shows the result of a single step. Press <b>Back</b> to see the situation before it."
    return f"The lab below shows the last of {steps} steps. Press <b>Back</b> to see how it happened."


def _links_for(summary: str) -> str:
    """Return links to the sources that a headline cites, or ''."""
    links = [_link(source) for source in _SOURCES.finditer(summary)]
    return f"Read it in the source: {', '.join(links)}." if links else ""


def _folded(title: str, content: str) -> str:
    style = f"display:list-item;width:fit-content;min-height:24px;color:{_LINK};font-size:13px;font-weight:600"
    return (
        f'<details style="margin:6px 0 0"><summary style="{style};cursor:pointer">{title}</summary>{content}</details>'
    )


def _paragraph(html: str, style: str = "") -> str:
    return f'<p style="margin:6px 0 0;max-width:820px;text-align:left;{style}">{html}</p>'


def _marked_up(text: str) -> str:
    """Return text as HTML, in which names from the code look like code, and sources are links."""
    html = _NAME_IN_CODE.sub(rf'<span style="font:{_CODE_FONT}">\g<0></span>', escape(text, quote=False))
    return _SOURCES.sub(_link, html)


def _link(source: re.Match[str]) -> str:
    figure_2 = "figure-2.html" if on_a_page() else "figure-2.md"
    address = {"ours": figure_2, "paper": PAPER}.get(source.lastgroup or "", DISSERTATION)
    return f'<a href="{address}" style="color:{_LINK};text-decoration:underline">{source[0]}</a>'
