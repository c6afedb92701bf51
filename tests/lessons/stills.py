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
import re
import tempfile
from collections.abc import Iterator
from contextlib import redirect_stderr, redirect_stdout
from dataclasses import dataclass, field
from itertools import pairwise
from typing import Self

from course.kernel import Kernel
from lessons.cells import CARD, PART_2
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

type Part = list[tuple[Json, Json]]
"""The code cells of a lesson's part, each with the cell below it."""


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


class Sitting:
    """A new reader's kernel and folder, for one part of a lesson. So each part must work by itself."""

    def __enter__(self) -> Self:
        self._made: dict[str, Widget] = {}
        self.shown: dict[str, list[Widget]] = {}  # by the ids of the cells that have run without an error
        answers.memory.clear()
        self._closing = contextlib.ExitStack()
        self._folder = self._closing.enter_context(tempfile.TemporaryDirectory())
        self._kernel = self._closing.enter_context(Kernel())
        self._kernel.shell.display_formatter.ipython_display_formatter.enabled = True
        self._kernel.shell.showtraceback = lambda *_, **__: None
        Widget.on_widget_constructed(lambda widget: self._made.update({getattr(widget, "own_id", ""): widget}))
        self._closing.callback(Widget.on_widget_constructed, None)
        return self

    def __exit__(self, *_: object) -> None:
        self._closing.close()

    def run(self, cell: Json) -> list[Json]:
        """Run a cell, and return the data of its outputs. It must not write to stderr."""
        complaints = io.StringIO()
        with contextlib.chdir(self._folder), redirect_stdout(io.StringIO()), redirect_stderr(complaints):
            outputs = [output["data"] for output in self._kernel.run(source_of(cell))["outputs"]]
        if self._kernel.error:
            self._kernel.error.add_note(f"in the cell {cell['id']}")
            raise self._kernel.error
        without_progress_bars = re.sub(r"\r[^\r\n]*", "", complaints.getvalue())  # a notebook shows them as widgets
        assert without_progress_bars.strip() == "", f"{cell['id']}: {without_progress_bars}"
        models = [output[_VIEW]["model_id"] for output in outputs if _VIEW in output]
        self.shown[cell["id"]] = [self._made[model] for model in models if model in self._made]
        return outputs

    def subjects(self, part: Part) -> Iterator[Subject]:
        """Run the cells that have a picture, and yield each subject before a later cell can change it."""
        for cell, below in part:
            if "course_map(" not in source_of(cell):
                cover, outputs = self._cover_or_outputs(cell)
                is_above_text = below.get("cell_type") == "markdown" and not CARD.fullmatch(source_of(cell))
                widgets = self.shown[cell["id"]] if outputs else []
                yield Subject(cell, is_above_text, cover, outputs, next(iter(widgets), None))

    def _cover_or_outputs(self, cell: Json) -> tuple[str, list[Json]]:
        """Tasks and experiments take seconds, and need not run."""
        if "nbgrader" in cell["metadata"]:
            return "The verdict on your code will appear here.", []
        if cell["id"].endswith("-experiment-chart"):
            return "Make your guess first. The chart will appear here.", []
        if cell["id"].endswith("-safe-or-not"):
            return "A random history and a change to Raft will appear here.", []
        try:
            outputs = self.run(cell)
        except (EarlierCellNeeded, NameError):
            return "This cell uses your code from above. The result will appear here.", []
        if "guess-first" in cell["metadata"].get("tags", []):
            return "Make your guess first. The result will appear here.", []
        if all(output.keys() == {"text/plain"} for output in outputs):
            return "This cell has not run yet.", []
        return "", outputs


def parts_in(notebook: Json) -> list[Part]:
    parts: list[Part] = [[]]
    for cell, below in pairwise([*notebook["cells"], {}]):
        if cell["cell_type"] == "code":
            parts[-1].append((cell, below))
        elif PART_2.search(source_of(cell)):
            parts.append([])
    return parts


def subjects_of(notebook: Json) -> Iterator[Subject]:
    """Run a lesson as a new reader, and yield each subject before a later cell can change it."""
    for part in parts_in(notebook):
        with Sitting() as sitting:
            yield from sitting.subjects(part)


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
