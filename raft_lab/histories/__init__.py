"""Histories of concurrent clients, and the check whether they are linearizable.

A `History` is a list of `Operation`s. It comes from a cluster (`recorder.py`), from a file (`formats/`), or is written
by hand. `check_linearizable` looks for an order of its operations that a `Model` accepts (`models/`, `search.py`).
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
