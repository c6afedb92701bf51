"""Intervals in which a pod believed that it led, was named in the Lease or worked, and events."""

from itertools import combinations
from typing import TYPE_CHECKING, cast

from raft_lab.base.painters import painted
from raft_lab.base.values import Value
from raft_lab.sim import Cluster

if TYPE_CHECKING:
    from plotly.graph_objects import Figure

BELIEVES = "believes"  # the process runs and says that it leads
MAY = "may"  # the record names the pod, and is younger than its duration; no elector can see that age
WORKS = "works"  # the context of the pod's work has not been canceled
PAUSED = "paused"  # the process is paused: by a garbage collection, SIGSTOP, or the migration of a virtual machine
CUT = "cut"  # the pod is disconnected from the API server
DOWN = "down"  # the pod has no process
KINDS = (BELIEVES, MAY, WORKS, PAUSED, CUT, DOWN)
NAMED = "named"  # the record names the pod, however old it is; pictures draw this in place of `MAY`


class Interval(Value):
    """A period during which something was true for a pod.

    Attributes:
        who: the pod's name. For "may", the identity in the lease.
        what: "believes", "may", "works", "paused", "cut" or "down". "may" lasts while the record names the pod,
            but at most one LeaseDuration after its last write. No elector acts on that: each counts on its own clock.
        begin_us: when it became true, in the cluster's time.
        end_us: when it became false; None if it is still true.
    """

    who: str
    what: str
    begin_us: int
    end_us: int | None = None

    @property
    def begin_s(self) -> float:
        """When it began, in seconds."""
        return self.begin_us / 1e6

    @property
    def end_s(self) -> float | None:
        """When it ended, in seconds; None if it has not ended."""
        return None if self.end_us is None else self.end_us / 1e6

    def until_us(self, now_us: int) -> int:
        """Return its end, or `now_us` if it has not ended."""
        return now_us if self.end_us is None else self.end_us

    def __repr__(self) -> str:
        end = "None" if self.end_s is None else f"{self.end_s:.2f}"
        return f"<{self.who} {self.what}: begin_s={self.begin_s:.2f}, end_s={end}>"


class Overlap(Value):
    """A period during which something was true for two pods.

    Attributes:
        first: the pod for which it became true first.
        second: the other pod.
        begin_us: when the period began, in the cluster's time.
        end_us: when it ended, or the present time if it has not ended.
    """

    first: str
    second: str
    begin_us: int
    end_us: int

    @property
    def begin_s(self) -> float:
        """When it began, in seconds."""
        return self.begin_us / 1e6

    @property
    def end_s(self) -> float:
        """When it ended, in seconds; the present time if it has not ended."""
        return self.end_us / 1e6

    def __str__(self) -> str:
        begin, end = self.begin_s, self.end_s
        return f"{self.first} and {self.second} from {begin:.2f} s to {end:.2f} s ({end - begin:.2f} s)"

    def __repr__(self) -> str:
        return f"<{self}>"


class PodEvent(Value):
    """Something that happened to a pod.

    Attributes:
        us: when it happened, in the cluster's time.
        who: the pod's name, or "api" for the API server.
        what: what happened, in a few words.
        is_exit: whether the pod's program has ended by itself.
    """

    us: int
    who: str
    what: str
    is_exit: bool = False

    def __str__(self) -> str:
        return f"{self.us / 1e6:9.3f} s  {self.who}: {self.what}"

    def __repr__(self) -> str:
        return f"<{str(self).strip()}>"


class Timeline:
    """All intervals and events of an election. Call it for a chart: `electors.timeline()`.

    Args:
        cluster: the cluster at whose present time the chart ends. Without one, it ends at the last event.

    Attributes:
        events: all events, in the order in which they were recorded.
    """

    def __init__(self, cluster: Cluster | None = None) -> None:
        self._cluster = cluster
        self.events: list[PodEvent] = []
        self._closed: list[Interval] = []
        self._open: dict[tuple[str, str], int] = {}  # when each interval began, by its `what` and `who`

    def __call__(self) -> "Figure":
        """Draw who held the lease, what each pod did, and when two pods worked at once, as a plotly figure.

        Example:
            >>> from raft_lab import Electors
            >>> figure = Electors(3).timeline()
            >>> [row.name for row in figure.data]
            ['named in the Lease', 'pod-a', 'pod-b', 'pod-c']
        """
        last_event_us = self.events[-1].us if self.events else 0
        now_us = self._cluster.schedule.now_us if self._cluster else last_event_us
        return cast("Figure", painted(Timeline, self, now_us))

    def note(self, us: int, who: str, what: str, is_exit: bool = False) -> None:
        """Record an event. The arguments are the attributes of a `PodEvent`."""
        self.events.append(PodEvent(us, who, what, is_exit))

    def mark(self, us: int, who: str, what: str, is_true: bool) -> None:
        """Record that something becomes true or false for a pod."""
        key = (what, who)
        if is_true:
            self._open.setdefault(key, us)
        elif key in self._open:
            begin_us = self._open.pop(key)
            if begin_us < us:  # an interval without a length is not recorded
                self._closed.append(Interval(who, what, begin_us, us))

    def now(self, what: str) -> tuple[str, ...]:
        """Return the pods for which this is true now."""
        return tuple(who for kind, who in sorted(self._open) if kind == what)

    def intervals(self, what: str = "", who: str = "") -> list[Interval]:
        """Return intervals, ordered by their start.

        Args:
            what: only those of this kind: "believes", "may", "works", "paused", "cut" or "down"; "" for all.
            who: only those of this pod; "" for all.

        Raises:
            ValueError: there is no such kind.
        """
        if what not in ("", *KINDS):
            raise ValueError(f"there are no intervals of the kind {what!r}; the kinds are {', '.join(KINDS)}")
        intervals = [interval for interval in self._recorded() if interval.what != NAMED]
        if what:
            intervals = [interval for interval in intervals if interval.what == what]
        if who != "":
            intervals = [interval for interval in intervals if interval.who == who]
        return intervals

    def _recorded(self) -> list[Interval]:
        intervals = self._closed + [Interval(pod, kind, begin_us) for (kind, pod), begin_us in self._open.items()]
        return sorted(intervals, key=lambda interval: (interval.begin_us, interval.who, interval.what))

    def overlaps(self, what: str, now_us: int) -> list[Overlap]:
        """Return the periods up to `now_us` during which `what` was true for two pods."""
        overlaps = []
        for first, second in combinations(self.intervals(what), 2):  # `first` never begins after `second`
            end_us = min(first.until_us(now_us), second.until_us(now_us))
            if second.begin_us < end_us and first.who != second.who:
                overlaps.append(Overlap(first.who, second.who, second.begin_us, end_us))
        return overlaps

    def __repr__(self) -> str:
        return "\n".join(map(str, self.events)) or "<Timeline without events>"


def drawn_intervals(timeline: Timeline) -> list[Interval]:
    """Return the intervals that pictures draw. A Lease is plain data, so they show whom it names, and not its age."""
    return [interval for interval in timeline._recorded() if interval.what != MAY]
