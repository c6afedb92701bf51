"""The tests of a lesson's pictures use the pages of `tests/view`."""

from view.conftest import *  # noqa: F403
from view.conftest import _shared_page  # noqa: F401
