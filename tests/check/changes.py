"""Turn the changes of changes.toml into classes of servers. This also works with earlier versions of raft_lab."""

import inspect
import linecache
import tomllib
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path

import raft_lab
from raft_lab import as_server
from raft_lab.base.values import FrozenMap
from raft_lab.one_page import raft
from raft_lab.raft import clients, log, machine, membership, messages, state

CHANGES = tomllib.loads(Path(__file__).with_name("changes.toml").read_text(encoding="utf-8"))
RIGHT_ANSWERS = {"unsafe": ("Not safe",), "stuck": ("Gets stuck",), "safe": ("No harm found", "Slower")}


def changed(name):
    """Return the servers that have the change with this name."""
    change = CHANGES[name]
    return edited_page(*change["edits"]) if "edits" in change else subclass(change["code"])


def edit_of(name):
    """Return the lines of this change. In a subclass, these are all of its own."""
    right = inspect.getsource(raft) if "edits" in CHANGES[name] else ""
    wrong = CHANGES[name].get("code", right)
    for old, new in CHANGES[name].get("edits", ()):
        wrong = wrong.replace(old, new)
    return right, wrong


def edited_page(*edits):
    """Return servers that run Raft on one page with these replacements, each a pair of an old and a new text."""
    source = inspect.getsource(raft)
    for old, new in edits:
        assert source.count(old) == 1, old
        source = source.replace(old, new)
    return as_server(_run_as_cell(source, {})["Raft"])


def subclass(code):
    """Return the last class that this code defines. It needs no imports."""
    known = {"Callable": Callable, "replace": replace, "FrozenMap": FrozenMap, "Server": raft_lab.Server}
    for module in (clients, log, machine, membership, messages, state):
        known |= {name: value for name, value in vars(module).items() if not name.startswith("_")}
    *_, last_defined = _run_as_cell(code, known).values()
    return last_defined


def _run_as_cell(source, known):
    file = f"cell-{len(linecache.cache)}"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    names = {"__name__": "__main__", **known}
    exec(compile(source, file, "exec"), names)
    return names


def assert_has_the_right_answer(name, report):
    """Compare the first line of a report of `fuzz` with the label of a change."""
    change = CHANGES[name]
    also_gets_stuck = change.get("also_gets_stuck", False)
    expected = "Undecided" if change.get("is_undecided") else RIGHT_ANSWERS[change["label"]]

    assert str(report).startswith("Gets stuck" if also_gets_stuck else expected), report
    if change["label"] == "unsafe":
        assert ("may be unsafe, too" in str(report)) == also_gets_stuck, report
