"""A server's input history is the list of lines that it has read. A runner finds out what a program writes next.

If a process has read everything but the last line, that takes one exchange. Otherwise, as after going back in the lab,
a new process first reads the earlier lines again. It must then write the same as before.
"""

import atexit
import hashlib
import json
import os
import subprocess
import threading
from collections.abc import Sequence
from itertools import zip_longest
from typing import Any, NamedTuple
from weakref import WeakValueDictionary

from raft_lab.base.errors import FailureKind, HandlerError, RaftLabError
from raft_lab.base.values import Value
from raft_lab.base.words import printable
from raft_lab.sim.saved.values import register, register_as
from raft_lab.tools.programs.processes.machine import refuse_full_disk, refuse_shortage
from raft_lab.tools.programs.processes.process import Disk, Failed, JsonMessage, Process, Start

MAX_PROCESSES = 30  # how many processes wait for their next line, of all programs together
MAX_CACHED_RESPONSES = 30_000  # for how many input histories a runner remembers what the program wrote


class NotRepeatable(RaftLabError):
    """A program has read the same lines twice, and wrote something else the second time.

    Args:
        *args: the message, as for any exception.
        failure_kind: if it failed in one of the two tries, the `kind` of that `HandlerError`.

    Attributes:
        failure_kind: as above.
    """

    def __init__(self, *args: object, failure_kind: FailureKind | None = None) -> None:
        super().__init__(*args)
        self.failure_kind = failure_kind


class InputHistory:
    """The lines that a server has read: the latest one, and the history before it. Each `init` starts a new process.

    Attributes:
        before: the history without the latest line, or None if that is the first.
        line: the latest line.
        first: the history that has only the first line, which is an `init`.
        length: the number of lines.
        digest: a hash of all lines. Histories are equal if their digests are.
        printed: what the program wrote to stderr after the latest line. `Runner.written` fills it in, so that error
            messages and the lab can show it.
    """

    def __init__(self, before: "InputHistory | None", line: str) -> None:
        self.before = before
        self.line = line
        self.first: InputHistory = before.first if before else self
        self.length: int = before.length + 1 if before else 1
        earlier_digest = before.digest if before else ""
        self.digest: str = hashlib.sha256(f"{earlier_digest}{line}".encode()).hexdigest()[:24]
        self.printed = ""

    @property
    def starts_a_process(self) -> bool:
        """Whether the latest line is an `init`."""
        return self.line == self.first.line

    def __eq__(self, other: object) -> bool:
        return isinstance(other, InputHistory) and self.digest == other.digest

    def __hash__(self) -> int:
        return hash(self.digest)

    def __repr__(self) -> str:
        return f"printed: {self.printed}" if self.printed else "printed nothing"


class SavedLife(Value):
    """An input history in a file. Saved runs contain the name of this class, so it must not change.

    Attributes:
        before: the digest of the history before it, which an earlier step of the file contains; or '' if there is none.
        line: the latest line.
    """

    before: str
    line: str


_LOADED: WeakValueDictionary[str, InputHistory] = WeakValueDictionary()  # by their digests


def _save(inputs: InputHistory) -> SavedLife:
    return SavedLife(inputs.before.digest if inputs.before else "", inputs.line)


def _load(saved: SavedLife) -> InputHistory:
    inputs = InputHistory(_LOADED[saved.before] if saved.before else None, saved.line)
    return _LOADED.setdefault(inputs.digest, inputs)


register(SavedLife)
register_as(InputHistory, SavedLife, _save, _load)


class _Response(NamedTuple):
    """What a program did after the latest line of an input history.

    Attributes:
        messages: what it wrote to stdout, with `done` last. It is empty if there is a problem.
        problem: how it failed, as the end of a sentence about it; or ''.
        printed: what it wrote to stderr.
        failure_kind: the kind of the problem, as for a `HandlerError`.
    """

    messages: list[JsonMessage]
    problem: str
    printed: str
    failure_kind: FailureKind | None = None


_WAITING: dict[tuple["Runner", InputHistory], Process] = {}  # by what each has read, the longest waiting first
_LOCK = threading.RLock()


def _stop_all(owner: int) -> None:
    if os.getpid() == owner:  # a fork must leave its parent's processes alone
        while _WAITING:
            _WAITING.popitem()[1].stop()


atexit.register(_stop_all, owner=os.getpid())


