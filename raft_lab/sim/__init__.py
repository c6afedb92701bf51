"""A cluster of simulated servers, an unreliable network between them, and a tape of every step.

    world.py, actions/       a world, and everything that can happen to it
    timing.py, schedule.py   the default timeouts and delays, and what the clock does next
    tape.py                  steps, as a tree
    floods.py                how to notice servers whose messages never end
    cluster/                 the class `Cluster`, which users drive
    invariants/              what must be true after every step; violations.py checks that
    narration/               a step's sentence (wording.toml), and its headline in the lab (captions/)
    scenarios/               prepared runs
    switches/                the course's rules, and for each clause a server without it
    given_logs/              logs that a user types in: whether they can occur, and what can be lost
    saved/                   run files, share lines and links
    shop/                    the ticket shop, and the harms to its customers

Higher folders import the names below from here.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
