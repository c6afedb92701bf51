"""What a panel shows. Servers, the store and the pods all fit into the same rows."""

from enum import Enum
from typing import NamedTuple


class PanelSlip(NamedTuple):
    """An entry: its term, the customer or the list that it names, and whether its server knows it to be committed.

    A snapshot is a slip, too. It has the term of its last entry, and takes the `places` of all its entries.
    So is a key or a ticket. It shows a `tag`, such as its revision, and `term` only chooses its colour.
    """

    term: int
    words: str
    is_committed: bool
    places: int = 1
    tag: str = ""


class Row(NamedTuple):
    """A server, or a pod, a client or another part of a system.

    Attributes:
        name: its name.
        term: its term, which chooses its colour. The pods have the colours -1, -2 and so on.
        leads: whether it believes that it leads.
        is_down: whether it has crashed.
        lacks: how many of the entries before the strip it lacks.
        slips: its entries since the strip began.
        aside: what the strip's column says about it, or ''.
        state: for a part that has no term, what its card says instead, such as "works".
    """

    name: str
    term: int
    leads: bool = False
    is_down: bool = False
    lacks: int = 0
    slips: tuple[PanelSlip, ...] = ()
    aside: str = ""
    state: str | None = None

    @property
    def places(self) -> int:
        """How many entries its slips stand for."""
        return sum(slip.places for slip in self.slips)


class Customer(NamedTuple):
    """A customer, with the seat on his or her ticket. Without a ticket, `seat` is '', and `fate` says why."""

    name: str
    seat: str
    is_waiting: bool
    fate: str


class BarKind(Enum):
    """What a bar on a time axis stands for. The value names a bar that has no words."""

    WORK = "works"
    TIMER = "waits"
    FAULT = "is disturbed"


class Bar(NamedTuple):
    """A span of time in one lane of an axis. Without a duration, it marks an event.

    Attributes:
        lane: whose it is, such as "pod-a". The bars of a lane must not overlap.
        words: what it is, such as "promise".
        start: when it begins, in the axis's unit.
        end: when it ends. A timer can end in the future.
        kind: how it looks.
        colour: for work, the term or the pod whose colour it has, as in `Row`.
    """

    lane: str
    words: str
    start: float
    end: float
    kind: BarKind = BarKind.TIMER
    colour: int = 0


class Stopwatches(NamedTuple):
    """A time axis with its `bars`, the present time `now`, and the `unit` of both, which is "s" or "ms"."""

    bars: tuple[Bar, ...]
    now: float
    unit: str


class SessionRow(NamedTuple):
    """What some `servers` have stored about Dan in their tables of sessions. `words` is '' if they have no row."""

    servers: tuple[str, ...]
    words: str


class Facts(NamedTuple):
    """What a panel shows of its step.

    Attributes:
        rows: the servers, from top to bottom.
        column: the heading above the right ends of the rows, or ''.
        tears: the rows above which the network is torn.
        customers: those who have come so far, apart from those who only fill the logs.
        is_disaster: whether the shop has broken a promise to them.
        stopwatches: the time axis below the rows, or None.
        first_index: the index of the rows' first slips, if they are entries; otherwise 0.
        sessions: Dan's row on the running servers, if he orders within a session.
    """

    rows: tuple[Row, ...]
    column: str
    tears: tuple[int, ...]
    customers: tuple[Customer, ...]
    is_disaster: bool
    stopwatches: Stopwatches | None = None
    first_index: int = 0
    sessions: tuple[SessionRow, ...] = ()
