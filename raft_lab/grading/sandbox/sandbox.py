"""Run a student's answer in a process of its own, which has almost no rights.

`asking.py` says what the grader asks that process, and `answer.py` how it replies. If it is gone, `Ended` says why.
"""

import pickle
import struct
import time
from contextlib import AbstractContextManager
from types import SimpleNamespace
from typing import Any

from raft_lab.grading.sandbox import protocol
from raft_lab.grading.sandbox.asking import NO_ANSWER, SAMPLED as SAMPLED, Asker, Ended, Here as Here
from raft_lab.grading.sandbox.fork_server import JUDGES, PROCESSOR_S, give_back, take

SILENCE_S = 60.0  # how long to wait for a reply; this is a safety net, since instructions are counted first
LARGEST = 16 << 20  # the most bytes in one reply

LOST = "something else ended the process in which an answer ran. If this machine is short of memory, use fewer workers"
SILENT = "It takes too long: it did not reply for"
ENDED_ITSELF = "It ended its own process or its connection to the grader, for example with os._exit."


class Sandbox(Asker, AbstractContextManager["Sandbox"]):
    """One answer in a process of its own. The hash seed chooses the order of its sets."""

    def __init__(self, hash_seed: int = JUDGES, silence_s: float = SILENCE_S) -> None:
        super().__init__()
        self.silence_s = silence_s
        self.trouble = ""  # why the process is gone
        self.server = take(hash_seed)
        self.line = self.server.begin()
        self._requests = pickle.Pickler(SimpleNamespace(write=self.line.sendall), 5)
        self._heard = bytearray()

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self, hung_up: bool = False) -> str:
        """End the process, and return how it had ended before."""
        if self.line.fileno() < 0:
            return ""
        self.line.close()
        self.known.clear()  # a proxy class may stay in a cache for long
        self._requests.clear_memo()
        how = self.server.end(hung_up)
        give_back(self.server)
        return how

    def exchange(self, request: tuple[Any, ...]) -> Any:
        if self.trouble:
            raise Ended(self.trouble)
        until = time.monotonic() + self.silence_s
        try:
            self.line.settimeout(self.silence_s)
            self._requests.dump(request)
            size = struct.unpack(">I", self._receive(4, until))[0]
            if size > LARGEST:
                raise protocol.Garbage("more than an answer can be")
            return protocol.loads(self._receive(size, until))
        except TimeoutError:
            raise self.give_up(f"{SILENT} {self.silence_s:g} s.") from None
        except (EOFError, OSError):
            raise self.give_up("") from None
        except (protocol.Garbage, ValueError, RecursionError) as error:
            raise self.give_up(f"{NO_ANSWER[:-1]}: {error}"[:300]) from None

    def give_up(self, why: str) -> Ended:
        how = self.close(hung_up=not why)
        self.trouble = why or _ending(how)
        return Ended(self.trouble)

    def _receive(self, count: int, until: float) -> bytes:
        while len(self._heard) < count:
            self.line.settimeout(max(until - time.monotonic(), 0.001))
            if not (part := self.line.recv(1 << 16)):
                raise EOFError
            self._heard += part
        said = bytes(self._heard[:count])
        del self._heard[:count]
        return said


def unprotected() -> list[str]:
    """Return what this machine's system does not protect from an answer; see `confinement.py`."""
    with Sandbox() as box:
        held = box.ask("held")
    return [word for word in ("files", "network", "processes", "signals", "memory", "time") if word not in held]


def _ending(how: str) -> str:
    if how in ("", "SIGKILL", "SIGTERM", "SIGHUP", "SIGINT"):
        return LOST
    if how == "SIGXCPU":
        return f"The system stopped it after {PROCESSOR_S} s of processor time."
    is_crash = how in ("SIGSEGV", "SIGBUS", "SIGABRT", "SIGILL", "SIGTRAP", "SIGFPE")
    return "It crashed the interpreter." if is_crash else ENDED_ITSELF
