"""Let an old notebook find its scenes under their old names."""

from collections.abc import Callable
from importlib import import_module
from typing import Any


def earlier_scenes(module: str) -> Callable[[str], Any]:
    """Return the `__getattr__` for a module of scenes. It looks in the module of that name in `earlier/scenes/`."""

    def find(name: str) -> Any:
        if not name.startswith("_"):  # tools probe for such names, which must not load the old scenes
            earlier = import_module(module.replace(".scenes.", ".earlier.scenes."))
            if hasattr(earlier, name):
                return getattr(earlier, name)
        raise AttributeError(f"module {module!r} has no attribute {name!r}")

    return find
