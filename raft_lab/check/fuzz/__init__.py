"""Fuzz a class of servers: make many random runs with many faults. The seed of a run reproduces it.

The cheapest checks come first: a comparison of single steps with Raft's, and a short search.

    fuzz(Server)                                # a hundred runs
    fuzz(Mine, seeds=10_000, executor=ProcessPoolExecutor())
    fuzz(Mine, seeds=[4711])                    # that run again

All invariants are checked after every action. At the end of a run, just enough servers are healed, and they must make
progress. There must also be an order of the clients' operations that explains the answers. If a run goes wrong, it is
made as small as possible. FoundationDB and TigerBeetle test in the same way.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
