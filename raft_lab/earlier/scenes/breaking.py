"""The scenes that only earlier editions of lesson 08 show."""

import raft_lab
from raft_lab.view.widget import Widget


def patch_1() -> Widget:
    """Open the level of the game whose servers vote for every candidate."""
    return raft_lab.play(10)


def patch_2() -> Widget:
    """Open the level of the game whose servers keep their votes in memory."""
    return raft_lab.play(11)
