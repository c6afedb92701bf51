"""Find the links, pictures and anchors of Markdown files and notebooks, and say which of them lead nowhere."""

from __future__ import annotations

import json
import os
import re
from functools import cache
from html.parser import HTMLParser
from pathlib import Path
from urllib.parse import unquote, urlsplit

import mistune

_render = mistune.create_markdown(escape=False, plugins=["table", "strikethrough"])
_HEADINGS = ("h1", "h2", "h3", "h4", "h5", "h6")
_NOT_A_LINK = re.compile(r"\[[^\]\n]+\](?:\[[^\]\n]*\]|\([^)\n]*\))")
_HOST = re.compile(r"localhost|[a-z0-9-]+(\.[a-z0-9-]+)+")


class Page(HTMLParser):
    """What a Markdown file or the text of a notebook contains.

    Attributes:
        addresses: where its links lead, and where its pictures come from.
        anchors: what may follow `#` in a link to it.
        code: its pieces of code inside sentences.
        flaws: links that Markdown did not understand, and pictures without a description.
    """

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.addresses: list[str] = []
        self.anchors: set[str] = set()
        self.code: list[str] = []
        self.flaws: list[str] = []
        self._is_notebook = path.suffix == ".ipynb"
        self._open: set[str] = set()
        self._heading = ""
        for text in _texts_of(path):
            self.feed(str(_render(text)))

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        values = {name: value or "" for name, value in attrs}
        self._open.add(tag)
        self.addresses += [values[name] for name in ("href", "src", "srcset") if name in values]
        self.anchors |= {values[name] for name in ("id", "name") if name in values}
        if tag == "img" and not values.get("alt"):
            self.flaws.append(f"{values.get('src')}: the picture has no description")

    def handle_data(self, data: str) -> None:
        if self._open.intersection(_HEADINGS):
            self._heading += data
        if "code" not in self._open:
            self.flaws += [f"{text}: Markdown makes no link of this" for text in _NOT_A_LINK.findall(data)]
        elif "pre" not in self._open:
            self.code.append(data)

    def handle_endtag(self, tag: str) -> None:
        self._open.discard(tag)
        if tag in _HEADINGS:
            self.anchors.add(self._heading.replace(" ", "-") if self._is_notebook else self._as_on_github())
            self._heading = ""

    def _as_on_github(self) -> str:
        plain = anchor = re.sub(r"[^\w -]", "", self._heading.strip().lower()).replace(" ", "-")
        repeats = 0
        while anchor in self.anchors:
            repeats += 1
            anchor = f"{plain}-{repeats}"
        return anchor


def _texts_of(path: Path) -> list[str]:
    text = path.read_text(encoding="utf-8")
    if path.suffix != ".ipynb":
        return [text]
    return [_text_of(cell) for cell in json.loads(text)["cells"] if cell["cell_type"] == "markdown"]


def _text_of(cell: dict) -> str:
    """A picture that the cell contains leads to the page itself. One that it lacks stays a broken link."""
    text = "".join(cell["source"])
    for name in cell.get("attachments", {}):
        text = text.replace(f"(attachment:{name})", "(#)")
    return text


page_at = cache(Page)


def pages_of_the_manual() -> list[str]:
    """Return the paths in lessons/manual of the guides and of the reference."""
    manual = Path(__file__).parents[2] / "lessons" / "manual"
    reference = sorted(page.name for page in manual.glob("reference/*.md"))
    guides = sorted(page.name for page in manual.glob("*.md"))
    return [*guides, *(f"reference/{name}" for name in reference)]


def broken_links(path: Path, root: Path, folder: Path | None = None) -> list[str]:
    """Describe each broken link of a page. Its links start from `folder`, which is by default the page's own."""
    page = page_at(path)
    problems = list(page.flaws)
    for address in page.addresses:
        start = path.name if address.startswith("#") else ""
        if problem := problem_with(start + address, path.parent if start else folder or path.parent, root):
            problems.append(f"{address}: {problem}")
    return problems


def problem_with(address: str, folder: Path, root: Path) -> str:
    """Say why an address leads nowhere from a folder, or return "". Other hosts are never asked."""
    parts = urlsplit(address)
    if parts.scheme or parts.netloc:
        is_well_formed = parts.scheme in ("http", "https") and _HOST.fullmatch(parts.hostname or "")
        return "" if is_well_formed else "this is no address on the web"
    target = Path(os.path.normpath(folder / unquote(parts.path)))
    if not parts.path or not target.is_relative_to(root):
        return "this is no path inside the project"
    if not exists_exactly(target, root):
        return "there is no such file"
    if not parts.fragment:
        return ""
    if target.is_dir():
        target /= "README.md"
    if target.suffix in (".md", ".ipynb") and target.exists() and unquote(parts.fragment) in page_at(target).anchors:
        return ""
    return "there is no such anchor"


def exists_exactly(path: Path, root: Path) -> bool:
    """Return whether a path exists with these very capitals. Windows and macOS would accept others, but Linux not."""
    folder = root
    for name in path.relative_to(root).parts:
        if not folder.is_dir() or name not in os.listdir(folder):  # noqa: PTH208  paths would take longer
            return False
        folder /= name
    return True
