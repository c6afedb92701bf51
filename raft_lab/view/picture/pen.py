"""What the still picture is made of: shapes, signs, and text that stays in its room in any usual font."""

import re
import unicodedata
from html import escape
from typing import NamedTuple

from raft_lab.view.palette import INK, PAPER, SOFT

WIDTH = 860  # of the picture
MARGIN = 14
INNER_WIDTH = WIDTH - 2 * MARGIN
SMALLEST_SIZE = 12

# Signs around (0, 0)
TICK = f'<circle r="6.5"/><path d="M-3 .3l2.2 2.2 4-4.8" fill="none" stroke="{PAPER}" stroke-width="1.7"/>'
HOURGLASS = f'<path d="M-4-6h8c0 5-8 7-8 12h8c0-5-8-7-8-12" fill="none" stroke="{SOFT}" stroke-width="1.3"/>'
CROWN = f'<path d="M-7 4l-1-7.5 4 3 4-4.8 4 4.8 4-3-1 7.5z" fill="{PAPER}"/>'

_NOT_XML = re.compile(r"[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff\ufffe\uffff]")
_LETTER_WIDTHS = {
    **dict.fromkeys(" ijlIJ.,:;'’·|/", 0.33),
    **dict.fromkeys("frt!()-", 0.41),
    **dict.fromkeys("abcdeghknopqsuvxyz0123456789_“”EFLPSTY", 0.63),
    **dict.fromkeys("ABCDGHKNOQRUVXZ", 0.76),
}
"""In units of the font's size. They are those of DejaVu Sans, which is the widest of the usual fonts."""
_OTHER_LETTER_WIDTH = 1.0
_EAST_ASIAN_WIDTH = 1.25  # also that of emoji
_BOLD_FACTOR = 1.14
_NARROWEST = 0.82  # a text that is too wide is condensed down to this fraction; beyond that, it loses its end


class Block(NamedTuple):
    """A horizontal strip of the picture, whose top edge is at y = 0."""

    drawing: str = ""
    height: float = 0


class Font(NamedTuple):
    """How a text looks."""

    size: int = SMALLEST_SIZE
    is_bold: bool = False
    colour: str = INK

    def width_of(self, words: str) -> float:
        """Estimate how wide words are in a wide font."""
        return sum(map(_letter_width, words)) * self.size * (_BOLD_FACTOR if self.is_bold else 1)


PLAIN = Font()
BOLD = Font(is_bold=True)
QUIET = Font(colour=SOFT)


def _letter_width(letter: str) -> float:
    if unicodedata.east_asian_width(letter) == "W":
        return _EAST_ASIAN_WIDTH
    without_accents = unicodedata.normalize("NFD", letter)[0]
    return _LETTER_WIDTHS.get(without_accents, _OTHER_LETTER_WIDTH)


def escaped(words: str) -> str:
    """Escape text for SVG and HTML. Replace characters that XML does not allow."""
    return escape(_NOT_XML.sub("\ufffd", words))


def clip(words: str, length: int) -> str:
    """Return words, or their beginning if they are longer than `length`."""
    return words if len(words) <= length else words[: length - 1] + "…"


def element(tag: str, content: str = "", **attributes: str | float | None) -> str:
    """Return an SVG element. Attributes that are None are left out, and `_` in their names becomes `-`."""
    opening = tag
    for name, value in attributes.items():
        if value is not None:
            written = value if isinstance(value, str) else f"{round(value, 1):g}"
            opening += f' {name.replace("_", "-")}="{written}"'
    return f"<{opening}>{content}</{tag}>" if content else f"<{opening}/>"


def box(x: float, y: float, width: float, height: float, radius: float, **style: str | float | None) -> str:
    """Draw a rectangle with round corners."""
    return element("rect", "", x=x or None, y=y or None, width=width, height=height, rx=radius or None, **style)


def placed(x: float, y: float, *drawings: str, turn: float = 0) -> str:
    """Move drawings, and perhaps turn them by some degrees."""
    rotation = f"rotate({turn})" if turn else ""
    return element("g", "".join(drawings), transform=f"translate({x:.0f} {y:.0f}){rotation}")


def label(x: float, y: float, words: str, room: float, font: Font = PLAIN, anchor: str | None = None) -> str:
    """Draw one line of text that is at most `room` wide. Its `anchor` is its start, its "middle" or its "end"."""
    if not words:
        return ""
    words = clip(words, int(room))  # no letter is narrower than a pixel
    while len(words) > 1 and font.width_of(words) * _NARROWEST > room:
        words = clip(words, len(words) - 1)
    is_condensed = font.width_of(words) > room
    return element(
        "text",
        escaped(words),
        x=x or None,
        y=y,
        font_size=font.size if font.size != SMALLEST_SIZE else None,
        font_weight=700 if font.is_bold else None,
        fill=font.colour if font.colour != INK else None,
        text_anchor=anchor,
        textLength=room if is_condensed else None,
        lengthAdjust="spacingAndGlyphs" if is_condensed else None,
    )


def paragraph(x: float, words: str, room: float, font: Font = PLAIN, max_lines: int = 4) -> Block:
    """Draw a text in lines that are at most `room` wide."""
    lines: list[str] = []
    for word in words.split():
        if lines and (len(lines) == max_lines or font.width_of(f"{lines[-1]} {word}") <= room):
            lines[-1] += f" {word}"
        else:
            lines.append(word)
    line_height = round(font.size * 1.35)
    labels = [label(x, font.size + row * line_height, line, room, font) for row, line in enumerate(lines)]
    return Block("".join(labels), len(lines) * line_height)


def stacked(*blocks: Block, gap: float = 0, padding: float = 0) -> Block:
    """Put blocks below each other, with `padding` above and below them all. Empty blocks are left out."""
    drawings = []
    y = padding
    for block in blocks:
        if block.drawing:
            drawings.append(placed(0, y, block.drawing) if y else block.drawing)
            y += block.height + gap
    return Block("".join(drawings), y - gap + padding) if drawings else Block()
