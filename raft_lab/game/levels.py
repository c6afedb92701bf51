"""The seventeen levels, in the order of play. Their words are in `levels.toml`.

Each par is the length of the solution here. `tests/game/test_levels.py` tries all shorter lines, and shows that the
solution harms nobody if the rule is on.
"""

import tomllib
from pathlib import Path

from raft_lab.game.board import BEN, CLEO, DAN, NOOR, Board
from raft_lab.game.goals import ANY_HARM, PAID_TWICE, TOLD_FREE, TWO_TICKETS, Goal
from raft_lab.game.level import Level, Words
from raft_lab.sim.shop.backup import PrimaryAndBackup
from raft_lab.sim.shop.orders import ANY, Order

_WORDS = tomllib.loads(Path(__file__).with_suffix(".toml").read_text(encoding="utf-8"))
_FOR_VISITORS = (0, 1, 2, 3, 4, 16)


def _level(
    number: int, board: Board, *, lesson: int, goal: Goal = TWO_TICKETS, prepared: str = "", solution: str = ""
) -> Level:
    texts = _WORDS[str(number)]
    words = Words(**{**texts, "hints": tuple(texts["hints"])})
    par = len(solution.split(",")) if solution else None
    return Level(board, goal, words, par, solution, prepared, number, lesson, number in _FOR_VISITORS)


LEVELS = (
    _level(0, Board(server=PrimaryAndBackup, voters=2), solution="tear S1, Ben to S1, timer S2, Cleo to S2", lesson=0),
    _level(
        1,
        Board(without=("session de-duplication",), customers=(Order("buy", ANY, "Ben"),)),
        goal=PAID_TWICE,
        solution="tear S1, Ben to S1, join, Ben to S1",
        lesson=5,
    ),
    _level(
        2,
        Board(without=("read-index round",), customers=(BEN, NOOR)),
        goal=TOLD_FREE,
        solution="tear S1, timer S2, Ben to S2, Noor to S1",
        lesson=5,
    ),
    _level(
        3, Board(without=("election restriction",)), solution="tear S2, Ben to S1, join, timer S2, Cleo to S2", lesson=1
    ),
    _level(
        4,
        Board(without=("disk before answer",), rules=("slow disk",), tools=("restart",)),
        solution="Ben to S1, restart S2, restart S3, timer S2, Cleo to S2",
        lesson=3,
    ),
    _level(
        5,
        Board(without=("step down on a higher term",)),
        solution="tear S1, timer S2, Ben to S2, join, timer S1, Cleo to S1",
        lesson=1,
    ),
    _level(
        6,
        Board(without=("one change at a time",), tools=("dismiss",)),
        solution="tear S1, Ben to S1, S1 dismisses S2, S1 dismisses S3, timer S2, Cleo to S2",
        lesson=4,
    ),
    _level(
        7,
        Board(without=("separate majorities",), learners=2, tools=("move house",)),
        solution="tear S2 S3, Ben to S1, S1 moves house, timer S2, Cleo to S2",
        lesson=4,
    ),
    _level(
        8,
        Board(without=("later term before longer log",), customers=(BEN, CLEO, DAN)),
        solution="tear S1, Ben to S1, timer S2, Cleo to S2, join, Dan to S1, timer S1",
        lesson=1,
    ),
    _level(
        9,
        Board(without=("log consistency check",)),
        prepared="tear S1, Ben to S1, timer S2",
        solution="join, timer S3, timer S1, timer S2, Cleo to S2",
        lesson=2,
    ),
    # A winner's first entry reaches its voters within the same move. That hides the next rules from coarse moves.
    _level(
        10,
        Board(without=("one vote per term",), tools=("cut",), pauses=1),
        solution="cut S2-S3, timer S2 pause 0, timer S3, Ben to S2, Cleo to S3",
        lesson=1,
    ),
    _level(
        11,
        Board(without=("durable vote",), tools=("cut", "restart")),
        prepared="cut S2-S3, timer S2 pause 2, tear S2",
        solution="cut S2-S3, restart S1, timer S3, Ben to S2, Cleo to S3",
        lesson=3,
    ),
    _level(
        12,
        Board(without=("own-term commit before a read",), customers=(BEN, NOOR), pauses=1),
        goal=TOLD_FREE,
        solution="tear S2, Ben to S1, tear S1, timer S3 pause 2, Noor to S3",
        lesson=5,
    ),
    _level(
        13,
        Board(without=("truncate only at a conflict",), customers=(BEN, CLEO, DAN), tools=("late",)),
        prepared="tear S2, Dan to S1",
        solution="tear S3, Ben to S1, join, late S2, timer S2, Cleo to S2",
        lesson=2,
    ),
    _level(  # Figure 8 of the paper, on three servers. With more entries in a message, Ben's would not travel alone
        14,
        Board(without=("current-term commit",), rules=("one entry a message",), pauses=1),
        prepared="tear S1, Ben to S1, timer S3 pause 2, tear S3",
        solution="timer S1, timer S1 pause 6, tear S1, Cleo to S3, timer S3",
        lesson=2,
    ),
    _level(
        15,
        Board(without=("own-term commit before a single-server change",), voters=4, tools=("dismiss",)),
        prepared="tear S1, S1 dismisses S2, timer S2 pause 2",
        solution="tear S1 S3, Ben to S1, timer S1, Cleo to S2, S2 dismisses S1",
        lesson=4,
    ),
    _level(
        16,
        Board(
            customers=(BEN, CLEO, Order("buy", ANY, "Dan"), NOOR), tools=("restart", "cut", "late", "dismiss"), pauses=2
        ),
        goal=ANY_HARM,
        lesson=8,
    ),
)
"""The levels of the game: `LEVELS[3]` is level 3. The last one is the whole of Raft, and cannot be won."""
