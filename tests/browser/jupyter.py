"""Start and stop a JupyterLab with its own home folder and port."""

from __future__ import annotations

import contextlib
import json
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import nbformat
from jupyter_client import BlockingKernelClient
from nbformat.sign import NotebookNotary

from lessons.originals import LESSONS
from raft_lab.cli.jupyterlab import jupyterlab_environment

_OWN_PORTS = range(20_000, 32_000)
_FORGET_EVERYTHING = """
import sys
if widgets := sys.modules.get("ipywidgets"):
    widgets.Widget.close_all()
if answers := sys.modules.get("raft_lab.course.progress.answers"):
    answers.memory.clear()
get_ipython().reset()
"""
_NBGRADER = ("assignment_list", "course_list", "formgrader", "validate_assignment")
_SERVER_EXTENSIONS = {
    "raft_lab.cli.without_jupyterlite": True,
    **{f"nbgrader.server_extensions.{name}": False for name in _NBGRADER},
}
_SETTINGS = {
    "settings/@jupyterlab/apputils-extension/notification.jupyterlab-settings": {
        "fetchNews": "false",
        "checkForUpdates": False,
        "doNotDisturbMode": True,
    },
    # Tests share the lessons, and a ✓ would save one test's answers for the next.
    "settings/@jupyterlab/docmanager-extension/plugin.jupyterlab-settings": {"autosave": False},
    # Whenever another cell becomes active, even the hidden cursors of all editors would blink for a second.
    "settings/@jupyterlab/codemirror-extension/plugin.jupyterlab-settings": {"defaultConfig": {"cursorBlinkRate": 0}},
    # Each start would lose seconds to nbgrader, which students do not have, and to two searches with Node.
    "config/labconfig/page_config.json": {"disabledExtensions": {"@jupyter/nbgrader": True}, "buildCheck": False},
    "config/jupyter_server_config.json": {
        "ServerApp": {"jpserver_extensions": _SERVER_EXTENSIONS},
        "LanguageServerManager": {"autodetect": False},
    },
}


@dataclass(frozen=True)
class Jupyter:
    """A running JupyterLab and the folder that it shows."""

    url: str
    root: Path

    @property
    def scratch(self) -> Path:
        """The notebook whose kernel serves one test after another. A test that patches a module needs another one."""
        return self.root / "scratch.ipynb"

    def ask(self, path: str, method: str = "GET") -> Any:
        """Return an answer of the server's REST API."""
        with urllib.request.urlopen(urllib.request.Request(f"{self.url}{path}", method=method), timeout=30) as answer:
            body = answer.read()
        return json.loads(body) if body else None

    def trust(self, notebook: Path) -> None:
        """Do what `jupyter trust` does, for a server from `running_jupyter`."""
        notary = NotebookNotary(data_dir=own_env(self.root.parent)["JUPYTER_DATA_DIR"])
        notary.sign(nbformat.read(notebook, as_version=4))
        notary.store.close()

    def stop_kernels(self) -> None:
        """End every kernel."""
        for session in self.ask("/api/sessions"):
            self.ask(f"/api/sessions/{session['id']}", "DELETE")

    def reset_kernels(self) -> None:
        """Empty the kernel of `scratch`, and end the others. To start one takes longer than most tests."""
        for session in self.ask("/api/sessions"):
            if session["path"] != self.scratch.name or not self._empty(session["kernel"]["id"]):
                self.ask(f"/api/sessions/{session['id']}", "DELETE")

    def _empty(self, kernel: str) -> bool:
        """Let a kernel forget its widgets, answers and variables, and return whether it did."""
        client = BlockingKernelClient()
        client.load_connection_file(f"{own_env(self.root.parent)['JUPYTER_RUNTIME_DIR']}/kernel-{kernel}.json")
        client.start_channels(iopub=False, stdin=False, hb=False, control=False)
        try:
            reply = client.execute(_FORGET_EVERYTHING, silent=True, reply=True, timeout=10)
        except TimeoutError:  # a failed test has left a cell running
            return False
        finally:
            client.stop_channels()
        return reply["content"]["status"] == "ok"


