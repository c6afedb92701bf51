"""Find the code cells of a notebook in every form in which students save one. Nothing in them is run here.

Notebooks are read as plain JSON, because `nbformat` repairs them and may change the ids of their cells. These ids are
needed to find answers, even in a renamed file or after a cell was moved.
"""

import html
import json
import re
from collections.abc import Iterator
from itertools import pairwise
from pathlib import PurePath
from typing import Any

from raft_lab.base.files import Unreadable
from raft_lab.base.values import Value
from raft_lab.course.exercises.record import Record, records_in

MOST_CODE = 400_000  # The most characters of code in a notebook. A lesson has about ten thousand.
# The endings of files that may contain answers, and of others that students hand in. A .txt may be a renamed notebook.
READ = re.compile(r"\.(ipynb(\.txt|\.json)?|json|py|html?|zip|tar|tgz|tar\.(gz|bz2|xz))$", re.IGNORECASE)
DOCUMENT = re.compile(r"\.(pdf|docx?|odt|rtf|txt|pages|rar|7z)$", re.IGNORECASE)
CONFLICT = re.compile(r"^(<{7}|>{7})( |$)", re.MULTILINE)  # the lines that Git writes where two versions differ
_PASSED = re.compile(r'(?:"|\\n|>|[\[(] ?|[:,] )(✓ [^"<\\]+)')
_BEFORE_CODE = re.compile(r'\bhl-[\w-]{1,40}">\s{0,40}<pre>')  # in nbconvert's pages; output is preformatted, too
_POINTS = re.compile(r'"text/plain": \[?"(\d+\.?\d*)"')


class Cell(Value):
    """A code cell."""

    names: tuple[str, ...]  # its id, and the `grade_id` that nbgrader knows it by
    source: str
    shown: str = ""  # the results in its saved output, such as "✓ Your …" or "5.0", one in each line
    records: tuple[Record, ...] = ()  # the answers that checks have recorded in that output


def stem_of(name: str) -> str:
    """Return the name of a file without folders and the endings above."""
    return PurePath(DOCUMENT.sub("", READ.sub("", name))).name


def code_cells(name: str, data: bytes) -> tuple[Cell, ...]:
    """Return the code cells of a file. If there are none that can be read, raise an `Unreadable`."""
    is_pdf = data.startswith(b"%PDF") or name.lower().endswith(".pdf")
    if is_pdf or not (READ.search(name) or b"{" in data[:4]):
        raise Unreadable(f"it is {'a PDF' if is_pdf else 'not a notebook'}; hand in the notebook itself (.ipynb)")
    if not data.strip(b"\0\r\n\t "):
        raise Unreadable("it is empty")
    if data.startswith(b"PK"):
        raise Unreadable("it is an archive inside an archive; unpack it")
    try:
        text = data.decode(json.detect_encoding(data))
    except UnicodeDecodeError:
        text = data.decode("cp1252", "replace")  # older editors on Windows write it
    is_page = re.match(r"\s*<[!a-zA-Z]", text)
    try:
        cells = tuple((_of_script if name.lower().endswith(".py") else _of_page if is_page else _of_notebook)(text))
    except (ValueError, TypeError, KeyError, RecursionError):
        raise Unreadable("it is not a valid Jupyter notebook") from None
    if is_page and not cells:
        raise Unreadable("it is a web page without code")
    if sum(len(cell.source) for cell in cells) > MOST_CODE:
        raise Unreadable(f"it contains more than {MOST_CODE:,} characters of code")
    return cells


def _of_script(text: str) -> Iterator[Cell]:
    """Yield the cells of a script that jupytext (`# %%`) or nbconvert (`# In[1]:`) has made."""
    parts = re.split(r"^(# (?:%%|In ?\[).*)$", f"# %%\n{text}", flags=re.MULTILINE)
    for mark, code in zip(parts[1::2], parts[2::2], strict=True):
        yield Cell(tuple(re.findall(r'"grade_id": "([^"]+)"', mark)), code.strip("\n"))


def _of_page(text: str) -> Iterator[Cell]:
    """Yield the cells of a page that nbconvert has made. In other pages, take all preformatted text."""
    if not _BEFORE_CODE.search(text) and records_in(text):  # it was exported without its code
        yield Cell((), "", result_shown("", text), records_in(text))
    parts = _BEFORE_CODE.split(text) if _BEFORE_CODE.search(text) else text.split("<pre>")
    for before, part in pairwise(parts):
        inside, _, output = part.partition("</pre>")
        code = html.unescape(re.sub(r"<[^<>]*>", "", inside)).strip("\n")
        names = tuple(re.findall(r'id="cell-id=([^"]+)"', before)[-1:])
        yield Cell(names, code, result_shown(code, output), records_in(output))


def _of_notebook(text: str) -> Iterator[Cell]:
    try:
        content = json.loads(text)
    except json.JSONDecodeError as error:
        if CONFLICT.search(text):
            raise Unreadable(f"it contains a merge conflict, <<<<<<< (line {error.lineno})") from None
        cause = "was it edited by hand?" if text.rstrip().endswith("}") else "was the upload cut short?"
        raise Unreadable(f"it is not valid JSON (line {error.lineno}); {cause}") from None
    cells = _mapping(content).get("cells")
    for sheet in _mapping(content).get("worksheets", ()):  # in format 3
        cells = [*(cells or []), *sheet["cells"]]
    if not isinstance(cells, list):
        raise Unreadable("it has no list of cells, so it is not a notebook")
    for cell in map(_mapping, cells):
        metadata = _mapping(cell.get("metadata"))
        nbgrader = _mapping(metadata.get("nbgrader"))
        if cell.get("cell_type") != "code" and not nbgrader.get("solution"):  # one key press makes it Markdown
            continue
        source = cell.get("source", cell.get("input", ""))
        code = "".join(line for line in source if isinstance(line, str)) if isinstance(source, list) else source
        if not isinstance(code, str):
            raise Unreadable("the source of one of its cells is not text")
        names = (cell.get("id"), metadata.get("id"), nbgrader.get("grade_id"))  # Colab stores the id in the metadata
        own = tuple(name for name in names if isinstance(name, str) and name)
        output = cell.get("outputs")
        yield Cell(own, code, result_shown(code, output), records_in(json.dumps(output)))


def _mapping(value: Any) -> dict[str, Any]:
    return value if isinstance(value, dict) else {}


def result_shown(code: str, output: Any) -> str:
    """Return the results that a cell's output shows, one in each line: sentences that begin with ✓, or else points."""
    text = json.dumps(output, ensure_ascii=False)  # one form for texts, lists of lines, and HTML
    found = _PASSED.findall(text)
    if not found and ".points" in code:
        found = _POINTS.findall(text)
    sentences = (" ".join(html.unescape(line).split())[:300] for line in found)
    return "\n".join(dict.fromkeys(sentences)).encode(errors="replace").decode()
