"""Fuzz a class of servers: make many random runs with many faults. The seed of a run reproduces it.

The cheapest checks come first: a comparison of single steps with Raft's, and a short search.
If a step differs, most runs follow that lead.

    fuzz(Server)                                # a hundred runs
    fuzz(Mine, seeds=10_000, executor=ProcessPoolExecutor())
    fuzz(Mine, seeds=[4711])                    # that run again

All invariants are checked after every action. At the end of a run, just enough servers are healed, and they must make
progress. There must also be an order of the clients' operations that explains the answers. If a run goes wrong, it is
made as small as possible. FoundationDB and TigerBeetle test in the same way.

    runs.py            `fuzz` itself: the order of the checks, the progress bar and the executor
    arguments.py       the checks of its arguments
    plan.py            the settings of a campaign
    mixes.py           the families of runs
    generation/        the choice of each action, and the families for leads and relatives
    playing.py         one run from start to end, with all its checks
    stepper.py         performing an action and checking the invariants
    coverage.py        the names of what happened
    recovery/          healing, and the checks of progress and of a replaced leader's reads
    shrink.py          making a run small
    short_search.py    the searches before the runs, and the search for a shorter run
    report.py          what the user reads
    extent.py          which promises were checked, for Paxos and flexible quorums
    external.py        what a program must tell `fuzz`
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
