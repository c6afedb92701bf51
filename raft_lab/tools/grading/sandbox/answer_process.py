"""The process in which an answer runs: it loads the answer, from cells or from a record, and replies to the grader."""

import ast
import contextlib
import dataclasses
import functools
import io
import logging
import os
import pickle
import random
import sys
import time
from collections.abc import Callable, Iterable, Sequence
from socket import socket
from typing import Any

import raft_lab
from raft_lab import HandlerError, course, kv
from raft_lab.base.errors import failure_kind_of
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.allowed import not_allowed
from raft_lab.course.exercises.exercise import Exercise
from raft_lab.course.exercises.our_answers import Borrowed, borrowing, kept_from, missing_from_raft
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.lessons.declaration import Task
from raft_lab.course.proxies.answer import Answerer, error_message
from raft_lab.course.proxies.protocol import NEW_PICKLER, REPLY_LENGTH, Description, ProxyRequest
from raft_lab.course.records.program import run_program
from raft_lab.guard.printing import skip_breakpoint
from raft_lab.guard.work_limit import work_done
from raft_lab.tools.grading.own.modules import run_as_module
from raft_lab.tools.grading.sandbox.definitions import NoAnswer, find
from raft_lab.tools.grading.sandbox.excerpt import Excerpt, Found
from raft_lab.tools.grading.sandbox.fingerprint import fingerprint
from raft_lab.tools.grading.sandbox.limits import Protection
from raft_lab.tools.grading.sandbox.locating import located
from raft_lab.tools.grading.sandbox.obstacles import (
    NEEDS_MORE,
    OUT_OF_WORK,
    UNSENDABLE,
    obstacle_behind,
    obstacle_in_loading,
    silent_obstacle,
)
from raft_lab.tools.grading.sandbox.running import run_answer, statements_of
from raft_lab.tools.grading.sandbox.set_order import may_vary_by_process
from raft_lab.tools.grading.sandbox.slicing import Statement
from raft_lab.tools.grading.submissions.forms import Cell


