"""What the pictures in lessons 00 to 07 must show. `python -m browser.stills` in `tests` takes them.

No picture may show an answer. So a lab is shown as it opens, and these cells get a cover in place of their result:
tasks, labs that run the reader's answer, the charts of experiments, cells with the tag "guess-first", and those that
only print. So does "Safe or not?", for whose picture lesson 02 has no room. The map gets nothing, because it
shows the reader's own progress.
"""

import contextlib
import hashlib
import io
import json
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import pairwise

from course.kernel import Kernel
from lessons.cells import CARD
from raft_lab.course.copies.notebook_files import Json, source_of
from raft_lab.course.missing_cells import EarlierCellNeeded
from raft_lab.course.progress import answers
from raft_lab.view.lab.widget import Lab
from raft_lab.view.widget import Widget

ILLUSTRATED = ("00", "01", "02", "03", "04", "05", "06", "07")
MOST_BYTES = 700_000
"""How large the file of a lesson may be, so that GitHub shows it quickly."""
QUESTION_ENDS_AT = "raft_lab_question_ends_at"
"""In the metadata of a still that has a question or a task, this is how many pixels below its top that ends."""
_VIEW = "application/vnd.jupyter.widget-view+json"


@dataclass
class Subject:
    """What one cell's picture shows.

    Attributes:
        cell: the code cell.
        is_above_text: whether the next cell is text, which may have an answer. A rule's card counts as a part
            of the text around it, like a quotation, so it needs no room below it.
        cover: the words that hide the cell's result, or "".
        outputs: the data of the cell's outputs, by media type.
        widget: the first widget among them. The picture then shows nothing else.
    """

    cell: Json
    is_above_text: bool
    cover: str = ""
    outputs: list[Json] = field(default_factory=list)
    widget: Widget | None = None

    def fingerprint(self) -> str:
        """Return a hash of the cell's code, its situation, and the words of its story, question or caption.

        It is the same on every machine, so it leaves out how the browser draws these.
        """
        options = getattr(self.widget, "options", {})
        texts = [output.get("text/plain") for output in self.outputs]
        state = [getattr(self.widget, name, None) for name in ("data", "question", "progress")]
        words = [options.get("show"), options.get("title"), options.get("tour"), options.get("ask")]
        if isinstance(self.widget, Lab):
            words.append(_caption_of(self.widget))
        facts = [source_of(self.cell), self.is_above_text, self.cover, texts, _without_runs([state, words])]
        return hashlib.sha256(json.dumps(facts).encode()).hexdigest()[:12]


def subjects_of(notebook: Json) -> Iterator[Subject]:
    """Run a lesson as a new reader, and yield each subject before a later cell can change it."""
    widgets: dict[str, Widget] = {}
    answers.memory.clear()
    with tempfile.TemporaryDirectory() as folder, Kernel() as kernel, contextlib.ExitStack() as cleaning:
        Widget.on_widget_constructed(lambda widget: widgets.update({getattr(widget, "own_id", ""): widget}))
        cleaning.callback(Widget.on_widget_constructed, None)
        kernel.shell.display_formatter.ipython_display_formatter.enabled = True
        kernel.shell.showtraceback = lambda *_, **__: None
        for cell, below in pairwise([*notebook["cells"], {}]):
            if cell["cell_type"] == "code" and "course_map(" not in source_of(cell):
                with contextlib.chdir(folder), contextlib.redirect_stdout(io.StringIO()):
                    cover, outputs = _cover_or_outputs(cell, kernel)
                shown = (widgets.get(output[_VIEW]["model_id"]) for output in outputs if _VIEW in output)
                is_above_text = below.get("cell_type") == "markdown" and not CARD.fullmatch(source_of(cell))
                yield Subject(cell, is_above_text, cover, outputs, next(shown, None))


def _cover_or_outputs(cell: Json, kernel: Kernel) -> tuple[str, list[Json]]:
    """Tasks and experiments take seconds, and need not run."""
    if "nbgrader" in cell["metadata"]:
        return "The verdict on your code will appear here.", []
    if cell["id"].endswith("-experiment-chart"):
        return "Make your guess first. The chart will appear here.", []
    if cell["id"].endswith("-safe-or-not"):
        return "A random history and a change to Raft will appear here.", []
    outputs = [output["data"] for output in kernel.run(source_of(cell))["outputs"]]
    if isinstance(kernel.error, EarlierCellNeeded | NameError):
        return "This cell uses your code from above. The result will appear here.", []
    assert kernel.error is None, f"{cell['id']}: {kernel.error!r}"
    if "guess-first" in cell["metadata"].get("tags", []):
        return "Make your guess first. The result will appear here.", []
    if all(output.keys() == {"text/plain"} for output in outputs):
        return "This cell has not run yet.", []
    return "", outputs


def _caption_of(lab: Lab) -> list[str]:
    sentence = lab.cluster.now.sentence
    return [sentence.headline, sentence.reason]


def _without_runs(value: object) -> object:
    """Leave out the steps that come after the picture. Routes and drawings also depend on the version of zlib."""
    if isinstance(value, dict):
        return {
            key: _without_runs(part) for key, part in value.items() if key not in ("route", "key_steps", "drawings")
        }
    if isinstance(value, list | tuple):
        return [_without_runs(part) for part in value]
    return value
