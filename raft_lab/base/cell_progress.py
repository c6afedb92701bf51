"""Show how far a notebook cell has got, if it keeps its reader waiting.

Clusters, searches and checks report each piece of work here. So every slow cell gets the same line, also an experiment
that a student has written. The line goes away when the cell ends. Outside a notebook, nothing is shown.
"""

import math
import os
import sys
import threading
import time
from collections import Counter
from typing import Any

from raft_lab.base.browser import on_a_page

QUIET_S = 1.5  # a quicker cell shows nothing
_UPDATE_EVERY_S = 0.25
_OUR_PROCESS = os.getpid()
_NOTHING = {"text/html": "", "text/plain": ""}  # a notebook cannot remove a single output


class _ProgressLine:
    """The line of the running cell.

    Attributes:
        done: how many pieces of work the cell has done, by their unit.
        next_look_s: when to look at the cell again. Until then, work is only counted.
    """

    def __init__(self) -> None:
        self.done: Counter[str] = Counter()
        self.next_look_s = 0.0
        self._shell: Any = None  # only while we follow a cell
        self._begun_s = 0.0
        self._output: Any = None

    def look(self, unit: str) -> None:
        """Begin to follow the running cell, or bring its line up to date."""
        is_the_cell = threading.current_thread() is threading.main_thread() and os.getpid() == _OUR_PROCESS
        if not is_the_cell:  # but a served cluster, a click in a lab, or a forked worker
            return
        now_s = time.monotonic()
        self.next_look_s = now_s + _UPDATE_EVERY_S
        if self._shell is None:
            self._follow_running_cell(now_s)
        elif now_s - self._begun_s >= QUIET_S:
            self._show(f"Working… {self.done[unit]:,} {unit} so far.")

    def hide(self) -> None:
        """Take the line away for the rest of the cell."""
        self._begun_s = math.inf
        if self._output is not None and os.getpid() == _OUR_PROCESS:
            self._output.update(_NOTHING, raw=True)
            self._output = None

    def _follow_running_cell(self, now_s: float) -> None:
        shell = sys.modules["IPython"].get_ipython() if "IPython" in sys.modules else None
        is_a_notebook = hasattr(shell, "kernel") and not on_a_page()
        running_cell = getattr(getattr(shell, "displayhook", None), "exec_result", None)  # None during a click
        if is_a_notebook and running_cell is not None:
            self.done.clear()
            self._shell, self._begun_s = shell, now_s
            self._shell.events.register("post_run_cell", self._end)

    def _show(self, words: str) -> None:
        from IPython.display import display

        line = {"text/plain": words}
        if self._output is None:
            self._output = display(line, raw=True, display_id=True)  # type: ignore[no-untyped-call]
        else:
            self._output.update(line, raw=True)

    def _end(self, _result: object) -> None:
        self._shell.events.unregister("post_run_cell", self._end)
        self._shell, self.next_look_s = None, 0.0
        self.hide()


_line = _ProgressLine()


def note_work(unit: str) -> None:
    """Count one piece of work. `unit` is a plural, such as "steps"."""
    if time.monotonic() >= _line.next_look_s:
        _line.look(unit)
    _line.done[unit] += 1


def hide_progress() -> None:
    """Show no line in the rest of this cell, because the caller has a progress bar of its own."""
    _line.hide()