class AnswerProcess(Answerer):
    """Replies to the grader's requests, which arrive on `line`. It either finds answers, or runs one."""

    def __init__(self, line: socket, protections: list[Protection]) -> None:
        super().__init__(answer=None)
        self.line = line
        self.protections = protections
        self.tasks = dict(GRADED)
        self.statements: Sequence[Statement] = ()  # those of the notebook on which the answer depends
        self.guards = contextlib.ExitStack()  # they stay until the process ends
        self.may_raise: tuple[type[Exception], ...] = ()  # errors that a right answer may pass on to its caller
        self.is_bare = False  # see `Excerpt`
        self.obstacle: str | None = None  # None until the answer fails for the first time
        self.handlers = {request: functools.partial(self._watched, do) for request, do in self.handlers.items()}
        self.handlers |= {
            ProxyRequest.IMPORT_CHECKS: self.do_import_checks,
            ProxyRequest.PROTECTIONS: self.do_protections,
            ProxyRequest.FIND: self.do_find,
            ProxyRequest.LOAD: self.do_load,
            ProxyRequest.LOAD_RECORDED: self.do_load_recorded,
            ProxyRequest.OBSTACLE: self.do_obstacle,
        }

    def serve(self) -> None:
        """Reply to requests until the grader hangs up."""
        sys.breakpointhook = skip_breakpoint  # as in the notebook's check
        incoming = self.line.makefile("rb")
        while True:
            requests = pickle.Unpickler(incoming)  # noqa: S301  the grader wrote them
            for request in iter(requests.load, NEW_PICKLER):
                reply = self.reply(*request).encode()
                self.line.sendall(REPLY_LENGTH.pack(len(reply)) + reply)

    def do_protections(self) -> list[Protection]:
        """Return the protections that are in force in this process."""
        return self.protections

    def do_obstacle(self) -> str:
        """Return what caused the answer's first failure if that may be no mistake of its own, or ''."""
        return self.obstacle or silent_obstacle(self.statements, vars(sys.modules["__main__"]))

    def _run(self, call: Callable[[], Any]) -> Any:
        """Watch each step, too, because a request for steps does not fail when one of them does."""
        return self._watched(super()._run, call)

    def _watched(self, function: Callable[..., Any], *arguments: Any) -> Any:
        """Call a function that runs the answer, and note the cause of the first failure."""
        try:
            return function(*arguments)
        except HandlerError as error:
            if isinstance(error.__context__, self.may_raise):
                raise
            if self.is_bare:  # the message would name a line that the student never wrote
                os._exit(0)  # the grader then runs the answer as it was written
            if self.obstacle is None:
                self.obstacle = OUT_OF_WORK if work_done() > self.work_allowed else obstacle_behind(error)
            raise

    def do_import_checks(self, name: str, code: str) -> None:
        """Run the module with the checks of an instructor's own lesson, so that an answer can import it."""
        module = sys.modules[name] = run_as_module(name, code)
        self.tasks |= {task.name: task for task in module.__lesson__.tasks}

    def do_find(self, cells: Sequence[Cell], tasks: Sequence[str], count: int) -> dict[str, Found]:
        """Return up to `count` different answers to each of these tasks, without running anything."""
        predefined = self._predefined()
        found = {}
        for name in tasks:
            task = self.tasks[name]
            try:
                found[name] = located(find(cells, task, predefined, self.tasks), task, count)
            except NoAnswer as error:
                found[name] = Found(missing=error.reason, started=error.started, invalid_cell=error.invalid_cell)
        return found

    def do_load(self, excerpt: Excerpt, task: str, describe: bool) -> Description:
        """Run the definition of an answer.

        Args:
            excerpt: the answer's code.
            task: the name of the exercise.
            describe: whether the grader needs to make a proxy. It does not if it only repeats some steps.
        """
        _prepare_process(self.tasks[task], self.tasks.values())
        self.is_bare = excerpt.is_bare
        self.statements = statements_of(excerpt)
        predefined = self._predefined()
        if self.tasks[task].is_capstone:  # if a page lacks a name such as Entry, it must not get the engine's
            predefined = {name: predefined[name] for name in (self.tasks[task].called, "display")}
        about_code = Description()
        if describe and self.tasks[task].is_ours:  # an instructor's classes may have further sets
            nodes = (statement.node for statement in self.statements)
            is_a_server = isinstance(self.tasks[task].exercise, Exercise)
            about_code["is_steady"] = not may_vary_by_process([*nodes, *ast.parse(excerpt.value).body], is_a_server)
        return about_code | self._load(lambda: run_answer(excerpt, self.statements, predefined), task, describe)

    def _predefined(self) -> dict[str, Any]:
        return predefined_names() | {own.called: own.exercise for own in self.tasks.values() if not own.is_ours}

    def do_load_recorded(self, program: str, task: str, describe: bool) -> Description:
        """Run a program that a check has recorded. The other arguments are those of `do_load`."""
        _prepare_process(self.tasks[task], self.tasks.values())
        about_code = Description()
        with contextlib.suppress(Exception):  # such as a RecursionError: it must never cost points
            *definitions, answer = ast.parse(program).body  # the last line only names the answer
            if isinstance(answer, ast.Expr) and isinstance(answer.value, ast.Constant):  # or it is a puzzle's line
                definitions = ast.parse(f"{self.tasks[task].defines} = {answer.value.value!r}").body
            about_code["fingerprint"] = fingerprint(definitions)
        return about_code | self._load(lambda: run_program(program), task, describe)

    def _load(self, run_definition: Callable[[], Any], task: str, describe: bool) -> Description:
        exercise = self.tasks[task].exercise
        self.may_raise = getattr(exercise, "_may_raise", ())
        try:
            self.answer = run_definition()
            self.guards.enter_context(kept_from(self.answer, exercise))
        except Borrowed as error:
            return Description(refused=str(error))
        except ModuleNotFoundError as error:
            self.obstacle = NEEDS_MORE
            return Description(refused=f"Not allowed: {error}.")
        except (Exception, SystemExit, GeneratorExit) as error:
            self.obstacle = obstacle_in_loading(error)
            return Description(failed=error_message(error), failure_kind=failure_kind_of(error))
        description = self.describe(self.tasks[task]) if describe else Description()
        if description.get("failed"):
            self.obstacle = UNSENDABLE
        elif description.get("refused") and not_allowed(self.answer):
            self.obstacle = NEEDS_MORE
        return description


def _prepare_process(task: Task, tasks: Iterable[Task]) -> None:
    """Change this process so that a student's code runs quickly, repeatably, and without Raft's own solution."""
    _switch_off_checks(tasks)
    _remove_from_raft(task.exercise)
    time.sleep = lambda _: None
    logging.disable()  # an answer may log, even to a file, but nobody reads that here
    logging.FileHandler._open = lambda _: io.StringIO()  # type: ignore[method-assign, assignment, return-value]
    random.seed(0)  # so that a client's random waiting times are the same in every run


def _switch_off_checks(tasks: Iterable[Task]) -> None:
    """Let every `check` return at once. A statement that defines an answer may also check it, which takes long."""
    for task in tasks:
        vars(task.exercise)["check"] = lambda *_, **__: Verdict(False, "")  # nobody reads this verdict


@functools.cache
def predefined_names() -> dict[str, Any]:
    """Return the names that an answer may use even if the cell that imports them was deleted."""
    names: dict[str, Any] = {"replace": dataclasses.replace, "display": lambda *_, **__: None}
    for module in (kv, course, raft_lab):
        for name in module.__all__:
            with contextlib.suppress(ImportError):  # pictures and tables, which are not loaded here
                names[name] = getattr(module, name)
    return names


def _remove_from_raft(exercise: object) -> None:
    """Remove the missing methods from Raft itself. A notebook can only guard them, because its check needs them."""

    def refuse(_server: object, name: str, *_: Any) -> None:
        raise borrowing(name)

    for cls, name in missing_from_raft(exercise):
        setattr(cls, name, functools.partialmethod(refuse, name))
