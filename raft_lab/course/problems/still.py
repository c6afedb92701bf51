"""Draw a `Slide` in black and white, or write it as text. Nothing depends on colour, so it survives a photocopier."""

from raft_lab.course.problems.problem import DrawnRequest, LogRow, Slide
from raft_lab.sim.given_logs.terms import Terms
from raft_lab.view.palette import FONT
from raft_lab.view.picture.pen import CROWN, Font, box, element, escaped, label, placed

_BLACK, _GREY, _WHITE = "#000", "#ddd", "#fff"
_NAME_WIDTH = 58
_NOTE_WIDTH = 140
_PITCH = 28
_SIDE = 23
_HEADING_HEIGHT = 18
_FEWEST_COLUMNS = 6
_REQUEST_HEIGHT = 56
_SMALL = Font(12, colour=_BLACK)
_LARGE = Font(14, True, _BLACK)


def slide_text(slide: Slide) -> str:
    """Return a line for the message, if there is one, and for each log."""
    lines = []
    if request := slide.request:
        lines.append(f"AppendEntries ({', '.join(_fields(request))}): {_terms(request.entries)}")
    for row in slide.rows:
        name = f"{row.name} ({row.note})" if row.note else row.name
        lines.append(f"{name}: {_terms(row.log)}")
    return "\n".join(lines)


def _terms(log: Terms) -> str:
    return " ".join(map(str, log)) or "no entries"


def _fields(request: DrawnRequest) -> tuple[str, ...]:
    return f"term {request.term}", f"prev_log_index {request.prev_log_index}", f"prev_log_term {request.prev_log_term}"


def slide_svg(slide: Slide) -> str:
    """Draw the logs and their notes. Highlighted entries are grey with a thick edge; deleted ones are crossed out."""
    columns = max(len(row.log) for row in slide.rows)
    if slide.request:
        columns = max(columns, slide.request.prev_log_index + len(slide.request.entries))
    notes_x = _left_of(columns + 1) + 4
    parts = [label(2, 12, "index", _NAME_WIDTH, _SMALL)]
    for index in range(1, columns + 1):
        middle = _left_of(index) + _SIDE / 2
        parts.append(label(middle, 12, str(index), _SIDE, _SMALL, "middle"))
    y = _HEADING_HEIGHT
    if slide.request:
        parts.append(placed(0, y, _request(slide.request, notes_x)))
        y += _REQUEST_HEIGHT
    for row in slide.rows:
        parts.append(placed(0, y, _row(row, notes_x)))
        y += _PITCH
    width = _left_of(max(columns, _FEWEST_COLUMNS) + 1) + _NOTE_WIDTH
    return element(
        "svg",
        element("title", escaped(slide_text(slide))) + box(0, 0, width, y, 0, fill=_WHITE) + "".join(parts),
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {width} {y}",
        width=width,
        height=y,
        role="img",
        font_family=FONT,
        font_size=_SMALL.size,
    )


def _left_of(index: int) -> int:
    return _NAME_WIDTH + (index - 1) * _PITCH


def _entry(index: int, term: int, *, is_marked: bool = False, is_torn: bool = False) -> str:
    fill, edge = (_GREY, 2.2) if is_marked else (_WHITE, 1)
    parts = [box(0, 0, _SIDE, _SIDE, 4, fill=fill, stroke=_BLACK, stroke_width=edge)]
    if is_torn:
        parts.append(element("path", d=f"M0 {_SIDE}L{_SIDE} 0M0 0L{_SIDE} {_SIDE}", stroke=_BLACK, stroke_width=1.4))
        parts.append(box(6, 5, _SIDE - 12, _SIDE - 10, 0, fill=fill))  # the term must stay readable
    parts.append(label(_SIDE / 2, 17, str(term), _SIDE, _LARGE, "middle"))
    return placed(_left_of(index), 0, *parts)


def _row(row: LogRow, notes_x: int) -> str:
    parts = [label(2, 17, row.name, _NAME_WIDTH, _LARGE), label(notes_x, 16, row.note, _NOTE_WIDTH - 4, _SMALL)]
    if row.leads:
        parts += [box(27, 4, 22, 16, 4, fill=_BLACK), placed(38, 12, CROWN)]
    for index, term in enumerate(row.log, start=1):
        is_marked = index in row.marked or index <= row.commit_index
        parts.append(_entry(index, term, is_marked=is_marked, is_torn=index in row.torn))
    return "".join(parts)


def _request(request: DrawnRequest, notes_x: int) -> str:
    width = notes_x + _NOTE_WIDTH - 16
    parts = [
        box(1, 0, width, _REQUEST_HEIGHT - 8, 6, fill="none", stroke=_BLACK, stroke_dasharray="4 3"),
        label(7, 28, "message" if request.entries else "message, no entries", notes_x - 12, _SMALL),
    ]
    for index, term in enumerate(request.entries, start=request.prev_log_index + 1):
        parts.append(placed(0, 12, _entry(index, term)))
    for line, field in enumerate(_fields(request), start=1):
        parts.append(label(notes_x, 14 * line, field, _NOTE_WIDTH - 20, _SMALL))
    return "".join(parts)
