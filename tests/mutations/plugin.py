"""A plugin for pytest. It either records the lines that each test runs, or runs only the chosen tests."""

import json
import sys
import time
from collections import defaultdict
from pathlib import Path

import pytest

_TOOL = sys.monitoring.COVERAGE_ID  # the guards of raft_lab take the unreserved numbers
_lines: defaultdict[str, set[int]] = defaultdict(set)


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--lines-into", type=Path, help="append each test's time and lines to this file, as a line of JSON"
    )
    parser.addoption("--only-from", type=Path, help="run only the tests that this JSON file lists")


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    if file := config.getoption("--only-from"):
        chosen = set(json.loads(file.read_bytes()))
        items[:] = [item for item in items if item.nodeid in chosen]


def pytest_configure(config: pytest.Config) -> None:
    package = str(config.rootpath / "raft_lab")

    until_the_next_test = sys.monitoring.DISABLE

    def note(code, line: int) -> object:
        if code.co_filename.startswith(package):
            _lines[f"raft_lab{code.co_filename.removeprefix(package)}"].add(line)
        return until_the_next_test

    if config.getoption("--lines-into"):
        sys.monitoring.use_tool_id(_TOOL, "mutations")
        sys.monitoring.register_callback(_TOOL, sys.monitoring.events.LINE, note)
        sys.monitoring.set_events(_TOOL, sys.monitoring.events.LINE)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item):
    if not (file := item.config.getoption("--lines-into")):
        return (yield)
    _lines.clear()
    sys.monitoring.restart_events()
    begun = time.monotonic()
    result = yield
    seconds = time.monotonic() - begun
    lines = {name: list(numbers) for name, numbers in list(_lines.items())}
    with file.open("a", encoding="utf-8") as record:
        record.write(json.dumps([item.nodeid, seconds, lines]) + "\n")
    return result
