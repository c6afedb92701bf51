"""The instructions for each stage, which the verdict and the lesson both show."""

import functools
import tomllib
from pathlib import Path
from typing import NamedTuple

from raft_lab.course.capstone.stages import STAGES
from raft_lab.course.card.contents import CardRule, contents


class Brief(NamedTuple):
    """What a stage asks for.

    Attributes:
        write: each thing to write, with what it must do. Code is between backticks.
        rules: the stage's rules on the card.
        achieved: what the student's code does once the stage has passed.
    """

    write: dict[str, str]
    rules: tuple[CardRule, ...]
    achieved: str


@functools.cache
def brief_of(stage: int) -> Brief:
    """Return the instructions for the stage with this number."""
    table = tomllib.loads(Path(__file__).with_name("briefs.toml").read_text(encoding="utf-8"))
    rules = tuple(contents().rules[number - 1] for number in STAGES[stage - 1].rules)
    return Brief(rules=rules, **table["stages"][stage - 1])
