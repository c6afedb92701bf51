"""Run a student's answer in a process of its own, which has almost no rights.

`course/proxies/` says what the grader asks that process, and how it replies. If it is gone, `Ended` says why.
"""

import copyreg
import functools
import hashlib
import pickle
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager
from types import SimpleNamespace
from typing import Any, NamedTuple

from raft_lab.base.errors import FailureKind
from raft_lab.course.proxies import encoding
from raft_lab.course.proxies.asking import NO_ANSWER, SAMPLED as SAMPLED, AnswerFailure, Asker, Ended, Here as Here
from raft_lab.course.proxies.protocol import NEW_PICKLER, REPLY_LENGTH, ProxyRequest
from raft_lab.tools.grading.sandbox.fork_server import JUDGES, give_back, take
from raft_lab.tools.grading.sandbox.limits import PROCESSOR_S, missing_protections
from raft_lab.tools.programs.processes.machine import MachineFault, refuse_shortage

SILENCE_S = 60.0  # how long to wait for a reply; this is a safety net, since instructions are counted first
LARGEST = 16 << 20  # the most bytes in one reply
AHEAD_BYTES = 4096  # fits into any system's socket, so sending never waits for a process that is itself sending

LOST = "something else ended the process in which an answer ran. If this machine is short of memory, use fewer workers"
ENDED_ITSELF = "It ended its own process or its connection to the grader, for example with os._exit."
_HUNG_UP = ""  # in place of a reason to give up: the process has closed the connection, and how it ended tells why


class Exchange(NamedTuple):
    """A request as it was sent, and the SHA-256 hash of its reply."""

    request: bytes
    reply_hash: bytes


