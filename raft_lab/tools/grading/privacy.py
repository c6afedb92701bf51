"""Keep an assignment's folder from Git, and its secrets from the machine's other users.

The folder itself and `students/` keep their permissions, so that a web server can read the students' copies. Git looks
for no .gitignore above a repository, so `students/` can still become a repository of its own.
"""

import stat
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from raft_lab.base.errors import RaftLabError

_IGNORE_ALL = b"# raft_lab: this folder has solutions, secrets and students' data.\n*\n"
_OURS = ("source", "downloads", "reports", "__pycache__", ".saved", ".draft-*")
_NBGRADERS = ("submitted", "autograded", "feedback")
_GRADESCOPES = "results.json"  # in a folder for each student


def make_private(folder: Path) -> None:
    """Have Git ignore a folder. Let only the owner read the files directly in it, and our folders with secrets."""
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / ".gitignore").open("a+b") as rules:
        rules.seek(0)
        present = rules.read()
        if b"*" not in present.splitlines():
            rules.write(b"\n" + _IGNORE_ALL if present else _IGNORE_ALL)
    for path in folder.iterdir():
        is_secret = path.is_file() or any(map(path.match, (*_OURS, *_NBGRADERS))) or any(path.glob(_GRADESCOPES))
        if is_secret and not path.is_symlink():  # others may share a link's target
            with suppress(OSError):  # some disks have no permissions, and only a file's owner may change them
                path.chmod(path.stat().st_mode & stat.S_IRWXU)


def refuse_shared_folder(folder: Path) -> None:
    """Refuse a folder for Gradescope's results that has other files, because `make_private` would hide those, too."""
    for path in folder.glob("*"):
        if path.name not in (".gitignore", ".DS_Store", _GRADESCOPES) and not (path / _GRADESCOPES).is_file():
            raise RaftLabError(f"{folder} has other files, such as {path.name}. Give --gradescope a folder of its own.")


@contextmanager
def kept_private(folder: Path) -> Iterator[None]:
    """Make a folder private before files are written into it, and again afterwards, even if the writing fails."""
    make_private(folder)
    try:
        yield
    finally:
        make_private(folder)
