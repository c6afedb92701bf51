"""Open the archives in `frozen/`, which have what earlier releases promised. README.md says what is in them.

`python -m compatibility.releases FOLDER` packs a new release, which is named after that folder.
"""

import atexit
import functools
import shutil
import sys
import tarfile
import tempfile
from pathlib import Path

FROZEN = Path(__file__).with_name("frozen")
RELEASES = (
    "97d94f2",
    "96031e0",
    "fb2dd5f",
    "72fde016",
    "1.0.0",
    "d5bcf69a",
    "c3f801fa",
    "6ffd0607",
    "1a327280",
    "e51caf33",
    "0a8dc8af",
    "69739038",
    "4ce3ec86",
    "0eb9f62ac",
)
"""The oldest comes first."""


@functools.cache
def release(name: str) -> Path:
    """Return a temporary folder with the files of a release. Tests share it, so copy a file before you change it."""
    folder = tempfile.mkdtemp(prefix="raft-lab-release-")
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    shutil.unpack_archive(FROZEN / f"{name}.tar.xz", Path(folder, name))
    return Path(folder, name)


def releases_with(pattern: str) -> list[str]:
    """Return the names of the releases that have a file like this, such as `saved/quiz/*`."""
    return [name for name in RELEASES if any(release(name).glob(pattern))]


def releases_since(name: str) -> tuple[str, ...]:
    """Return the name of a release, and those of all later ones."""
    return RELEASES[RELEASES.index(name) :]


def pack(folder: Path) -> None:
    """Write the archive of a release. It records no owners and no times, so equal files give an equal archive."""
    with tarfile.open(FROZEN / f"{folder.name}.tar.xz", "x:xz") as archive:
        for file in sorted(filter(Path.is_file, folder.rglob("*"))):
            member = tarfile.TarInfo(file.relative_to(folder).as_posix())
            member.size = file.stat().st_size
            with file.open("rb") as content:
                archive.addfile(member, content)


if __name__ == "__main__":
    pack(Path(sys.argv[1]).resolve())
