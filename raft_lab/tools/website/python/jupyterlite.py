"""Let JupyterLite build the part of the site in which notebooks run: JupyterLab, and Python for browsers (Pyodide)."""

import hashlib
import json
import os
import re
import subprocess
import sys
from pathlib import Path

from raft_lab.base.lessons_folder import FOR_JUPYTER
from raft_lab.base.terminal import pip_install
from raft_lab.tools.website.errors import CannotPublish
from raft_lab.view.payload import Json

_EXTENSIONS = (
    "@jupyter-widgets/jupyterlab-manager",
    "@jupyterlite/pyodide-kernel-extension",
    "anywidget",
    "jupyterlab-plotly",
)
_APPLICATION = {
    "enableServiceWorkerCache": "true",
    "exposeAppInBrowser": True,
    "appName": "raft_lab",
    # A saved workspace would reopen earlier lessons, each with a Python of its own.
    "enableMemoryStorage": True,
    "workspacesStorageDrivers": ["memoryStorageDriver"],
}
_SETTINGS = {
    "@jupyterlab/notebook-extension:tracker": {"codeCellConfig": {"lineWrap": True}},
    "@jupyterlab/docmanager-extension:plugin": {
        "autosaveInterval": 10,  # seconds
        "defaultViewers": {"markdown": "Markdown Preview"},
    },
    "@jupyterlab/apputils-extension:themes": {"adaptive-theme": True},
}
_PATCHES = (
    # JupyterLite looks for settings in the site's first page, and fails if there are none.
    ("config-utils.js", "JSON.parse(script.textContent)", "JSON.parse(script?.textContent ?? '{}')"),
    # On its first start, JupyterLite removes every service worker that it can find, also those of other sites.
    (
        "lab/index.html",
        "<head>",
        "<head><script>(navigator.serviceWorker ?? {}).getRegistrations = async () => [];</script>",
    ),
)
"""Our changes to JupyterLite's files: the file, a text in it, and its replacement."""
_LOCK_FOLDER = Path("static", "pyodide-lock")
_LINES_OF_A_FAILURE = 15  # how many of JupyterLite's last lines are shown if it fails
_ERROR_OF_UV = re.compile(r"^\t(?:error:|\s*×).*?(?=\n---$)", re.MULTILINE | re.DOTALL)
"""What uv says if it cannot find a package. It names the address, and JupyterLite's traceback adds nothing."""


def build_lite(work: Path, pyodide: Path | None, packages: Json) -> None:
    """Let JupyterLite make the folder `work/site`.

    Args:
        work: a scratch folder. The files for the site must be in `work/files`.
        pyodide: a folder with Pyodide, which then becomes part of the site; None to load it from its CDN.
        packages: options of JupyterLite's `PyodideLockAddon` about the Python packages on the site.

    Raises:
        CannotPublish: if JupyterLite fails.
    """
    lock = {"enabled": True, "excludes_extra": ["jupyterlab-widgets", "widgetsnbextension"], **packages}
    if pyodide is not None:
        (work / "static").mkdir()
        (work / "static" / "pyodide").symlink_to(pyodide.resolve(), target_is_directory=True)
        lock["pyodide_lock_url"] = (pyodide.resolve() / "pyodide-lock.json").as_uri()
    _write_configuration(work, lock)
    _run_jupyterlite(work)
    if pyodide is not None:
        _make_lock_file_relative(work / "site", pyodide)
    _name_packages_by_content(work / "site")
    for name, old, new in _PATCHES:
        _replace(work / "site" / name, old, new)


def _write_configuration(work: Path, lock: Json) -> None:
    extensions = [Path(sys.prefix, "share", "jupyter", "labextensions", name) for name in _EXTENSIONS]
    extensions += (FOR_JUPYTER / "labextensions").iterdir()
    build = {
        "contents": [str(work / "files")],
        "output_dir": str(work / "site"),
        "apps": ["lab"],
        "no_sourcemaps": True,
        "no_unused_shared_packages": True,
        "ignore_sys_prefix": ["federated_extensions"],
        "federated_extensions": [str(path) for path in extensions if path.exists()],
    }
    files = {
        "overrides.json": _SETTINGS,
        "jupyter_lite_config.json": {"LiteBuildConfig": build, "PyodideLockAddon": lock},
        "jupyter-lite.json": {"jupyter-lite-schema-version": 0, "jupyter-config-data": _APPLICATION},
    }
    for name, content in files.items():
        (work / name).write_text(json.dumps(content), encoding="utf-8")


def _run_jupyterlite(work: Path) -> None:
    process = subprocess.run(  # noqa: S603
        [sys.executable, "-m", "jupyterlite_core", "build", "--lite-dir", work],
        cwd=work,
        env={**os.environ, "UV_PYTHON_DOWNLOADS": "never"},  # uv is only needed to look up packages
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if process.returncode:
        if error := _ERROR_OF_UV.search(process.stderr):
            raise CannotPublish(f"the full notebook's packages could not be looked up. uv said:\n{error[0]}")
        lines = [line for line in (process.stdout + process.stderr).splitlines() if line.strip()]
        last_lines = "\n".join(lines[-_LINES_OF_A_FAILURE:])
        raise CannotPublish(f"JupyterLite could not build the site. It said:\n{last_lines}")


def _make_lock_file_relative(site: Path, pyodide: Path) -> None:
    """Replace the packages' paths on this machine, which JupyterLite wrote, by their paths on the site."""
    lock_file = site / _LOCK_FOLDER / "pyodide-lock.json"
    text = lock_file.read_text(encoding="utf-8")
    lock_file.write_text(text.replace(f"{pyodide.resolve().as_uri()}/", "../pyodide/"), encoding="utf-8")


def _name_packages_by_content(site: Path) -> None:
    """Put a hash into the paths of our wheel and of the lock file, so that no cache can mix those of two builds."""
    folder = site / _LOCK_FOLDER
    lock_file = folder / "pyodide-lock.json"
    for wheel in list(folder.glob("raft_lab-*.whl")):
        place = folder / _hash_of(wheel)  # the name of a wheel has no room for a hash
        place.mkdir()
        wheel.rename(place / wheel.name)
        _replace(lock_file, f"/{wheel.name}", f"/{place.name}/{wheel.name}")
    renamed = lock_file.rename(folder / f"pyodide-lock-{_hash_of(lock_file)}.json")
    _replace(site / "jupyter-lite.json", f"/{lock_file.name}", f"/{renamed.name}")


def _hash_of(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()[:12]


def _replace(file: Path, old: str, new: str) -> None:
    """Change a text in a file that JupyterLite has written."""
    text = file.read_text(encoding="utf-8")
    if old not in text:
        advice = pip_install("raft_lab[site]")
        raise CannotPublish(f"this version of JupyterLite writes an unexpected {file.name}. To get ours: {advice}")
    file.write_text(text.replace(old, new), encoding="utf-8")
