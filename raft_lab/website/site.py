"""A site that is being built: its folder, and what all its pages share.

Everything but the pages has a hash of its content in its name. So a page never mixes the files of two builds, and
browsers can keep these files forever.
"""

import hashlib
import json
import pkgutil
import re
import shutil
import tomllib
from collections.abc import Iterator
from importlib import import_module
from importlib.resources import files
from pathlib import Path, PurePosixPath

import jinja2

from raft_lab.view.assets import STATIC, Script
from raft_lab.view.payload import Json
from raft_lab.view.widget import Widget
from raft_lab.website.github import address_on_github_pages
from raft_lab.website.kernel.widgets import VIEW, kind_of
from raft_lab.website.runtime import make_packs
from raft_lab.website.static_files import of_site

HERE = Path(__file__).parent
TEXTS = tomllib.loads((HERE / "texts.toml").read_text(encoding="utf-8"))

_TEMPLATES = jinja2.Environment(loader=jinja2.FileSystemLoader(HERE / "templates"), autoescape=True)
_FOLDERS_WITH_WIDGETS = ("raft_lab.view", "raft_lab.course")
_LOADED_BY_BROWSERS = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm")
_HASH_LENGTH = 10
_CSS_COMMENT = re.compile(r"/\*.*?\*/", flags=re.DOTALL)


class Site:
    """The folder of a site. Making one writes the page's Python and the widgets' scripts into it.

    Args:
        folder: the folder, which must exist.
        pyodide: a folder with Pyodide's core.
        repository: OWNER/REPO on GitHub, or "".
        cache: a folder in which to keep the compiled Python between builds, or None.

    Attributes:
        shared: the values that every template gets.
    """

    def __init__(self, folder: Path, pyodide: Path, repository: str = "", cache: Path | None = None) -> None:
        self.folder = folder
        facts = {  # see `SiteFacts` in static/types.d.ts
            "python": self._add_python(pyodide, cache),
            "widgets": {kind_of(widget): self._add_files_of(widget) for widget in _our_widgets()},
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

    def asset(self, name: str) -> str:
        """Write a file of `static/`, such as "lesson.js", and return its path. A script includes its imports."""
        content = _minified(Script(of_site(name))) if name.endswith(".js") else (STATIC / of_site(name)).read_bytes()
        return self.add(f"assets/{PurePosixPath(name).name}", content)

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
            "worker": self.add("python/worker.js", _minified(Script(of_site("worker.js")))),
            "pyodide": core,
            "lock": {"info": lock["info"], "packages": {}},
            "packs": {name: self.add(f"python/{name}.pack", packs[name]) for name in sorted(packs)},
        }

    def _add_files_of(self, widget: type[Widget]) -> Json:
        """Write a widget's script and style sheet, and return their `WidgetFiles`."""
        script: Script = widget._esm
        name = PurePosixPath(script.entry).stem
        found: Json = {"script": self.add(f"assets/{name}.js", _minified(script))}
        if styles := str(getattr(widget, "_css", "")):
            found["styles"] = self.add("assets/widget.css", styles.encode())
        if hasattr(widget, "_receive"):
            found["talks"] = True
        return found


def recorded(widget: Widget) -> list[Json]:
    """Return the outputs that show a widget as it is now, for `showRecorded` in outputs.js."""
    view = {"kind": kind_of(type(widget)), "state": for_scripts(widget.get_state())}
    return [{"output_type": "display_data", "data": {VIEW: view}, "metadata": {}}]


def for_scripts(state: Json) -> Json:
    """Return a widget's state without those parts that only Jupyter needs."""
    of_jupyter = ("layout", "own_id", "still", "tabbable", "tooltip")
    return {name: value for name, value in state.items() if not name.startswith("_") and name not in of_jupyter}


def _our_widgets() -> Iterator[type[Widget]]:
    """Yield each class of raft_lab that a reader's code may show, and that has a script."""
    for folder in _FOLDERS_WITH_WIDGETS:
        for module in pkgutil.walk_packages(import_module(folder).__path__, f"{folder}."):
            for value in vars(import_module(module.name)).values():
                is_widget = isinstance(value, type) and issubclass(value, Widget) and value.__module__ == module.name
                if is_widget and isinstance(getattr(value, "_esm", None), Script):
                    yield value


def _minified(script: Script) -> bytes:
    """Return a script's module. If minify-html is installed, remove its comments and spaces."""
    module = Script(script.entry, _CSS_COMMENT.sub("", script.style)).module()
    try:
        import minify_html
    except ModuleNotFoundError:  # it has no wheels for the newest Python
        return module.encode()
    start, end = "<script type=module>", "</script>"  # the minifier accepts scripts only as a part of a page
    return minify_html.minify(start + module + end, minify_js=True).removeprefix(start).removesuffix(end).encode()


def _hash(content: bytes) -> str:
    return hashlib.sha256(content).hexdigest()[:_HASH_LENGTH]
