"""Draw a verdict as a card in the look of the lab.

The card of a wrong answer says what happened, what the code did, and why that can hurt. What Raft does instead is
folded, so students can work it out first.

Each element is written with a class, and then gets inline styles, because some editors remove a style sheet from an
output. Its colours follow the notebook's text. In a lab, view/static/lab/verdict.css makes it tighter if room is short.
"""

import re
import zlib
from html import escape
from typing import TYPE_CHECKING

from raft_lab.base.browser import on_a_page
from raft_lab.base.showing import NO_FORMULAS
from raft_lab.check.fuzz.stepper import NO_HANDLER_FAILS
from raft_lab.guard.explaining import parts_of

if TYPE_CHECKING:
    from raft_lab.check.compare.differences import Difference
    from raft_lab.check.counterexample import Counterexample
    from raft_lab.course.exercises.verdict import Verdict

PAPER = "https://raft.github.io/raft.pdf"
DISSERTATION = "https://github.com/ongardie/dissertation"
_SOURCES = re.compile(r"(?P<ours>Figure 2\b)|(?P<paper>§\d+(?:\.\d+)*|Figure \d+)|dissertation(?: \d+(?:\.\d+)*)?")
_CODE = re.compile("`[^`]+`")
_NAME = r"(?<![\w.])(?:[a-z]+\.)*[a-z]+(?:_[a-z]+)+\b|\bself\.\w+"
_BRACKETS = r"\((?:[^()`]|\([^()`]*\))*\)|\[[^\[\]`]*\]"
# A name takes its attributes, arguments and indexes along, and a quotation that has a name is code from end to end.
_CODE_OR_NAME = re.compile(
    rf"{_CODE.pattern}|(?<=“)[^“”`]*?(?:{_NAME})[^“”`]*(?=”)|(?:{_NAME}|\b[a-z]+(?=\((?:{_NAME})))(?:\.\w+|{_BRACKETS})*"
)
_SMALLEST = "The smallest case"
_START_TAG = re.compile(r'<(?P<tag>\w+) class="rl-verdict-(?P<part>\w+)"')

# As in view/static/frame/theme.css. White text is readable on the first three in both themes.
ALARM, ACCENT, _GREY = "#c24400", "#00629c", "#565b64"
LINE = "color-mix(in srgb, currentColor 20%, transparent)"
WASH = "color-mix(in srgb, currentColor 5%, transparent)"
LINK = "color-mix(in srgb, #2b93d1 65%, currentColor)"
_FONT = "14px/1.45 Inter, system-ui, sans-serif"
CODE_FONT = "0.93em ui-monospace, Menlo, Consolas, monospace"
SOFT = "color-mix(in srgb, currentColor 80%, transparent)"  # opacity would make links too pale
_TEXT = "margin:6px 0 0;max-width:820px;text-align:left"
_TAG = "display:inline-block;padding:0 9px;border-radius:10px;font-size:12px;font-weight:700;line-height:20px"
_OPENER = "display:list-item;width:fit-content;min-height:24px;font-size:13px;font-weight:600;cursor:pointer"
_INLINE_STYLES = {
    "passed": f"{_TAG};background:{ACCENT};color:#fff",
    "harmful": f"{_TAG};background:{ALARM};color:#fff",
    "failed": f"{_TAG};background:{_GREY};color:#fff",
    "headline": f"{_TEXT};font-size:17px;font-weight:700;line-height:1.3",
    "praise": f"{_TEXT};margin:0;font-weight:700",
    "milestone": f"{_TEXT};margin:0;font-size:17px;font-weight:700;line-height:1.3;color:{LINK}",
    "small": f"{_TEXT};margin:3px 0 0;max-width:none;font-size:12px;line-height:1.3;color:{SOFT}",
    "note": f"{_TEXT};margin:4px 0;padding-left:8px;border-left:3px solid {LINK};font-size:13px;line-height:1.3",
    "text": _TEXT,
    "harm": _TEXT,
    "quiet": f"{_TEXT};font-size:13px;color:{SOFT}",
    "reminder": f"{_TEXT};margin:0",
    "line": f"{_TEXT};font:{CODE_FONT};user-select:all",
    "case": f"margin:10px 0 0;padding:9px 12px;border-radius:11px;background:{WASH}",
    "heading": f"{_TEXT};margin:0 0 -4px;font-size:13px;font-weight:700",
    "fold": "margin:6px 0 0",
    "opener": f"{_OPENER};color:{LINK}",
    "code": f"font:{CODE_FONT}",
    "link": f"color:{LINK};text-decoration:underline",
}


