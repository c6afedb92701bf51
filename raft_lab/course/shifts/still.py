"""Show a decision where no widget can run, such as on GitHub. The answer is left out."""

from typing import Any

from raft_lab.course.pictures.strips.panel import svg_of
from raft_lab.course.shifts.dealing import Decision
from raft_lab.course.shifts.sight import Letter, Sight, Slip, in_words
from raft_lab.view.palette import ACCENT, FLOOR, INK, LINE, PAPER, hue_of
from raft_lab.view.picture.cards import slip_paper, term_words
from raft_lab.view.picture.pen import (
    BOLD,
    MARGIN,
    PLAIN,
    QUIET,
    WIDTH,
    Block,
    Font,
    box,
    element,
    escaped,
    label,
    paragraph,
    placed,
    stacked,
)

_FLOOR_WIDTH = 630
_FLOOR_TOP = 58
_FLOOR_HEIGHT = 226
_CARD_WIDTH = 116
_LOG_LEFT = _CARD_WIDTH + 30
_COLUMN = 94
_SLIP_HEIGHT = 46
_ROW = 28  # of a confirmation
_ASIDE_LEFT = _FLOOR_WIDTH + 2 * MARGIN
_ASIDE_WIDTH = WIDTH - _ASIDE_LEFT - MARGIN


def mimebundle(decision: Decision[Any]) -> dict[str, str]:
    """Return a decision as text and as a picture, by media type."""
    sight, question = decision.sight, decision.role.question(decision.situation)
    title = f"Your shift as {decision.role.title}"
    text = f"{title}. {in_words(sight)} {question}"
    height = _FLOOR_TOP + _FLOOR_HEIGHT + MARGIN
    task = f"You are {sight.you}, and know only what is shown here."
    parts = [
        element("title", escaped(text)),
        box(1, 1, WIDTH - 2, height - 2, 14, fill=PAPER, stroke=LINE),
        label(MARGIN, 24, title, _FLOOR_WIDTH, Font(is_bold=True, colour=ACCENT)),
        label(MARGIN, 45, task, WIDTH - 2 * MARGIN, Font(16, is_bold=True)),
        placed(MARGIN, _FLOOR_TOP, box(0, 0, _FLOOR_WIDTH, _FLOOR_HEIGHT, 12, fill=FLOOR), _floor(sight).drawing),
        placed(_ASIDE_LEFT, _FLOOR_TOP, _aside(question, decision)),
    ]
    return {"text/plain": text, "image/svg+xml": svg_of("".join(parts), WIDTH, height, role="img")}


def sight_svg(sight: Sight, *, is_cropped: bool = False, is_narrowed: bool = False) -> str:
    """Draw only what the reader sees, for a sheet or a slide.

    All pictures have the same size, unless they lose their empty space below (`is_cropped`) or on the right.
    """
    floor = _floor(sight, repeated=PLAIN)
    drawing = element("title", escaped(in_words(sight))) + floor.drawing
    width = _used_width(sight) if is_narrowed else _FLOOR_WIDTH
    return svg_of(drawing, width, floor.height if is_cropped else _FLOOR_HEIGHT, role="img")


def _used_width(sight: Sight) -> float:
    if sight.letter or sight.notes or sight.groups or not sight.log:
        return _FLOOR_WIDTH
    return _LOG_LEFT + sight.log[-1].index * _COLUMN + 6


def _aside(question: str, decision: Decision[Any]) -> str:
    blocks = [paragraph(0, question, _ASIDE_WIDTH, Font(15, is_bold=True))]
    for option in decision.options:
        if option.place in (None, decision.options[0].place):
            words = stacked(paragraph(12, option.label, _ASIDE_WIDTH - 24, Font(14, is_bold=True)), padding=9)
            outline = box(0, 0, _ASIDE_WIDTH, words.height, 10, fill=PAPER, stroke=INK)
            blocks.append(Block(outline + words.drawing, words.height))
    return stacked(*blocks, gap=8).drawing


