"""An extension of Jupyter's server that takes the notices of `raft-lab lessons` to the browser.

In the terminal, JupyterLab's own messages bury them within a second. `jupyter/labextensions/raft-lab-lessons` shows
each one above the lesson that it is about.
"""

import json
import os
from typing import Any

VARIABLE = "_RAFT_LAB_NOTICES"


def _jupyter_server_extension_points() -> list[dict[str, str]]:
    return [{"module": __name__}]


def _load_jupyter_server_extension(server: Any) -> None:
    page = server.web_app.settings.setdefault("page_config_data", {})
    page["raftLabNotices"] = json.loads(os.environ.get(VARIABLE, "{}"))
