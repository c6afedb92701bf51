"""Spare the grader its own half of a check if an answer behaves exactly like an earlier one.

A check knows an answer only by its description and its replies. It chooses each request from the task, the seed and the
replies so far. So if a new answer gets an earlier check's requests, and gives the very same replies, its own check
would ask the same and decide the same. Most right answers to a task are alike in this way, and so are common mistakes.

The new answer still runs in every case. An earlier answer cannot influence its mark: at the first reply that differs,
the grader starts again with a whole check. Requests that were sent ahead run only after that reply has left, in
a process that is then thrown away. Precedents stay in the memory of one worker, and are never saved.
"""

import threading
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple

from raft_lab.course.lessons.declaration import Task
from raft_lab.tools.grading.marks.jobs import Checked
from raft_lab.tools.grading.sandbox.sandbox import AHEAD_BYTES, Exchange, Sandbox

MAX_BYTES = 200 << 20  # for all precedents of a process
_BYTES_BESIDE_A_REQUEST = 200  # for the hash of its reply, and Python's objects


class Beginning(NamedTuple):
    """All that a check knows before its first request. The answer's description is written as JSON."""

    task: Task
    seed: int
    is_brief: bool
    description: str


@dataclass(frozen=True, eq=False)
class Precedent:
    """A finished check.

    Attributes:
        beginning: what the check knew at first.
        transcript: what it asked the answer's first process.
        repetition: what it asked a second process, whose sets have another order. This can be empty.
        checked: its result.
    """

    beginning: Beginning
    transcript: Sequence[Exchange]
    repetition: Sequence[Exchange]
    checked: Checked

    def request(self, position: int) -> bytes | None:
        """Return a request in the transcript, or None if the check had ended by then."""
        return self.transcript[position].request if position < len(self.transcript) else None

    def reply_hash(self, position: int) -> bytes | None:
        """Return the hash of a reply in the transcript, or None if the check had ended by then."""
        return self.transcript[position].reply_hash if position < len(self.transcript) else None

    @cached_property
    def size_bytes(self) -> int:
        """About how much memory this takes."""
        exchanges = (*self.transcript, *self.repetition)
        in_requests = sum(len(exchange.request) + _BYTES_BESIDE_A_REQUEST for exchange in exchanges)
        return in_requests + len(self.beginning.description) + len(repr(self.checked))


_precedents: list[Precedent] = []  # the one that was last made or followed comes first
_lock = threading.Lock()  # a Dask worker may have several threads


def precedents_for(beginning: Beginning) -> list[Precedent]:
    """Return the finished checks that began in this way. Passed ones come first, because most answers are right."""
    with _lock:
        found = [precedent for precedent in _precedents if precedent.beginning == beginning]
    return sorted(found, key=lambda precedent: not (precedent.checked.mark and precedent.checked.mark.passed))


def remember(precedent: Precedent) -> None:
    """Keep a precedent that is new or was just followed. To make room, forget those that were unused for longest."""
    with _lock:
        _precedents[:] = [precedent, *(other for other in _precedents if other is not precedent)]
        while sum(kept.size_bytes for kept in _precedents) > MAX_BYTES:
            _precedents.pop()


def follow(sandbox: Sandbox, candidates: Sequence[Precedent]) -> tuple[Precedent | None, Sequence[Precedent]]:
    """Send an answer the requests of precedents, for as long as it replies as in one of them.

    Equal requests can have different bytes, because a pickle also says which of its parts are the same object. A
    process cannot switch between two such transcripts, so it may leave some candidates undecided.

    Args:
        sandbox: a process that has loaded the answer, and has done nothing else. It is of no further use afterwards.
        candidates: precedents with the answer's beginning.

    Returns:
        The precedent that the answer has followed to its end, or None; and the candidates to try in a new process.
    """
    in_step = candidates  # those with the same bytes so far
    done = 0
    while in_step:
        if done == len(in_step[0].transcript):
            return in_step[0], []
        for exchange in sandbox.ask_again(_next_requests(in_step, done)):
            candidates = [one for one in candidates if one.reply_hash(done) == exchange.reply_hash]
            in_step = [one for one in in_step if exchange in one.transcript[done : done + 1]]
            done += 1
            if not in_step:
                break
    return None, candidates


def _next_requests(in_step: Sequence[Precedent], done: int) -> list[bytes]:
    """Return the first precedent's next request, and as many more as all precedents have in common.

    Sending them together saves a switch between the processes for each. But a later request can hint at the right reply
    to an earlier one, so an instructor's tasks, whose solutions are secret, get one request at a time.
    """
    first, *others = in_step
    requests = [first.transcript[done].request]
    size_bytes = len(requests[0])
    for position in range(done + 1, len(first.transcript) if first.beginning.task.is_ours else 0):
        request = first.transcript[position].request
        size_bytes += len(request)
        if size_bytes > AHEAD_BYTES or any(one.request(position) != request for one in others):
            break
        requests.append(request)
    return requests
