"""Right and wrong capstones. Each is plain.txt with a few replacements, as listed in the TOML files.

The right pages in finished/ were written by a model from the lesson and the paper, in five styles.
"""

import linecache
import tomllib
import zlib
from collections.abc import Sequence
from pathlib import Path
from typing import Any

from raft_lab.course.capstone.stages import STAGES

HERE = Path(__file__).parent
PLAIN = (HERE / "plain.txt").read_text(encoding="utf-8")
FINISHED = {path.stem: path.read_text(encoding="utf-8") for path in sorted(HERE.glob("finished/*.txt"))}
HABITS = tomllib.loads((HERE / "right.toml").read_text(encoding="utf-8"))
DESIGNS = HABITS.pop("designs")
PRIVATE_HABITS = HABITS.pop("private")


def _mistakes_in(file: str) -> dict[str, tuple[int, list[str]]]:
    by_stage = tomllib.loads((HERE / file).read_text(encoding="utf-8"))
    return {name: (stage.number, edits) for stage in STAGES for name, edits in by_stage.get(stage.name, {}).items()}


WRONG = _mistakes_in("wrong.toml")
HIDDEN = _mistakes_in("hidden.toml")


def edited(edits: Sequence[str], source: str = PLAIN) -> str:
    """Apply edits. Each is the name of a habit, or has the form "old => new"."""
    for edit in edits:
        if habit := HABITS.get(edit) or PRIVATE_HABITS.get(edit):
            source = edited(habit, source)
        else:
            old, new = edit.split(" =>")
            assert old in source, old
            source = source.replace(old, new.removeprefix(" "), 1)
    return source


def page_of(source: str, stages: int = 5) -> Any:
    """Run a page like a notebook's cell. Return its class, without the later stages."""
    file = f"cell-{zlib.crc32(source.encode())}"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    namespace: dict[str, Any] = {"__name__": "__main__"}
    exec(compile(source, file, "exec"), namespace)
    for stage in STAGES[stages:]:
        for name in stage.needs:
            delattr(namespace["Raft"], name)
    return namespace["Raft"]
