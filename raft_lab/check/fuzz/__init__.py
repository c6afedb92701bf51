"""Fuzz a class of servers: make many runs with many faults. The seed of a run reproduces it.

    fuzz(Mine)                                  # is it still safe? The directed runs, and then random runs
    fuzz(Mine, seeds=10_000, executor=ProcessPoolExecutor())
    fuzz(Server, seeds=[4711])                  # just that random run

All invariants are checked after every action. At the end of a run, just enough servers are healed, and they must make
progress. There must also be an order of the clients' operations that explains the answers. If a run goes wrong, it is
made as small as possible. FoundationDB and TigerBeetle test in the same way.

    runs.py            `fuzz` itself
    arguments.py       the checks of its arguments
    plan.py            the settings of a campaign
    what_if.py         the search for the worst that a changed Raft can do; see ../README.md
    performing.py      its first part, the directed runs; replaying.py repeats one on the lab's own network
    variants.py        the class with optional rules, or without its no-op
    pace.py            its last stage: is the class slower than Raft?
    severity.py        which finding is worse
    mixes.py           the families of random runs
    generation/        the choice of each action, of the directed runs, and the families for leads and relatives
    campaign.py        many random runs, the progress bar and the executor
    playing.py         one of them from start to end, with all its checks; run_result.py has what it leads to
    stepper.py         performing an action and checking the invariants
    coverage.py        the names of what happened
    recovery/          healing, the check of progress, and the searches for harm aside of a random run
    shrink.py          making a run small; shorter.py searches for another way to the same mistake
    report.py          the result; answer.py writes what the user reads
    extent.py          which promises were checked, for Paxos and flexible quorums
    external.py        what a program must tell `fuzz`
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
