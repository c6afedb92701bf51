"""Keep the widgets' packed scripts in the user's cache folder, so that a new kernel need not bundle them again.

Each file begins with a hash of everything that it was made from. If it differs, or the folder cannot be used, the
script is simply bundled.
"""

import contextlib
import functools
import hashlib
from collections.abc import Callable
from pathlib import Path

from raft_lab.base.browser import IN_BROWSER
from raft_lab.base.errors import RaftLabError
from raft_lab.base.files import write_whole
from raft_lab.base.lessons_folder import PACKAGE

_SOURCES = ("view/assets.py", "view/bundler/*.py", "**/*.js", "**/*.css")


def cached_script(entry: str, pack: Callable[[], str]) -> str:
    """Return the packed script of an entry. Call `pack` only if the cache lacks it."""
    if IN_BROWSER or Path(entry).is_absolute():  # a tab has no such folder, and the hash covers only our own files
        return pack()
    import platformdirs

    try:
        file = platformdirs.user_cache_path("raft_lab", appauthor=False) / "scripts" / entry
    except RuntimeError:  # in some containers, the user has no home folder
        return pack()
    with contextlib.suppress(OSError, UnicodeError):
        saved_hash, _, script = file.read_text(encoding="utf-8").partition("\n")
        if saved_hash == _hash_with(script):
            return script
    hash_before = _hash_of_sources()
    script = pack()
    _hash_of_sources.cache_clear()
    if _hash_of_sources() != hash_before:  # a file was edited while this process was running
        return script
    with contextlib.suppress(OSError, RaftLabError):
        file.parent.mkdir(parents=True, exist_ok=True)
        write_whole(file, f"{_hash_with(script)}\n{script}")
    return script


def _hash_with(script: str) -> str:
    """Return a hash of our sources and of the script itself, which also shows whether its file is damaged."""
    return hashlib.sha256(_hash_of_sources() + script.encode()).hexdigest()


@functools.cache
def _hash_of_sources() -> bytes:
    """Return a hash of all scripts and style sheets, and of the code that joins them."""
    digest = hashlib.sha256()
    for file in sorted(file for pattern in _SOURCES for file in PACKAGE.glob(pattern)):
        digest.update(file.name.encode() + file.read_bytes())
    return digest.digest()
