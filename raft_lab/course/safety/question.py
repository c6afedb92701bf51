"""A question of "Safe or not?": a history under the whole of Raft, and then one change to every server."""

import re
from collections.abc import Mapping
from dataclasses import replace
from functools import lru_cache
from itertools import permutations
from typing import NamedTuple

from raft_lab.course.safety.changes import RaftChange
from raft_lab.game.board import BEN, CLEO, DAN, NOOR, Board
from raft_lab.game.goals import Cheat
from raft_lab.game.level import Level, Words
from raft_lab.game.play import Play
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.shop.harms import harms_in
from raft_lab.sim.shop.orders import ANY, Order
from raft_lab.sim.switches.switching import switched
from raft_lab.sim.world import World

_VOTERS = ("S1", "S2", "S3")
RENAMINGS = tuple(dict(zip(_VOTERS, names, strict=True)) for names in permutations(_VOTERS))
"""All ways to shuffle the names of the first three servers."""


class BoardWithHistory(Board):
    """A board that has been played on with the whole of Raft. Its `without` and its `server` apply only afterwards.

    So a safe and an unsafe change begin in the very same position.

    Attributes:
        first_leader: the server that leads before the history.
        history: the moves so far. They leave no message in flight, apart from stuck ones.
    """

    first_leader: str = "S1"
    history: str = ""

    @property
    def _first_leader(self) -> str:
        return self.first_leader

    def opening(self) -> Cluster:
        """Return a new cluster in the position after the history, whose servers have the change."""
        if not self.history:
            return super().opening()
        server = switched(self.server, off=self.without, on=self.rules)
        return Cluster.at(replace(_after_history(self.with_all_rules), behaviour=server))


@lru_cache(maxsize=8)
def _after_history(board: BoardWithHistory) -> World:
    level = Level(replace(board, history=""), Cheat("", harms_in), Words(""), prepared=board.history)
    return Play(level).step.world


class Setting(NamedTuple):
    """The customers and tools with which some changes can do harm.

    Attributes:
        board: the board, with the whole of Raft.
        goal: the harm that these customers can suffer, as an instruction. Any other harm would count, too.
        note: what the reader must know about its rules and tools.
    """

    board: BoardWithHistory
    goal: str = "Sell seat 14 twice"
    note: str = ""


_TOLD_FREE = "Let Noor hear “free” after a sale"
SETTINGS = {
    "plain": Setting(BoardWithHistory()),
    "three customers": Setting(BoardWithHistory(customers=(BEN, CLEO, DAN))),
    "late messages": Setting(BoardWithHistory(customers=(BEN, CLEO, DAN), tools=("late",))),
    "races": Setting(BoardWithHistory(tools=("cut",), pauses=1)),
    "small messages": Setting(
        BoardWithHistory(rules=("one entry a message",), pauses=1), note="Here, a message carries only one entry."
    ),
    "restarts": Setting(BoardWithHistory(tools=("restart",))),
    "restarts and cables": Setting(BoardWithHistory(tools=("cut", "restart"))),
    "slow disks": Setting(
        BoardWithHistory(rules=("slow disk",), tools=("restart",)), note="Here, a disk writes only when it must."
    ),
    "dismissals": Setting(
        BoardWithHistory(tools=("dismiss",)), note="Here, a leader can dismiss one voter, without a joint entry."
    ),
    "moving house": Setting(BoardWithHistory(learners=2, tools=("move house",))),
    "reads": Setting(BoardWithHistory(customers=(BEN, NOOR)), _TOLD_FREE),
    "early reads": Setting(BoardWithHistory(customers=(BEN, NOOR), pauses=1), _TOLD_FREE),
    "retries": Setting(BoardWithHistory(customers=(Order("buy", ANY, "Ben"),)), "Make Ben pay twice"),
}


class SafetyQuestion(NamedTuple):
    """A start, and a change.

    Attributes:
        change: what the reader judges.
        setting: the name of one of `SETTINGS`.
        history: the moves that lead to the start.
        way: moves that cheat a customer, if the change is unsafe. A safe question keeps those of its unsafe twin.
        first_leader: the server that leads before the history.
    """

    change: RaftChange
    setting: str
    history: str
    way: str
    first_leader: str = "S1"

    @property
    def moves(self) -> int:
        """How many moves are enough if the change is unsafe."""
        return len(self.way.split(","))

    @property
    def story(self) -> str:
        """What has happened before the change."""
        return f"So far, with the whole of Raft: {self.first_leader} leads, {self.history.replace('tear', 'cut off')}."

    @property
    def level(self) -> Level:
        """The question as a level of the game."""
        board, goal, _ = SETTINGS[self.setting]
        board = replace(board, first_leader=self.first_leader, history=self.history)
        board = replace(board, without=self.change.clauses, server=self.change.server)
        words = Words("Safe or not?", flaw=f"The change: {self.change.text}")
        return Level(board, Cheat(f"{goal}.", harms_in), words)

    def renamed(self, names: Mapping[str, str]) -> "SafetyQuestion":
        """Return the same question with other `names` for the servers."""

        def rename(text: str) -> str:
            return re.sub(r"S\d", lambda name: names.get(name[0], name[0]), text)

        return self._replace(history=rename(self.history), way=rename(self.way), first_leader=rename(self.first_leader))
