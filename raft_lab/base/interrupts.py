"""Let Ctrl-C and Jupyter's stop button wait until a short piece of work is complete."""

import signal
import threading
import time
from types import FrameType
from typing import Any, Self

STUCK_AFTER_S = 1.0
"""Work that has made no progress for this long is interrupted at once. It may be a user's endless loop."""


class InterruptHandler:
    """Takes the place of the usual handler of Ctrl-C. Outside `DelayedInterrupts`, it only calls that one.

    Swapping handlers twice costs a sixth of a pod's step. So a loop installs one handler for all its steps.

    Attributes:
        usual: the handler that this one has replaced, or None.
        is_installed: whether this one still takes its place.
        delayed_by: the block for whose end an interrupt must wait, or None.
    """

    def __init__(self) -> None:
        self.usual: Any = None
        self.is_installed = False
        self.delayed_by: DelayedInterrupts | None = None

    def install(self) -> None:
        """Begin to handle interrupts, if this thread can get any."""
        if _is_main_thread():
            handler = signal.getsignal(signal.SIGINT)
            if callable(handler):  # otherwise, the signal is ignored, or it ends the whole process
                self.usual, self.is_installed = handler, True
                signal.signal(signal.SIGINT, self)

    def remove(self) -> None:
        """Put the usual handler back, unless the user has installed another one in the meantime."""
        is_in_use = self.is_installed and signal.getsignal(signal.SIGINT) is self
        if is_in_use:
            signal.signal(signal.SIGINT, self.usual)
        self.is_installed = False

    def __call__(self, number: int, frame: FrameType | None) -> None:
        block = self.delayed_by
        if block is not None:
            block.interrupt_waits = not block.is_stuck
        if block is None or not block.interrupt_waits:
            self.remove()  # the interrupt may hit the very code that would do this
            self.usual(number, frame)


class DelayedInterrupts:
    """A `with` block that an interrupt does not cut short. The interrupt takes effect when the block ends.

    Args:
        installed: the handler of a loop around this block. Without one, the block installs its own.

    Attributes:
        interrupt_waits: whether an interrupt has arrived.
    """

    def __init__(self, installed: InterruptHandler | None = None) -> None:
        if installed is not None and installed.is_installed and _is_main_thread():
            self._handler = installed
        else:
            self._handler = InterruptHandler()
        self._owns_handler = self._handler is not installed
        self._outer_block = self._handler.delayed_by
        self.interrupt_waits = False
        self.note_progress()

    def note_progress(self) -> None:
        """Note that the work is not stuck."""
        self._progress_at = time.monotonic()

    @property
    def is_stuck(self) -> bool:
        """Whether the work has made no progress for so long that an interrupt no longer waits."""
        return time.monotonic() - self._progress_at > STUCK_AFTER_S

    def __enter__(self) -> Self:
        self._handler.delayed_by = self
        if self._owns_handler:
            self._handler.install()
        return self

    def __exit__(self, *_: object) -> None:
        if self._owns_handler:
            self._handler.remove()
        self._handler.delayed_by = self._outer_block
        if self.interrupt_waits:
            self._handler(signal.SIGINT, None)


def _is_main_thread() -> bool:
    """Return whether this is the only thread that Python interrupts."""
    return threading.current_thread() is threading.main_thread()
