"""Save the time that Python spends looking for garbage among steps that all stay in use."""

import contextlib
import gc
from collections.abc import Iterator


@contextlib.contextmanager
def seldom_collecting() -> Iterator[None]:
    """Collect garbage less often, because the collector would scan all recorded steps again and again."""
    usual_thresholds = gc.get_threshold()
    gc.set_threshold(100_000, 50, 50)
    try:
        yield
    finally:
        gc.set_threshold(*usual_thresholds)
