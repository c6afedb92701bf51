"""Reading files with clear errors, and writing them atomically."""

import contextlib
import glob
import io
import os
import stat
import sys
import time
from os import PathLike
from pathlib import Path

from raft_lab.base.decoding import decode_text
from raft_lab.base.errors import TraceError
from raft_lab.base.file_kinds import SHARE_LINE, kind_of, why_not_text

MAX_FILE_BYTES = 512 * 2**20  # larger files are neither read nor written (in bytes)

_OLDEST_DRAFT_S = 24 * 3600  # an older draft was abandoned
_DRAFT_SUFFIX_LENGTH = 8  # how many random characters the name of a draft has


class Unreadable(Exception):
    """A file cannot be read. The message says why, and the caller adds which file it is."""


def file_named(path: object) -> Path:
    """Return the file that a user has named. `~` stands for the home folder, as in a shell.

    Raises:
        TraceError: `path` is not the name of a file. It may be an open file, or what a file would contain.
    """
    if not isinstance(path, str | PathLike):
        name = getattr(path, "name", None)
        if isinstance(path, io.IOBase) and isinstance(name, str):
            raise TraceError(f"give the name of the file, {name!r}, instead of an open file")
        raise TraceError(f"give the name of a file, such as 'run.json', not {path!r:.100}")
    name = os.fsdecode(path)
    kind, advice = kind_of(name)
    if kind == SHARE_LINE:
        raise TraceError(f"{name[:40]!r} begins a share line, not the name of a file. {advice}")
    if "\n" in name or kind:
        raise TraceError(f"give the name of a file, such as 'run.json', instead of its content: {name[:40]!r}…")
    return Path(os.path.expanduser(name))  # noqa: PTH111  unlike Path's, it accepts names such as "~draft.json"


def read_whole(path: str | PathLike[str]) -> str:
    """Return the text in a file.

    Raises:
        FileNotFoundError: there is no such file.
        Unreadable: `read_bytes` refuses it, or its encoding could only be guessed.
    """
    try:
        return decode_text(read_bytes(path))
    except UnicodeDecodeError:
        raise Unreadable("it is not text in UTF-8") from None


def read_bytes(path: str | PathLike[str], pipes: bool = False) -> bytes:
    """Return the content of a file. With `pipes`, it may also be a pipe, or "-" for the standard input.

    Raises:
        FileNotFoundError: there is no such file.
        Unreadable: it cannot be read, is too large, or is an archive or another known format that is not text.
    """
    file = Path(path)
    try:
        if pipes and str(path) == "-":
            data = sys.stdin.buffer.read(MAX_FILE_BYTES + 1)
        elif pipes and stat.S_ISFIFO(file.stat().st_mode):
            data = _read_pipe(file)
        else:
            data = _read_file(file)
    except FileNotFoundError:
        raise
    except OSError as error:
        raise Unreadable(error.strerror or str(error)) from None
    except ValueError as error:
        raise Unreadable(str(error)) from None
    _refuse_large(len(data))
    if why := why_not_text(data):
        raise Unreadable(why)
    return data


def _read_file(file: Path) -> bytes:
    size = file.stat().st_size  # first, so that a missing file raises FileNotFoundError
    if file.is_dir():
        raise Unreadable("it is a folder")
    if not file.is_file():
        raise Unreadable("it is not an ordinary file")  # reading from a pipe or a device may never end
    _refuse_large(size)
    return file.read_bytes()


def _read_pipe(file: Path) -> bytes:
    """Read until the program at the other end has finished. Do not wait for a program that has not started."""
    if sys.platform == "win32":
        return file.read_bytes()
    with os.fdopen(os.open(file, os.O_RDONLY | os.O_NONBLOCK), "rb") as pipe:
        os.set_blocking(pipe.fileno(), True)
        data = pipe.read(MAX_FILE_BYTES + 1)
    if not data:
        raise Unreadable("it is not an ordinary file but a pipe, and no program wrote to it")
    return data


