"""Models: what objects do when operations do not overlap. Histories are checked against them.

`model.py` says what a model is, `catalog.py` lists ours, and `choosing.py` finds the one that fits a history.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
