"""The life of a server is the list of lines that it has read. A runner finds out what a program writes after one.

If a process has read everything but the last line, that takes one exchange. Otherwise, as after going back in the lab,
a new process first reads the earlier lines again. It must then write the same as before.
"""

import hashlib
import json
import subprocess
import threading
from collections.abc import Sequence
from itertools import zip_longest
from typing import Any
from weakref import WeakValueDictionary

from raft_lab.base.errors import HandlerError, RaftLabError
from raft_lab.base.values import Value
from raft_lab.base.words import printable
from raft_lab.programs.machine import refuse_full_disk, refuse_shortage
from raft_lab.programs.process import Disk, Failed, Process, Start
from raft_lab.sim.saved.values import register, register_as

MOST_PROCESSES = 30  # how many processes wait for their next line, of all programs together
MOST_KNOWN = 30_000  # for how many lives a runner remembers what the program wrote


class NotRepeatable(RaftLabError):
    """A program has read the same lines twice, and wrote something else the second time."""


class Life:
    """The lines that a server has read: the latest one, and the life before it. Each `init` starts a new process."""

    def __init__(self, before: "Life | None", line: str) -> None:
        self.before, self.line = before, line
        self.first: Life = before.first if before else self
        self.length: int = before.length + 1 if before else 1
        self.digest: str = hashlib.sha256(f"{before.digest if before else ''}{line}".encode()).hexdigest()[:24]
        self.printed = ""  # what the program wrote to stderr after the latest line

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Life) and self.digest == other.digest

    def __hash__(self) -> int:
        return hash(self.digest)

    def __repr__(self) -> str:
        return f"printed: {self.printed}" if self.printed else "printed nothing"


class SavedLife(Value):
    """A life in a file. An earlier step has the life before it."""

    before: str
    line: str


_LOADED: WeakValueDictionary[str, Life] = WeakValueDictionary()


def _loaded(saved: SavedLife) -> Life:
    life = Life(_LOADED[saved.before] if saved.before else None, saved.line)
    return _LOADED.setdefault(life.digest, life)


register(SavedLife)
register_as(Life, SavedLife, lambda life: SavedLife(life.before.digest if life.before else "", life.line), _loaded)

_WAITING: dict[tuple["Runner", Life], Process] = {}  # by what each has read, the longest waiting first
_LOCK = threading.RLock()


