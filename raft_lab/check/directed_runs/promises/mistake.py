"""A broken promise. mistakes.toml has the sentences."""

import functools
import tomllib
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple

from raft_lab.check.directed_runs.server_step import ServerStep


class MistakeKind(NamedTuple):
    """A kind of mistake.

    Attributes:
        text: the template of its sentence.
        rule: the number of the rule on the card that it breaks, or 0.
        is_remark: whether a safe design may do this. The page then passes, with a remark.
        is_unsafe: whether it may lead to a broken property of Figure 3.
        is_stall: whether it takes a whole run without progress to show that this is a mistake.
        harm: what can follow from it; or '' if it `is_unsafe`, because then only a run can show that.
    """

    text: str
    rule: int = 0
    is_remark: bool = False
    is_unsafe: bool = False
    is_stall: bool = False
    harm: str = ""


@functools.cache
def kinds() -> dict[str, MistakeKind]:
    """Return all kinds of mistakes by name."""
    table = tomllib.loads(Path(__file__).with_name("mistakes.toml").read_text(encoding="utf-8"))
    harms = table.pop("harms") | {"": ""}
    return {name: MistakeKind(**{**fields, "harm": harms[fields.get("harm", "")]}) for name, fields in table.items()}


class Mistake:
    """A promise that one step has broken.

    Args:
        name: the name of its kind.
        **details: the values that its sentence needs, besides those of the step.
    """

    def __init__(self, name: str, **details: Any) -> None:
        self.name = name
        self.details = details

    @property
    def kind(self) -> MistakeKind:
        """What all mistakes of this name have in common."""
        return kinds()[self.name]

    def sentence(self, step: ServerStep) -> str:
        """Describe the mistake, which was made in this step."""
        known = {"me": step.new.id, "term": step.new.current_term, "size": len(step.after.servers)}
        return self.kind.text.format(old=step.old, new=step.new, m=step.message, **known, **self.details)


Mistakes = Iterator[Mistake]
