"""A repository of the course, and a clone of it in which a person types commands."""

import contextlib
import json
import os
import shlex
import shutil
import subprocess
import sys
import sysconfig
from pathlib import Path

import needs
from browser.jupyter import await_answer, free_port, stop
from journeys.bytecode import share_bytecode
from lessons.originals import LESSONS

ROOT = Path(__file__).parents[2]


def git(folder, *words, check=True):
    """Return what a command of Git prints. The settings of this machine's user do not count."""
    settings = ("-c", "user.name=Ada", "-c", "user.email=ada@example.org")
    variables = os.environ | {"GIT_CONFIG_GLOBAL": os.devnull}
    command = [needs.program("git"), *settings, *words]
    return subprocess.run(command, cwd=folder, env=variables, check=check, capture_output=True, text=True).stdout


def commit(folder, subject):
    git(folder, "add", "--all")
    git(folder, "commit", "--message", subject)


def copy_repository(folder):
    """Copy this checkout, without what its use has left."""
    leftovers = shutil.ignore_patterns("__pycache__", ".*", "my_raft")
    for part in (ROOT / "binder", LESSONS, ROOT / "raft_lab", ROOT / "tests"):
        shutil.copytree(part, folder / part.name, ignore=leftovers)
    for name in (".gitignore", "LICENSE", "README.md", "pyproject.toml"):
        shutil.copy(ROOT / name, folder)


def command_in_the_readme(comment):
    return (ROOT / "README.md").read_text(encoding="utf-8").split(f"<!-- {comment} -->\n```sh\n")[1].split("\n")[0]


class Checkout:
    """A fresh clone in `folder`, of a repository in `upstream`. Its owner has never used Jupyter."""

    def __init__(self, home):
        needs.package("uv")  # with pip, each installation would take a minute
        self.home, self.upstream, self.folder = home, home / "upstream", home / "raft lab"
        copy_repository(self.upstream)
        git(self.upstream, "init")
        git(self.upstream, "config", "core.compression", "0")  # compressing every file would take seconds
        commit(self.upstream, "Publish the course")
        git(home, "clone", self.upstream, self.folder)
        share_bytecode(ROOT / "raft_lab", self.folder / "raft_lab")

    @property
    def variables(self):
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("JUPYTER", "PYTHON"))}
        own = {name: str(self.home / name) for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR", "IPYTHONDIR")}
        return inherited | own | {"PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"}

    def type(self, command):
        """Run a command, which must succeed, and return what it prints."""
        words = shlex.split(command)
        done = subprocess.run(words, cwd=self.folder, env=self.variables, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stdout + done.stderr
        return done.stdout

    @property
    def terminal(self):
        """What the latest start of JupyterLab has printed."""
        return (self.home / "terminal.log").read_text(encoding="utf-8")

    @contextlib.contextmanager
    def sitting(self, command):
        """Type a command that starts JupyterLab, and end that afterwards."""
        port = free_port()
        self._let_the_test_in(port)
        log = self.home / "terminal.log"
        with log.open("wb") as said:
            words = shlex.split(command)
            server = subprocess.Popen(
                words, cwd=self.folder, env=self.variables, stdout=said, stderr=said, start_new_session=True
            )
        try:
            jupyter = await_answer(f"http://127.0.0.1:{port}", self.folder / "my-lessons", server, log)
            self._share_bytecode_of_packages()
            yield jupyter
        finally:
            stop(server)

    def _share_bytecode_of_packages(self):
        for packages in self.folder.glob(".venv/lib/*/site-packages"):
            share_bytecode(Path(sysconfig.get_path("purelib")), packages)

    def _let_the_test_in(self, port):
        """Put what the test needs into the user's settings, so that the command is typed as the docs give it."""
        settings = {
            "ServerApp": {"ip": "127.0.0.1", "port": port, "open_browser": False},
            "IdentityProvider": {"token": ""},
            "LabApp": {"expose_app_in_browser": True, "open_browser": False, "extension_manager": "readonly"},
            "LanguageServerManager": {"autodetect": False},
        }
        folder = Path(self.variables["JUPYTER_CONFIG_DIR"])
        folder.mkdir(exist_ok=True)
        (folder / "jupyter_server_config.json").write_text(json.dumps(settings), encoding="utf-8")
