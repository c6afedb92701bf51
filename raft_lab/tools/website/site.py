"""A site that is being built: its folder, and what all its pages share.

Everything but the pages has a hash of its content in its name. So a page never mixes the files of two builds, and
browsers can keep these files forever.
"""

import hashlib
import json
import shutil
import tomllib
from importlib.resources import files
from pathlib import Path, PurePosixPath

import jinja2

from raft_lab.tools.website.github import address_on_github_pages
from raft_lab.tools.website.kernel.widgets import VIEW, kind_of
from raft_lab.tools.website.python.runtime import make_packs
from raft_lab.tools.website.static_files import SITE_STATIC, entries_that_talk, minified, widget_entries
from raft_lab.view.assets import file_of
from raft_lab.view.payload import Json
from raft_lab.view.widget import Widget

HERE = Path(__file__).parent
TEXTS = tomllib.loads((HERE / "texts.toml").read_text(encoding="utf-8"))

_TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(HERE / "templates"), autoescape=True)
_LOADED_BY_BROWSERS = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm")
_HASH_LENGTH = 10


class Site:
    """The folder of a site. Making one writes the page's Python and the widgets' scripts into it.

    Args:
        folder: the folder, which must exist.
        pyodide: a folder with Pyodide's core.
        repository: its name on GitHub, such as "ada/raft", or "".
        cache: a folder in which to keep the compiled Python between builds, or None.

    Attributes:
        shared: the values that every template gets.
    """

    def __init__(self, folder: Path, pyodide: Path, repository: str = "", cache: Path | None = None) -> None:
        self.folder = folder
        self._assets: dict[Path, str] = {}
        facts = {  # see `SiteFacts` in static/types.d.ts
            "python": self._add_python(pyodide, cache),
            "widgets": self._add_widgets(),
            "chart": self.asset("chart.js"),
            "plotly": self.add("assets/plotly.js", (files("plotly") / "package_data/plotly.min.js").read_bytes()),
        }
        self.widgets = facts["widgets"]
        self.shared: Json = {
            "asset": self.asset,
            "facts": facts,
            "home": address_on_github_pages(repository),
            "repository": repository,
            "texts": TEXTS,
        }

    def write(self, page: str, template: str, **values: object) -> None:
        """Write `page`.html from a template in `templates/`."""
        html = _TEMPLATES.get_template(template).render(page=page, **self.shared, **values)
        (self.folder / f"{page}.html").write_text(html, encoding="utf-8")

    def add(self, path: str, content: bytes) -> str:
        """Write a file, such as "assets/card.svg", with a hash in its name. Return its path."""
        plain = PurePosixPath(path)
        hashed = plain.with_stem(f"{plain.stem}.{_hash(content)}")
        (self.folder / hashed).parent.mkdir(exist_ok=True)
        (self.folder / hashed).write_bytes(content)
        return str(hashed)

    def asset(self, name: str | Path) -> str:
        """Write a file of `static/`, such as "lesson.js", with all that it imports. Return its path."""
        path = SITE_STATIC / name
        if path not in self._assets:
            self._assets[path] = self.add(f"assets/{path.name}", minified(path))
        return self._assets[path]

    def add_json(self, path: str, value: object) -> str:
        """Write a value as JSON, with a hash in the file's name. Return its path."""
        return self.add(path, json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode())

    def add_outputs(self, outputs: list[Json]) -> str:
        """Write recorded outputs for `fetchRecorded` in outputs.js, and return the path of their file."""
        return self.add_json("assets/outputs.json", outputs)

    def _add_python(self, pyodide: Path, cache: Path | None) -> Json:
        core = f"python/pyodide.{_hash(b''.join((pyodide / name).read_bytes() for name in _LOADED_BY_BROWSERS))}/"
        (self.folder / core).mkdir(parents=True, exist_ok=True)
        for name in _LOADED_BY_BROWSERS:
            shutil.copyfile(pyodide / name, self.folder / core / name)
        packs = make_packs(pyodide, cache)
        lock = json.loads((pyodide / "pyodide-lock.json").read_bytes())
        return {
            "worker": self.add("python/worker.js", minified(SITE_STATIC / "worker.js")),
            "pyodide": core,
            "lock": {"info": lock["info"], "packages": {}},
            "packs": {name: self.add(f"python/{name}.pack", packs[name]) for name in sorted(packs)},
        }

    def _add_widgets(self) -> Json:
        """Write the script of each kind of widget, and return its `WidgetFiles` by its entry."""
        widgets: Json = {entry: {"script": self.asset(file_of(entry))} for entry in widget_entries()}
        for entry in entries_that_talk():
            widgets[entry]["talks"] = True
        return widgets


def recorded(widget: Widget) -> list[Json]:
    """Return the outputs that show a widget as it is now, for `showRecorded` in outputs.js."""
    view = {"kind": kind_of(widget), "state": for_scripts(widget.get_state())}
    return [{"output_type": "display_data", "data": {VIEW: view}, "metadata": {}}]


def for_scripts(state: Json) -> Json:
    """Return a widget's state without those parts that only Jupyter needs."""
    of_jupyter = ("layout", "own_id", "still", "tabbable", "tooltip")
    return {name: value for name, value in state.items() if not name.startswith("_") and name not in of_jupyter}


def _hash(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:_HASH_LENGTH]
