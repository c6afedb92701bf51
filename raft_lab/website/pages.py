"""The pages of the site: the first page, and each lesson with its recorded runs. They need no Python."""

import hashlib
import re
import shutil
import tomllib
from collections.abc import Sequence
from importlib.resources import files
from pathlib import Path
from typing import Any

import jinja2
import mistune
import nbformat
from nbclient import NotebookClient
from pygments import formatters, highlight, lexers

from raft_lab.view.assets import STATIC
from raft_lab.website import story

_HERE = Path(__file__).parent
_TEXTS = tomllib.loads((_HERE / "texts.toml").read_text(encoding="utf-8"))
_TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(_HERE / "templates"), autoescape=True)
_MARKDOWN = mistune.create_markdown(escape=False, plugins=["table"])
_RECORD_AHEAD = "from raft_lab.view.lab import Lab; Lab.recorded_ahead = 60; del Lab"


def write_pages(site: Path, lessons: Path, repository: str) -> None:
    """Write the first page, and a page for each notebook and Markdown file in `lessons`. Run the notebooks for that."""
    scripts = (STATIC / "site").iterdir()
    for file in (*scripts, _HERE / "preview.png", files("plotly") / "package_data/plotly.min.js"):
        shutil.copy(str(file), site)
    books = {path.stem: _recorded(path) for path in sorted(lessons.glob("*.ipynb"))}
    texts = {path.stem: path.read_text(encoding="utf-8") for path in lessons.glob("*.md")}
    owner, _, name = repository.partition("/")
    home = f"https://{owner.lower()}.github.io/{name}/".removesuffix(f"{owner.lower()}.github.io/") if name else ""

    def write(page: str, template: str, **values: Any) -> None:
        shared = {"markdown": lambda text: _html(text, [*books, *texts]), "texts": _TEXTS, "repository": repository}
        html = _TEMPLATES.get_template(template).render(page=page, home=home, **shared, **values)
        (site / f"{page}.html").write_text(html, encoding="utf-8")

    titles = {page: _title("\n".join(cell.source for cell in cells)) or page for page, (cells, _) in books.items()}
    for page, (cells, states) in books.items():
        widgets = {key: _with_files(state, site) for key, state in states.items() if "_esm" in state}
        write(page, "lesson.html", title=titles[page], cells=cells, widgets=widgets, python=_python)
    for page, text in texts.items():
        write(page, "text.html", title=_title(text) or page, text=text)
    write("index", "front.html", titles=titles, frames=story.frames(_TEXTS["story"]))
    kept = ["./", *sorted(path.name for path in site.iterdir() if path.suffix == ".html" or "widget-" in path.name)]
    notebooks = [f"files/{page}.ipynb" for page in books]
    worker = site / "service-worker.js"  # JupyterLite's; it keeps what it loads, and we add the pages
    more = _TEMPLATES.get_template("offline.txt").render(kept=[*kept, "front.js", "lesson.js", "site.css", *notebooks])
    worker.write_text(f"{worker.read_text(encoding='utf-8')}\n{more}", encoding="utf-8")


def _recorded(path: Path) -> tuple[list[Any], dict[str, Any]]:
    """Run a notebook. Return its cells, and the state of each widget after the cell that made it."""
    book = nbformat.read(path, as_version=4)  # type: ignore[no-untyped-call]
    book.cells.insert(0, nbformat.v4.new_code_cell(_RECORD_AHEAD))  # type: ignore[no-untyped-call]
    options: dict[str, Any] = {"kernel_name": "python3", "skip_cells_with_tag": "needs-installation", "timeout": 600}
    (folder := path.parent.with_name("running")).mkdir(exist_ok=True)
    options |= {"resources": {"metadata": {"path": folder}}, "extra_arguments": ["--log-level=ERROR"]}
    client, states = NotebookClient(book, allow_errors=True, **options), dict[str, Any]()
    client.on_cell_executed = lambda **_: states.update({k: {**v} for k, v in client.widget_state.items()} | states)
    return client.execute().cells[1:], states


def _with_files(state: dict[str, Any], site: Path) -> dict[str, Any]:
    """Move a widget's script and styles into files, which all widgets of its kind share."""
    for part, suffix in (("_esm", "js"), ("_css", "css")):
        if content := state.get(part, "").encode():
            state[part] = f"./widget-{hashlib.sha256(content).hexdigest()[:12]}.{suffix}"
            (site / state[part]).write_bytes(content)
    return state


def _title(text: str) -> str:
    return found[1] if (found := re.search(r"(?m)^# (.*)", text)) else ""


def _html(text: str, pages: Sequence[str]) -> str:
    """Return Markdown as HTML whose links lead to pages. Links to lessons that were left out become text."""

    def link(found: re.Match[str]) -> str:
        return f'<a href="{found[1]}.html">{found[2]}</a>' if found[1] in pages else found[2]

    html = re.sub(r'<a href="([\w-]+)\.(?:ipynb|md)[^"]*">(.*?)</a>', link, str(_MARKDOWN(text))).replace("[ ]", "☐")
    return html.replace('href="skeletons/', 'href="files/skeletons/').replace("<table>", '<table tabindex="0">')


def _python(code: str) -> str:
    return highlight(code, lexers.get_lexer_by_name("python"), formatters.HtmlFormatter(nowrap=True))
