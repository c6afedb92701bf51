"""A cluster as text and as a still SVG picture, for places without widgets. All lengths are in pixels."""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