@contextlib.contextmanager
def running_jupyter(home: Path, python: Path = Path(sys.executable), *options: str) -> Iterator[Jupyter]:
    """Start a JupyterLab that keeps everything inside `home`, with a copy of the lessons, and stop it at the end."""
    root = home / "work"
    root.mkdir(parents=True)
    if LESSONS.is_dir():
        shutil.copytree(LESSONS, root / "lessons", ignore=shutil.ignore_patterns(".ipynb_checkpoints", "my_raft"))
    for path, settings in _SETTINGS.items():
        file = home / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(json.dumps(settings), encoding="utf-8")
    with serving(python, root, own_env(home), home / "jupyterlab.log", *options) as jupyter:
        yield jupyter


@contextlib.contextmanager
def serving(
    python: Path, root: Path, env: dict[str, str], log: Path, *options: str, prefix: str = ""
) -> Iterator[Jupyter]:
    """Start the JupyterLab of this Python in the folder `root`, with a prefix such as "/user/abc" in its address."""
    port = free_port()
    command = [
        *(str(python), "-m", "jupyterlab", "--no-browser", "--allow-root", "--ip=127.0.0.1", f"--port={port}"),
        *("--ServerApp.port_retries=0", "--IdentityProvider.token=", "--ServerApp.disable_check_xsrf=True"),
        *(f"--ServerApp.root_dir={root}", f"--ServerApp.base_url={prefix}/"),
        *("--expose-app-in-browser", "--JupyterNotebookApp.expose_app_in_browser=True"),
        *("--LabApp.news_url=None", "--LabApp.check_for_updates_class=jupyterlab.NeverCheckForUpdate"),
        "--LabApp.extension_manager=readonly",  # otherwise, it asks PyPI for a list of extensions
        *options,
    ]
    with log.open("wb") as said:
        server = subprocess.Popen(command, env=env, stdout=said, stderr=said, start_new_session=True)
        try:
            yield await_answer(f"http://127.0.0.1:{port}{prefix}", root, server, log)
        finally:
            stop(server)


def own_env(home: Path) -> dict[str, str]:
    """Everything that Jupyter reads or writes, and nothing of this machine's own Jupyter, is below `home`."""
    places = {
        "JUPYTER_CONFIG_DIR": "config",
        "JUPYTER_DATA_DIR": "data",
        "JUPYTER_RUNTIME_DIR": "runtime",
        "JUPYTERLAB_SETTINGS_DIR": "settings",
        "JUPYTERLAB_WORKSPACES_DIR": "workspaces",
        "IPYTHONDIR": "ipython",
    }
    own = {name: str(home / folder) for name, folder in places.items()}
    return jupyterlab_environment() | own | {"JUPYTER_CONFIG_PATH": ""}  # the labs need none of our settings


def free_port() -> int:
    """Return a free port. It is not one that the system hands out, because a kernel could take that before we do."""
    while True:
        port = secrets.choice(_OWN_PORTS)
        with socket.socket() as probe, contextlib.suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port


def await_answer(url: str, root: Path, server: subprocess.Popen[bytes], log: Path) -> Jupyter:
    """Wait until the server answers. If it never does, fail with its log."""
    jupyter = Jupyter(url, root)
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline and server.poll() is None:
        with contextlib.suppress(OSError):
            jupyter.ask("/api")
            return jupyter
        time.sleep(0.1)
    raise RuntimeError(f"JupyterLab did not start:\n{log.read_text(encoding='utf-8', errors='replace')[-4000:]}")


def stop(server: subprocess.Popen[bytes]) -> None:
    """Ask the server to stop, which also ends its kernels. Kill what is left of its process group."""
    server.terminate()
    with contextlib.suppress(subprocess.TimeoutExpired):
        server.wait(15)
    if hasattr(os, "killpg"):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(server.pid, signal.SIGKILL)
    server.kill()
    server.wait()
