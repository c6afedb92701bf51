"""Divide the tests into the quick ones and the rest, and say what a run has left out.

A test is quick unless it has a mark from `NOT_QUICK`. `pytest --suite quick` and `pytest --suite rest` together run
exactly the tests of plain `pytest`.

`--core` keeps only the tests that work without raft_lab/tools: those in `CORE_FOLDERS` that lack the mark `tools`.
A test with that mark imports its tool inside the function, so that its file can be collected without the tools.

PYTEST_DONT_REWRITE: `conftest.py` imports this plugin before pytest does.
"""

from __future__ import annotations

from collections import Counter
from pathlib import Path

import pytest

NOT_QUICK = {
    "browser": "tests in a browser",
    "external": "tests that need other programs or downloads, such as etcd, kubectl, compilers and linters",
    "slow": "slow tests, such as long searches",
}
MARKS_OF_FIXTURES = {"chromium_path": "browser", "live_site": "external", "go_compiler": "external"}
"""A test gets these marks if it uses the fixture, directly or through another one."""
CORE_FOLDERS = (
    *("base", "raft", "relatives", "sim", "one_page", "histories", "search", "compare", "check", "bugs"),
    *("kv", "kube", "game", "view", "course", "lessons"),
)

_TESTS = Path(__file__).parent
_LEFT_OUT = pytest.StashKey[dict[str, int]]()


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("raft_lab")
    group.addoption(
        "--suite",
        choices=("quick", "rest", "all"),
        default="all",
        help="which tests to run. The default is all for plain pytest, and quick for `python3 raft_lab test`",
    )
    group.addoption("--repetitions", action="store_true", help="also run the long repetitions of other tests")
    group.addoption("--core", action="store_true", help="run only the tests that work without raft_lab/tools")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    if config.getoption("--core") and collection_path.parent == _TESTS and collection_path.name not in CORE_FOLDERS:
        return True
    return None  # other plugins may still ignore it


def why_not_quick(test: pytest.Item) -> str | None:
    """Return the mark that keeps a test out of the quick suite, if it has one."""
    return next((mark for mark in (*NOT_QUICK, "repetition") if test.get_closest_marker(mark)), None)


def pytest_itemcollected(item: pytest.Item) -> None:
    for fixture, mark in MARKS_OF_FIXTURES.items():
        if fixture in getattr(item, "fixturenames", ()):
            item.add_marker(mark)


@pytest.hookimpl(trylast=True)  # after `-k` and `-m`, so that only tests that were asked for count as left out
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    reasons = {item: _why_left_out(item, config) for item in items}
    config.hook.pytest_deselected(items=[item for item in items if reasons[item]])
    items[:] = [item for item in items if not reasons[item]]

    config.stash[_LEFT_OUT] = dict(Counter(reason for reason in reasons.values() if reason))
    if hasattr(config, "workeroutput"):
        config.workeroutput["left out"] = config.stash[_LEFT_OUT]


def _why_left_out(test: pytest.Item, config: pytest.Config) -> str | None:
    if config.getoption("--core") and test.get_closest_marker("tools"):
        return "tools"
    wants_repetitions = config.getoption("--repetitions") or "repetition" in config.getoption("-m")
    if test.get_closest_marker("repetition") and not wants_repetitions:
        return "repetition"
    if config.getoption("--suite") == "quick":
        return why_not_quick(test)
    if config.getoption("--suite") == "rest" and not why_not_quick(test):
        return "quick"
    return None


def pytest_testnodedown(node) -> None:
    """Take over a worker's counts. If there are workers, the process that reports collects no tests itself."""
    if counts := getattr(node, "workeroutput", {}).get("left out"):
        node.config.stash[_LEFT_OUT] = counts


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """Write one line for each reason why tests did not run."""
    skipped = terminalreporter.stats.get("skipped", ())
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    lines = [f"{count:5} skipped: {reason}" for reason, count in reasons.most_common()]

    left_out = config.stash.get(_LEFT_OUT, {})
    if marks := [mark for mark in NOT_QUICK if mark in left_out]:
        lines += [f"{left_out[mark]:5} {NOT_QUICK[mark]}" for mark in marks]
        lines.append("To run them, add `--suite all` to your command.")
    if "repetition" in left_out:
        lines.append(f"{left_out['repetition']:5} long repetitions of other tests, with more cases")
        lines.append("To run those, add `--suite all --repetitions`.")

    if lines:
        terminalreporter.section("left out")
        terminalreporter.line("\n".join(lines))
