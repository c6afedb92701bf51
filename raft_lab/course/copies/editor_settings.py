"""Keep VS Code from scrolling past a question to its answer. By default, Shift+Enter does that.

Also let it number the lines of a cell, because verdicts cite them.
"""

import contextlib
import json
from pathlib import Path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import write_whole

SETTINGS = {"notebook.scrolling.revealNextCellOnExecute": "none", "notebook.lineNumbers": "on"}


def add_editor_settings(folder: Path) -> None:
    """Give a folder of lessons our settings for VS Code, unless it has its own. The lessons also work without them."""
    file = folder / ".vscode" / "settings.json"
    with contextlib.suppress(OSError, RaftLabError):
        if not (file.exists() or file.is_symlink()):
            file.parent.mkdir(exist_ok=True)
            write_whole(file, json.dumps(SETTINGS, indent=2) + "\n")
