"""Each number on the page of limits is the one in the code.

A comment beside a value names the source of each number: `game.board.MAX_SERVERS` is a constant of raft_lab, and
`tools/serve/live.py: speed <= N` is a piece of a file, in which N is the number.
"""

from __future__ import annotations

import pkgutil
import re
from pathlib import Path

import pytest

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "lessons" / "manual" / "limits.md").read_text(encoding="utf-8")
ROWS = re.findall(r"(?m)^\| (?!what \|)(.*?) \| (.*?) \|", PAGE)
BYTES = {"": 1, "KiB": 2**10, "MiB": 2**20, "GiB": 2**30}


def number_at(source: str, unit: str) -> float:
    """Return the number in the code. A constant counts bytes, and is converted to `unit`."""
    file, _, piece = source.partition(": ")
    if not piece:
        return constant(source) / BYTES[unit]
    pattern = re.sub(r"(?<![A-Z])N(?![A-Z])", r"([0-9][0-9_]*)", re.escape(piece))
    [number] = set(re.findall(pattern, (ROOT / "raft_lab" / file).read_text(encoding="utf-8")))
    return int(number)


def constant(name: str) -> float:
    """Return a constant. The module is the part of the name before the first capital."""
    module, attributes = re.fullmatch(r"([a-z_.]+)\.(_?[A-Z].*)", name).groups()
    return pkgutil.resolve_name(f"raft_lab.{module}:{attributes}")


def stated_and_true(value: str) -> tuple[list[float], list[float]]:
    words, _, comment = value.partition("<!-- ")
    assert comment, "say in a comment where the code has this limit"
    numbers = re.findall(r"(\d[\d,]*(?:\.\d+)?)(?: ([KMG]iB))?", words)
    sources = comment.removesuffix(" -->").split("; ")
    stated = [float(digits.replace(",", "")) for digits, _ in numbers]
    return stated, [number_at(source, unit) for source, (_, unit) in zip(sources, numbers, strict=True)]


@pytest.mark.parametrize(("what", "value"), ROWS, ids=[what for what, _ in ROWS])
def test_a_limit_is_that_of_the_code(what: str, value: str) -> None:
    stated, true = stated_and_true(value)
    assert stated == true


def test_every_row_is_compared() -> None:
    assert len(ROWS) == PAGE.count("\n| ") - PAGE.count("\n| what |") > 0


def test_a_wrong_unit_is_noticed() -> None:
    assert stated_and_true("512 KiB <!-- base.files.MAX_FILE_BYTES -->") == ([512], [512 * 1024])
