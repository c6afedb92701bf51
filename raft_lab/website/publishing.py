"""Publish the lessons as a static site, where they run in the reader's browser without a server.

JupyterLite brings JupyterLab and Python (Pyodide). We add the lessons, this package, and pages that people can read
without starting Python (pages.py).
"""

import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Collection
from importlib.util import find_spec
from pathlib import Path
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import refuse_unwritable
from raft_lab.base.terminal import pip_install
from raft_lab.grading.assign import LINK
from raft_lab.website.wheel import build_wheel

_EXTENSIONS = (
    "@jupyter-widgets/jupyterlab-manager",
    "@jupyterlite/pyodide-kernel-extension",
    "anywidget",
    "jupyterlab-plotly",
)
_KERNEL = {"display_name": "Python (Pyodide)", "language": "python", "name": "python"}
"""JupyterLite's name for its kernel. With another one, a cell that runs early asks people to choose a kernel."""


class CannotPublish(RaftLabError):
    """The site cannot be made. The message says why."""


def publish(
    lessons: Path, out: Path, wanted: Collection[str] = (), pyodide: Path | None = None, repository: str = ""
) -> list[Path]:
    """Write the site into a new or empty folder, and return the notebooks in it, or raise `CannotPublish`.

    Args:
        lessons: the folder with the lessons, or with the students' copies that `raft-lab assign` makes.
        out: the folder to write to.
        wanted: lessons by number ("01"). If empty, all notebooks in the folder.
        pyodide: a folder with Pyodide, which then becomes part of the site. Otherwise browsers load it from its CDN.
        repository: OWNER/REPO on GitHub, for links to Binder and the README, and for the picture in link previews.
    """
    if sys.version_info < (3, 12):
        raise CannotPublish("raft-lab site needs Python 3.12 or later, because JupyterLite's packages do")
    if find_spec("jupyterlite_pyodide_kernel") is None:
        raise CannotPublish(f"JupyterLite is missing: {pip_install('raft_lab[site]')}")
    if not re.fullmatch(r"([\w-]+/[\w.-]+)?", repository):
        raise CannotPublish(f"name the repository as OWNER/REPO, not {repository!r}")
    if out.exists() and not out.is_dir():
        raise CannotPublish(f"{out} is a file; name a folder")
    if out.exists() and any(out.iterdir()):
        raise CannotPublish(f"{out} is not empty; name another folder, or empty it")
    if pyodide is not None and not (pyodide / "pyodide-lock.json").is_file():
        raise CannotPublish(f"{pyodide} has no pyodide-lock.json; name a folder with Pyodide")
    refuse_unwritable(out, folder=True)
    notebooks = _chosen(lessons, wanted)
    with tempfile.TemporaryDirectory(prefix="raft-lab-site-") as folder:
        work = Path(folder)
        files = work / "files"
        files.mkdir()
        if (lessons / "skeletons").is_dir():
            shutil.copytree(lessons / "skeletons", files / "skeletons")
        for path in {*lessons.glob("*.md")} - {lessons / "for-instructors.md"}:  # which says where the solutions are
            (files / path.name).write_text(LINK.sub("", path.read_text(encoding="utf-8-sig")), encoding="utf-8")
        for path in notebooks:
            try:
                notebook = json.loads(LINK.sub("", path.read_text(encoding="utf-8-sig")))
                notebook["metadata"]["kernelspec"] = _KERNEL
            except (ValueError, TypeError, KeyError):
                raise CannotPublish(f"{path} is not a notebook") from None
            (files / path.name).write_text(json.dumps(notebook, indent=1, ensure_ascii=False), encoding="utf-8")
        packages = {
            "wheels": [str(build_wheel(work / "wheel"))],
            "specs": ["nbformat", "plotly"],  # Pyodide itself has the others
            "prefetch_extra": ["raft-lab"],
        }
        build_lite(work, pyodide, packages)
        site = work / "site"
        from raft_lab.website.pages import write_pages

        write_pages(site, files, repository)  # it needs the packages of [site]
        part = out.resolve().with_name(f".{out.resolve().name}.part")
        try:
            shutil.copytree(site, part)
            if out.exists():
                out.rmdir()
            part.replace(out)
        finally:
            shutil.rmtree(part, ignore_errors=True)
    return notebooks


