"""The process in which an answer runs: it loads the answer, from cells or from a record, and replies to the grader."""

import ast
import contextlib
import functools
import hashlib
import io
import logging
import pickle
import random
import struct
import time
from collections.abc import Callable
from socket import socket
from typing import Any

from raft_lab import HandlerError, Server
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.grading.records.program import run_program
from raft_lab.grading.register import GRADED
from raft_lab.grading.sandbox.answer import Answerer, told
from raft_lab.grading.sandbox.definitions import Cells, NoAnswer, find
from raft_lab.grading.sandbox.fingerprint import fingerprint


class AnswerProcess(Answerer):
    """Replies to the grader's requests, which arrive on `line`. `held` names the protections of this process."""

    def __init__(self, line: socket, held: list[str]) -> None:
        super().__init__(None)
        self.line = line
        self.held = held

    def serve(self) -> None:
        """Reply to requests until the grader hangs up."""
        requests = pickle.Unpickler(self.line.makefile("rb"))  # noqa: S301  the grader wrote them
        while True:
            reply = self.reply(*requests.load()).encode()
            self.line.sendall(struct.pack(">I", len(reply)) + reply)

    def do_held(self) -> list[str]:
        """Return which protections this system offers; see `confine`."""
        return self.held

    def do_load(self, cells: Cells, task: str, which: int, judges: bool) -> Any:
        """Run the definition of an answer in a notebook. If it is to be checked, describe it and count the answers."""
        _prepare(task)
        given = _given()
        try:
            found = find(cells, GRADED[task], given)
        except NoAnswer as error:
            return dict(zip(("missing", "started"), error.args, strict=True))
        there = {"answers": len(found.answers), "note": found.note}
        with contextlib.suppress(Exception):  # such as a RecursionError: it must never cost points
            answer = found.answers[which]
            code = "\n".join(ast.unparse(node) for node in (answer.value, *(one.node for one in answer.depends)))
            there["digest"] = hashlib.sha256(code.encode()).hexdigest()
            there["fingerprint"] = fingerprint(statement.node for statement in answer.depends)
            there["source"] = found.source_of(answer)
        return there | self._loaded(lambda: found.load(which, given), task, judges)

    def do_load_recorded(self, program: str, task: str, judges: bool) -> Any:
        """Run a program that a check has recorded. If its answer is to be checked, describe it."""
        _prepare(task)
        there = {"source": program}
        with contextlib.suppress(Exception):
            there["fingerprint"] = fingerprint(ast.parse(program).body[:-1])
        return there | self._loaded(lambda: run_program(program), task, judges)

    def _loaded(self, load: Callable[[], Any], task: str, judges: bool) -> dict[str, Any]:
        try:
            self.answer = load()
        except ModuleNotFoundError as error:
            return {"refused": f"Not allowed: {error}."}
        except (Exception, SystemExit, GeneratorExit) as error:
            return {"failed": told(error)}
        return self.describe(GRADED[task].exercise) if judges else {}


def _prepare(task: str) -> None:
    """Change this process so that a student's code runs quickly, repeatably, and without Raft's own solution."""
    for other in GRADED.values():  # a statement that defines an answer may also check it
        vars(other.exercise)["check"] = lambda *_, **__: Verdict(False, "")
    _blank(getattr(GRADED[task].exercise, "missing", ()))
    time.sleep = lambda _: None
    logging.disable()  # an answer may log, even to a file, but nobody reads that here
    logging.FileHandler._open = lambda _: io.StringIO()  # type: ignore[method-assign, assignment, return-value]
    random.seed(0)  # so that a client's random waiting times are the same in every run


def _given() -> dict[str, Any]:
    """Return the names that an answer may use even if the cell that imports them was deleted."""
    import dataclasses

    import raft_lab
    from raft_lab import course, kv

    found: dict[str, Any] = {"replace": dataclasses.replace, "display": lambda *_, **__: None}
    for module in (kv, course, raft_lab):
        for name in module.__all__:
            with contextlib.suppress(ImportError):  # pictures and tables, which are not loaded here
                found[name] = getattr(module, name)
    return found


def _blank(missing: tuple[str, ...]) -> None:
    """Remove the methods from Raft itself, so that an answer cannot call `Server.on_request_vote(self, m)`."""

    def refuse(self: Server, name: str, *_: Any) -> None:
        raise HandlerError(f"{type(self).__name__} calls {name} of Server, but writing it is the exercise")

    for cls in Server.__mro__:
        for name in missing:
            if name in vars(cls):
                setattr(cls, name, functools.partialmethod(refuse, name))
