"""Show a practice question where no widget can run, such as on GitHub. The answer is left out."""

from raft_lab.course.problems.problem import Problem
from raft_lab.course.problems.still import slide_svg, slide_text
from raft_lab.view.palette import FONT, INK, LINE, PAPER, SOFT
from raft_lab.view.picture.pen import MARGIN, WIDTH, Font, box, element, escaped, paragraph, placed, stacked

_LOGS_WIDTH = 420
_LOGS_HEIGHT = 190  # for five logs, with margins
_ROOM_FOR_WORDS = WIDTH - _LOGS_WIDTH - MARGIN


def mimebundle(problem: Problem) -> dict[str, str]:
    """Return the question as text and as a picture, by media type."""
    options = [f"○ {option.text}" for option in problem.question.options]
    text = "\n".join([slide_text(problem.shown), problem.given, problem.question.text, *options])
    words = stacked(
        paragraph(_LOGS_WIDTH, problem.question.text, _ROOM_FOR_WORDS, Font(16, is_bold=True)),
        *(paragraph(_LOGS_WIDTH, option, _ROOM_FOR_WORDS, Font(14)) for option in options),
        paragraph(_LOGS_WIDTH, problem.given, _ROOM_FOR_WORDS, Font(13, colour=SOFT), max_lines=6),
        gap=6,
        padding=MARGIN,
    )
    height = max(words.height, _LOGS_HEIGHT)
    paper = box(1, 1, WIDTH - 2, height - 2, 14, fill=PAPER, stroke=LINE)
    picture = element(
        "svg",
        element("title", escaped(text)) + paper + placed(MARGIN, MARGIN, slide_svg(problem.shown)) + words.drawing,
        xmlns="http://www.w3.org/2000/svg",
        viewBox=f"0 0 {WIDTH} {height:g}",
        width=WIDTH,
        height=height,
        role="img",
        font_family=FONT,
        fill=INK,
    )
    return {"text/plain": text, "image/svg+xml": picture}
