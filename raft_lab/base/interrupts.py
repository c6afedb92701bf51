"""Let Ctrl-C and Jupyter's stop button wait until a short piece of work is complete."""

import signal
import threading
import time
from types import FrameType
from typing import Any, Self

STUCK_AFTER_S = 1.0
"""Work that has made no progress for this long is interrupted at once. It may be a user's endless loop."""


class DelayedInterrupts:
    """A `with` block that an interrupt does not cut short. The interrupt takes effect when the block ends."""

    def __init__(self) -> None:
        self._usual_handler: Any = None
        self._interrupt_waits = False
        self.note_progress()

    def note_progress(self) -> None:
        """Note that the work is not stuck."""
        self._progress_at = time.monotonic()

    @property
    def is_stuck(self) -> bool:
        """Whether the work has made no progress for so long that an interrupt no longer waits."""
        return time.monotonic() - self._progress_at > STUCK_AFTER_S

    def __enter__(self) -> Self:
        if threading.current_thread() is threading.main_thread():  # Python interrupts no other thread
            handler = signal.getsignal(signal.SIGINT)
            if callable(handler):  # otherwise, the signal is ignored, or it ends the whole process
                self._usual_handler = handler
                signal.signal(signal.SIGINT, self._on_interrupt)
        return self

    def _on_interrupt(self, number: int, frame: FrameType | None) -> None:
        self._interrupt_waits = not self.is_stuck
        if not self._interrupt_waits:
            self._usual_handler(number, frame)

    def __exit__(self, *_: object) -> None:
        if self._usual_handler is not None:
            signal.signal(signal.SIGINT, self._usual_handler)
            if self._interrupt_waits:
                self._usual_handler(signal.SIGINT, None)
