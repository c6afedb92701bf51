"""Say where a lesson or an exercise is, as a link from the running notebook."""

import re
from urllib.parse import quote

from raft_lab.base.browser import on_a_page
from raft_lab.base.lessons_folder import FREE_PLAY
from raft_lab.course.declarations import catalog
from raft_lab.course.progress import folder, notebooks
from raft_lab.course.progress.outline import Item, stop_of

PART_2 = re.compile(r"Part 2\b")
"""How the heading of a lesson's second part begins."""
ANCHOR_OF_PART_2 = "part-2"
"""The id of that heading on the lesson's page."""
_PRACTICE = re.compile(r'\bpractice\("(win|append|commit|lost|occur)"')


def address_of_lesson(notebook: str) -> str:
    """Return the relative address of a lesson's notebook, or '' if the student does not have it."""
    found = folder.with_lesson(notebook)
    if found is None:
        return ""
    file = folder.file_of_lesson(notebook)
    return file if found == folder.beside_the_notebooks() else f"../{notebook}/{file}"


def address_of_free_play() -> str:
    """Return the address of the site's playground or of the notebook for free play, or '' if there is neither."""
    return "play.html" if on_a_page() else address_of_lesson(FREE_PLAY.removesuffix(".ipynb"))


def heading_of(item: Item) -> str:
    """Return the heading above an exercise or a puzzle, or '' if it is not known."""
    constant = _constant_of(item)
    if not constant:
        return ""
    call = re.compile(rf"\b{constant}\.(check|play)\(")
    return notebooks.heading_above(call, item.notebook, folder.with_lesson(item.notebook))


def _constant_of(item: Item) -> str:
    """Return the name by which notebooks import an exercise or a puzzle. A goal has none."""
    if item.task is None:
        return item.name if item.name.isidentifier() else ""
    return next((name for name in catalog.all_declared() if catalog.declared(name) is item.task.exercise), "")


def anchor_of(task: str) -> str:
    """Return the id of an exercise or a puzzle on its lesson's page."""
    return f"exercise-{task}"


def address_of(item: Item) -> str:
    """Return the address of an exercise's heading, or else of its lesson. Return '' if the student does not have it."""
    address = address_of_lesson(item.notebook + folder.ENDING_OF_PART_2)
    if not address or item.name in stop_of(item.notebook[:2]).part_1:
        address = address_of_lesson(item.notebook)
    if address and on_a_page():  # a page has no notebooks in which to look for headings
        return f"{address}#{anchor_of(item.name)}" if item.task else address
    return _at_heading(address, heading_of(item)) if address else ""


def address_of_part_2(notebook: str) -> str:
    """Return the address of a lesson's second part, or '' if the student does not have it."""
    address = address_of_lesson(notebook)
    if address and on_a_page():
        return f"{address}#{ANCHOR_OF_PART_2}"
    return _in_own_copy(PART_2, notebook)


def address_of_practice(notebook: str) -> str:
    """Return the address of the practice with new logs in a lesson's notebook, or '' if it has none."""
    return _in_own_copy(_PRACTICE, notebook)


def _in_own_copy(sought: re.Pattern[str], notebook: str) -> str:
    """The student's copy may be of an earlier edition, so the original's headings would lead nowhere."""
    home = folder.with_lesson(notebook)
    heading = notebooks.heading_in(home / f"{notebook}.ipynb", sought) if home else ""
    return _at_heading(address_of_lesson(notebook), heading) if heading else ""


def _at_heading(address: str, heading: str) -> str:
    anchor = heading.replace("`", "").replace(" ", "-")  # as Jupyter makes it
    return f"{address}#{quote(anchor, safe=':?,')}" if heading else address
