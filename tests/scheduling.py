"""Decide which worker runs a test, and when. The aim is to build each costly fixture only once."""

from __future__ import annotations

from collections import Counter
from collections.abc import Generator
from itertools import chain
from pathlib import Path, PurePosixPath

import pytest
from xdist.scheduler import LoadFileScheduling, LoadScheduling

SLOWEST_FILES = 10
TOGETHER = ("tests/website/", "tests/browser/")
"""The files of each of these folders share a built site, or a JupyterLab."""
EARLY = ("tests/test_quality.py", "tests/serve/", *TOGETHER, "tests/journeys/", "tests/view/test_lessons_fit.py")
"""The longest start first, so that the workers finish together. `serve` mostly waits, so it runs beside mypy."""


class WholeFiles(LoadFileScheduling):
    """Give all tests of a file to one worker, and also all files of a folder in `TOGETHER`."""

    def _split_scope(self, nodeid: str) -> str:
        return next(filter(nodeid.startswith, TOGETHER), None) or super()._split_scope(nodeid)

    def _assign_work_unit(self, node: object) -> None:
        """Forget the worker's finished files. After each test, xdist counts the open tests in all of its files."""
        files = self.assigned_work.get(node, {})
        self.assigned_work[node] = {file: is_done for file, is_done in files.items() if not all(is_done.values())}
        super()._assign_work_unit(node)


def pytest_xdist_make_scheduler(config: pytest.Config, log: object) -> LoadScheduling | WholeFiles:
    """Share out single tests if one file may be all or most of the work, as in most nightly jobs."""
    if _is_single_file(config) or config.getoption("--job", None) not in (None, "served", "site", "browser"):
        return LoadScheduling(config, log)
    return WholeFiles(config, log)


def pytest_xdist_auto_num_workers(config: pytest.Config) -> int | None:
    """Run a single file without workers, which take longer to start than most files to run. `-n 2` starts them."""
    return 0 if _is_single_file(config) else None


def _is_single_file(config: pytest.Config) -> bool:
    return len(config.args) == 1 and Path(config.args[0].partition("::")[0]).suffix == ".py"


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, pytest.CollectReport, object]:
    """Let the second worker collect backwards. In a fresh clone, it then compiles other files than the first does."""
    report = yield
    if isinstance(collector, pytest.Directory) and _worker_of(collector.config) == "gw1":
        report.result.reverse()
    return report


def _worker_of(config: pytest.Config) -> str:
    return getattr(config, "workerinput", {}).get("workerid", "")


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> Generator[None]:
    """Move the files that use the browser to the end: while it is open, Playwright prevents `asyncio.run`.

    Among those files, and among the others, repetitions come last, and the files in `EARLY` first.
    """
    if _worker_of(config):
        items.sort(key=lambda item: item.path.parts)  # all workers must end up with the same order
    yield
    with_browser = {item.path for item in items if item.get_closest_marker("browser")}

    def turn(item: pytest.Item) -> tuple[bool, bool, int]:
        uses_browser = item.path in with_browser or item.nodeid.startswith(TOGETHER)
        place = next((place for place, path in enumerate(EARLY) if item.nodeid.startswith(path)), len(EARLY))
        return uses_browser, item.get_closest_marker("repetition") is not None, place

    items.sort(key=turn)


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """With `--durations`, also list the time of each folder and of the slowest files, so that growth is noticed."""
    if config.getoption("--durations") is None:
        return
    by_folder: Counter[str] = Counter()
    by_file: Counter[str] = Counter()
    for report in chain.from_iterable(terminalreporter.stats.values()):
        if isinstance(report, pytest.TestReport):
            file = report.nodeid.partition("::")[0]
            by_folder["/".join(PurePosixPath(file).parent.parts[:2]) or "."] += report.duration
            by_file[file] += report.duration
    sections = {"time by folder": by_folder.most_common(), "slowest files": by_file.most_common(SLOWEST_FILES)}
    for title, rows in sections.items():
        terminalreporter.section(title)
        for name, seconds in rows:
            terminalreporter.line(f"{seconds:7.1f}s {name}")
