"""The game "Sell seat 14 twice": each level lacks one rule of Raft, and the player must cheat a customer.

The servers are the usual ones, but there is no clock. The player makes a move, and then all messages travel until none
is left. `raft_lab.play()` shows the game in a notebook. This folder has its rules, and needs no Jupyter:

    >>> from raft_lab.game import LEVELS, Play
    >>> play = Play(LEVELS[0], "tear S1, Ben to S1, timer S2")
    >>> _ = play.make("Cleo to S2")
    >>> play.won, play.harms[0].reason
    (True, 'Ben and Cleo both have a ticket for seat 14.')

`moves.py` lists the moves. A `Referee` makes them on small values, which is fast enough for a search. A `Play` repeats
the referee's actions on a real `Cluster`, which can be drawn and saved like any other run.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
