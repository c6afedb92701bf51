"""Divide the tests into the quick ones, the rest and the nightly ones, and say what a run has left out.

A test is quick unless it has a mark from `NOT_QUICK`. `pytest --suite quick` and `pytest --suite rest` together run
exactly the tests of plain `pytest`, which are those of CI. Tests with the mark `nightly` need the option `--nightly`.
`kept_in_ci.py` says which other tests get that mark. The mark `at_night(N)` limits a function's nightly cases,
unless the option `--every-case` is given.

`--core` keeps only the tests that work without raft_lab/tools: those in `CORE_FOLDERS` that lack the mark `tools`.
A test with that mark imports its tool inside the function, so that its file can be collected without the tools.

PYTEST_DONT_REWRITE: `conftest.py` imports this plugin before pytest does.
"""

from __future__ import annotations

import functools
import hashlib
import re
from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from pathlib import Path

import pytest

from kept_in_ci import VARIANTS, is_left_to_the_night, is_protected

NOT_QUICK = ("browser", "external", "slow")
MARKS_OF_FIXTURES = {"chromium_path": "browser", "live_site": "external", "go_compiler": "external"}
"""A test gets these marks if it uses the fixture, directly or through another one."""
CORE_FOLDERS = (
    *("base", "raft", "guard", "relatives", "sim", "one_page", "histories", "search", "compare", "check", "bugs"),
    *("kv", "kube", "laws", "game", "view", "course", "lessons"),
)

_TESTS = Path(__file__).parent
_MARK_OF_THE_WHOLE_FILE = re.compile(
    rb"^pytestmark = \[?\s*pytest\.mark\.(browser|external|slow|nightly)\b", re.MULTILINE
)


@functools.cache
def may_have_quick_tests(file: Path) -> bool:
    """Tell this without importing the file. To import all the others would take a tenth of the quick suite's time."""
    return not _MARK_OF_THE_WHOLE_FILE.search(file.read_bytes())


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("raft_lab")
    group.addoption(
        "--suite",
        choices=("quick", "rest", "all"),
        default="all",
        help="which tests to run. The default is all for plain pytest, and quick for `python3 raft_lab test`",
    )
    group.addoption("--nightly", action="store_true", help="also run the tests that CI leaves out")
    group.addoption("--every-case", action="store_true", help="like --nightly, but ignore the mark `at_night`")
    group.addoption("--core", action="store_true", help="run only the tests that work without raft_lab/tools")


def pytest_configure(config: pytest.Config) -> None:
    config.option.nightly |= config.getoption("--every-case")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    if config.getoption("--core") and collection_path.parent == _TESTS and collection_path.name not in CORE_FOLDERS:
        return True
    wants_only_quick = config.getoption("--suite") == "quick"
    if wants_only_quick and collection_path.match("test_*.py") and not may_have_quick_tests(collection_path):
        return True
    return None  # other plugins may still ignore it


def suite_of(test: pytest.Item) -> str:
    """Return "quick", "rest" or "nightly"."""
    if test.get_closest_marker("nightly"):
        return "nightly"
    return "rest" if any(test.get_closest_marker(mark) for mark in NOT_QUICK) else "quick"


def pytest_itemcollected(item: pytest.Item) -> None:
    for fixture, mark in MARKS_OF_FIXTURES.items():
        if fixture in getattr(item, "fixturenames", ()):
            item.add_marker(mark)
    if suite_of(item) == "quick" and not may_have_quick_tests(item.path):
        raise pytest.UsageError(f"{item.nodeid} would run in no suite: its file's `pytestmark` does not apply to it.")


