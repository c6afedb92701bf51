"""Find the scripts and style sheets that a site needs, and make them small."""

import pkgutil
import re
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

from raft_lab.base.lessons_folder import PACKAGE
from raft_lab.view.assets import Script, bundle, entries_in
from raft_lab.view.bundler.styles import joined_styles
from raft_lab.view.lab.page import WORKBENCH_SCRIPT
from raft_lab.view.widget import Widget

SITE_STATIC = Path(__file__).parent / "static"

_FOLDERS_WITH_WIDGETS = ("raft_lab.view", "raft_lab.course")
_ONLY_FOR_NOTEBOOKS = ("isAtCursor, keepOutputsInView", "leadTabTo", "initialize")
"""The exports of in_view.js, first_tab.js and saved_widget.js. A page's first picture should not wait for these."""


def minified(path: Path) -> bytes:
    """Return a script or a style sheet with all that it imports. Without a minifier, a script keeps its spaces."""
    if path.suffix == ".css":
        return joined_styles(path).encode()
    module = _without_parts_for_notebooks(bundle(path))
    try:
        import minify
    except ModuleNotFoundError:  # we install it only on Linux
        return module.encode()
    return str(minify.string("application/javascript", module)).encode()


def _without_parts_for_notebooks(module: str) -> str:
    """Replace the scripts that only a notebook needs with functions that do nothing."""
    for exports in _ONLY_FOR_NOTEBOOKS:
        bundled_script = re.compile(rf"^const \[{exports}\] = .*?^\}}\)\(\);$", re.MULTILINE | re.DOTALL)
        idle_functions = "".join(f"const {name} = () => {{}};" for name in exports.split(", "))
        module = bundled_script.sub(idle_functions, module)
    return module


def widget_entries() -> list[str]:
    """Return the entry of each widget that a reader's code may show, such as "lab/lab.js"."""
    return [*entries_in(PACKAGE / "view"), *entries_in(PACKAGE / "course")]


def entries_that_talk() -> Iterator[str]:
    """Yield the entries whose widgets always need Python."""
    yield WORKBENCH_SCRIPT  # a `Lab` has it in place of its class's script
    for folder in _FOLDERS_WITH_WIDGETS:
        for module in pkgutil.walk_packages(import_module(folder).__path__, f"{folder}."):
            for value in vars(import_module(module.name)).values():
                is_listening = isinstance(value, type) and issubclass(value, Widget) and hasattr(value, "_receive")
                if is_listening and isinstance(getattr(value, "_esm", None), Script):
                    yield value._esm.entry
