"""Build Binder's environment without Docker, and start its JupyterLab.

Binder builds images with repo2docker. It creates a conda environment from a lock file, copies the repository into the
home folder, installs `binder/requirements.txt` with pip, and runs `binder/postBuild`. We take the same steps, with
these differences:

- The lock's Python packages come from PyPI, in the locked versions. That is faster, and needs no conda.
- If the machine has no micromamba, mamba or conda, we use this Python with its own lock, and no real Kubernetes.
- `binder/apt.txt` is not installed. The machine's own etcdctl takes its place.
"""

from __future__ import annotations

import contextlib
import importlib.metadata
import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import needs
from browser.jupyter import Jupyter, serving
from journeys.checkouts import copy_repository

ROOT = Path(__file__).parents[2]
MAMBA = shutil.which("micromamba") or shutil.which("mamba") or shutil.which("conda")
KNOWN_FILES = {"add_notes.py", "apt.txt", "postBuild", "receive_homework.py", "requirements.txt", "runtime.txt"}
"""The files of binder/ that we account for. Others, such as environment.yml, would change what repo2docker does."""

_ON_PYPI = {
    "brotli-python": "brotli",
    "jupyterhub-base": "jupyterhub",
    "nbconvert-core": "nbconvert",
    "python-fastjsonschema": "fastjsonschema",
    "python-tzdata": "tzdata",
}
_EMPTY_MAMBA = """#!/bin/sh
while [ "$1" != --prefix ]; do shift; done
mkdir -p "$2/bin" && cd "$2/bin" && touch kubectl kube-apiserver kube-scheduler kube-controller-manager
"""
_MAMBA_WITH_CACHE = f"""#!/bin/sh
unset CONDA_PKGS_DIRS
exec "{MAMBA}" "$@"
"""


@dataclass(frozen=True)
class Image:
    """The folders that Binder's image would have."""

    folder: Path

    @property
    def home(self) -> Path:
        """The user's home, which is also the copy of the repository."""
        return self.folder / "home"

    @property
    def prefix(self) -> Path:
        """The environment of both JupyterLab and the kernels."""
        return self.folder / "notebook"

    @property
    def python(self) -> Path:
        """The environment's Python."""
        return self.prefix / "bin" / "python"

    @property
    def mamba(self) -> Path:
        """The mamba for `postBuild`: our script if there is one, or else this machine's own."""
        script = self.folder / "mamba"
        return Path(MAMBA) if MAMBA and not script.exists() else script

    def replace_mamba(self, script: str) -> None:
        """Let `postBuild` run this script instead of mamba."""
        file = self.folder / "mamba"
        file.write_text(script, encoding="utf-8")
        file.chmod(0o755)

    @property
    def variables(self) -> dict[str, str]:
        """The environment variables that repo2docker sets, and this machine's settings for downloads."""
        foreign = ("JUPYTER", "IPYTHON", "PYTHON", "VIRTUAL_ENV", "XDG_", "KUBECONFIG", "GIT_CONFIG_GLOBAL")
        return {name: value for name, value in os.environ.items() if not name.startswith(foreign)} | {
            "PATH": f"{self.prefix / 'bin'}{os.pathsep}{os.environ['PATH']}",
            "NB_PYTHON_PREFIX": str(self.prefix),
            "MAMBA_EXE": str(self.mamba),
        }

    def run(self, *command: str | Path) -> str:
        """Run a command in the home folder, and return what it prints. Raise a `RuntimeError` if it fails."""
        done = subprocess.run(command, cwd=self.home, env=self.variables, capture_output=True, text=True, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"{Path(command[0]).name} failed:\n{done.stdout[-2000:]}{done.stderr[-2000:]}")
        return done.stdout

    @contextlib.contextmanager
    def launch(self) -> Iterator[Jupyter]:
        """Start JupyterLab behind a prefix, as Binder does."""
        variables = self.variables | {"HOME": str(self.home)}
        log = self.folder / "jupyterlab.log"
        no_search = "--LanguageServerManager.autodetect=False"  # it starts Node, and Binder has no language server
        with serving(self.python, self.home, variables, log, no_search, prefix="/user/abc") as jupyter:
            yield jupyter


def build(folder: Path, *, with_uv: bool = False, with_conda: bool = True) -> Image:
    """Build the image. Without downloads, the test is skipped on people's machines, and fails in CI.

    `with_uv` installs the same versions in a fraction of the time, but Binder itself uses pip. It also takes
    Kubernetes from this machine's cache, instead of downloading and unpacking it again. Without `with_conda`, the
    image is that of a machine without conda.
    """
    image = Image(folder)
    with_conda = with_conda and MAMBA is not None
    needs.package("repo2docker")
    copy_repository(image.home)
    try:
        _install_base(image, with_conda)
    except RuntimeError as error:
        needs.missing(f"the packages of Binder's environment cannot be downloaded: {error}")
    if with_uv:
        if with_conda:
            image.replace_mamba(_MAMBA_WITH_CACHE)
        image.run(
            sys.executable, "-m", "uv", "pip", "install", "--python", image.python, "-r", "binder/requirements.txt"
        )
    else:
        image.run(image.prefix / "bin" / "pip", "install", "--no-compile", "-r", "binder/requirements.txt")
    image.run(image.home / "binder" / "postBuild")
    return image


def _install_base(image: Image, with_conda: bool) -> None:
    """Create the environment that repo2docker starts from."""
    version = (ROOT / "binder" / "runtime.txt").read_text(encoding="utf-8").strip().removeprefix("python-")
    if MAMBA:
        channel = ("--override-channels", "--channel", "conda-forge")
        options = ("--yes", "--quiet", *(["--no-pyc"] if Path(MAMBA).name == "micromamba" else []))
        image.run(MAMBA, "create", *options, "--prefix", image.prefix, *channel, f"python={version}")
    else:
        image.run(sys.executable, "-m", "venv", "--without-pip", image.prefix)
    if not with_conda:
        image.replace_mamba(_EMPTY_MAMBA)
    locked = locked_packages(version)
    image.run(sys.executable, "-m", "uv", "pip", "install", "--no-deps", "--python", image.python, *locked)


def locked_packages(python_version: str) -> list[str]:
    """Return the Python packages that repo2docker locks for a version of Python, such as "ipykernel<=7.0.1".

    That installs the locked version, or the one before it if a mirror of PyPI does not have it yet.
    """
    lock = f"repo2docker/buildpacks/conda/environment.py-{python_version}-linux-64.lock"
    text = importlib.metadata.distribution("jupyter-repo2docker").locate_file(lock).read_text(encoding="utf-8")
    pins = []
    for address in text.partition("@EXPLICIT")[2].split():
        name, version, build = address.rpartition("/")[2].rsplit("-", 2)
        if build.startswith("py") and name not in ("cpython", "icu"):  # other C libraries have other builds
            pins.append(f"{_ON_PYPI.get(name, name)}<={version}")
    return pins