@pytest.hookimpl(tryfirst=True, specname="pytest_collection_modifyitems")  # before `-k` and `-m`
def pytest_choose_samples(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Let CI run N cases of a test with the mark `sample(N)`. Let the night run N others, if it has `at_night(N)`."""
    for case in _beyond_the_sample("sample", (item for item in items if suite_of(item) != "nightly")):
        case.add_marker("nightly")
    if not config.getoption("--every-case"):
        surplus = set(_beyond_the_sample("at_night", (item for item in items if suite_of(item) == "nightly")))
        config.hook.pytest_deselected(items=list(surplus))
        items[:] = [item for item in items if item not in surplus]
    for test in _not_kept_in_ci([item for item in items if suite_of(item) == "rest"]):  # `at_night` drops none of these
        test.add_marker("nightly")
    _mark_repetitions(items)


def _not_kept_in_ci(slower_tests: list[pytest.Item]) -> Iterator[pytest.Item]:
    """Yield the details of side subjects, and all but one size, theme and seed of each other test."""
    variants = defaultdict(list)
    for test in slower_tests:
        name = test.nodeid.removeprefix("tests/")
        if is_left_to_the_night(name):
            yield test
        elif not is_protected(name) and not _parameters_of(test).keys().isdisjoint(VARIANTS):
            others = [repr(value) for parameter, value in _parameters_of(test).items() if parameter not in VARIANTS]
            variants[_function_of(test), *others].append(test)
    for of_one_case in variants.values():
        yield from sorted(of_one_case, key=_lot)[1:]


def _parameters_of(case: pytest.Item) -> dict[str, object]:
    return case.callspec.params if hasattr(case, "callspec") else {}


def _lot(case: pytest.Item) -> bytes:
    """Return a hash of the case's name. It spreads the chosen cases evenly, and a new case displaces at most one."""
    return hashlib.sha256(case.name.encode()).digest()


def _beyond_the_sample(mark: str, items: Iterable[pytest.Item]) -> Iterator[pytest.Item]:
    """Yield all but N cases of each test with this mark. With `per`, each value of that parameter keeps N cases."""
    cases = defaultdict(list)
    for item in items:
        if sample := item.get_closest_marker(mark):
            cases[_function_of(item), _group_of(item, sample), sample.args[0]].append(item)
    for (_, _, size), of_one_test in cases.items():
        yield from sorted(of_one_test, key=_lot)[size:]


def _group_of(case: pytest.Item, sample: pytest.Mark) -> object:
    """Return the case's value of the parameter that `per` names. A wrong mark could silently take tests out of CI."""
    values = _parameters_of(case)
    match sample.args, sample.kwargs.get("per"):
        case [int(size)], per if size >= 0 and set(sample.kwargs) <= {"per"} and per in (None, *values):
            return values.get(per)
    raise pytest.UsageError(f"{_function_of(case)}: `{sample.name}` needs a number, and `per` one of {list(values)}.")


def _mark_repetitions(items: list[pytest.Item]) -> None:
    """Give the mark `repetition` to the nightly cases of each function of which CI runs other cases."""
    known_to_ci = {_function_of(item) for item in items if not item.get_closest_marker("nightly")}
    for item in items:
        if item.get_closest_marker("nightly") and _function_of(item) in known_to_ci:
            item.add_marker("repetition")


def _function_of(case: pytest.Item) -> str:
    return case.nodeid.partition("[")[0]


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    is_wanted = {item: _is_wanted(item, config) for item in items}
    config.hook.pytest_deselected(items=[item for item in items if not is_wanted[item]])
    items[:] = [item for item in items if is_wanted[item]]


def _is_wanted(test: pytest.Item, config: pytest.Config) -> bool:
    if config.getoption("--core") and test.get_closest_marker("tools"):
        return False
    suite, chosen = suite_of(test), config.getoption("--suite")
    if config.getoption("--job", None):
        return suite == "nightly"
    if suite == "nightly":
        return chosen != "quick" and (config.getoption("--nightly") or "nightly" in config.getoption("-m"))
    return chosen in (suite, "all")


@pytest.hookimpl(trylast=True)
def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, config: pytest.Config) -> None:
    """Say why tests did not run."""
    skipped = terminalreporter.stats.get("skipped", ())
    reasons = Counter(report.longrepr[2].removeprefix("Skipped: ") for report in skipped)
    lines = [f"{count:5} skipped: {reason}" for reason, count in reasons.most_common()]
    if config.getoption("--suite") == "quick":
        lines.append("The quick suite leaves out slower tests, and those that need a browser or another program.")
        lines.append("To run them, add `--suite all` to your command.")
    elif not config.getoption("--nightly"):
        lines.append("Nightly tests run only with `--nightly`. tests/README.md says which those are.")
    elif not config.getoption("--every-case"):
        lines.append("The mark `at_night` leaves out some cases. To run them, add `--every-case`.")
    if lines:
        terminalreporter.section("left out")
        terminalreporter.line("\n".join(lines))
