"""Find the pages that earlier grading has left behind, so that nobody sends a student outdated points.

Each page ends with a seal: a hash of its name and its content. A page with an intact seal is ours, and nobody has
edited, copied or renamed it. Only such a page is ever removed. No list of pages is kept, so none can be wrong after
an interrupted run.
"""

import hashlib
from collections.abc import Collection, Iterable, Iterator
from pathlib import Path
from typing import NamedTuple
from unicodedata import normalize

from raft_lab.base.files import Unreadable, read_bytes
from raft_lab.tools.grading.long_lists import listed

_SEAL = "<!-- raft-lab grade may replace or remove this page: {} -->\n"
_SEAL_LENGTH = len(_SEAL.format(hashlib.sha256().hexdigest()))
_SIGNS_OF_A_PAGE = (b'<p class="assignment">', b'<div class="report">')
_SIGNS_OF_A_RESULT = (b'"graded_with"', b'"max_score"')  # in a file for Gradescope
_MAX_FILES_NAMED = 9


class Outdated(NamedTuple):
    """The files of earlier runs in one folder, by their paths in it.

    Attributes:
        folder: the folder.
        removed: the pages to remove.
        kept: the files that stay.
    """

    folder: Path
    removed: list[str]
    kept: list[str]

    def remarks(self) -> Iterator[str]:
        """Yield what the instructor must know about these files."""
        if self.removed:
            removed = listed(self.removed, _MAX_FILES_NAMED)
            yield f"Removed from {self.folder}, because they were left from an earlier run: {removed}."
        if self.kept:
            kept = listed(self.kept, _MAX_FILES_NAMED)
            yield f"These files in {self.folder} are not from this run, so their points may be outdated: {kept}."


def sealed(name: str, html: str) -> bytes:
    """Return the content of the file for the page with this name."""
    content = html.encode(errors="backslashreplace")
    return content + _seal(name, content)


def seal_of_zip(files: Iterable[tuple[str, bytes]]) -> bytes:
    """Return the comment of a zip file with these names and contents."""
    digests = [(name, hashlib.sha256(data).hexdigest()) for name, data in files]
    return hashlib.sha256(ascii(digests).encode()).hexdigest().encode()


def has_a_broken_seal(name: str, data: bytes) -> bool:
    """Return whether a page was sealed, and has been edited since. Git may have changed the ends of its lines."""
    has_a_seal = _SEAL.partition("{")[0].encode() in data
    return has_a_seal and not (_is_sealed(name, data) or _is_sealed(name, data.replace(b"\r\n", b"\n")))


def find_outdated(folder: Path, pattern: str, current: Collection[str]) -> Outdated:
    """Return the students' files of earlier runs that this run does not replace.

    Args:
        folder: where the files are.
        pattern: a glob pattern for their paths in it.
        current: the paths that this run writes.
    """
    # Names cannot be compared: on macOS, ben.html and Ben.html are the same file.
    replaced = {_identity(folder / name) for name in current if (folder / name).exists()}
    outdated = Outdated(folder, removed=[], kept=[])
    for file in sorted(folder.glob(pattern)):
        try:
            if _identity(file) in replaced:
                continue
            data = read_bytes(file)
        except (Unreadable, OSError):  # a folder, a broken link, or another kind of file
            continue
        name = file.relative_to(folder).as_posix()
        if _is_sealed(name, data) and not file.is_symlink():  # we make no links
            outdated.removed.append(name)
        elif _shows_points(data):
            outdated.kept.append(name)
    return outdated


def _identity(file: Path) -> tuple[int, int]:
    status = file.stat()
    return status.st_dev, status.st_ino


def _seal(name: str, content: bytes) -> bytes:
    plain_name = normalize("NFC", name).encode(errors="backslashreplace")  # macOS may write accents separately
    return _SEAL.format(hashlib.sha256(plain_name + b"\0" + content).hexdigest()).encode()


def _is_sealed(name: str, data: bytes) -> bool:
    content, seal = data[:-_SEAL_LENGTH], data[-_SEAL_LENGTH:]
    return seal == _seal(name, content)


def _shows_points(data: bytes) -> bool:
    return any(all(sign in data for sign in signs) for signs in (_SIGNS_OF_A_PAGE, _SIGNS_OF_A_RESULT))