def card_of(verdict: "Verdict") -> str:
    """Return the HTML of a verdict on its own, with its invisible record."""
    record = verdict.record.html() if verdict.record else ""
    return boxed(verdict._content(), is_stressed=verdict.passed, invisible=record)


def boxed(content: str, *, is_stressed: bool = False, invisible: str = "") -> str:
    """Return a card with inline styles around some HTML. What is `invisible` does not change the card's id."""
    html = with_inline_styles(content) + invisible
    border = f"2px solid {LINK}" if is_stressed else f"1px solid {LINE}"
    box = f"box-sizing:border-box;margin:4px 0;padding:12px 18px;border:{border};border-radius:14px"
    style = f"{box};font:{_FONT};overflow-wrap:anywhere"
    return f'<div class="raft-verdict {NO_FORMULAS}" data-card="{_id_of(content)}" style="{style}">{html}</div>'


def with_inline_styles(content: str) -> str:
    """Return HTML in which the parts of a card have styles in place of their classes."""
    return _START_TAG.sub(_with_inline_style, content)


def card_for_lab(verdict: "Verdict") -> dict[str, str]:
    """Return the `html` of a verdict for a lab's aside, and the `id` by which the lab finds the card of `card_of`."""
    content = verdict._content()
    html = _START_TAG.sub(lambda start: f'{_with_inline_style(start)} class="rl-verdict-{start["part"]}"', content)
    return {"id": _id_of(content), "html": html}


def banner_of(verdict: "Verdict") -> dict[str, str | bool]:
    """Return a verdict for the top of a workbench, where `view/static/workbench/banner.css` gives it its look."""
    content = verdict._content()
    return {"id": _id_of(content), "html": content, "has_failed": verdict._has_a_mistake()}


def situation_prefix(step_number: int | None) -> str:
    """Return the words that say where a verdict's difference comes from. A card has a heading in their place."""
    return f"{_SMALLEST}: " if step_number is None else f"Step {step_number} of the run: "


def content_of(verdict: "Verdict") -> str:
    """Return the HTML inside the card of an ordinary exercise."""
    if verdict._shown.milestone:
        return "".join(_achievement(verdict))
    return "".join(_reminder(verdict) if verdict.is_reminder else _judgement(verdict))


def _id_of(content: str) -> str:
    return f"{zlib.crc32(content.encode(errors='replace')):08x}"


def _with_inline_style(start: re.Match[str]) -> str:
    return f'<{start["tag"]} style="{_INLINE_STYLES[start["part"]]}"'


def _reminder(verdict: "Verdict") -> list[str]:
    # It may repeat a question's option, whose indentation matters and whose dollar signs begin no formula.
    as_written = f'<span class="mathjax_ignore" style="white-space:pre-wrap">{escape(verdict.summary)}</span>'
    parts = [paragraph(as_written, "reminder")]
    if verdict.line:
        parts.append(paragraph(escape(verdict.line), "line"))
    return parts + invitation(verdict)


def _achievement(verdict: "Verdict") -> list[str]:
    """Return a short card for a right answer with a milestone, so that its workbench fits below it."""
    small_print = [escape(verdict.advice), marked_up(verdict.looked), _links_for(verdict.summary)]
    return [
        paragraph(escape(verdict.headline), "praise"),
        paragraph(escape(verdict._shown.milestone), "milestone"),
        *remark_of(verdict),
        *_notes_on_the_file(verdict),
        paragraph(
            " ".join(
                [earnings(verdict), verdict._shown.in_the_file.place, marked_up(verdict._shown.news), *small_print]
            ),
            "small",
        ),
    ]


def stops_with_an_error(verdict: "Verdict") -> bool:
    """Return whether an answer has failed because one of its lines raises an error."""
    is_error = verdict.difference is not None and verdict.difference.about == "error"
    return not verdict.passed and (is_error or parts_of(verdict.summary) is not None)


