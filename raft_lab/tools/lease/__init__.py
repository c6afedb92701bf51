"""The report for someone who lost a lease.

`sources` collects what the user gave, with the help of `texts`, `durations`, `configuration` and `guesses`. `story`
reads a log, `figures` computes outages and takeovers, `report` adds the answers of `can_two_work`, and `layout` prints
it all.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
