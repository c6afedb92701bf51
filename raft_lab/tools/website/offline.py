"""Write the service worker, which lets a finished site work without a network."""

import hashlib
import json
import re
from pathlib import Path

from raft_lab.tools.website.python.pyodide import CDN
from raft_lab.tools.website.static_files import SITE_STATIC
from raft_lab.view.assets import bundle

_WORKER = "service-worker.js"
_DIGEST_LENGTH = 16  # in hexadecimal digits

_FIXED = r"^(assets|python|static/pyodide-lock)/|^(build|extensions)/.*(\.[0-9a-f]{7,}\.js|\.whl)$"
"""The paths that contain a hash or a version, and so change with their content. JavaScript reads this pattern, too."""
_OF_THE_NOTEBOOK = re.compile(r"(api|lab|static/pyodide-lock)/|jupyter-lite\.|config-utils\.js")
"""The parts of the notebook that can change with each build."""
_KEPT_WHEN_USED = re.compile(r"(build|doc|extensions|static)/|assets/plotly\.")
"""Most readers never need JupyterLab's hundreds of files, or the large library for charts."""

_JUPYTERLITE_WITHOUT_CACHE = "\nshouldDrop = () => true;\ncacheAll = async () => {};\n"
"""JupyterLite's worker lets its kernel reach the reader's files. These lines turn off its other job, the cache."""


def write_service_worker(site: Path) -> None:
    """Write the service worker for the files that are in `site`. Call this after all of them are written.

    A site can have only one service worker. If JupyterLite has written its own, ours is added to it.
    """
    files = {path.relative_to(site).as_posix(): path for path in sorted(site.rglob("*")) if path.is_file()}
    files.pop(_WORKER, None)
    digests = {name: hashlib.sha256(path.read_bytes()).hexdigest()[:_DIGEST_LENGTH] for name, path in files.items()}
    build = {"digests": digests, "fixed": _FIXED, "groups": _groups([*files]), "cdn": CDN}
    jupyterlite = site / "build" / _WORKER
    theirs = jupyterlite.read_text(encoding="utf-8") + _JUPYTERLITE_WITHOUT_CACHE if jupyterlite.exists() else ""
    ours = bundle(SITE_STATIC / _WORKER)
    script = f"{theirs}self.raftLabBuild = {json.dumps(build)};\n(() => {{\n{ours}}})();\n"
    (site / _WORKER).write_text(script, encoding="utf-8")


def _groups(files: list[str]) -> dict[str, list[str]]:
    """Return the names of the files that are downloaded together. A page comes after the scripts that it needs."""
    groups: dict[str, list[str]] = {"pages": [], "python": [], "notebook": []}
    for name in files:
        if name.startswith("python/"):
            groups["python"].append(name)
        elif _OF_THE_NOTEBOOK.match(name):
            groups["notebook"].append(name)
        elif "/" in name and not _KEPT_WHEN_USED.match(name):
            groups["pages"].append(name)
    groups["pages"] += [name for name in files if name.endswith(".html") and "/" not in name]
    return groups
