"""A cluster of simulated servers, an unreliable network between them, and a tape of every step.

Higher folders import the names below from here.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
