"""Let imports of the libraries that a page lacks find our small replacements."""

import builtins
import sys
from types import ModuleType

from raft_lab.tools.website.kernel import display, persistent, shell, widgets

_STAND_INS: dict[str, ModuleType] = {
    "anywidget": widgets,
    "rpds": persistent,
    "IPython": shell,
    "IPython.display": display,
    "IPython.core.displaypub": shell,
}


def install() -> None:
    """Put the replacements in place. Call this before anything imports a widget."""
    sys.modules.update(_STAND_INS)
    vars(builtins)["display"] = display.display  # as in a notebook
