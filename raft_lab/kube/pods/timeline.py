"""Intervals in which a pod believed that it led, had a valid lease or worked, and events."""

from itertools import combinations

from raft_lab.base.values import Value

BELIEVES = "believes"  # the process runs and says that it leads
MAY = "may"  # the pod holds the lease in the API, and it has not expired
WORKS = "works"  # the context of the pod's work has not been canceled
PAUSED = "paused"  # the process is paused: by a garbage collection, SIGSTOP, or the migration of a virtual machine
CUT = "cut"  # the pod is disconnected from the API server
DOWN = "down"  # the pod has no process
KINDS = (BELIEVES, MAY, WORKS, PAUSED, CUT, DOWN)


class Interval(Value):
    """A period during which something was true for a pod."""

    who: str  # the pod. For `MAY`, the identity in the lease.
    what: str  # one of the constants above
    begin_us: int
    end_us: int | None = None  # the end; None if it is still true

    def lasts_us(self, now_us: int) -> int:
        return (now_us if self.end_us is None else self.end_us) - self.begin_us


class Overlap(Value):
    """A period during which something was true for two pods."""

    first: str
    second: str
    begin_us: int
    end_us: int

    def __str__(self) -> str:
        begin, end = self.begin_us / 1e6, self.end_us / 1e6
        return f"{self.first} and {self.second} from {begin:.2f} s to {end:.2f} s ({end - begin:.2f} s)"


class PodEvent(Value):
    """Something that happened to a pod."""

    us: int
    who: str
    what: str

    def __str__(self) -> str:
        return f"{self.us / 1e6:9.3f} s  {self.who}: {self.what}"


class Timeline:
    """All intervals and events, in the order in which they were recorded."""

    def __init__(self) -> None:
        self.events: list[PodEvent] = []
        self._closed: list[Interval] = []
        self._open: dict[tuple[str, str], int] = {}

    def note(self, us: int, who: str, what: str) -> None:
        self.events.append(PodEvent(us, who, what))

    def mark(self, us: int, who: str, what: str, is_so: bool) -> None:
        """Record that something becomes true or false for a pod."""
        key = (what, who)
        if is_so:
            self._open.setdefault(key, us)
        elif key in self._open:
            begin = self._open.pop(key)
            if begin < us:
                self._closed.append(Interval(who, what, begin, us))

    def now(self, what: str) -> tuple[str, ...]:
        """Return the pods for which this is true now."""
        return tuple(who for kind, who in sorted(self._open) if kind == what)

    def intervals(self, what: str = "", who: str = "") -> list[Interval]:
        """Return all intervals, or those of one kind or one pod, ordered by their start."""
        if what not in ("", *KINDS):
            raise ValueError(f"there are no intervals of the kind {what!r}; the kinds are {', '.join(KINDS)}")
        still = [Interval(who, what, begin) for (what, who), begin in self._open.items()]
        found = [i for i in (*self._closed, *still) if what in ("", i.what) and who in ("", i.who)]
        return sorted(found, key=lambda i: (i.begin_us, i.who, i.what))

    def overlaps(self, what: str, now_us: int) -> list[Overlap]:
        """Return the periods during which this was true for two pods."""
        found = []
        for first, second in combinations(self.intervals(what), 2):
            end = min(now_us if i.end_us is None else i.end_us for i in (first, second))
            if second.begin_us < end and first.who != second.who:
                found.append(Overlap(first.who, second.who, second.begin_us, end))
        return found
