"""Give JupyterLab the extensions that draw labs and charts, if it runs in another environment than the kernel.

That is usual on a JupyterHub. Installing raft_lab puts the extensions into the kernel's environment, where JupyterLab
does not look. It does look into the user's own data folder, each time the page loads.
"""

import shutil
import sys
import tempfile
from pathlib import Path

from jupyter_core.paths import jupyter_data_dir, jupyter_path

from raft_lab.base.errors import RaftLabError
from raft_lab.base.lessons_folder import FOR_JUPYTER

_PACKAGES = {
    "@jupyter-widgets/jupyterlab-manager": "jupyterlab_widgets",
    "anywidget": "anywidget",
    "jupyterlab-plotly": "plotly",
    "raft-lab-anchors": "raft_lab",
    "raft-lab-lessons": "raft_lab",
}
"""The package that installs each extension."""


def copy_extensions() -> None:
    """Copy the extensions for labs and charts from the kernel's environment into your home, and say what to do next.

    Call this if labs are only previews and charts are missing, and you cannot install anything in the environment of
    JupyterLab itself. Calling it again replaces the copies. To undo it, delete them.

    Raises:
        RaftLabError: if the kernel's environment lacks an extension, or the copies cannot be written.

    Example:
        Run this in a cell, and then reload the page::

            from raft_lab.view.extensions import copy_extensions

            copy_extensions()
    """
    own_folder = Path(jupyter_data_dir()) / "labextensions"
    for name, package in _PACKAGES.items():
        original = _find_original(name, own_folder)
        if original is not None:
            _replace(own_folder / name, original)
        elif not (own_folder / name).is_dir():  # `pip install --user` puts it there
            raise RaftLabError(f"the extension {name} is missing. Install {package} again in the kernel's environment.")
    sys.stdout.write(f"The extensions are in {own_folder}.\n")
    sys.stdout.write("Save the notebook, reload the page, and run your cells again.\n")


def _find_original(name: str, own_folder: Path) -> Path | None:
    """Return the folder in which an extension is installed for the kernel, unless that is the user's own folder."""
    for folder in (FOR_JUPYTER / "labextensions", *map(Path, jupyter_path("labextensions"))):
        if folder.resolve() != own_folder.resolve() and (folder / name / "package.json").is_file():
            return folder / name
    return None


def _replace(copy: Path, original: Path) -> None:
    """Replace an extension as a whole, so that JupyterLab never finds half of one, or a mix of two versions."""
    try:
        copy.parent.mkdir(parents=True, exist_ok=True)
        # JupyterLab takes each package.json up to two folders below labextensions for an extension. These lie deeper.
        with tempfile.TemporaryDirectory(dir=copy.parent) as scratch:
            new, old = Path(scratch, "versions", "new"), Path(scratch, "versions", "old")
            _copy_contents(original, new)
            if copy.exists():
                copy.rename(old)
            new.rename(copy)
    except OSError as error:
        raise RaftLabError(f"the extension cannot be copied to {copy}: {error.strerror or error}") from error


def _copy_contents(original: Path, copy: Path) -> None:
    """Copy a folder without its permissions: a hub's files may be read-only, but copies must be replaceable."""
    copy.mkdir(parents=True)
    for path in original.iterdir():
        if path.is_dir():
            _copy_contents(path, copy / path.name)
        else:
            shutil.copyfile(path, copy / path.name)
