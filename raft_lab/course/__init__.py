"""Exercises, puzzles and questions of the lessons, and how answers are checked.

lessons/ has one folder for each lesson, and `scenes` offers what their cells show. All other folders are mechanisms
that know no lesson; README.md lists them.
"""

import lazy_loader

from raft_lab.base import short_errors as _short_errors
from raft_lab.course import missing_cells as _missing_cells
from raft_lab.guard.tracing import disclosure as _disclosure

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)


def _disclosure_of(method: str) -> _disclosure.Disclosure:
    from raft_lab.course.exercises.withholding import disclosure_in_a_notebook  # only a trace needs it

    return disclosure_in_a_notebook(method)


_short_errors.ADVISORS.append(_missing_cells.advice_on_a_missing_name)
_disclosure.IN_A_LESSON.append(_disclosure_of)
