"""Play a clause's run with client-go's electors. A panel shows the Lease, the printer, and the pods over time.

The script sells for a pod, but only while that pod's elector lets it work.
"""

from functools import partial
from typing import Any, Self

from raft_lab.course.clauses.clause import SOLD_TWICE, Clause, new_shop
from raft_lab.course.clauses.panel_facts import Bar, Customer, Facts, PanelSlip, Row, Stopwatches
from raft_lab.course.clauses.script import SEAT, ClauseScript, PanelCaption
from raft_lab.course.lessons.kubernetes.clauses.pod_bars import clock_s, colour_of, handovers, life_of
from raft_lab.course.lessons.kubernetes.clauses.printer import Printer, PrintJob
from raft_lab.kube import scenarios
from raft_lab.kube.pods.electors import Electors
from raft_lab.sim import Cluster

_OTHERS_COLOUR = 0  # grey, so that each colour stands for a pod

_QUICK_READS = 0.07
"""The jitter with which a pod on standby reads just after its 15 s have ended."""


def pods_with(**settings: object) -> str:
    """Return the code for a `Line` that starts a strip's pods with these settings."""
    arguments = ", ".join(f"{name}={value!r}" for name, value in {"jitter": _QUICK_READS, **settings}.items())
    return f"scenarios.three_pods({arguments})"


