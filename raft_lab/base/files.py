"""Reading files with clear errors, and writing them atomically, but never over another kind of file."""

import contextlib
import io
import os
import stat
import sys
import tempfile
import time
from collections.abc import Iterator
from os import PathLike
from pathlib import Path

from raft_lab.base.errors import TraceError
from raft_lab.base.file_kinds import OWN_RUN, SHARE_LINE, OwnKind, kind_of, why_not_text

MAX_FILE_BYTES = 512 * 2**20  # larger files are neither read nor written (in bytes)

_BEGINNING_BYTES = 4096  # how much of a file is read to tell its kind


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


def read_whole(path: str | PathLike[str], pipes: bool = False) -> str:
    """Return the text of a file in UTF-8, with Unix line ends. The arguments and errors are those of `read_bytes`."""
    data = read_bytes(path, pipes)
    with contextlib.suppress(UnicodeDecodeError):
        if b"\0" not in data[:2]:  # UTF-16 without a byte order mark can be valid UTF-8
            return io.TextIOWrapper(io.BytesIO(data), encoding="utf-8-sig").read()
    raise Unreadable('it is not text in UTF-8. Open it in an editor, and choose "UTF-8" when you save it')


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
        elif stat.S_ISREG(mode := file.stat().st_mode):
            _refuse_large(file.stat().st_size)
            data = file.read_bytes()
        elif pipes and stat.S_ISFIFO(mode):
            data = _read_pipe(file)
        else:  # reading from a pipe or a device may never end
            raise Unreadable("it is a folder" if file.is_dir() else "it is not an ordinary file")
    except FileNotFoundError:
        raise
    except (OSError, ValueError) as error:
        raise Unreadable(getattr(error, "strerror", None) or str(error)) from None
    _refuse_large(len(data))
    if why := why_not_text(data):
        raise Unreadable(why)
    return data


def _read_pipe(file: Path) -> bytes:
    """Read until the program at the other end has finished. Do not wait for a program that has not started."""
    if sys.platform == "win32":
        return file.read_bytes()
    with os.fdopen(os.open(file, os.O_RDONLY | os.O_NONBLOCK), "rb") as pipe:
        os.set_blocking(pipe.fileno(), True)
        if data := pipe.read(MAX_FILE_BYTES + 1):
            return data
    raise Unreadable("it is not an ordinary file but a pipe, and no program wrote to it")


def _refuse_large(size: int) -> None:
    if size > MAX_FILE_BYTES:
        raise Unreadable(f"it is larger than {MAX_FILE_BYTES // 2**20} MiB")


def write_own(path: str | PathLike[str], text: str, kind: OwnKind, *, is_private: bool = False) -> Path:
    """Write a file that a user has named, as `write_whole` does, unless `refuse_to_replace` raises its error."""
    refuse_to_replace(path, kind)
    return write_whole(path, text, is_private=is_private)


def refuse_to_replace(path: str | PathLike[str], kind: OwnKind) -> None:
    """Check that a file is new, empty, a stream, or of the kind that will be written. Call this before long work.

    Raises:
        TraceError: it is another kind of file, or cannot be written. Or a run would get the name of a page or picture.
    """
    file = file_named(path)
    if kind is OWN_RUN and file.suffix.lower() in (".html", ".htm", ".svg", ".png"):
        raise TraceError(
            f"a run is saved as JSON, so name its file 'run.json', not {str(file)!r}. "
            "For a web page, use cluster.lab().save_html('run.html'), and for a picture, save_svg('run.svg')"
        )
    with _explaining_failure(file):
        if is_stream(file):
            return
        target = Path(os.path.realpath(file))
        if why := why_not_written(target, size=0):
            raise TraceError(f"{file} cannot be written: {why}")
        refuse_unwritable(file)
        if not target.exists():
            return
        with target.open("rb") as existing:
            beginning = existing.read(_BEGINNING_BYTES)
    text = beginning.decode("utf-8-sig", errors="replace").lstrip()
    is_blank = len(beginning) < _BEGINNING_BYTES and not text
    if not is_blank and not kind.matches(text):
        raise TraceError(
            f"{file} already exists, and is not {kind.description}. It was left as it is. "
            "Name another file, or delete this one first"
        )


def is_stream(file: Path) -> bool:
    """Return whether this is a name such as /dev/stdout or /dev/null, which is written to, and never replaced."""
    return _descriptor_of(file) is not None or os.path.realpath(file) == os.path.realpath(os.devnull)


def _descriptor_of(file: Path) -> int | None:
    """Return the descriptor under which the shell has already opened a file for our output, or None."""
    if file.parent == Path("/dev/fd") and file.name.isdecimal():  # as in `-o >(gzip)`
        return int(file.name)
    for descriptor in (1, 2):
        with contextlib.suppress(OSError):
            status = file.stat()
            if status.st_ino and os.path.samestat(status, os.fstat(descriptor)):  # 0 means that it has no number
                return descriptor
    return None


def write_whole(path: str | PathLike[str], text: str | bytes, *, is_private: bool = False) -> Path:
    """Write `text` to `path` and return the path. If that fails, an earlier file stays as it was.

    This replaces any file, so use `write_own` if a user has named it. A symbolic link stays, and the file that it
    points to is written. An earlier file keeps its permissions, unless `is_private` keeps other users out.

    Raises:
        TraceError: the text is too large, or the file cannot be written.
    """
    path = file_named(path)
    target = Path(os.path.realpath(path))
    # Names of files in another encoding can contain half a character.
    data = text if isinstance(text, bytes) else text.encode(errors="backslashreplace")
    with _explaining_failure(path):
        if is_stream(path):
            _write_to_stream(path, data)
        elif why := why_not_written(target, len(data)):
            raise TraceError(f"{path} cannot be written: {why}")
        else:
            _write_through_draft(target, data, is_private)
    return path


@contextlib.contextmanager
def _explaining_failure(file: Path) -> Iterator[None]:
    try:
        yield
    except (OSError, UnicodeEncodeError) as error:
        cause = getattr(error, "strerror", None) or error
        raise TraceError(f"{file} cannot be written: {cause} ({file.absolute().parent})"[:600]) from None


def _write_to_stream(file: Path, data: bytes) -> None:
    """Write after what was printed so far. Opening /dev/stdout again would empty a file that `>>` appends to."""
    if (descriptor := _descriptor_of(file)) is not None:
        sys.stdout.flush()
        with os.fdopen(descriptor, "wb", closefd=False) as stream:
            stream.write(data)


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


def _write_through_draft(target: Path, data: bytes, is_private: bool) -> None:
    """Write a hidden file beside `target`, and rename it once it is on disk. So the target is never half written."""
    descriptor, name = tempfile.mkstemp(prefix=f".{target.name[:40]}.", dir=target.parent)  # only we can read it
    draft = Path(name)
    try:
        with os.fdopen(descriptor, "wb") as file:
            file.write(data)
            file.flush()
            os.fsync(descriptor)
        if not is_private:
            os.umask(umask := os.umask(0o077))  # the only way to read it
            with contextlib.suppress(PermissionError):  # some drives have no permissions
                draft.chmod(target.stat().st_mode & 0o777 if target.exists() else 0o666 & ~umask)
        replace_patiently(draft, target)
    finally:
        draft.unlink(missing_ok=True)


def replace_patiently(draft: Path, target: Path) -> None:
    """Replace a file. Keep trying for about a second, because Windows refuses while a virus scanner has it open."""
    for _ in range(20):
        with contextlib.suppress(PermissionError):
            draft.replace(target)
            return
        time.sleep(0.05)
    draft.replace(target)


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
