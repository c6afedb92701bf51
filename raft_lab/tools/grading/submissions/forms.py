"""Find the code cells of a notebook in every form in which students save one. Nothing in them is run here.

Notebooks are read as plain JSON, because `nbformat` repairs them and may change the ids of their cells. These ids are
needed to find answers, even in a renamed file or after a cell was moved.
"""

import html
import io
import json
import re
import textwrap
from collections.abc import Iterator
from dataclasses import field
from itertools import pairwise
from pathlib import PurePath
from typing import Any

from raft_lab.base.files import Unreadable
from raft_lab.base.values import Value
from raft_lab.course.copies.notebook_files import is_still
from raft_lab.course.exercises.record import Record, failures_in, records_in
from raft_lab.tools.grading.classroom.tables import is_utf_8
from raft_lab.tools.grading.submissions.progress import PROGRESS_CELL, progress_in, widgets_in
from raft_lab.tools.grading.submissions.written_cells import (
    above_the_questions,
    answer_cell_of,
    answers_as_written,
    with_pasted_pictures,
    written_answers,
)

MAX_CODE_CHARS = 400_000  # of all code in a notebook; a lesson has about ten thousand
NOT_UTF_8 = 'it is not text in UTF-8; open it in an editor, and choose "UTF-8" when you save it'
MADE_BY_ASSIGN = "# Made by `raft-lab assign`. Keep this file beside the notebook, and do not change it."
"""The first line of each module that students get."""

# The endings of files that may contain answers, and of others that students hand in. A .txt may be a renamed notebook.
READ = re.compile(r"\.(ipynb(\.txt|\.json)?|json|py|html?|zip|tar|tgz|tar\.(gz|bz2|xz))$", re.IGNORECASE)
DOCUMENT = re.compile(r"\.(pdf|docx?|odt|rtf|txt|pages|rar|7z)$", re.IGNORECASE)
CONFLICT = re.compile(r"^(<{7}|>{7})( |$)", re.MULTILINE)  # the lines that Git writes where two versions differ

_BEFORE_CODE = re.compile(r'\bhl-[\w-]{1,40}">\s{0,40}<pre>')  # in nbconvert's pages; output is preformatted, too
# Results in a cell's output, which is searched as JSON. Today's checks leave a record or a note there, so the two
# signs are needed only for the notebooks of earlier versions.
_PASSED = re.compile(r'(?:"|\\n|>|[\[(] ?|[:,] )(✓ [^"<\\]+)')  # at the start of a text, line, element or item
_FAILED = "✗ "
_UNDEFINED = re.compile(r"name \S{1,6}?(?<=[';])(\w+)['&]\S{0,5} is not defined")  # Python's own words, perhaps in HTML
_WORD = re.compile(r"(?<![\w\\])\w{1,80}\b")
_MAX_RESULT_CHARS = 300
_MAX_TEXT_CHARS = 5_000  # characters that are read of a text cell, which may contain a whole picture
_DEFINITION = re.compile(r"^[ \t]*(def|class) \w+[(:]", re.MULTILINE)
_COMMENT = re.compile(r"#.*")
_POINTS = re.compile(r'"text/plain": \[?"(\d+\.?\d*)"')


class Cell(Value):
    """A code cell. The text cells of a quiz, and written answers, are read too, as comments.

    Attributes:
        names: its id, and the `grade_id` by which nbgrader knows it.
        source: its code.
        shown: the results in its saved output, such as "✓ Your …" or "5.0", one in each line.
        records: the answers that checks have recorded in that output.
        answers: if nbgrader takes it for an answer's cell, its `grade_id`; otherwise ''.
        as_written: a written answer with its pictures. Saved hashes of hand-ins lack it, so the `repr` does, too.
        above: for a written answer, the notebook's words that belong to no question. The answer may be among them.
        is_text: whether it is an answer's cell that has become text, so that the notebook does not run it.
        failed_with: the names with which its code has failed in the notebook, too, according to its output.
    """

    names: tuple[str, ...]
    source: str
    shown: str = ""
    records: tuple[Record, ...] = ()
    answers: str = field(default="", compare=False)
    as_written: str = field(default="", repr=False)
    above: str = field(default="", repr=False, compare=False)
    is_text: bool = field(default=False, repr=False, compare=False)
    failed_with: tuple[str, ...] = field(default=(), repr=False)


def stem_of(name: str) -> str:
    """Return the name of a file without folders and the endings above."""
    return PurePath(DOCUMENT.sub("", READ.sub("", name))).name


