"""How much a share line may ask of the computer that opens it.

Users choose which lines to open in Python, and can interrupt it. A link opens after one click, so it gets far less.
The readers check each limit before they do the work that it bounds.
"""

from typing import Any

from raft_lab.base.files import Unreadable
from raft_lab.base.values import NEVER, Value
from raft_lab.sim.tape import Step
from raft_lab.sim.timing import Timing

_US_PER_HOUR = 3_600_000_000
_SLOWEST_CLOCK = 0.001  # on a slower one, timers would run for longer than any limit
_COUNTED = ("index", "term", "commit", "applied", "round")  # fields with these words count entries, terms or rounds
_OF_THE_STATE_MACHINE = ("data", "op", "reply")  # numbers in these fields mean nothing to Raft


class Limits(Value):
    """The largest run that a reader accepts.

    Attributes:
        max_chars: the number of characters in the line.
        max_action_chars: the number of characters in one action, such as a command, and in any text of the start.
        max_steps: the number of steps that the clock chooses.
        max_start_bytes: the number of bytes in a prepared first state, when it is unpacked.
        max_count: the highest index and the highest term in the first state.
        max_messages: the number of messages that are in flight at the same time.
        max_hours: the time on the cluster's clock, and the length of each timer.
        allows_other_classes: whether the line may name a user's class, or a separate program. That program never runs.
    """

    max_chars: int
    max_action_chars: int
    max_steps: int
    max_start_bytes: int
    max_count: float
    max_messages: float
    max_hours: float
    allows_other_classes: bool

    @property
    def latest_us(self) -> float:
        """`max_hours` in microseconds."""
        return self.max_hours * _US_PER_HOUR

    def excess(self, step: Step) -> str:
        """Say which limit a run exceeds at this step, or return ''."""
        if len(step.schedule.flights) > self.max_messages:
            return f"it has more than {self.max_messages} messages in flight"
        if step.schedule.now_us > self.latest_us:
            return f"it lasts more than {self.max_hours} hours"
        return ""

    def check_timing(self, timing: Timing) -> None:
        """Raise `Unreadable` if a timer or a message would take too long."""
        disks = [timing.disk_us] if isinstance(timing.disk_us, tuple) else timing.disk_us.values()
        ranges = (timing.election_timeout_us, timing.latency_us, *disks, timing.answer_us or ())
        longest_us = max(timing.heartbeat_us, *(us for durations in ranges for us in durations))
        if longest_us > self.latest_us:
            raise Unreadable(f"one of its durations is longer than {self.max_hours} hours")
        if self.latest_us != _UNLIMITED and min(timing.speeds.values(), default=1) < _SLOWEST_CLOCK:
            raise Unreadable(f"one of its clocks has a speed below {_SLOWEST_CLOCK}")

    def check_start(self, data: Any, field: str = "") -> None:
        """Raise `Unreadable` if a first state, as JSON, has too long a text or too large a number in `field`."""
        match data:
            case dict():
                for name, item in data.items():
                    self.check_start(item, field if field in _OF_THE_STATE_MACHINE else name)
            case list():
                for item in data:
                    self.check_start(item, field)
            case str() if len(data) > self.max_action_chars:
                raise Unreadable(f"its first state has a text of more than {self.max_action_chars} characters")
            case int() if abs(data) > self._largest_in(field) and (data, field[-3:]) != (NEVER, "_at"):
                raise Unreadable(f"its first state has too large a number in {field[:40]!r}")

    def _largest_in(self, field: str) -> float:
        if field.endswith(("_us", "_at")):
            return 2 * self.latest_us  # a timer that begins at the latest time
        return self.max_count if any(word in field for word in _COUNTED) else _UNLIMITED


_UNLIMITED = float("inf")

OF_LINES = Limits(
    max_chars=10_000_000,
    max_action_chars=10_000_000,
    max_steps=1_000_000,
    max_start_bytes=50_000_000,
    max_count=_UNLIMITED,
    max_messages=1_000_000,
    max_hours=_UNLIMITED,
    allows_other_classes=True,
)
"""For what users open in Python."""

OF_LINKS = Limits(
    max_chars=16_000,
    max_action_chars=4_000,
    max_steps=10_000,
    max_start_bytes=200_000,
    max_count=10_000,
    max_messages=700,  # 25 candidates send 600 requests for votes
    max_hours=24,
    allows_other_classes=False,
)
"""For what the site's playground opens. `static/lab/link.js` repeats the first three."""
