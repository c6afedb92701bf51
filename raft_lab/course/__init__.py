"""Exercises, puzzles and questions of the lessons, and how answers are checked.

lessons/ has one folder for each lesson, and `scenes` offers what their cells show. All other folders are mechanisms
that know no lesson; README.md lists them.
"""

import lazy_loader

from raft_lab.base import short_errors as _short_errors
from raft_lab.course import disclosing as _disclosing, missing_cells as _missing_cells
from raft_lab.guard.tracing import disclosure as _disclosure

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)

_short_errors.ADVISORS.append(_missing_cells.advice_on_a_missing_name)
_disclosure.IN_A_LESSON.append(_disclosing.disclosure_of)
