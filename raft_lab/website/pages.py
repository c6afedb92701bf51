"""The pages of the site: the first page, and each lesson with its recorded runs. They need no Python."""

import hashlib
import re
import shutil
import tomllib
from collections.abc import Sequence
from importlib.resources import files
from pathlib import Path
from typing import Any, NamedTuple

import jinja2
import mistune
import nbformat
from nbclient import NotebookClient
from pygments import formatters, highlight, lexers

from raft_lab.view.assets import STATIC
from raft_lab.view.payload import Json
from raft_lab.view.picture.cards import AWNING, AWNING_STRIPES
from raft_lab.view.picture.pen import CROWN
from raft_lab.website import story

_HERE = Path(__file__).parent
_TEXTS = tomllib.loads((_HERE / "texts.toml").read_text(encoding="utf-8"))
_TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(_HERE / "templates"), autoescape=True)
_MARKDOWN = mistune.create_markdown(escape=False, plugins=["table"])
_DRAWINGS = {"awning": AWNING, "stripes": AWNING_STRIPES, "crown": CROWN}
_RECORD_AHEAD = "from raft_lab.view.lab import Lab; Lab.recorded_ahead = 60; del Lab"
"""A cell that runs before each lesson, so that its labs contain steps that can be played without Python."""
_LINK_TO_A_PAGE = re.compile(r'<a href="([\w-]+)\.(?:ipynb|md)[^"]*">(.*?)</a>')


class _RecordedLesson(NamedTuple):
    """A notebook that has run."""

    cells: list[Any]  # with their outputs
    widgets: dict[str, Json]  # by id: the state of each widget after the cell that made it


def write_pages(site: Path, lessons: Path, repository: str) -> None:
    """Write the first page, and a page for each notebook and Markdown file. This runs the notebooks.

    Args:
        site: the folder that JupyterLite has built.
        lessons: the folder with the notebooks and Markdown files.
        repository: OWNER/REPO on GitHub, or "".
    """
    _copy_assets(site)
    notebooks = {path.stem: _run_notebook(path) for path in sorted(lessons.glob("*.ipynb"))}
    texts = {path.stem: path.read_text(encoding="utf-8") for path in lessons.glob("*.md")}
    shared = {
        "home": _address_on_github_pages(repository),
        "markdown": lambda text: _markdown_to_html(text, [*notebooks, *texts]),
        "texts": _TEXTS,
        "repository": repository,
    }

    def write(page: str, template: str, **values: object) -> None:
        html = _TEMPLATES.get_template(template).render(page=page, **shared, **values)
        (site / f"{page}.html").write_text(html, encoding="utf-8")

    titles = {}
    for page, lesson in notebooks.items():
        titles[page] = _first_heading("\n".join(cell.source for cell in lesson.cells)) or page
        widgets = _write_widget_files(lesson, site)
        write(page, "lesson.html", title=titles[page], cells=lesson.cells, widgets=widgets, python=_python_to_html)
    for page, text in texts.items():
        write(page, "text.html", title=_first_heading(text) or page, text=text)
    write("index", "front.html", titles=titles, drawings=_DRAWINGS, frames=story.frames(_TEXTS["story"]))
    _keep_offline(site, [f"files/{page}.ipynb" for page in notebooks])


def _copy_assets(site: Path) -> None:
    plotly_script = files("plotly") / "package_data/plotly.min.js"
    for file in (*(STATIC / "site").iterdir(), _HERE / "preview.png", plotly_script):
        shutil.copy(str(file), site)


def _address_on_github_pages(repository: str) -> str:
    """Return the address at which GitHub serves a repository's site, or "" if there is no repository."""
    if not repository:
        return ""
    owner, name = repository.split("/")
    host = f"{owner.lower()}.github.io"
    if name == host:  # the owner's main site
        return f"https://{host}/"
    return f"https://{host}/{name}/"


def _keep_offline(site: Path, notebooks: Sequence[str]) -> None:
    """Make JupyterLite's service worker keep our pages, too. By itself, it keeps only what it has loaded."""
    pages = sorted(path.name for path in site.iterdir() if path.suffix == ".html" or "widget-" in path.name)
    kept = ["./", *pages, "front.js", "lesson.js", "site.css", *notebooks]
    addition = _TEMPLATES.get_template("offline.txt").render(kept=kept)
    worker = site / "service-worker.js"
    worker.write_text(worker.read_text(encoding="utf-8") + "\n" + addition, encoding="utf-8")


def _run_notebook(path: Path) -> _RecordedLesson:
    notebook = nbformat.read(path, as_version=4)  # type: ignore[no-untyped-call]
    notebook.cells.insert(0, nbformat.v4.new_code_cell(_RECORD_AHEAD))  # type: ignore[no-untyped-call]
    scratch = path.parent.with_name("running")  # for the files that lessons write
    scratch.mkdir(exist_ok=True)
    client = NotebookClient(
        notebook,
        allow_errors=True,
        kernel_name="python3",
        skip_cells_with_tag="needs-installation",
        timeout=600,
        resources={"metadata": {"path": scratch}},
        extra_arguments=["--log-level=ERROR"],
    )
    widgets: dict[str, Json] = {}

    def note_new_widgets(**_: object) -> None:
        """Copy the state of each new widget, before later cells change it."""
        for key, state in client.widget_state.items():
            widgets.setdefault(key, dict(state))

    client.on_cell_executed = note_new_widgets
    _, *cells = client.execute().cells  # without the one that we inserted
    return _RecordedLesson(cells, widgets)


def _write_widget_files(lesson: _RecordedLesson, site: Path) -> dict[str, Json]:
    """Write the files of the widgets that have a script (`_esm`), and return the states of these widgets by id."""
    return {key: _move_to_files(state, site) for key, state in lesson.widgets.items() if "_esm" in state}


def _move_to_files(state: Json, site: Path) -> Json:
    """Write a widget's script and styles into files, and return its state with their names in place of their text.

    A file is named after its content, so all widgets of one kind share it.
    """
    state = dict(state)
    for part, suffix in (("_esm", "js"), ("_css", "css")):
        if content := state.get(part, "").encode():
            state[part] = f"./widget-{hashlib.sha256(content).hexdigest()[:12]}.{suffix}"
            (site / state[part]).write_bytes(content)
    return state


def _first_heading(markdown: str) -> str:
    heading = re.search(r"^# (.*)", markdown, flags=re.MULTILINE)
    return heading[1] if heading else ""


def _markdown_to_html(markdown: str, pages: Sequence[str]) -> str:
    """Return Markdown as HTML whose links lead to pages. Links to lessons that were left out become text."""

    def relink(link: re.Match[str]) -> str:
        page, text = link.groups()
        return f'<a href="{page}.html">{text}</a>' if page in pages else text

    html = _LINK_TO_A_PAGE.sub(relink, str(_MARKDOWN(markdown)))
    html = html.replace("[ ]", "☐")
    html = html.replace('href="skeletons/', 'href="files/skeletons/')
    return html.replace("<table>", '<table tabindex="0">')  # so that the keyboard can scroll a wide table


def _python_to_html(code: str) -> str:
    return highlight(code, lexers.get_lexer_by_name("python"), formatters.HtmlFormatter(nowrap=True))