def code_cells(name: str, data: bytes) -> tuple[Cell, ...]:
    """Return the code cells of a file. If there are none that can be read, raise an `Unreadable`."""
    _refuse_other_formats(name, data)
    text = _text_of(data)
    is_page = re.match(r"\s*<[!a-zA-Z]", text)
    try:
        if name.lower().endswith(".py"):
            cells = tuple(_of_script(text))
        elif is_page:
            cells = tuple(_of_page(text))
        else:
            cells = tuple(_of_notebook(text))
    except (ValueError, TypeError, KeyError, RecursionError):
        raise Unreadable("it is not a valid Jupyter notebook") from None
    if is_page and not cells:
        raise Unreadable("it is a web page without code")
    if sum(len(cell.source) for cell in cells) > MAX_CODE_CHARS:
        raise Unreadable(f"it contains more than {MAX_CODE_CHARS:,} characters of code")
    return cells


def text_cells(data: bytes) -> tuple[Cell, ...]:
    """Return a notebook's Markdown and raw cells in which a line starts a function or class. Other files have none."""
    try:
        cells = map(_mapping, _all_cells(_read_json(_text_of(data))))
        texts = [_source_of(cell)[:_MAX_TEXT_CHARS] for cell in cells if cell.get("cell_type") != "code"]
    except (Unreadable, ValueError, TypeError, KeyError, RecursionError):
        return ()
    return tuple(Cell((), text) for text in texts if _DEFINITION.search(text))


def _text_of(data: bytes) -> str:
    if not is_utf_8(data):
        raise Unreadable(NOT_UTF_8)
    return io.TextIOWrapper(io.BytesIO(data), "utf-8-sig").read()


def _refuse_other_formats(name: str, data: bytes) -> None:
    if data.startswith(b"%PDF") or name.lower().endswith(".pdf"):
        raise Unreadable("it is a PDF; hand in the notebook itself (.ipynb)")
    looks_like_json = b"{" in data[:4]  # a byte order mark may come first
    if not READ.search(name) and not looks_like_json:
        raise Unreadable("it is not a notebook; hand in the notebook itself (.ipynb)")
    if not data.strip(b"\0\r\n\t "):
        raise Unreadable("it is empty")
    if data.startswith(b"PK"):
        raise Unreadable("it is an archive inside an archive; unpack it")


def _of_script(text: str) -> Iterator[Cell]:
    """Yield the cells of a script that jupytext (`# %%`) or nbconvert (`# In[1]:`) has made."""
    with_first_mark = f"# %%\n{text}"  # so that the code above the first mark is a cell, too
    _, *marks_and_code = re.split(r"^(# (?:%%|In ?\[).*)$", with_first_mark, flags=re.MULTILINE)
    marks, sources = marks_and_code[::2], marks_and_code[1::2]  # they take turns
    for mark, code in zip(marks, sources, strict=True):
        grade_ids = re.findall(r'"grade_id": "([^"]+)"', mark)
        yield Cell(tuple(grade_ids), code.strip("\n"))


def _of_page(text: str) -> Iterator[Cell]:
    """Yield the cells of a page that nbconvert has made. In other pages, take all preformatted text."""
    if _BEFORE_CODE.search(text):
        yield from _cells_between(_BEFORE_CODE.split(text))
        return
    if records := records_in(text):  # the notebook was exported without its code
        yield Cell(names=(), source="", shown=result_shown(code="", output=text), records=records)
    yield from _cells_between(text.split("<pre>"))


def _cells_between(parts: list[str]) -> Iterator[Cell]:
    """Yield the cells of a page that was split where their code begins. A cell's id stands before its code."""
    for before_code, from_code_on in pairwise(parts):
        highlighted_code, _, output = from_code_on.partition("</pre>")
        code = html.unescape(re.sub(r"<[^<>]*>", "", highlighted_code)).strip("\n")
        ids = re.findall(r'id="cell-id=([^"]+)"', before_code)
        names = (ids[-1],) if ids else ()
        yield Cell(names, code, result_shown(code, output), records_in(output), failed_with=_failed_with(output))


