"""A student's `may_write` as the fence in front of the ticket printer."""

import sys
from collections.abc import Callable
from contextlib import redirect_stdout
from typing import Any

from raft_lab.base.errors import RaftLabError
from raft_lab.guard.explaining import explained
from raft_lab.guard.printing import FirstLines
from raft_lab.guard.work_limit import limited

MayWrite = Callable[[Any, int], Any]
"""Takes what the fence remembers and a token. Returns whether to accept the write, and what to remember."""

_FAILED = "refused: may_write has raised an error"


class Fence:
    """Asks a student's function about each ticket, in the order in which the tickets arrive."""

    def __init__(self, may_write: MayWrite) -> None:
        self._may_write = may_write
        self._seen: Any = None
        self._highest_token = 0
        self._has_failed = False  # then it is not called again, since each endless loop takes a while to detect
        self._output = FirstLines(sys.stdout)

    def is_outdated(self, token: int) -> bool:
        """Return whether a higher token has arrived, so that a correct fence refuses this one."""
        return token < self._highest_token

    def refusal(self, token: int) -> str:
        """Return why a ticket with this token is refused, or "" if it is printed. After an error, all are refused."""
        self._highest_token = max(self._highest_token, token)
        if self._has_failed:
            return _FAILED
        try:
            with redirect_stdout(self._output):
                result = explained("may_write fails", self._ask, token)
        except RaftLabError:
            self._has_failed = True
            return _FAILED
        if not (isinstance(result, tuple | list) and len(result) == 2):
            return "refused: may_write must return two values"
        seen = self._seen
        is_allowed, self._seen = result
        return "" if is_allowed else f"refused by may_write({seen!r:.20}, {token})"

    def _ask(self, token: int) -> Any:
        return limited(self._may_write, "your function", self._may_write, self._seen, token)
