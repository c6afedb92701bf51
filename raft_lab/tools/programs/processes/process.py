"""One process of a program: write a line to it, and read what it writes until it says `done`."""

import functools
import json
import os
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, TypedDict

from raft_lab.base.errors import FailureKind
from raft_lab.tools.programs.processes import maelstrom
from raft_lab.tools.programs.processes.guard import guard
from raft_lab.tools.programs.processes.pipes import pipes_of

PATIENCE_S = 10  # how long a program may take for one line
MAX_OUTPUT_BYTES = 16 * 2**20  # how much it may write in answer to one line, and keep on its disk
MAX_PRINTED_BYTES = 1500  # how much of the end of stderr is shown
HANGS = f"did not write `done` within {PATIENCE_S} s"
LAB = "lab"  # the sender of lines that come from no server or client, and the receiver of `done`
_KILLED = -9  # the exit code after SIGKILL
_SHORT_BYTES = 10_000  # longer lines are not cached
_BYTES_PER_FILE = 1000  # what each file counts besides its content, so that empty files are limited, too

Disk = Mapping[str, bytes | None]  # the content of each file by its path; None for a folder
Start = Callable[..., "subprocess.Popen[bytes]"]  # takes the arguments of `Popen`


class Failed(Exception):
    """The program did not answer as it must. The text continues a sentence about it.

    Attributes:
        kind: as for a `HandlerError`.
    """

    def __init__(self, what: str, kind: FailureKind | None = None) -> None:
        super().__init__(what)
        self.kind = kind


class JsonMessage(TypedDict):
    """A message as a program writes it. `src` is None if it names no sender. The body always has a "type"."""

    src: Any
    dest: str
    body: dict[str, Any]


class Process:
    """A running program. Its working directory is its disk."""

    def __init__(self, command: Sequence[str], disk: Disk, start: Start) -> None:
        root, process_group = guard()
        self._home = Path(tempfile.mkdtemp(dir=root))
        self._folder = self._home / "disk"
        _write_disk(self._folder, disk)
        with (self._home / "stderr").open("wb") as errors:
            self._process = start(
                command,
                cwd=self._folder,
                env=os.environ | {"PYTHONHASHSEED": "0", "PYTHONUTF8": "1"},  # the same order of sets each time
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                stderr=errors,
                process_group=process_group,
            )
        self._errors = (self._home / "stderr").open("rb", buffering=0)
        self._printed_bytes = 0  # how much of stderr `printed` has dealt with
        assert self._process.stdin
        assert self._process.stdout
        self._pipes = pipes_of(self._process.stdin, self._process.stdout)

    def read(self, line: str) -> list[JsonMessage]:
        """Let the program read a line. Return the messages that it writes, of which the last is `done`.

        Raises:
            Failed: it hangs, ends, or writes something that is no message.
        """
        self._pipes.write(f"{line}\n".encode())
        messages = []
        try:
            for message in self._messages_within(PATIENCE_S):
                messages.append(message)
                kind = message["body"]["type"].lower()
                if kind == "done":
                    return messages
                if kind == "init_ok":
                    maelstrom.note_init_ok()
        except TimeoutError:
            self._process.kill()
            raise Failed(self._why_it_hung(messages), FailureKind.TIMED_OUT) from None
        raise self._why_it_is_silent()

    def _messages_within(self, timeout_s: float) -> Iterator[JsonMessage]:
        """Yield the messages that the program writes, until its output ends.

        Raises:
            Failed: it writes too much, or something that is no message.
            TimeoutError: the time is up.
        """
        deadline_s = time.monotonic() + timeout_s
        bytes_left = MAX_OUTPUT_BYTES
        while line := self._pipes.read_line(bytes_left, deadline_s):
            bytes_left -= len(line)
            if not bytes_left:
                what = (
                    f"wrote more than {MAX_OUTPUT_BYTES // 2**20} MiB without `done`. Does it write in an endless loop?"
                )
                raise Failed(what, FailureKind.FLOOD)
            if line.isspace():
                continue
            message = _parse_short(line) if len(line) <= _SHORT_BYTES else _parse(line)
            if message is None:
                raise Failed(_why_unreadable(line))
            yield message

    def _why_it_hung(self, written: Sequence[JsonMessage]) -> str:
        if unfinished_line := bytes(self._pipes.unread).strip():
            return f"{HANGS}. It wrote {_quoted(unfinished_line)}, but no newline after it"
        if any(message["body"]["type"].lower() == "init_ok" for message in written):
            return f"{HANGS}. It wrote `init_ok`, which is not enough. {maelstrom.CHANGES}"
        return f"{HANGS}. Does it hang, or did it forget `done`, or to flush stdout?"

    def _why_it_is_silent(self) -> Failed:
        try:
            exit_code = self._process.wait(timeout=1)
        except subprocess.TimeoutExpired:
            return Failed("closed its stdout")
        return Failed(_how_it_ended(exit_code), FailureKind.KILLED if exit_code == _KILLED else None)

    def has_more(self) -> bool:
        """Close stdin, and return whether the program has written messages that no line asked for."""
        self._pipes.close_stdin()
        try:
            return next(self._messages_within(timeout_s=1), None) is not None
        except (Failed, TimeoutError):
            return False

    def printed(self) -> str:
        """Return the end of what the program has written to stderr since the last call."""
        size = self._errors.seek(0, os.SEEK_END)
        if size <= self._printed_bytes:
            return ""
        begin = self._errors.seek(max(self._printed_bytes, size - MAX_PRINTED_BYTES))
        self._printed_bytes = size
        return self._errors.read(size - begin).decode(errors="replace").strip()

    def crash(self) -> Disk:
        """Kill the process, and return what is on its disk."""
        self._process.kill()
        self._process.wait()
        try:
            return _read_disk(self._folder)
        finally:
            self.stop()

    def stop(self) -> None:
        """Kill the process, and delete its disk."""
        self._process.kill()
        self._process.wait()
        self._pipes.close()
        self._errors.close()
        shutil.rmtree(self._home, ignore_errors=True)


