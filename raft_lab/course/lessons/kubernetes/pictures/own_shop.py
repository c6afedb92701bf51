"""Run all that a student has built: a fenced printer, three pods with their elector, and their etcd on their Raft.

When a pod starts to work, its token is the revision of its own write. It shows that token to the printer, and learns
the next free seat. After that, it trusts its own memory. Only `wait` and `timeout` let time pass.
"""

import itertools
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from string import ascii_lowercase

from raft_lab.base.errors import RaftLabError
from raft_lab.base.words import names
from raft_lab.course.lessons.kubernetes.challenge.own_elector import KEY, Period, Pod, PodsOnEtcd, Ticket
from raft_lab.course.lessons.kubernetes.challenge.pod import usual_may_take_over
from raft_lab.course.own_raft.stack import Stack
from raft_lab.course.pictures.stack.etcd import EtcdLayer
from raft_lab.course.pictures.stack.frames import SEAT, News, Record, Write
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.starting import CALM
from raft_lab.kube.search import fences
from raft_lab.kv import EtcdError, KeyValue, Pause, Put, Range, Txn, Unknown, mod_revision
from raft_lab.kv.clients.one_store import ProgramsWatches
from raft_lab.kv.clients.process import Process, Program, one_request
from raft_lab.kv.protocol.responses import PutResponse, RangeResponse, TxnResponse
from raft_lab.raft import Entry, Server, State
from raft_lab.sim import Cluster
from raft_lab.view.elections.fence import Fence
from raft_lab.view.payload import Json

_CUSTOMERS = ("Ben", "Cleo", "Dan", "Mia", "Noor", "Omar")
_SHORT_WAIT_S = 5
_LONG_WAIT_S = 30  # enough for a takeover
_SETTLING_S = 0.3  # until the other pods have lost the race
_ELECTION_S = 0.8
_LONGEST_RUN_S = 600


def our_elector(pod: Pod) -> Program:
    """Stand in for the student's elector."""
    first_seen: dict[int, float] = {}
    while True:
        try:
            lease = (yield Range(KEY)).kvs[0]
            holder, now = lease.value.decode(), pod.clock()
            if holder == pod.name or pod.may_take_over(holder, first_seen.setdefault(lease.mod_revision, now)):
                write = yield Txn([mod_revision(KEY) == lease.mod_revision], [Put(KEY, pod.name)])
                if write.succeeded:
                    pod.work_until(now + 12)
        except (EtcdError, Unknown):
            pass
        yield Pause(2_000_000)


def _idle(_pod: Pod) -> Program:
    """Stand in for an elector that is not written yet."""
    while True:
        yield Pause(2_000_000)


@dataclass
class Slot:
    """One of the three places for a pod.

    Attributes:
        state: "new", "running", "paused", "crashed" or "exited".
        revision: that of the latest write with the pod's name, as far as the pod knows.
        period: its latest period of work.
        next_ticket: what it will sell next in that period.
        held: the ticket that it was about to send when it was paused.
    """

    name: str
    state: str = "new"
    process: Process | None = None
    revision: int = 0
    period: Period | None = None
    next_ticket: Ticket | None = None
    held: Ticket | None = None


class _ShopsEtcd(EtcdLayer):
    """Reports the loss of a token's entry first. It mentions no sessions, because real etcd has none."""

    def _encode_entry(self, index: int, entry: Entry) -> Json:
        slip = super()._encode_entry(index, entry)
        match slip.get("lines"):
            case ["new session", client]:
                pod = client.partition(".")[0]
                return {**slip, "lines": [pod, "connects"], "text": f"{pod} connects"}
        return slip

    def _note_erased_entries(self, old: State, new: State) -> Iterator[News]:
        for index, _ in sorted((self._entries(old).keys() - self._entries(new).keys()) & self._committed):
            if index in self.pinned and index >= new.log.first_index:
                recap = f"{new.id} copied its leader’s log, and so lost the committed entry {index}."
                yield News(f"{new.id} erases the committed entry {index}.", "That entry gave a pod its token.", recap)
        yield from super()._note_erased_entries(old, new)


