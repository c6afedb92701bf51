"""Save the time that Python spends looking for garbage among steps that all stay in use."""

import contextlib
import gc
import sys
from collections.abc import Iterator

_HIGHEST_DEFAULT = 2_000  # new objects between two collections, in the versions of Python that we support
_IN_A_NOTEBOOK = 50_000


def collect_seldom_in_a_notebook() -> None:
    """Let a Jupyter kernel collect garbage less often from now on, unless its user has chosen how often."""
    new_objects, *older_generations = gc.get_threshold()
    if "ipykernel" in sys.modules and 0 < new_objects <= _HIGHEST_DEFAULT:
        gc.set_threshold(_IN_A_NOTEBOOK, *older_generations)


@contextlib.contextmanager
def seldom_collecting() -> Iterator[None]:
    """Collect garbage less often, because the collector would scan all recorded steps again and again."""
    usual_thresholds = gc.get_threshold()
    gc.set_threshold(100_000, 50, 50)
    try:
        yield
    finally:
        gc.set_threshold(*usual_thresholds)
