"""The reader's folder. A worker's files vanish with it, so the page keeps them."""

from collections.abc import Mapping
from pathlib import Path


class Folder:
    """A folder of text files, of which the page has a copy.

    Args:
        path: the folder.
    """

    def __init__(self, path: Path) -> None:
        self._path = path
        self._known: dict[str, str] = {}  # what the page has, by relative path

    def fill(self, files: Mapping[str, str]) -> None:
        """Let the folder contain these texts, by relative path, in place of those that the page had before."""
        for name in self._known.keys() - files.keys():
            (self._path / name).unlink(missing_ok=True)
        for name, text in files.items():
            file = self._path / name
            file.parent.mkdir(parents=True, exist_ok=True)
            file.write_text(text, encoding="utf-8")
        self._known = dict(files)

    def changes(self) -> dict[str, str | None]:
        """Return the files in `my_raft` that have changed since the page last heard of them. None means deleted."""
        paths = (path for path in self._path.glob("my_raft/**/*") if path.is_file())
        now = {path.relative_to(self._path).as_posix(): path.read_text("utf-8", "replace") for path in paths}
        deleted = [name for name in self._known if name.startswith("my_raft/") and name not in now]
        changed = {name: text for name, text in now.items() if text != self._known.get(name)}
        self._known = {name: text for name, text in self._known.items() if name not in deleted} | changed
        return dict.fromkeys(deleted) | changed