def _chosen(lessons: Path, wanted: Collection[str]) -> list[Path]:
    found = sorted(lessons.glob("*.ipynb"))
    if not found:
        raise CannotPublish(f"there are no notebooks in {lessons}")
    numbers = {path.name.partition("-")[0]: path for path in found}
    if unknown := [one for one in wanted if one not in numbers]:
        raise CannotPublish(f"there is no lesson {unknown[0]!r}; there are {', '.join(numbers)}")
    return [numbers[one] for one in sorted(wanted)] or found


def build_lite(work: Path, pyodide: Path | None, packages: dict[str, Any]) -> None:
    """Let JupyterLite make `work/site` of the files in `work/files`, and of the folder with Pyodide, if given.

    `packages` are options of JupyterLite's `PyodideLockAddon` about the Python packages on the site.
    """
    extensions = [Path(sys.prefix, "share", "jupyter", "labextensions", name) for name in _EXTENSIONS]
    build = {
        "contents": [str(work / "files")],
        "output_dir": str(work / "site"),
        "apps": ["lab"],
        "no_sourcemaps": True,
        "no_unused_shared_packages": True,
        "ignore_sys_prefix": ["federated_extensions"],
        "federated_extensions": [str(path) for path in extensions if path.exists()],
    }
    lock = {"enabled": True, "excludes_extra": ["jupyterlab-widgets", "widgetsnbextension"], **packages}
    if pyodide is not None:
        (work / "static").mkdir()
        (work / "static" / "pyodide").symlink_to(pyodide.resolve(), target_is_directory=True)
        lock["pyodide_lock_url"] = (pyodide.resolve() / "pyodide-lock.json").as_uri()
    options = {"enableServiceWorkerCache": "true", "exposeAppInBrowser": True, "appName": "raft_lab"}
    # A saved workspace would reopen earlier lessons, each with a Python of its own.
    options |= {"enableMemoryStorage": True, "workspacesStorageDrivers": ["memoryStorageDriver"]}
    settings = {
        "@jupyterlab/notebook-extension:tracker": {"codeCellConfig": {"lineWrap": True}},
        "@jupyterlab/docmanager-extension:plugin": {"autosaveInterval": 10},  # seconds
        "@jupyterlab/apputils-extension:themes": {"adaptive-theme": True},
    }
    for name, content in (
        ("overrides.json", settings),
        ("jupyter_lite_config.json", {"LiteBuildConfig": build, "PyodideLockAddon": lock}),
        ("jupyter-lite.json", {"jupyter-lite-schema-version": 0, "jupyter-config-data": options}),
    ):
        (work / name).write_text(json.dumps(content), encoding="utf-8")
    done = subprocess.run(  # noqa: S603
        [sys.executable, "-m", "jupyterlite_core", "build", "--lite-dir", work],
        cwd=work,
        env={**os.environ, "UV_PYTHON_DOWNLOADS": "never"},  # uv is only needed to look up packages
        capture_output=True,
        text=True,
        errors="replace",
        check=False,
    )
    if done.returncode:
        last = [line for line in (done.stdout + done.stderr).splitlines() if line.strip()][-15:]
        raise CannotPublish("JupyterLite could not build the site. It said:\n" + "\n".join(last))
    if pyodide is not None:  # the lock file has the packages' paths on this machine
        made = work / "site" / "static" / "pyodide-lock" / "pyodide-lock.json"
        here = f"{pyodide.resolve().as_uri()}/"
        made.write_text(made.read_text(encoding="utf-8").replace(here, "../pyodide/"), encoding="utf-8")
