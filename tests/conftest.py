"""What all tests share. The place of this file puts tests/ on the path: `from check.broken import VotesTwice`.

Scripts among the tests are run in the folder tests/, which puts it on the path, too: `python -m benchmarks.kv`.
"""

from __future__ import annotations

import faulthandler
import gc
import multiprocessing
import os
import signal
import sys
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path

import pytest

import needs
from browser.chromium import ARGUMENTS, HOW_TO_GET_ONE, find_chromium
from browser.driver import Browser, sync_playwright

_FOR_THE_QUICK_TESTS = ("xdist", "psutil", "hypothesis", "griffe", "grpc", "kubernetes", "lightkube", "jupyterlab")
if _missing := [name for name in _FOR_THE_QUICK_TESTS if find_spec(name) is None]:
    sys.exit(f"The tests need more packages, such as {_missing[0]}. This installs and runs them: python3 raft_lab test")

pytest_plugins = ["suites", "nightly_jobs", "changed", "scheduling", "needs", "pytester"]


def pytest_configure(config: pytest.Config) -> None:
    # Obey Ctrl-C, also where a shell has started the tests in the background: some tests interrupt what they run.
    signal.signal(signal.SIGINT, signal.default_int_handler)

    # Containers often forbid bytecode files. Hundreds of processes would then each compile the package again.
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    sys.dont_write_bytecode = False

    # The lessons call `practice()` without a seed. Every kernel inherits this one, so that a failure can be repeated.
    os.environ.setdefault("_RAFT_LAB_PRACTICE_SEED", "1")

    _trust_our_answers_without_a_sandbox(config)

    # A worker has threads, such as those of gRPC. A forked copy could wait for ever for a lock that one of them held.
    multiprocessing.set_start_method("spawn", force=True)

    # jsonschema would import this optional parser, which takes seconds. Notebooks have nothing for it to check.
    sys.modules.setdefault("rfc3987_syntax", None)

    # Runs consist of many small objects that stay in use, so frequent garbage collections find next to nothing.
    gc.set_threshold(50_000, 20, 20)


def _trust_our_answers_without_a_sandbox(config: pytest.Config) -> None:
    """Let the tests grade on macOS or an older Linux, too. With a sandbox, they meet the same check as instructors."""
    if sys.platform != "win32" and not config.getoption("--core"):
        from raft_lab.tools.grading.levels.confined import unprotected_programs

        if unprotected_programs():  # programs need more of the kernel than notebooks do
            os.environ["_RAFT_LAB_ANSWERS_ARE_OURS"] = "1"


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter) -> None:
    from lessons.originals import USED

    if USED:
        terminalreporter.line(f"The tests have ignored your code and outputs in lessons/: {', '.join(USED)}.")
        terminalreporter.line("If you are changing these lessons for everyone, run `python -m renew` in tests.")


@pytest.hookimpl(wrapper=True)
def pytest_sessionfinish() -> Iterator[None]:
    """Print the stacks if a run hangs after its last test. `faulthandler_timeout` covers only the tests."""
    faulthandler.dump_traceback_later(180, file=sys.__stderr__)
    try:
        return (yield)
    finally:
        faulthandler.cancel_dump_traceback_later()


def pytest_make_parametrize_id(val: object) -> str | None:
    """Name no test after bytes: an archive contains the time of its making, and all workers need the same names."""
    return "bytes" if isinstance(val, bytes) else None


@pytest.fixture(scope="module", autouse=True)
def _short_garbage_collections() -> None:
    """Hide what earlier files have left in caches. Otherwise, a full collection soon takes seconds."""
    gc.collect()
    gc.freeze()


@pytest.fixture(autouse=True)
def _new_student() -> None:
    """Forget the answers that earlier tests have checked in this process."""
    if answers := sys.modules.get("raft_lab.course.progress.answers"):
        answers.memory.clear()


@pytest.fixture(scope="session")
def go_compiler() -> str:
    """The path of `go`."""
    return needs.program("go")


@pytest.fixture(scope="session")
def chromium_path() -> Path:
    """The path of a browser of the Chromium family."""
    needs.package("axe_playwright_python")
    return find_chromium() or needs.missing(HOW_TO_GET_ONE)


@pytest.fixture(scope="session")
def shared_browser(chromium_path: Path) -> Iterator[Browser]:
    """The one browser that all tests of this worker share."""
    with sync_playwright() as playwright:
        running = playwright.chromium.launch(executable_path=chromium_path, args=ARGUMENTS)
        yield running
        running.close()


@pytest.fixture(scope="module")
def browser(shared_browser: Browser) -> Iterator[Browser]:
    """That browser, for one file. Pages that its tests leave open are closed afterwards."""
    earlier = set(shared_browser.contexts)
    yield shared_browser
    for context in set(shared_browser.contexts) - earlier:
        context.close()


@pytest.fixture
def only_directed_runs(monkeypatch):
    """Return a function that lets `fuzz` play only some performances. To play them all takes seconds."""
    from raft_lab.check.fuzz.generation import performances

    def keep(*plays):
        every_one = performances._all_performances
        monkeypatch.setattr(performances, "_all_performances", lambda of: (s for s in every_one(of) if s.play in plays))
        performances.performances.cache_clear()

    yield keep
    performances.performances.cache_clear()
