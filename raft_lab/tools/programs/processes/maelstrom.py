"""Recognize a program that was written for Maelstrom: it answers `init` with `init_ok`, and never writes `done`.

A right program may write `init_ok`, too, and then take its time. So the advice comes early, but only as a remark. The
verdict waits until the time for the line is up.
"""

import contextlib
import sys
import threading
from collections.abc import Iterator
from contextvars import ContextVar

ADVICE_AFTER_S = 1.0  # how long after `init_ok` the remark comes
CHANGES = (
    "A program for Maelstrom needs these changes: write `done` with the server's state after each line; replace the "
    "timers and random numbers with handlers for `election_timeout` and `heartbeat`; apply entries in the handler that "
    "commits them; ignore a reply that comes twice; and from level 3 on, save the state in a file"
)

_unstarted_timer: ContextVar[threading.Timer | None] = ContextVar("unstarted_timer", default=None)


@contextlib.contextmanager
def advising_early() -> Iterator[None]:
    """Print the advice if a program writes `init_ok` in this block, and then keeps the user waiting."""
    timer = threading.Timer(ADVICE_AFTER_S, _advise)
    token = _unstarted_timer.set(timer)
    try:
        yield
    finally:
        timer.cancel()
        _unstarted_timer.reset(token)


def note_init_ok() -> None:
    """Record that a program has written `init_ok`. This has no effect outside of `advising_early`."""
    if timer := _unstarted_timer.get():
        _unstarted_timer.set(None)
        timer.start()


def _advise() -> None:
    sys.stderr.write(f"The program has written `init_ok`, and the lab is still waiting for `done`. {CHANGES}.\n")