def _judgement(verdict: "Verdict") -> list[str]:
    # The grader looks for the ✓ and its sentence in saved output, so no element may come between their words.
    parts = [_tag(verdict), *opening(verdict, verdict.summary, is_error=stops_with_an_error(verdict))]
    parts += [*remark_of(verdict), *_notes_on_the_file(verdict)]
    if verdict.harm and not verdict._line_with_a_slip():  # beside a lab, there is no room for both
        parts.append(paragraph(escape(verdict.harm), "harm"))
    if verdict.difference:
        parts.append(_situation(verdict, verdict.difference))
    small_print = " ".join(
        filter(None, [earnings(verdict), verdict._shown.in_the_file.place, marked_up(verdict.looked)])
    )
    if verdict.picture:
        parts.append(verdict.picture)
    if verdict.passed and small_print:
        parts.append(paragraph(small_print, "quiet"))
    elif verdict.looked and not (verdict.picture or verdict._shown.widget):
        parts.append(paragraph(marked_up(verdict.looked)))
    if verdict.rule:
        parts.append(folded("Show the rule", paragraph(marked_up(verdict.rule))))
    parts += invitation(verdict)
    if links := _links_for(verdict.summary):
        parts.append(paragraph(links, "quiet"))
    if verdict.advice:
        parts.append(paragraph(escape(verdict.advice), "quiet"))
    return parts


def opening(verdict: "Verdict", sentence: str, *, is_error: bool) -> list[str]:
    """Return a card's headline. An error is too long for one, so it follows in a box. So does a slip in the lines."""
    if verdict.passed:
        return [paragraph(escape(verdict.headline), "headline")]
    if is_error or parts_of(sentence):
        parts = [paragraph("✗ Your code stops with an error.", "headline"), *map(_error, sentence.splitlines())]
    else:
        parts = [paragraph(_with_code(escape(f"✗ {sentence}")), "headline")]
    if line := verdict._line_with_a_slip():
        parts.append(_about_a_line(f"Look at line {line.number}, in {line.function}", line.text, "", line.slip))
    return parts


def _error(sentence: str) -> str:
    """Return a sentence about an error. If it names one of the student's lines, it is in a box with that line."""
    parts = parts_of(sentence)
    if parts is None:
        return paragraph(marked_up(sentence))
    return _about_a_line(f"Line {parts.number}, in {parts.function}", parts.code, parts.error, parts.suggestion)


def _about_a_line(heading: str, code: str, error: str, suggestion: str) -> str:
    as_written = f'<span class="mathjax_ignore" translate="no" style="font:{CODE_FONT}">{escape(code.strip())}</span>'
    html = paragraph(escape(heading), "heading") + paragraph(as_written)
    if error:
        html += paragraph(marked_up(error))
    if suggestion:
        html += paragraph(f"<b>{marked_up(suggestion)}</b>")
    return element("div", "case", html)


def earnings(verdict: "Verdict") -> str:
    """Return the HTML that says how many points an answer has earned, or ''."""
    unit = "point" if verdict.points == 1 else "points"
    return f"<b>You have earned {verdict.points:g} {unit}.</b>" if verdict.points else ""


def remark_of(verdict: "Verdict") -> list[str]:
    """Return the box with a safe answer's remark, if it has one."""
    if not verdict.remark:
        return []
    sentences = "".join(paragraph(marked_up(line)) for line in verdict.remark.splitlines())
    return [element("div", "case", paragraph("A remark, which costs no points", "heading") + sentences)]


def _notes_on_the_file(verdict: "Verdict") -> list[str]:
    notes = verdict._shown.in_the_file.notes
    return [paragraph(f"<b>Your file:</b> {marked_up(notes)}", "note")] if notes else []


def _tag(verdict: "Verdict") -> str:
    if verdict._shown.has_a_run:  # it needs the height
        return ""
    if verdict.passed:
        return element("span", "passed", "Passed")
    if verdict.harm and verdict.counterexample:
        return element("span", "harmful", "A promise breaks")
    return element("span", "failed", "Partly right" if verdict.points else "Not yet")