def _floor(sight: Sight, repeated: Font = BOLD) -> Block:
    """Draw what the reader sees. A note that says the same as the one before it gets the font `repeated`."""
    letter = _letter(sight.letter) if sight.letter else Block()
    top = letter.height + 34
    parts = [letter.drawing, placed(12, top - 16, _card(sight))]
    for slip in sight.log:
        parts += [
            placed(0, top, _slip(slip)),
            label(_middle(slip.index), top - 6, str(slip.index), 20, QUIET, "middle"),
        ]
    if sight.notes:
        parts.append(placed(0, top - 16, _notes(sight, repeated)))
    elif not sight.log:
        parts.append(label(_LOG_LEFT, top + 26, "Your log is empty.", 3 * _COLUMN, QUIET))
    for row, (server, index) in enumerate((one.server, one.index) for one in sight.confirmations):
        y = top + 80 + row * _ROW
        parts.append(label(12, y + 11, f"{server} has confirmed", _LOG_LEFT - 18))
        bar = box(_LOG_LEFT, y, index * _COLUMN - 6, 14, 7, fill=ACCENT)
        parts.append(bar if index else label(_LOG_LEFT, y + 11, "nothing", _COLUMN, QUIET))
    for row, group in enumerate(sight.groups):
        members = ", ".join(f"{server} ✓" if server in group.have else server for server in group.servers)
        parts.append(label(_LOG_LEFT, top + 76 + row * _ROW, f"{group.name}: {members}", 4 * _COLUMN, Font(14)))
    rows = len(sight.confirmations or sight.groups)
    return Block("".join(parts), top + max(30 + 17 * len(sight.facts), 76 + rows * _ROW if rows else 58))


def _notes(sight: Sight, repeated: Font) -> str:
    parts = [label(_LOG_LEFT, 12, sight.heading, _FLOOR_WIDTH - _LOG_LEFT - 8, QUIET)]
    for place, note in enumerate(sight.notes, start=1):
        parts.append(label(_middle(place), 38, note.when, _COLUMN, QUIET, "middle"))
        is_new = place == 1 or note.what != sight.notes[place - 2].what
        parts.append(label(_middle(place), 58, note.what, _COLUMN, BOLD if is_new else repeated, "middle"))
    return "".join(parts)


def _letter(letter: Letter) -> Block:
    left, width = _LOG_LEFT - 8, _FLOOR_WIDTH - _LOG_LEFT
    title = label(_LOG_LEFT + 4, 14, letter.title, width - 90, Font(14, is_bold=True))
    if letter.term is not None:
        title = placed(_LOG_LEFT + 32, 0, _chip(letter.term)) + placed(66, 0, title)
    lines = [letter.words, *(f"{name}: {value}" for name, value in letter.fields)]
    content = stacked(
        Block(title, 26 if letter.slips or any(lines) else 18),
        *(paragraph(_LOG_LEFT + 4, line, width - 24, Font(14)) for line in lines),
        Block("".join(_slip(slip) for slip in (letter.after, *letter.slips) if slip), _SLIP_HEIGHT),
        padding=10,
    )
    paper = box(left, 0, width, content.height, 10, fill=PAPER, stroke=INK)
    return Block(placed(0, 12, paper, content.drawing), content.height + 10)


def _card(sight: Sight) -> str:
    hue, middle = hue_of(sight.term or 0), _CARD_WIDTH / 2
    parts = [
        box(0, 0, _CARD_WIDTH, 36 + 17 * len(sight.facts), 9, fill=PAPER, stroke=INK),
        box(0, 0, _CARD_WIDTH, 24, 9, fill=hue.colour, stroke=INK),
        label(8, 17, sight.you, 54 if sight.term else _CARD_WIDTH - 16, Font(14, True, hue.text)),
        label(_CARD_WIDTH - 8, 17, term_words(sight.term or 0), 50, Font(is_bold=True, colour=hue.text), "end"),
    ]
    for row, fact in enumerate(sight.facts):
        parts.append(label(middle, 43 + 17 * row, fact, _CARD_WIDTH - 8, PLAIN if row else BOLD, "middle"))
    return "".join(parts)


def _middle(place: float) -> float:
    return _LOG_LEFT + (place - 0.5) * _COLUMN - 3


def _slip(slip: Slip) -> str:
    width = slip.places * _COLUMN - 6
    paper = slip_paper(width, _SLIP_HEIGHT, hue_of(slip.term), is_committed=not slip.is_pending)
    words = label(0, 17, slip.customer or slip.words, width - 6, BOLD if slip.customer else PLAIN, "middle")
    return placed(
        _middle(slip.index - (slip.places - 1) / 2),
        0,
        placed(-width / 2, 0, paper),
        words,
        placed(0, 24, _chip(slip.term)),
    )


def _chip(term: int) -> str:
    hue = hue_of(term)
    words = label(0, 13, f"term {term}", 50, Font(is_bold=True, colour=hue.text), "middle")
    return box(-28, 0, 56, 18, 5, fill=hue.colour) + words