class Runner:
    """Runs the processes of one program, and remembers what they wrote."""

    def __init__(self, command: Sequence[str], start: Start = subprocess.Popen) -> None:
        self.command, self.start = command, start
        self._known: dict[str, tuple[list[Any] | str, str]] = {}  # the messages, or why there are none; and stderr
        self._disks: dict[str, Disk] = {}  # what each restart found

    def written(self, life: Life) -> list[Any]:
        """Return the messages that the program writes after the latest line of a life.

        If it hangs, ends, or writes something else, raise a `HandlerError`. It may also turn out `NotRepeatable`.
        """
        with _LOCK:
            if life.digest not in self._known:
                self._catch_up(life)
            messages, life.printed = self._known[life.digest]
        if isinstance(messages, str):
            raise failure(life, messages)
        return messages

    def repeat(self) -> None:
        """Let new processes read what the waiting ones have read. Raise `NotRepeatable` if they act differently."""
        with _LOCK:
            for life in self.stop():
                self._catch_up(life)
                has_more = (self, life) in _WAITING and _WAITING[self, life].has_more()
                self.stop()
                if has_more:
                    raise NotRepeatable("The program wrote more after `done`. Write `done` once per line, and last.")

    def stop(self) -> list[Life]:
        """End the waiting processes, and return their lives."""
        with _LOCK:
            lives = [life for runner, life in _WAITING if runner is self]
            for life in lives:
                _WAITING.pop((self, life)).stop()
            return lives

    def _catch_up(self, life: Life) -> None:
        """Let a process read what it lacks of this life. Unless it fails, it then waits for its next line."""
        unread, known = [], life
        while (self, known) not in _WAITING and known.line != known.first.line and known.before:
            unread.append(known)
            known = known.before
        if (process := _WAITING.pop((self, known), None)) is None:
            unread.append(known)
            try:
                process = Process(self.command, self._disk(known), self.start)
            except (Failed, OSError) as error:
                refuse_shortage(error)
                refuse_full_disk()
                hint = ". Check its #! line, and its line endings" if isinstance(error, FileNotFoundError) else ""
                raise failure(known, f"could not start: {getattr(error, 'strerror', error)}{hint}") from None
        try:
            failed = next((one for one in reversed(unread) if not self._read(process, one)), None)
            if failed is None:
                _WAITING[self, life] = process
        finally:
            if (self, life) not in _WAITING:
                process.stop()
        if len(_WAITING) > MOST_PROCESSES:
            _WAITING.pop(next(iter(_WAITING))).stop()
        if failed is not None:
            what, printed = self._known[failed.digest]
            self._known.setdefault(life.digest, (f"could not go on, because at an earlier line it {what}", printed))

    def _disk(self, start: Life) -> Disk:
        """Return what a process finds on its disk when it reads this `init`."""
        if start.before and start.digest not in self._disks:
            self._catch_up(start.before)
            self.written(start.before)
            refuse_full_disk()
            self._disks[start.digest] = _WAITING.pop((self, start.before)).crash()
        return self._disks.get(start.digest, {})

    def _read(self, process: Process, life: Life) -> bool:
        """Let a process read the latest line of a life. Return whether it can go on."""
        if len(self._known) > MOST_KNOWN:
            self._forget()
        messages: list[Any] | str
        try:  # Go visits the keys of a map in a random order, and messages to different servers have no order anyway
            *sent, done = process.read(life.line)
            messages = [*sorted(sent, key=lambda message: message["dest"]), done]
        except Failed as failed:
            refuse_full_disk()
            messages = str(failed)
        printed = "\n".join(map(printable, process.printed().replace("\t", "  ").splitlines()))
        before = self._known.setdefault(life.digest, (messages, printed))[0]
        if before != messages:
            raise NotRepeatable(_difference(life, before, messages))
        return not isinstance(messages, str)

    def _forget(self) -> None:
        """Forget the older half of the answers, except the last one of each waiting process: it cannot repeat that."""
        waiting = {life.digest for _, life in _WAITING}
        for digest in {*list(self._known)[: MOST_KNOWN // 2]} - waiting:
            del self._known[digest]
        self._disks = {}


def failure(life: Life, what: str) -> HandlerError:
    """Return the error for a program that did `what` after the latest line of this life."""
    printed = "".join(f"\n    {line}" for line in life.printed.splitlines())
    told = f"{_when(life)}, it {what}{'' if what.endswith('?') else '.'}"
    return HandlerError(f"{told} It printed:{printed}" if printed else told)


def _when(life: Life) -> str:
    message = json.loads(life.line)
    return f"After {message['dest']} read {json.dumps(message['body'])[:300]}"


def _difference(life: Life, first: list[Any] | str, second: list[Any] | str) -> str:
    """Name the first difference between two answers to the same lines."""
    answers = ([answer] if isinstance(answer, str) else answer for answer in (first, second))
    pair = next(pair for pair in zip_longest(*answers) if pair[0] != pair[1])
    if all(isinstance(one, dict) for one in pair) and pair[0]["dest"] == pair[1]["dest"]:
        old, new = (one["body"] for one in pair)
        key = next((key for key in ("type", *old, *new) if old.get(key) != new.get(key)), "type")
        pair = tuple({"dest": one["dest"], "type": one["body"]["type"], key: one["body"].get(key)} for one in pair)
    before, now = (one if isinstance(one, str) else f"wrote {json.dumps(one)[:300]}" for one in pair)
    return (
        f"The program did something else when a run was repeated. {_when(life)}, it first {before}, but the second "
        f"time it {now}. A program must not use random numbers, the time, threads that race, or files outside its "
        "working directory. If you have changed it in the meantime, start again."
    )
