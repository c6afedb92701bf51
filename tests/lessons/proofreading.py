"""List what an editor of the lessons should look at: `python -m lessons.proofreading` in `tests`.

These are remarks, and no tests, because a teacher may reword any sentence.
"""

import re

import nbformat

from lessons.cells import LESSONS, TOUR
from lessons.sittings import sittings
from raft_lab.course.capstone.briefs import brief_of
from raft_lab.course.card.contents import contents
from raft_lab.course.lessons.proof.pictures.contents import contents as proof_contents
from raft_lab.course.progress.outline import stop_of
from raft_lab.tools.website.content.wording import worded_for_page
from raft_lab.view.lab import Lab
from raft_lab.view.lab.encoding.caption import caption_in_lab
from view.gallery import widgets_of

FOLD = re.compile(r"<details>\s*<summary>(.*?)</summary>.*?</details>", flags=re.DOTALL)
ONLY_IN_A_NOTEBOOK = re.compile(
    r"\b(cells?|kernel|(shift|ctrl)\+enter|my_raft|(this|the) notebook|run all)\b|file → ", re.IGNORECASE
)
TOUR_MINUTES = 45
TOUR_WORDS = 1500
TERMS = "cluster candidate term majority partition log entr commit snapshot configuration member revision lease renew"
"""How the words begin that the tour's text must stress before a caption uses them."""


def text_cells(lesson):
    return [cell for cell in nbformat.read(lesson, as_version=4).cells if cell.cell_type == "markdown"]


def open_text(lesson):
    """Return a lesson's text without its folds."""
    return FOLD.sub("", "\n\n".join(cell.source for cell in text_cells(lesson)))


def remarks_on_cell(cell):
    for words in cell.metadata.get("on_page", {}):
        if words not in cell.source:
            yield f"its metadata on_page replaces {words!r}, which it no longer says"
    if found := ONLY_IN_A_NOTEBOOK.search(worded_for_page(cell, "")):
        yield f"its page says {found[0]!r}, which only a notebook has"
    if found := re.search(r"\b[Rr]ules? \d+", cell.source):
        yield f"it says {found[0]!r}, but readers know rules by their names"
    for summary in FOLD.findall(cell.source):
        if not re.search(r"\b[Hh]int|^Test yourself:", summary):
            yield f"it folds {summary!r}, which is neither a hint nor a self-test"


def captions_of(widget):
    """Return the captions of a story in one text, or '' for another widget."""
    if isinstance(widget, Lab):
        for number in range(len(widget.options.get("tour", {}).get("moves", []))):
            widget._session.receive({"do": "move", "number": number})
        captions = (caption_in_lab(step, step.sentence) for step in widget.cluster.history)
        return " ".join(f"{caption.headline} {caption.reason}" for caption in captions)
    return " ".join(f"{frame['headline']} {frame['reason']}" for frame in getattr(widget, "frames", []))


def unexplained_terms():
    widgets = dict(widgets_of("00"))
    explained = ""
    for cell in nbformat.read(TOUR, as_version=4).cells:
        explained += " ".join(re.findall(r"\*\*[\w ]+\*\*", cell.source)).lower()
        captions = captions_of(widgets.get(cell.id)).lower()
        for term in TERMS.split():
            if term not in explained and (found := re.search(rf"\b{term}\w*", captions)):
                yield f"{cell.id}: a caption says {found[0]!r} before the text has explained it"


def remarks():
    yield from unexplained_terms()
    for lesson in LESSONS:
        stop, opening = stop_of(lesson.name[:2]), text_cells(lesson)[0]
        if stop.has_two_parts and re.findall(r"about (\d+) minutes", opening.source) != [*map(str, stop.parts)]:
            yield f"{opening.id}: it should give the times of both parts, which take {stop.duration()}"
        for cell in text_cells(lesson):
            yield from (f"{cell.id}: {remark}" for remark in remarks_on_cell(cell))
    for stage in range(1, 6):
        for code, duty in brief_of(stage).write.items():
            if duty not in open_text(LESSONS[14]):
                yield f"lesson 14 and its verdict give different instructions for {code}"
    [proof] = [cell.source.lower() for cell in text_cells(LESSONS[13]) if cell.id == "l13-proof"]
    for line, paragraph in zip(proof_contents().lines, re.split(r"\n\*\*\d\. ", proof)[1:], strict=False):
        for rule in (contents().rules[int(number) - 1] for number in line.needs):
            if rule.name.lower() not in paragraph:
                yield f"lesson 13's widget needs {rule.name!r} for the line {line.name!r}, which its text omits"
    words = re.findall(r"[\w'’]+", re.sub(r"\]\([^)]*\)|<[^>]*>", " ", " ".join(c.source for c in text_cells(TOUR))))
    if len(words) > TOUR_WORDS or sum(sittings(TOUR)) > TOUR_MINUTES:
        yield f"the tour has {len(words)} words, and takes {sum(sittings(TOUR))} minutes"


if __name__ == "__main__":
    print("\n".join(remarks()) or "No remarks.")