def _situation(verdict: "Verdict", difference: "Difference") -> str:
    """Return a box with the situation in which the answer differs from Raft, and with what the answer does there."""
    number = difference.step_number
    situation = paragraph(marked_up(difference.situation.removeprefix(situation_prefix(number))))
    rule = paragraph(marked_up(difference.rule)) if difference.rule else ""
    if verdict.passed:  # the task was to hide a bug
        contrast = paragraph(marked_up(f"{difference.expected} {difference.found}"))
        box = element(
            "div", "case", paragraph("How these servers differ from Raft", "heading") + situation + contrast + rule
        )
        return folded("Show the bug", box) if verdict.counterexample else box  # beside a run, there is no room for it
    if number is not None:
        title = f"Step {number}"
    else:
        title = "A smaller case than this run" if verdict.counterexample else _SMALLEST
    deed = difference.what_the_code_does()
    is_said = deed in verdict.summary or difference.about == "error"
    seen = situation if is_said else situation + paragraph(f"<b>{marked_up(deed)}</b>")
    expected = "" if difference.about in ("error", "purity") else difference.expected.removesuffix(";") + "."
    solution = (paragraph(marked_up(expected)) if expected else "") + rule
    if verdict._shown.cluster:  # the workbench shows a situation, and needs the room
        step = "" if is_said or number is None else paragraph(f"<b>Step {number}:</b> {marked_up(deed)}")
        box = element("div", "case", paragraph(title, "heading") + (situation if step else seen) + solution)
        return step + folded("What should happen here?", box)
    fold = folded("What should happen here?", solution) if solution else ""
    return element("div", "case", paragraph(title, "heading") + seen + fold)


def invitation(verdict: "Verdict") -> list[str]:
    """Return the paragraphs about a verdict's run, and about what comes below it. The workbench explains itself."""
    is_offered = verdict._shown.way_out and not (verdict.passed or verdict.is_reminder)
    if verdict._shown.has_a_run:
        offer = "<b>One right answer is below the lab.</b>" if is_offered else ""
        words = f"{marked_up(verdict._shown.news)} {offer}".strip()
        return [paragraph(words)] if words else []
    if verdict.counterexample is None:
        return []
    if is_offered:
        below = "Your lines and one right answer are" if verdict.code else "One right answer is"
    else:
        below = "Your lines are" if verdict.code else ""
    words = _what_the_lab_shows(verdict.counterexample) + (f" <b>{below} below the lab.</b>" if below else "")
    return [paragraph(words, "quiet")]


def _what_the_lab_shows(run: "Counterexample") -> str:
    steps = len(run.actions)
    if run.violation.invariant == NO_HANDLER_FAILS:
        return "The lab shows the moment before your code fails."
    if steps == 0:
        return "The lab shows this situation."
    if steps == 1:
        return "The lab shows the result of a single step. Press <b>How did this happen?</b> to watch it."
    return f"The lab opens at the last of {steps} steps. Press <b>How did this happen?</b> for its key steps."


def _links_for(summary: str) -> str:
    """Return links to the sources that a headline cites, or ''."""
    links = [_link(source) for source in _SOURCES.finditer(summary)]
    return f"Read the rule in {', '.join(links)}." if links else ""


def folded(title: str, content: str) -> str:
    """Return HTML that shows its content only on request."""
    return element("details", "fold", element("summary", "opener", title) + content)


def paragraph(html: str, part: str = "text") -> str:
    """Return a paragraph with the class of a part of the card."""
    return element("p", part, html)


def element(tag: str, part: str, html: str) -> str:
    """Return an element with the class of a part of the card. `_INLINE_STYLES` lists the parts."""
    return f'<{tag} class="rl-verdict-{part}">{html}</{tag}>'


def marked_up(text: str) -> str:
    """Return text as HTML, in which names from the code look like code, and sources are links."""
    return _SOURCES.sub(_link, _with_code(escape(text, quote=False), _CODE_OR_NAME))


def _with_code(html: str, code: re.Pattern[str] = _CODE) -> str:
    return code.sub(lambda found: element("span", "code", found[0].strip("`")), html)


def _link(source: re.Match[str]) -> str:
    figure_2 = "figure-2.html" if on_a_page() else "figure-2.md"
    address = {"ours": figure_2, "paper": PAPER}.get(source.lastgroup or "", DISSERTATION)
    return f'<a class="rl-verdict-link" href="{address}">{source[0]}</a>'
