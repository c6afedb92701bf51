"""Write the table of limits. limits.toml has its words, and the code has its numbers."""

import pkgutil
import re
import tomllib
from pathlib import Path

from manual.reference import markdown as md

PACKAGE = Path(__file__).parents[3] / "raft_lab"
BYTES = {"": 1, " KiB": 2**10, " MiB": 2**20, " GiB": 2**30}
SOURCE_AND_UNIT = re.compile(r"\{(.*?)\}( [KMG]iB|)")
OPENING = """\
# Table of limits

These tables say how large each thing may be, and what happens beyond that. [Limits](../limits.md) says what raft_lab
does not do."""


def page() -> list[str]:
    blocks = [OPENING]
    for section in tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))["section"]:
        rows = [(filled_in(what), with_numbers(limit), filled_in(beyond)) for what, limit, beyond in section["rows"]]
        blocks += [
            f"## {section['title']}",
            filled_in(section.get("text", "")),
            md.table(["What", "Limit", "Beyond it"], rows),
        ]
    return blocks


def with_numbers(limit: str) -> str:
    """Return a limit with its numbers, all of which must come from the code."""
    assert not re.search(r"\d", SOURCE_AND_UNIT.sub("", limit)), f"name the source of each number in {limit!r}"
    return filled_in(limit)


def filled_in(text: str) -> str:
    """Return the text with the code's number in place of each source."""
    return SOURCE_AND_UNIT.sub(lambda found: f"{number_at(found[1], found[2]):,.12g}{found[2]}", text)


def number_at(source: str, unit: str) -> float:
    """Return the number in the code. A constant counts bytes, and is converted to `unit`."""
    file, _, piece = source.partition(": ")
    if not piece:
        return constant(source) / BYTES[unit]
    pattern = re.sub(r"(?<![A-Z])N(?![A-Z])", r"([0-9][0-9_]*)", re.escape(piece))
    [number] = set(re.findall(pattern, (PACKAGE / file).read_text(encoding="utf-8")))
    return int(number)


def constant(name: str) -> float:
    """Return a constant. The module is the part of the name before the first capital."""
    module, attributes = re.fullmatch(r"([a-z_.]+)\.(_?[A-Z].*)", name).groups()
    return pkgutil.resolve_name(f"raft_lab.{module}:{attributes}")
