"""A rule and one of its strips as an SVG figure. It brings its own white paper, like the still picture of a lab."""

import re

from raft_lab.course.clauses.catalogue import CourseRule
from raft_lab.course.clauses.clause import Clause
from raft_lab.course.pictures.strips.panel import drawing_of, svg_of
from raft_lab.course.pictures.strips.recipe import recipe_for
from raft_lab.course.pictures.strips.strip import Strip, Strips, rule_in_words, strips_of
from raft_lab.view.palette import ACCENT, ALARM, FLOOR, INK, LINE, PAPER, SOFT
from raft_lab.view.picture.pen import MARGIN, QUIET, Block, Font, box, element, escaped, paragraph, placed, stacked

_WIDTH_WITHOUT_STRIP = 990
_GAP = 8
_RULE_FONT = Font(15)
_RULE_LINE_HEIGHT = 22


def figure(rule: CourseRule, clause: Clause | None, *, is_struck: bool = True) -> str:
    """Draw a rule. With a clause, also draw the run without that clause, or the run with the whole rule."""
    if clause is None:
        width = _WIDTH_WITHOUT_STRIP
        whole = stacked(_head(rule, "", width - 2 * MARGIN, is_struck=False), padding=MARGIN)
    else:
        strips = strips_of(rule, clause)
        strip = strips.struck if is_struck else strips.whole
        room = len(strip.panels) * (strips.layout.width + _GAP) - _GAP
        width = room + 2 * MARGIN
        blocks = [
            _head(rule, clause.words, room, is_struck=is_struck),
            _panels(strip, strips),
            paragraph(MARGIN, strips.key, room, QUIET),
            paragraph(MARGIN, str(recipe_for(rule, clause)) if is_struck and not clause.is_switch else "", room, QUIET),
            _band(strip, room, is_struck=is_struck),
        ]
        whole = stacked(*blocks, gap=_GAP, padding=MARGIN)
    paper = box(1, 1, width - 2, whole.height - 2, 14, fill=PAPER, stroke=LINE)
    title = element("title", escaped(rule_in_words(rule)))
    return svg_of(title + paper + whole.drawing, width, whole.height, role="img")


def _head(rule: CourseRule, marked: str, room: float, *, is_struck: bool) -> Block:
    """Draw the rule's name and text. The `marked` words are struck out, or else stressed."""
    start = rule.text.index(marked)
    style = {"fill": ALARM, "text_decoration": "line-through"} if is_struck else {"fill": ACCENT}
    lines = []
    for number, (begin, end) in enumerate(_lines_of(rule.text, room), start=1):
        left, right = (min(max(edge, begin), end) for edge in (start, start + len(marked)))
        stressed = element("tspan", escaped(rule.text[left:right]), font_weight=700, **style) if left < right else ""
        words = escaped(rule.text[begin:left]) + stressed + escaped(rule.text[right:end])
        lines.append(element("text", words, x=MARGIN, y=number * _RULE_LINE_HEIGHT - 6, font_size=_RULE_FONT.size))
    name = paragraph(MARGIN, rule.name, room, Font(14, True, ACCENT))
    return stacked(name, Block("".join(lines), len(lines) * _RULE_LINE_HEIGHT))


def _lines_of(text: str, room: float) -> list[tuple[int, int]]:
    """Return where each line of a text begins and ends."""
    lines: list[tuple[int, int]] = []
    for word in re.finditer(r"\S+", text):
        if lines and _RULE_FONT.width_of(text[lines[-1][0] : word.end()]) <= room:
            lines[-1] = (lines[-1][0], word.end())
        else:
            lines.append(word.span())
    return lines


def _panels(strip: Strip, strips: Strips) -> Block:
    layout = strips.layout
    columns = []
    for position, (panel, (headline, reason)) in enumerate(zip(strip.panels, strip.captions, strict=True)):
        drawing = Block(drawing_of(panel, layout, is_parting=position == strips.parting), layout.height + 4)
        title = paragraph(2, f"{position + 1}. {headline}", layout.width - 4, Font(13, True))
        columns.append(stacked(drawing, title, paragraph(2, reason, layout.width - 4, Font(13, colour=SOFT))))
    drawings = (placed(MARGIN + number * (layout.width + _GAP), 0, one.drawing) for number, one in enumerate(columns))
    return Block("".join(drawings), max(column.height for column in columns))


def _band(strip: Strip, room: float, *, is_struck: bool) -> Block:
    is_loud = is_struck and strip.breaks_a_promise
    ink, soft = (PAPER, PAPER) if is_loud else (INK, SOFT)
    headline = paragraph(2 * MARGIN, strip.headline, room - 2 * MARGIN, Font(20, True, ink))
    words = stacked(headline, paragraph(2 * MARGIN, strip.reason, room - 2 * MARGIN, Font(14, colour=soft)), padding=10)
    if is_loud:
        ground = box(MARGIN, 0, room, words.height, 9, fill=ALARM, stroke=None)
    else:
        ground = box(MARGIN, 0, room, words.height, 9, fill=FLOOR if is_struck else PAPER, stroke=LINE)
    return Block(ground + words.drawing, words.height)