def _how_it_ended(exit_code: int) -> str:
    """Describe the end of a process. A negative exit code is the number of the signal that has killed it."""
    text = f"ended with exit code {exit_code}"
    if -exit_code in signal.valid_signals():
        return f"{text} (signal {-exit_code}: {signal.strsignal(-exit_code)})"
    return text


def _write_disk(folder: Path, disk: Disk) -> None:
    folder.mkdir()
    for name, content in disk.items():
        if content is None:
            (folder / name).mkdir()
        else:
            (folder / name).write_bytes(content)


def _read_disk(folder: Path) -> Disk:
    """Return the plain files and folders in `folder`, each folder before its content."""
    paths = [path for path in sorted(folder.rglob("*")) if not path.is_symlink() and (path.is_dir() or path.is_file())]
    if sum(path.stat().st_size + _BYTES_PER_FILE for path in paths) > MAX_OUTPUT_BYTES:
        raise Failed(f"has more than {MAX_OUTPUT_BYTES // 2**20} MiB on its disk")
    return {str(path.relative_to(folder)): None if path.is_dir() else path.read_bytes() for path in paths}


def _parse(line: bytes) -> JsonMessage | None:
    """Return a line as a message with `dest` and `body`, however these are spelled, or None if it is not one."""
    try:
        given = json.loads(line)
    except (ValueError, RecursionError):
        return None
    if not isinstance(given, dict) or not line.endswith(b"\n"):
        return None
    outer = {key.lower(): value for key, value in given.items()}
    body = outer.get("body", given)  # a program may write the body's fields beside `dest`
    if not isinstance(body, dict):
        return None
    kind = body.get("type") or body.get("Type")
    if not isinstance(kind, str):
        return None
    dest = outer.get("dest") or outer.get("dst") or outer.get("to") or None
    if dest is None and kind.lower() == "done":
        dest = LAB
    if not isinstance(dest, str):
        return None
    return {"src": outer.get("src"), "dest": dest, "body": {**body, "type": kind}}


# A third of all lines repeat a recent one. They get the very same message, so nobody may change a message.
_parse_short = functools.lru_cache(maxsize=1000)(_parse)


def _why_unreadable(line: bytes) -> str:
    has_several_messages = b"}{" in line.replace(b" ", b"")
    if has_several_messages or not line.endswith(b"\n"):
        return f"wrote {_quoted(line)}. End each message with a newline"
    if line.lstrip().startswith((b"{", b"[")):
        if line.decode(errors="replace").encode() != line:
            return f"wrote {_quoted(line)}, which is not valid UTF-8"
        form = '{"src": "S1", "dest": "S2", "body": {"type": "…"}}'
        return f"wrote {_quoted(line)}, which is not a message. A message is one line of JSON: {form}"
    return f"wrote {_quoted(line)} to stdout, which is only for messages. Print to stderr instead"


def _quoted(line: bytes) -> str:
    return repr(line.decode(errors="replace").strip()[:200])
