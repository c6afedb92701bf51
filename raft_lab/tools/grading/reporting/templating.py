"""Fill the templates of the pages. They escape all values, so everything that a student wrote appears as plain text."""

import functools
from pathlib import Path

import jinja2

from raft_lab.base.words import in_points
from raft_lab.course.shifts.ballot import ballot_for
from raft_lab.course.shifts.still import sight_svg
from raft_lab.tools.grading.plain_text import words_and_code
from raft_lab.tools.grading.results import Mark, is_written, waits_for_points

_FOLDER = Path(__file__).with_name("templates")
_TEMPLATES = jinja2.Environment(
    loader=jinja2.FileSystemLoader(_FOLDER),
    autoescape=True,
    undefined=jinja2.StrictUndefined,
    trim_blocks=True,
    lstrip_blocks=True,
)
_TEMPLATES.globals.update(ballot_for=ballot_for, sight_svg=functools.partial(sight_svg, is_cropped=True))
_TEMPLATES.filters["number"] = lambda points: f"{points:g}"
_TEMPLATES.filters["in_points"] = in_points
_TEMPLATES.filters["words_and_code"] = words_and_code
_TEMPLATES.filters["without_its_number"] = lambda step: step.split(". ", 1)[-1]
_TEMPLATES.tests["needs_a_look"] = Mark.needs_a_look
_TEMPLATES.tests["waits_for_points"] = waits_for_points
_TEMPLATES.tests["written"] = is_written


def rendered(template: str, **variables: object) -> str:
    """Return the HTML of the file with this name in templates/."""
    return _TEMPLATES.get_template(template).render(variables)


@functools.cache
def style_of(sheet: str) -> str:
    """Return the CSS of the file with this name in templates/."""
    return (_FOLDER / sheet).read_text(encoding="utf-8")
