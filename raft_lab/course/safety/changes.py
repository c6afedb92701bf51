"""The changes to Raft that "Safe or not?" asks about. Their words are in `unsafe.toml` and `safe.toml`."""

import tomllib
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import Any

from raft_lab.course.safety import safe_servers
from raft_lab.sim.shop.server import Shop

MEANING_OF_SAFE = "Safe means that nobody is ever cheated, although the shop may stall."

LESSON_OF_SUBJECT = {"election": 1, "replication": 2, "disks": 3, "membership": 4, "reads": 5, "sessions": 5}


@dataclass(frozen=True, kw_only=True)
class RaftChange:
    """One change to Raft, and whether it is safe.

    Attributes:
        name: the whole name of the clause that it strikes, or else a few words. The reader does not see it.
        subject: one of `LESSON_OF_SUBJECT`.
        text: what servers do differently. Its form must not tell whether that is safe.
        is_safe: whether no run can cheat a customer. Only the argument in `reason` decides that, never a search.
        reason: why it is safe, or how it does harm, in two or three sentences.
        cost: what a safe change makes worse.
        server: the servers with the change, if it strikes no clause.
        setting: for an unsafe change, the name of the board on which the game's moves can show its harm.
        example: moves that do harm on that board. `making.py` varies them.
        must_erase_a_sale: whether `reason` fits only the runs in which the new leader lacks a sale.
    """

    name: str
    subject: str
    text: str
    is_safe: bool
    reason: str
    cost: str = ""
    server: type[Shop] = Shop
    setting: str = ""
    example: str = ""
    must_erase_a_sale: bool = False

    @property
    def lesson(self) -> int:
        """The lesson that teaches the rule which it changes."""
        return LESSON_OF_SUBJECT[self.subject]

    @property
    def rule(self) -> str:
        """For an unsafe change, the name of the rule that it breaks."""
        return self.name.partition(":")[0]

    @property
    def clauses(self) -> tuple[str, ...]:
        """The clause that it strikes, if there is one, as `without` takes it."""
        return (self.name,) if self.server is Shop else ()


@cache
def raft_changes() -> tuple[RaftChange, ...]:
    """Return all changes, the unsafe ones first."""
    return (*_read("unsafe.toml", is_safe=False), *_read("safe.toml", is_safe=True))


def _read(file_name: str, *, is_safe: bool) -> list[RaftChange]:
    table = tomllib.loads(Path(__file__).with_name(file_name).read_text(encoding="utf-8"))
    return [_change_of(name, is_safe=is_safe, **fields) for name, fields in table.items()]


def _change_of(name: str, server: str = "", **fields: Any) -> RaftChange:
    return RaftChange(name=name, server=getattr(safe_servers, server) if server else Shop, **fields)