class OwnShop(PodsOnEtcd):
    """A run in which no pod has started yet, and S1 leads Raft.

    Args:
        stack: the student's answers.
        server: the class of etcd's members.
        seed: chooses Raft's timeouts and delays.

    Attributes:
        tickets: all that have reached the printer.
        tell: is called with each piece of news, while the run is in that state.
    """

    key = KEY
    max_yields = 20 * _LONGEST_RUN_S

    def __init__(self, stack: Stack, server: type[Server], seed: int) -> None:
        self.cluster = Cluster(3, server=server, seed=seed, timing=CALM)
        self.cluster.timeout("S1")
        if self.cluster.run_until(leader=True, at_most_ms=10_000) is None:
            raise RaftLabError("Your servers elect no leader. Check your log_is_up_to_date from lesson 01 again.")
        rule = stack.function("may-take-over", usual_may_take_over) or (lambda *_: False)
        super().__init__(stack.function("elector", our_elector) or _idle, self.cluster, rule)
        self.cluster.run(600)  # until all servers have the empty Lease
        self._fence = Fence(stack.function("may-write", fences._accept_unless_older) or (lambda seen, _: (True, seen)))
        self._names = (f"pod-{suffix}" for suffix in itertools.chain(ascii_lowercase, itertools.count(27)))
        self._customers = itertools.cycle(_CUSTOMERS)
        self._followed = self.cluster.now
        self.slots = [Slot(next(self._names)) for _ in range(3)]
        self.tickets: list[Ticket] = []
        self.etcd = _ShopsEtcd(self, self.cluster.now)
        self.tell: Callable[[News], object] = lambda _: None

    def works(self, slot: Slot) -> bool:
        """Return whether a pod runs, and its deadline has not come."""
        return slot.state == "running" and slot.period is not None and slot.period.end_s > self.time_s()

    def workers(self) -> list[Slot]:
        """Return the pods that work now."""
        return [slot for slot in self.slots if self.works(slot)]

    def holder(self) -> str:
        """Return the name in the Lease, according to the committed entries."""
        return self.record(self._store().keys.get(KEY)).value

    def sold_twice(self) -> list[int]:
        """Return the seats for which the printer has printed two tickets."""
        seats = [ticket.seat for ticket in self.tickets if not ticket.is_refused]
        return [seat for seat in dict.fromkeys(seats) if seats.count(seat) > 1]

    # The reader's moves

    def wait(self) -> None:
        """Start the pods that are new or have exited. Let time pass until a pod works, or a little if one does."""
        for slot in self.slots:
            if slot.state in ("new", "exited"):
                self._start(slot)
        earlier = [slot.name for slot in self.workers()]
        if not earlier:
            self._run(_LONG_WAIT_S, until=self.workers)
        self._run(_SHORT_WAIT_S if earlier else _SETTLING_S)
        workers = [slot.name for slot in self.workers()]
        if not workers:
            self._say("No pod works.", "To work, a pod must write the Lease, and etcd needs two of its three servers.")
        elif len(workers) > 1:
            self._say(f"{names(workers)} work at once.", "Each believes that it has the Lease.")
        else:
            self._say(f"{workers[0]} {'still' if workers == earlier else 'now'} leads the pods.", "")

    def timeout(self, server: str) -> None:
        """Let a server's election timer run out."""
        self.cluster.timeout(server)
        self._run(_ELECTION_S)

    def sell(self) -> None:
        """Let each pod that works sell a ticket."""
        for slot in self.workers():
            self._print(self._ticket_of(slot))
        if not self.workers():
            self._say("Nobody gets a ticket.", "No pod works now.")

    def disturb(self, verb: str, name: str) -> None:
        """Crash, restart, pause or resume a pod or a server. The verb must fit its state."""
        slot = next((slot for slot in self.slots if slot.name == name), None)
        if slot is None:
            getattr(self.cluster, "wake" if verb == "resume" else verb)(name)
            self._follow()
            if verb in ("pause", "resume"):
                self._say(f"{name} is paused." if verb == "pause" else f"{name} wakes up.", "It keeps its memory.")
        elif verb == "restart":
            self._start(slot)
            self._say(f"Kubernetes starts {slot.name}.", f"{slot.name} replaces {name}, and remembers nothing.")
        elif verb == "crash":
            assert slot.process is not None
            self._clients.stop(slot.process)
            slot.state, slot.held = "crashed", None
            if slot.period:
                slot.period.end_s = min(slot.period.end_s, self.time_s())
            self._say(f"{name} crashes.", "Nobody tells the other pods.")
        elif verb == "pause":
            slot.state, slot.held = "paused", self._ticket_of(slot) if self.works(slot) else None
            reason = (
                f"It was about to send {slot.held.customer}’s ticket for seat {slot.held.seat}." if slot.held else ""
            )
            self._say(f"{name} is paused.", reason)
        else:
            slot.state, ticket, slot.held = "running", slot.held, None
            self.tell(News(f"{name} wakes up.", "It goes on where it was paused."))
            if ticket:
                self._print(ticket)

    def _say(self, headline: str, reason: str) -> None:
        self.tell(News(headline, reason, reason or headline))

    # The pods

    def _start(self, slot: Slot) -> None:
        if slot.state != "new":
            slot.name = next(self._names)
        slot.state, slot.period, slot.revision = "running", None, 0
        slot.process = self._start_pod(slot.name)

    def _run(self, seconds: float, until: Callable[[], object] = bool) -> None:
        end_s = self.time_s() + seconds
        if end_s > _LONGEST_RUN_S:
            raise RaftLabError(f"This run has lasted {self.time_s():.0f} s, which is its limit. Please start again.")
        self._clients.start(one_request(Pause(round(seconds * SECOND))))  # so that time passes even if all is down

        def is_over() -> bool:
            self._follow()
            return self.time_s() >= end_s or bool(until())

        self._clients.run_until(is_over)

    def _follow(self) -> None:
        """Tell what has happened in the cluster's latest steps, and in the pods."""
        steps, step = [], self.cluster.now
        while step is not self._followed and step.parent:
            steps.append(step)
            step = step.parent
        self._followed = self.cluster.now
        for step in reversed(steps):
            if news := self.etcd.follow(step):
                self.tell(news)
        for slot in self.slots:
            if slot.state == "running" and slot.process is not None and slot.process.done:
                if slot.process.error:
                    raise slot.process.error
                slot.state = "exited"
                self._say(f"{slot.name} exits.", f"The elector of {slot.name} has returned.")
            elif (work := self.work.get(slot.name)) and work[-1] is not slot.period:
                self._begin_to_work(slot, work[-1])

    def _begin_to_work(self, slot: Slot, period: Period) -> None:
        self._fence.refusal(slot.revision)  # from now on, the fence refuses all earlier leaders
        seat = max((ticket.seat + 1 for ticket in self.tickets if not ticket.is_refused), default=SEAT)
        slot.period = period
        slot.next_ticket = Ticket(slot.name, slot.revision, self.etcd.latest_write_of(slot.name), seat)
        self.etcd.pinned.add(slot.next_ticket.entry[0])
        reason = f"{slot.name} showed the printer its token, {slot.revision}, and learned that seat {seat} is next."
        self._say(f"{slot.name} leads, and starts to work.", reason)

    def _carry_out(self, pod: Pod, watches: ProgramsWatches, yielded: object) -> Program:
        """Do what an elector has yielded, note the revision of its name, and hold it while its pod is paused."""
        outcome = yield from super()._carry_out(pod, watches, yielded)
        [slot] = [slot for slot in self.slots if slot.name == pod.name]
        match outcome:
            case PutResponse() | TxnResponse(succeeded=True):
                slot.revision = outcome.revision
            case RangeResponse(kvs=[lease]) if lease.value == pod.name.encode():
                slot.revision = lease.mod_revision
        while slot.state == "paused":
            yield Pause(SECOND // 2)
        return outcome

    # The printer

    def _ticket_of(self, slot: Slot) -> Ticket:
        ticket = slot.next_ticket
        assert ticket is not None
        slot.next_ticket = replace(ticket, seat=ticket.seat + 1)
        return replace(ticket, customer=next(self._customers))

    def _print(self, ticket: Ticket) -> None:
        is_refused = bool(self._fence.refusal(ticket.token))
        twin = next((other for other in self.tickets if other.seat == ticket.seat and not other.is_refused), None)
        self.tickets.append(replace(ticket, is_refused=is_refused, time_s=self.time_s()))
        sent = f"{ticket.pod} sent the token {ticket.token}"
        if is_refused:
            kept = f" {twin.customer} keeps seat {twin.seat}." if twin else ""
            self._say(
                f"The fence refuses {ticket.customer}’s ticket.",
                f"{sent}, but the printer has seen a higher one.{kept}",
            )
        elif twin:
            why = "and the printer did not refuse it."
            if twin.token == ticket.token:
                why = f"and so did {twin.pod}. Raft lost a committed entry, so etcd gave out that revision twice."
            self._say(f"Seat {ticket.seat} is sold twice.", f"{sent}, {why}")
        else:
            self._say(f"{ticket.customer} gets seat {ticket.seat}.", f"{sent}, and the printer accepted it.")

    # The words for the key

    def record(self, stored: KeyValue | None) -> Record:
        """Return how to show the Lease."""
        holder = stored.value.decode(errors="replace") if stored else ""
        return Record("lease", holder, stored.mod_revision if stored else 0)

    def write(self, _request: Put | Txn, value: bytes, stored: KeyValue | None, /) -> Write:
        """Return the words for a write to the Lease."""
        name = value.decode(errors="replace")
        if_failed = "An earlier entry has changed the Lease’s revision."
        if stored and stored.value == value:
            return Write(name, ("renewal", ""), "Each renewal is an entry in Raft’s log.", if_failed, is_renewal=True)
        return Write(name, ("Lease =", name or "free"), f"The Lease now says “{name}”.", if_failed)