class Sandbox(Asker, AbstractContextManager["Sandbox"]):
    """One answer in a process of its own. Use it in a `with` statement, which ends the process.

    Args:
        hash_seed: chooses the order of the sets in that process.
        silence_s: how long to wait for each reply.

    Attributes:
        trouble: why the process is gone, or None.
        server: the fork server whose child the process is.
        line: the connection to the process.
        transcript: what was asked and replied since `start_transcript`.
    """

    def __init__(self, hash_seed: int = JUDGES, silence_s: float = SILENCE_S) -> None:
        super().__init__()
        self.silence_s = silence_s
        self.trouble: AnswerFailure | None = None
        self.server = take(hash_seed)
        self.line = self.server.begin()
        self.transcript: list[Exchange] = []
        self._unsent = bytearray()
        self._requests = pickle.Pickler(SimpleNamespace(write=self._unsent.extend), protocol=5)
        self._requests.dispatch_table = _reducers_without_libraries()
        self._received = bytearray()
        self._is_confined = False

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self, hung_up: bool = False) -> str:
        """End the process, and return how it had ended before; see `ForkServer.end`.

        Args:
            hung_up: whether the process has closed the connection. It then gets a moment to end by itself.
        """
        if self.line.fileno() < 0:  # it is already closed
            return ""
        self.line.close()
        self.known.clear()  # a proxy class may stay in a cache for long
        self._requests.clear_memo()
        how = self.server.end(hung_up)
        give_back(self.server)
        return how

    def start_transcript(self) -> None:
        """Begin a transcript whose requests do not refer to earlier ones, so that another process can read them."""
        self._requests.dump(NEW_PICKLER)  # this is sent as a part of the next request
        self._requests.clear_memo()
        self.transcript = []

    def ask_again(self, requests: Sequence[bytes]) -> Iterator[Exchange]:
        """Send the next requests of another sandbox's transcript at once, and read each reply only when it is wanted.

        After that, `ask` cannot be used. Several requests may have `AHEAD_BYTES` in all.
        """
        unsent = b"".join(requests)
        for request in requests:
            yield Exchange(request, hashlib.sha256(self._reply_to(unsent)).digest())
            unsent = b""

    def exchange(self, request: tuple[Any, ...]) -> Any:
        try:
            self._requests.dump(request)
            pickled = bytes(self._unsent)
            self._unsent.clear()
            reply = self._reply_to(pickled)
            self.transcript.append(Exchange(pickled, hashlib.sha256(reply).digest()))
            return encoding.loads(reply)
        except (ValueError, RecursionError) as error:
            raise self._no_answer(str(error)) from None

    def _reply_to(self, requests: bytes) -> bytes:
        """Send these bytes, if there are any, and return the next reply."""
        if self.trouble:
            raise Ended(*self.trouble)
        deadline = time.monotonic() + self.silence_s
        try:
            if not self._is_confined:
                self._wait_until_confined(deadline)
            if requests:
                self.line.settimeout(self.silence_s)
                self.line.sendall(requests)
            [size] = REPLY_LENGTH.unpack(self._receive(REPLY_LENGTH.size, deadline))
            if size > LARGEST:
                raise self._no_answer("more than an answer can be")
            return self._receive(size, deadline)
        except TimeoutError:
            why = f"It takes too long: it did not reply for {self.silence_s:g} s."
            raise self.give_up(why, FailureKind.TIMED_OUT) from None
        except (EOFError, OSError):
            raise self.give_up(_HUNG_UP) from None

    def _wait_until_confined(self, deadline: float) -> None:
        [size] = REPLY_LENGTH.unpack(self._receive(REPLY_LENGTH.size, deadline))
        if error := self._receive(size, deadline):
            raise MachineFault(f"the process for an answer could not give up its rights: {error.decode()}")
        self._is_confined = True

    def _no_answer(self, why: str) -> Ended:
        return self.give_up(f"{NO_ANSWER.removesuffix('.')}: {why}"[:300])

    def give_up(self, why: str, kind: FailureKind | None = None) -> Ended:
        """End the process, and return the error to raise. `why` is a sentence for the student, or `_HUNG_UP`."""
        has_hung_up = why == _HUNG_UP
        how = self.close(has_hung_up)
        self.trouble = _ending(how) if has_hung_up else AnswerFailure(why, kind)
        return Ended(*self.trouble)

    def _receive(self, count: int, deadline: float) -> bytes:
        while len(self._received) < count:
            self.line.settimeout(max(deadline - time.monotonic(), 0.001))
            part = self.line.recv(1 << 16)
            if not part:
                raise EOFError
            self._received += part
        data = bytes(self._received[:count])
        del self._received[:count]
        return data


@functools.cache
def unprotected() -> list[str]:
    """Return what this machine's system does not protect from an answer; see `confinement.py`."""
    try:
        with Sandbox() as box:
            return missing_protections(box.ask(ProxyRequest.PROTECTIONS))
    except Ended as ended:  # no answer has run, so it is not to blame
        raise MachineFault(str(ended)) from None
    except (MemoryError, OSError) as error:
        refuse_shortage(error)
        raise


def _reducers_without_libraries() -> dict[type, Any]:
    """Return the special ways to pickle that come from Python or from raft_lab.

    A library may add its own, as Dask does for all exceptions. The answer's process could not import it to read them.
    """
    packages = {*sys.stdlib_module_names, "raft_lab"}
    return {
        kind: reducer
        for kind, reducer in copyreg.dispatch_table.items()
        if str(getattr(reducer, "__module__", "")).partition(".")[0] in packages
    }


def _ending(how: str) -> AnswerFailure:
    """Explain why a process has hung up, given how it ended."""
    if how in ("", "SIGKILL", "SIGTERM", "SIGHUP", "SIGINT"):
        return AnswerFailure(LOST, FailureKind.KILLED)
    if how == "SIGXCPU":
        return AnswerFailure(f"The system stopped it after {PROCESSOR_S} s of processor time.")
    if how in ("SIGSEGV", "SIGBUS", "SIGABRT", "SIGILL", "SIGTRAP", "SIGFPE"):
        return AnswerFailure("It crashed the interpreter.")
    return AnswerFailure(ENDED_ITSELF)
