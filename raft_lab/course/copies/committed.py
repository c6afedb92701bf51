"""Ask Git how the originals differ from the published ones. Without Git, as in a zip file, they never do."""

import os
import subprocess
from pathlib import Path


def changed_files(originals: Path) -> list[str]:
    """Return the originals that would make `git pull` refuse an update."""
    return _names(_git(originals, "diff", "-z", "--name-only", "--relative", _published(originals), "--"))


def added_files(originals: Path) -> list[str]:
    """Return the files among the originals that Git does not track."""
    return _names(_git(originals, "ls-files", "-z", "--others"))


def stashed_files(originals: Path) -> list[str]:
    """Return the originals whose changes the latest `git stash` has put aside."""
    return _names(_git(originals, "diff", "-z", "--name-only", "--relative", "refs/stash^", "refs/stash", "--"))


def committed_content(originals: Path, name: str) -> bytes:
    """Return an original without its changes. The result is empty if Git does not have that file."""
    return _git(originals, "show", f"{_published(originals)}:./{name}")


def readers_side(originals: Path, name: str) -> bytes:
    """Return an original as the reader had it before an update ran into a conflict in it, or else nothing."""
    stage = 3 if _published(originals) == "HEAD" else 2  # after a rebase or a stash, the reader's side is the second
    return _git(originals, "show", f":{stage}:./{name}")


def how_to_restore(originals: Path) -> str:
    """Return the commands that undo all changes, as a part of a sentence."""
    commit = _published(originals)
    restore = f"`git checkout {commit} -- lessons`"
    return restore if commit == "HEAD" else f"{restore} and then `git commit --no-edit`"


def _published(originals: Path) -> str:
    """If a pull has stopped at a conflict, the latest commit is the reader's own."""
    return "MERGE_HEAD" if (originals.parent / ".git" / "MERGE_HEAD").exists() else "HEAD"


def _names(listing: bytes) -> list[str]:
    return [os.fsdecode(name) for name in listing.split(b"\0") if name]


def _git(originals: Path, *arguments: str) -> bytes:
    if not (originals.parent / ".git").exists():
        return b""
    try:
        return subprocess.run(["git", *arguments], cwd=originals, capture_output=True, check=True).stdout  # noqa: S603, S607
    except (OSError, subprocess.CalledProcessError):
        return b""