def _refuse_large(size: int) -> None:
    if size > MAX_FILE_BYTES:
        raise Unreadable(f"it is larger than {MAX_FILE_BYTES // 2**20} MiB")


def write_whole(path: str | PathLike[str], text: str | bytes) -> Path:
    """Write `text` to `path` and return the path. If that fails, an earlier file stays as it was.

    A symbolic link stays, and the file that it points to is written. An earlier file keeps its permissions.

    Raises:
        TraceError: the text is too large, or the file cannot be written.
    """
    path = file_named(path)
    target = Path(os.path.realpath(path))
    # Names of files in another encoding can contain half a character.
    data = text if isinstance(text, bytes) else text.encode(errors="backslashreplace")
    try:
        if why := why_not_written(target, len(data)):
            raise TraceError(f"{path} cannot be written: {why}")
        _write_through_draft(target, data)
    except (OSError, UnicodeEncodeError) as error:
        cause = getattr(error, "strerror", None) or error
        raise TraceError(f"{path} cannot be written: {cause} ({target.parent})"[:600]) from None
    return path


def relative_path(path: Path, start: Path) -> str:
    """Return the way from `start` to `path` with forward slashes. If they are on different drives, return `path`."""
    return Path(os.path.relpath(path, start) if path.drive == start.drive else path).as_posix()


def why_not_written(target: Path, size: int) -> str:
    """Return why a file of `size` bytes must not be written to `target`, or ''."""
    if size > MAX_FILE_BYTES:
        return f"it would be larger than {MAX_FILE_BYTES // 2**20} MiB"
    if target.is_dir():
        return "it is a folder; name a file in it"
    if target.exists() and not (target.is_file() and os.access(target, os.W_OK)):
        return "something is there that must not be replaced; name another file"
    return ""


def _write_through_draft(target: Path, data: bytes) -> None:
    """Write a hidden file beside `target`, and rename it once it is on disk. So the target is never half written."""
    prefix = f".{target.name[:40]}."
    _remove_old_drafts(target.parent, prefix)
    draft = target.with_name(prefix + os.urandom(_DRAFT_SUFFIX_LENGTH // 2).hex())
    try:
        with draft.open("xb") as file:
            if target.exists():
                draft.chmod(target.stat().st_mode & 0o777)
            file.write(data)
            file.flush()
            os.fsync(file.fileno())
        replace_patiently(draft, target)
    finally:
        with contextlib.suppress(OSError):  # after a success, it is already gone
            draft.unlink()


def replace_patiently(draft: Path, target: Path) -> None:
    """Replace a file. Keep trying for about a second, because Windows refuses while a virus scanner has it open."""
    for _ in range(20):
        with contextlib.suppress(PermissionError):
            draft.replace(target)
            return
        time.sleep(0.05)
    draft.replace(target)


def _remove_old_drafts(folder: Path, prefix: str) -> None:
    """Remove drafts that a process left behind when it was killed while writing the same file."""
    with contextlib.suppress(OSError):
        for draft in folder.glob(glob.escape(prefix) + "?" * _DRAFT_SUFFIX_LENGTH):
            if time.time() - draft.stat().st_mtime > _OLDEST_DRAFT_S:
                draft.unlink()


def refuse_unwritable(path: str | PathLike[str], folder: bool = False) -> None:
    """Check that a file can be written. Call this before hours of work.

    Args:
        path: the file. It need not exist yet, and neither do its folders.
        folder: whether `path` is a folder, whose files will be written.

    Raises:
        TraceError: it cannot be written.
    """
    target = Path(os.path.realpath(path))
    if target.is_dir() and not folder:
        raise TraceError(f"{path} cannot be written: it is a folder; name a file in it")
    existing = next(place for place in (target, *target.parents) if place.exists())
    must_be_folder = folder or existing != target
    if must_be_folder and not existing.is_dir():
        raise TraceError(f"{path} cannot be written: {existing} is a file; name another place")
    if not os.access(existing, os.W_OK):
        raise TraceError(f"{path} cannot be written: you may not write to {existing}; name another place")