class PodScript(ClauseScript):
    """A script with three pods, of which pod-a leads first.

    Attributes:
        electors: the pods. `three_pods` starts them.
        printer: where they print.
        next_seats: the seat that each pod believes to be the first free one.
        lanes: the pods on the time axis.
        close_up: a pod that also gets a row, for a caption's note, or ''.
        shows_handovers: whether the axis has a lane for gaps and overlaps.
    """

    key = (
        "A new leader asks the printer once for the next free seat, and then counts. "
        "Colour: a pod works. White: its latest wait. Black: trouble. We staged when the pods read."
    )
    shows_handovers = True
    shows_tokens = False  # the lesson first asks which number a token can be
    electors: Electors

    def __init__(self, cluster: Cluster, is_struck: bool, patience_s: int) -> None:
        super().__init__(cluster, is_struck, patience_s)
        self.printer = Printer()
        self.next_seats: dict[str, int] = {}
        self._customers: dict[str, str] = {}
        self.lanes: tuple[str, ...] = ("pod-a", "pod-b")
        self.close_up = ""

    def three_pods(self, **settings: Any) -> Self:
        """Start the pods, on an etcd of one member, which is quick. The strip's clock starts when pod-a wins."""
        self.electors = scenarios.three_pods(servers=1, work_every=0, **{"jitter": _QUICK_READS, **settings})
        self.cluster = self.electors.cluster
        return self.ask_the_printer("pod-a")

    def start_by_the_line(self) -> Self:
        """Start the pods with the clause's `Line`, which calls `scenarios.three_pods`."""
        self.line(scenarios=self)
        return self

    @property
    def time_s(self) -> float:
        """The seconds since pod-a took the Lease."""
        return clock_s(self.electors, self.electors.now_us)

    @property
    def holder(self) -> str:
        """The name in the Lease, or ''."""
        return self.electors.lease.holder_identity if self.electors.lease else ""

    def works(self, pod: str) -> bool:
        """Return whether a pod's elector lets it work."""
        return pod in self.electors.workers

    def token_of(self, pod: str) -> int:
        """Return the revision at which a pod took the Lease."""
        turn = self.electors[pod].turn
        return turn.version if turn else 0

    def run_to(self, time_s: float) -> Self:
        """Let time pass until the strip's clock shows this time."""
        self.electors.run(time_s - self.time_s)
        return self

    def await_work(self, pod: str, at_most_s: float = 60) -> Self:
        """Let time pass until a pod works, but no longer than this."""
        end_s = self.time_s + at_most_s
        self.electors.run_until(lambda: self.works(pod) or self.time_s >= end_s)
        return self

    def ask_the_printer(self, pod: str) -> Self:
        """Let a pod that works ask for the next free seat."""
        if self.works(pod):
            self.next_seats[pod] = self.printer.next_seat(self.token_of(pod))
        return self

    def arrive(self, customer: str) -> Self:
        """Let a customer wait for a ticket."""
        self._customers[customer] = "waits"
        return self

    def send_ticket(self, pod: str, customer: str) -> PrintJob:
        """Let a pod hand its next seat to the printer, which does not print it yet."""
        job = PrintJob(pod, self.token_of(pod), self.next_seats[pod], customer)
        self.next_seats[pod] += 1
        self.arrive(customer).printer.receive(job)
        return job

    def sell(self, customer: str, server: str) -> Self:
        """Let a customer buy the next seat from the pod `server`, if that works."""
        if self.works(server):
            if server not in self.next_seats:
                self.ask_the_printer(server)
            self.printer.print(self.send_ticket(server, customer))
        self._customers[customer] = "has no ticket"
        return self

    def has_ticket(self, customer: str) -> bool:
        """Return whether the printer has given a customer seat 14."""
        return any((job.seat, job.customer) == (SEAT, customer) for job in self.printer.printed)

    def count_tickets(self, *, whole: tuple[str, str], struck: tuple[str, str], refusal: str = "") -> None:
        """Note the last moment, with a headline and a reason for each run. A fence adds a note on its `refusal`."""
        self.judge(is_harmed=self.is_sold_twice)
        is_sold_once = self.has_ticket("Ben") != self.has_ticket("Cleo")
        notes = {"printer": refusal} if refusal else {}
        self.moment(PanelCaption(*whole, fact=is_sold_once, notes=notes), PanelCaption(*struck, fact=self.is_harmed))

    def own_facts(self) -> Facts:
        holder = (self._slip(self.holder, self.holder, self.token_of(self.holder)),) if self.holder else ()
        lease = Row("Lease", _OTHERS_COLOUR, slips=holder, state="holder:" if holder else "is free")
        tickets = tuple(self._slip(f"seat {job.seat}", job.pod, job.token) for job in self.printer.printed)
        fence = f"token {self.printer.highest_token}" if self.printer.highest_token else ""
        rows = (
            lease,
            *([self._row_of(self.close_up)] if self.close_up else []),
            Row("printer", _OTHERS_COLOUR, slips=tickets, state=fence),
        )
        seats = {job.customer: str(job.seat) for job in self.printer.printed}
        customers = (
            Customer(name, seats.get(name, ""), fate == "waits", fate) for name, fate in self._customers.items()
        )
        return Facts(rows, "", (), tuple(customers), is_disaster=False)

    def stopwatches(self) -> Stopwatches:
        bars = [bar for pod in self.lanes for bar in self.bars_of(pod)]
        if self.shows_handovers:
            bars += handovers(self.electors)
        return Stopwatches(tuple(bars), self.time_s, "s")

    def bars_of(self, pod: str) -> list[Bar]:
        """Return what the time axis shows of a pod."""
        return life_of(self.electors, pod)

    def _slip(self, words: str, pod: str, token: int) -> PanelSlip:
        return PanelSlip(colour_of(pod), words, True, tag=str(token) if self.shows_tokens else pod.removeprefix("pod-"))

    def _row_of(self, name: str) -> Row:
        pod = self.electors[name]
        if not pod.lives:
            return Row(name, colour_of(name), is_down=True, state="down")
        if pod.state == "paused":
            return Row(name, colour_of(name), state="frozen")
        return Row(name, colour_of(name), leads=pod.works, state="works" if pod.works else "standby")


pod_clause = partial(Clause, start=partial(new_shop, servers=1), director=PodScript, harm=SOLD_TWICE)
"""A clause whose script replaces its cluster, by starting the pods."""