class Runner:
    """Runs the processes of one program, and remembers what they wrote.

    Attributes:
        command: the words that start the program.
        start: the function that starts a process. The grader passes one that confines it.
    """

    def __init__(self, command: Sequence[str], start: Start = subprocess.Popen) -> None:
        self.command = command
        self.start = start
        self._responses: dict[str, _Response] = {}  # by the digest of the history
        self._earlier_responses: dict[str, _Response] = {}  # the same before `start_over`, only to compare with
        self._disks: dict[str, Disk] = {}  # what each restart found, by the digest of the history

    def written(self, inputs: InputHistory) -> list[JsonMessage]:
        """Return the messages that the program writes after the latest line of an input history.

        Raises:
            HandlerError: the program hangs, ends, or writes something that is no message.
            NotRepeatable: it had to read earlier lines again, and then wrote something else than before.
        """
        with _LOCK:
            if inputs.digest not in self._responses:
                self._catch_up(inputs)
            response = self._responses[inputs.digest]
            inputs.printed = response.printed
        if response.problem:
            raise failure(inputs, response.problem, response.failure_kind)
        return response.messages

    def check_repeatable(self) -> None:
        """End the waiting processes, and let new ones read the same lines.

        Raises:
            NotRepeatable: a new process writes something else, or goes on writing after its last `done`.
        """
        with _LOCK:
            histories = self.stop()
            for inputs in histories:
                self._catch_up(inputs)  # this compares each response with the earlier one
                process = _WAITING.get((self, inputs))  # None if it has failed
                has_more = process is not None and process.has_more()
                self.stop()
                if has_more:
                    raise NotRepeatable("The program wrote more after `done`. Write `done` once per line, and last.")

    def start_over(self) -> None:
        """End the waiting processes. From now on, a process must read each line, even if its response is known."""
        with _LOCK:
            self.stop()
            self._earlier_responses = self._responses
            self._responses = {}
            self._disks = {}

    def stop(self) -> list[InputHistory]:
        """End the waiting processes, and return their input histories."""
        with _LOCK:
            histories = [inputs for runner, inputs in _WAITING if runner is self]
            for inputs in histories:
                _WAITING.pop((self, inputs)).stop()
            return histories

    def _catch_up(self, inputs: InputHistory) -> None:
        """Let a process read what it lacks of this history, and store the responses in `_responses`.

        Afterwards, the process is in `_WAITING`, ready for its next line. If it has failed, it is stopped instead.
        """
        process, unread = self._nearest_process(inputs)
        is_alive = False
        try:
            is_alive = self._read_all(process, unread, inputs)
        finally:
            if is_alive:
                _WAITING[self, inputs] = process
            else:  # it has failed, or an error was raised
                process.stop()
        if len(_WAITING) > MAX_PROCESSES:
            longest_waiting = next(iter(_WAITING))
            _WAITING.pop(longest_waiting).stop()

    def _read_all(self, process: Process, unread: list[InputHistory], inputs: InputHistory) -> bool:
        """Let a process read the `unread` steps of `inputs`, until it fails. Return whether it got through them all."""
        for step in unread:
            response = self._read(process, step)
            if response.problem:
                if step != inputs:
                    self._note_earlier_failure(inputs, response)
                return False
        return True

    def _note_earlier_failure(self, inputs: InputHistory, failed: _Response) -> None:
        """Store a response for an input history whose latest line the program never got to read."""
        problem = f"could not go on, because at an earlier line it {failed.problem}"
        self._responses.setdefault(inputs.digest, _Response([], problem, failed.printed, failed.failure_kind))

    def _nearest_process(self, inputs: InputHistory) -> tuple[Process, list[InputHistory]]:
        """Go back through an input history, to a step at which a process waits, or else to the latest `init`.

        Return that process or a new one, and the steps that it has not read, the earliest first.
        """
        unread: list[InputHistory] = []
        step = inputs
        while (self, step) not in _WAITING:
            unread.append(step)
            if step.before is None or step.starts_a_process:
                return self._start_process(step), unread[::-1]
            step = step.before
        return _WAITING.pop((self, step)), unread[::-1]

    def _start_process(self, init: InputHistory) -> Process:
        try:
            return Process(self.command, self._disk_at(init), self.start)
        except (Failed, OSError) as error:
            # If this machine is to blame, one of these two raises an error of its own.
            refuse_shortage(error)
            refuse_full_disk()
            reason = str(error.strerror if isinstance(error, OSError) else error)
            if isinstance(error, FileNotFoundError):  # the program exists, so its interpreter does not
                reason += ". Check its #! line, and its line endings"
            raise failure(init, f"could not start: {reason}", FailureKind.NOT_STARTED) from None

    def _disk_at(self, init: InputHistory) -> Disk:
        """Return what a process finds on its disk when it reads this `init`: what the process before it has left."""
        if init.before is None:
            return {}
        if init.digest not in self._disks:
            self._catch_up(init.before)  # bring a process to the moment of the crash
            self.written(init.before)  # raises an error if that process has failed
            refuse_full_disk()
            process = _WAITING.pop((self, init.before))
            self._disks[init.digest] = process.crash()
        return self._disks[init.digest]

    def _read(self, process: Process, inputs: InputHistory) -> _Response:
        """Let a process read the latest line of `inputs`. Remember its response, or compare it with the earlier one."""
        if len(self._responses) > MAX_CACHED_RESPONSES:
            self._forget()
        response = _respond(process, inputs.line)
        earlier = self._responses.setdefault(inputs.digest, self._earlier_responses.get(inputs.digest, response))
        if (earlier.messages, earlier.problem) != (response.messages, response.problem):
            kind = response.failure_kind or earlier.failure_kind
            raise NotRepeatable(_describe_difference(inputs, earlier, response), failure_kind=kind)
        return earlier

    def _forget(self) -> None:
        """Forget the older half of the responses. Keep the last one of each waiting process, which cannot repeat it."""
        waiting = {inputs.digest for _, inputs in _WAITING}
        for digest in list(self._responses)[: MAX_CACHED_RESPONSES // 2]:
            if digest not in waiting:
                del self._responses[digest]
        self._disks = {}


def _respond(process: Process, line: str) -> _Response:
    try:
        *sent, done = process.read(line)
    except Failed as failed:
        refuse_full_disk()
        return _Response([], str(failed), _printed_by(process), failed.kind)
    # Go visits the keys of a map in a random order, and messages to different servers have no order anyway.
    sent.sort(key=lambda message: message["dest"])
    return _Response([*sent, done], "", _printed_by(process))


def _printed_by(process: Process) -> str:
    lines = process.printed().replace("\t", "  ").splitlines()
    return "\n".join(map(printable, lines))


def failure(inputs: InputHistory, what: str, kind: FailureKind | None = None) -> HandlerError:
    """Return the error for a program that did `what` after the latest line of this history."""
    text = f"{_when(inputs)}, it {what}"
    if not text.endswith("?"):
        text += "."
    if inputs.printed:
        text += " It printed:"
        text += "".join(f"\n    {line}" for line in inputs.printed.splitlines())
    return HandlerError(text, kind=kind)


def _when(inputs: InputHistory) -> str:
    message = json.loads(inputs.line)
    return f"After {message['dest']} read {json.dumps(message['body'])[:300]}"


def _describe_difference(inputs: InputHistory, first: _Response, second: _Response) -> str:
    """Name the first difference between two responses to the same lines."""
    old, new = _first_difference(first.messages, second.messages)
    return (
        f"The program did something else when a run was repeated. {_when(inputs)}, "
        f"it first {_what_it_did(first, old)}, "
        f"but the second time it {_what_it_did(second, new)}. A program must not use random numbers, the time, threads "
        "that race, or files outside its working directory. If you have changed it in the meantime, start again."
    )


def _first_difference(first: list[JsonMessage], second: list[JsonMessage]) -> tuple[object, object]:
    """Return the first two messages that differ, with None for a missing one.

    If both go to the same receiver, return only excerpts with the first field that differs.
    """
    for old, new in zip_longest(first, second):
        if old == new:
            continue
        if old is None or new is None or old["dest"] != new["dest"]:
            return old, new
        key = _first_differing_key(old["body"], new["body"])
        return _excerpt(old, key), _excerpt(new, key)
    return None, None


def _first_differing_key(old: dict[str, Any], new: dict[str, Any]) -> str:
    for key in ("type", *old, *new):
        if old.get(key) != new.get(key):
            return key
    return "type"  # the difference is elsewhere, such as in the sender


def _excerpt(message: JsonMessage, key: str) -> dict[str, Any]:
    return {"dest": message["dest"], "type": message["body"]["type"], key: message["body"].get(key)}


def _what_it_did(response: _Response, message: object) -> str:
    return response.problem or f"wrote {json.dumps(message)[:300]}"