def _of_notebook(text: str) -> Iterator[Cell]:
    notebook = _read_json(text)
    cells = list(map(_mapping, _all_cells(notebook)))
    is_a_quiz = any(map(_is_of_a_quiz, cells))
    for cell in cells:
        metadata = _mapping(cell.get("metadata"))
        nbgrader = _mapping(metadata.get("nbgrader"))
        # An answer's cell counts whatever its type is, since one key press turns it into Markdown.
        is_an_answer = nbgrader.get("solution") or _is_of_a_quiz(cell)
        if cell.get("cell_type") != "code" and not is_an_answer:
            if is_a_quiz and isinstance(cell.get("source"), str | list):  # students may write their moves as text
                yield Cell(names=(), source=textwrap.indent(_source_of(cell)[:_MAX_TEXT_CHARS], "# "))
            continue
        code = _source_of(cell)
        ids = (cell.get("id"), metadata.get("id"), nbgrader.get("grade_id"))  # Colab stores the id in the metadata
        names = tuple(name for name in ids if isinstance(name, str) and name)
        output = _without_stills(cell.get("outputs"))
        answers = str(nbgrader.get("grade_id") or "") if nbgrader.get("solution") else ""
        records = records_in(json.dumps(output))
        in_labs = [] if records else list(_successes_in_labs(output, notebook))
        is_text = cell.get("cell_type") != "code"
        shown, failed_with = result_shown(code, [output, *in_labs]), _failed_with(output)
        yield Cell(names, code, shown, records, answers, is_text=is_text, failed_with=failed_with)
    if progress := progress_in(notebook, cells):
        yield Cell(PROGRESS_CELL, progress)
    own = (cell for cell in cells if "raft_lab_ticks" not in _mapping(cell.get("metadata")))  # the site adds that cell
    readable = [(str(cell.get("id")), cell) for cell in own if isinstance(cell.get("source"), str | list)]
    pasted = ((name, with_pasted_pictures(_source_of(cell), cell.get("attachments"))) for name, cell in readable)
    whole = answers_as_written(pasted)
    above = above_the_questions((name, _words_in(cell)) for name, cell in readable) if whole else ""
    for name, answer in written_answers((name, _source_of(cell)) for name, cell in readable).items():
        names = (answer_cell_of(name), "text")
        yield Cell(names, f"# {json.dumps(answer)}", as_written=whole.get(name, answer), above=above)


def _words_in(cell: dict[str, Any]) -> str:
    """Return a cell's text. Comments in code, and the code that answers a task, are no written answer."""
    if cell.get("cell_type") != "code":
        return _source_of(cell)
    is_an_answer = _mapping(_mapping(cell.get("metadata")).get("nbgrader")).get("solution")
    return "" if is_an_answer else _COMMENT.sub("", _source_of(cell))


def _without_stills(outputs: object) -> object:
    """A picture that came with the lesson is no result, even if its text has a ✓."""
    return [output for output in outputs if not is_still(output)] if isinstance(outputs, list) else outputs


def _successes_in_labs(output: object, notebook: dict[str, Any]) -> Iterator[str]:
    """Yield the ✓ of each solved puzzle in a cell's output. In early versions, only the widget's state has it."""
    for state in widgets_in(output, notebook):
        summary = str(_mapping(state.get("progress")).get("summary"))
        if summary.startswith("Solved, "):
            yield f"✓ {summary}"


def _is_of_a_quiz(cell: dict[str, Any]) -> bool:
    return "quiz_puzzle(" in str(cell.get("source"))


def _read_json(text: str) -> dict[str, Any]:
    try:
        return _mapping(json.loads(text))
    except json.JSONDecodeError as error:
        if CONFLICT.search(text):
            raise Unreadable(f"it contains a merge conflict, <<<<<<< (line {error.lineno})") from None
        cause = "was it edited by hand?" if text.rstrip().endswith("}") else "was the upload cut short?"
        raise Unreadable(f"it is not valid JSON (line {error.lineno}); {cause}") from None


def _all_cells(notebook: dict[str, Any]) -> list[Any]:
    cells = notebook.get("cells")
    for sheet in notebook.get("worksheets", ()):  # in version 3 of the format
        cells = [*(cells or []), *sheet["cells"]]
    if not isinstance(cells, list):
        raise Unreadable("it has no list of cells, so it is not a notebook")
    return cells


def _source_of(cell: dict[str, Any]) -> str:
    source = cell.get("source", cell.get("input", ""))  # version 3 of the format calls it input
    if isinstance(source, list):
        return "".join(line for line in source if isinstance(line, str))
    if not isinstance(source, str):
        raise Unreadable("the source of one of its cells is not text")
    return source


def _mapping(value: Any) -> dict[str, Any]:
    """Treat anything but a JSON object like an empty one."""
    return value if isinstance(value, dict) else {}


def result_shown(code: str, output: Any) -> str:
    """Return the results that a cell's output shows, one in each line: sentences that begin with ✓, or else points."""
    text = json.dumps(output, ensure_ascii=False)  # one form for texts, lists of lines, and HTML
    results = _PASSED.findall(text)
    asks_for_points = ".points" in code  # only then does a bare number in the output mean points
    if not results and asks_for_points:
        results = _POINTS.findall(text)
    different_results = dict.fromkeys(map(_as_plain_line, results))
    return "\n".join(different_results)


def _failed_with(output: object) -> tuple[str, ...]:
    """Return the names that a failed check or a `NameError` mentions in a cell's output."""
    text = json.dumps(output, ensure_ascii=False)
    names = failures_in(text).union(_UNDEFINED.findall(text))
    if _FAILED in text and not names:  # an earlier version has no note, but quotes the name that it has missed
        names = set(_WORD.findall(text.partition(_FAILED)[2][:_MAX_TEXT_CHARS]))
    return tuple(sorted(names))


def _as_plain_line(result: str) -> str:
    line = " ".join(html.unescape(result).split())[:_MAX_RESULT_CHARS]
    return line.encode(errors="replace").decode()  # without halves of surrogate pairs
