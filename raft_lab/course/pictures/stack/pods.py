"""The upper layer for Kubernetes: two pods that elect a leader, with Ben at one of them, and Cleo at the other.

Tickets follow the rule of `elections/sales.py`. When a pod begins to lead, it learns the next free seat. After that,
it trusts its own memory, because it believes that no other pod prints.
"""

import json
from dataclasses import replace

from raft_lab.course.pictures.stack.frames import SEAT, Card, Label, News, Record, Write
from raft_lab.kube import ApiError, Electors
from raft_lab.kube.api.requests import Get
from raft_lab.kube.election.elector import SECOND
from raft_lab.kube.pods.observer import record_in
from raft_lab.kube.pods.pod import API, ENDED, Call, Pod
from raft_lab.kube.pods.timeline import PAUSED
from raft_lab.kube.records import ANNOTATION
from raft_lab.kv import KeyValue, Put, Txn
from raft_lab.view.elections.record import record_key

CUSTOMERS = {"pod-a": "Ben", "pod-b": "Cleo"}
_TITLE = "Lease: who may print?"
_FREE = "free"
_CONFLICT = 409
_ANSWER_SHOWN_US = SECOND // 10


class TwoPods:
    """The pods "pod-a" and "pod-b" of some electors. They need not have started yet.

    Args:
        electors: their election.
        shows_details: whether to show revisions, and the name of the annotation if the record is in one.

    Attributes:
        seats: the seat that each pod has printed for its customer.
    """

    def __init__(self, electors: Electors, *, shows_details: bool = False) -> None:
        self.key = record_key(electors)
        self.seats: dict[str, int] = {}
        self._electors = electors
        self._shows_details = shows_details
        self._sale_at: int | None = None  # the id of the step at which tickets are to be printed
        self._next_seats: dict[str, int] = {}  # of the pods that lead
        self._states: dict[str, News | None] = {}

    def sell(self) -> None:
        """Let each pod that works at the present step print a ticket, unless its customer has one."""
        self._sale_at = self._electors.cluster.now.id

    def look(self) -> tuple[tuple[Card, ...], News | None]:
        self._note_next_seats()
        news = []
        cards = []
        for name, customer in CUSTOMERS.items():
            card, state = self._describe(name)
            cards.append(replace(card, person=customer))
            if state and state != self._states.get(name):
                news.append(state)
            self._states[name] = state
        # A sale waits for the next look if there is other news, because that is its cause.
        caption = _as_one_caption(news, cards) or self._print_tickets()
        return tuple(replace(card, seat=self.seats.get(card.name, 0)) for card in cards), caption

    def _note_next_seats(self) -> None:
        electors = self._electors
        next_free = max(self.seats.values(), default=SEAT - 1) + 1
        leaders = [name for name in CUSTOMERS if name in electors.pods and electors[name].works]
        self._next_seats = {name: self._next_seats.get(name, next_free) for name in leaders}

    def _print_tickets(self) -> News | None:
        electors = self._electors
        printers = [name for name in CUSTOMERS if name in electors.workers and name not in self.seats]
        if electors.cluster.now.id != self._sale_at:
            return None
        self._sale_at = None
        if not printers:
            return News("Nobody gets a ticket.", "No pod is working.", "No pod was working.")
        self.seats |= {name: self._next_seats[name] for name in printers}
        if len(set(self.seats.values())) < len(self.seats):
            reason = "Both pods acted as the leader, and neither knew of the other’s ticket."
            return News("Two tickets. One seat.", reason, reason)
        pod = printers[0]
        sale = f"seat {self.seats[pod]} for {CUSTOMERS[pod]}"
        return News(f"{pod} prints {sale}.", "Only a leading pod prints.", f"{pod} printed {sale}.")

    def _describe(self, name: str) -> tuple[Card, News | None]:
        """Return a pod's card, and the caption for the moment at which it gets into this state."""
        pod = self._electors.pods.get(name)
        if pod is None:
            return Card(name, "not started yet", "down"), None
        if pod.lives and pod.context.canceled:
            news = News(f"{name} is asked to stop.", recap=f"{name} was asked to stop.")
            return Card(name, "I am shutting down."), news
        if pod.state == ENDED and not pod.context.canceled:
            recap = f"{name} reached its deadline for a renewal, and gave up."
            news = News(f"{name} gives up.", "It could not renew the Lease in time.", recap)
            return Card(name, "✕ gave up", "down"), news
        if not pod.lives:
            news = News(f"{name} is down.", "Nobody tells the other pod.", f"{name} went down.")
            return Card(name, f"✕ {pod.state}", "down"), news
        if pod.state == PAUSED:
            news = News(f"{name} freezes.", "It sends nothing, and notices nothing.", f"{name} froze.")
            return Card(name, "z z z", "frozen"), news
        calls = [call for call in self._electors.network.calls if call.pod == name and call.to == API]
        answered = next((call for call in reversed(calls) if call.received_us is not None), None)
        label = self._label_of(answered)
        if pod.works:
            return _leading(pod, label)
        if calls and calls[-1].received_us is None and not calls[-1].given_up:
            if _is_write(calls[-1]) and calls[-1].sent_us < self._electors.now_us:
                card = Card(name, "I write my name, and wait.", label=Label(f"write {name}", "request"))
                return card, News(f"{name} tries to take the Lease.", "Its write goes to the API server.")
            label = label or Label("read", "request")
        says, learned = self._knowledge_of(pod, answered)
        return Card(name, says, label=label), learned

    def _knowledge_of(self, pod: Pod, answered: Call | None) -> tuple[str, News | None]:
        """Return what a pod on standby has learned from its latest answer: in its own words, and as a caption."""
        name = pod.name
        if answered is None:
            return "May I print?", News(f"{name} starts.", "It asks the API server for the Lease.")
        if _is_conflict(answered):
            return "Too late! I do not print.", News(f"{name} gets a conflict.", "Another write came first.")
        if isinstance(answered.outcome, Exception) or pod.elector.observed_time_us < 0:
            return "May I print?", None
        if not pod.leader:
            reason = "The API server has read it from etcd."
            recap = f"{name} read that the Lease was free."
            return "The Lease is free!", News(f"{name} sees that the Lease is free.", reason, recap)
        if pod.believes:
            return "The Lease has my name.", None
        silent_s = (answered.sent_us - pod.clock.real_us(pod.elector.observed_time_us)) // SECOND
        topic = f"{name} waits"
        if silent_s <= 0:
            recap = f"{name} read {pod.leader}’s name in the Lease, and stayed on standby."
            news = News(f"{name} sees that {pod.leader} has the Lease.", "So it stays on standby.", recap, topic)
            return f"{pod.leader} has the Lease. I wait.", news
        duration_s = pod.elector.observed_record.lease_duration_seconds
        reason = f"After {duration_s} s, it may take the Lease."
        recap = f"{name} saw no renewal for {silent_s} s, and had to wait for {duration_s} s."
        news = News(f"{name} has seen no renewal for {silent_s} s.", reason, recap, topic)
        return f"No renewal for {silent_s} s…", news

    def _label_of(self, answered: Call | None) -> Label | None:
        """Return the words for an answer that has just arrived."""
        if answered is None or self._electors.now_us - (answered.received_us or 0) > _ANSWER_SHOWN_US:
            return None
        if isinstance(answered.outcome, Exception):
            return Label("conflict" if _is_conflict(answered) else "error", "refusal")
        if _is_write(answered):
            return Label("OK", "answer")
        words = _holder_in(answered.outcome)
        if self._shows_details:
            return Label(f"{words}, revision {answered.outcome['metadata']['resourceVersion']}", "answer")
        return Label(f"Lease: {words}", "answer")

    def record(self, stored: KeyValue | None) -> Record:
        holder = _holder_in(json.loads(stored.value)) if stored else _FREE
        if stored is None or not self._shows_details:
            return Record(_TITLE, holder, 0)
        annotation = "" if self._electors.settings.resource == "leases" else ANNOTATION
        return Record(_TITLE, holder, stored.mod_revision, annotation)

    def write(self, request: Put | Txn, value: bytes, stored: KeyValue | None) -> Write:
        holder = _holder_in(json.loads(value))
        expected = request.compare[0].value if isinstance(request, Txn) and request.compare else 0
        if_failed = f"The Lease is no longer at revision {expected!r}: an earlier entry has changed it."
        if stored and holder == _holder_in(json.loads(stored.value)):
            return Write(holder, ("renewal", ""), "Each renewal is an entry in Raft’s log.", if_failed, is_renewal=True)
        if holder == _FREE:
            releaser = _holder_in(json.loads(stored.value)) if stored else "a pod"
            return Write(releaser, ("Lease =", holder), "The Lease is released.", if_failed)
        if not self._shows_details:
            return Write(holder, ("Lease =", holder), f"The Lease now says “{holder}”.", if_failed)
        if_done = f"The Lease was still at revision {expected!r}, so it now says “{holder}”."
        return Write(holder, (f"if revision {expected!r}:", holder), if_done, if_failed)


def _as_one_caption(news: list[News], cards: list[Card]) -> News | None:
    if len(news) < len(cards):
        return news[0] if news else None
    first, second = cards
    reason = f"So does {second.name}." if first.says == second.says else news[1].headline
    return News(news[0].headline, reason, " ".join(one.recap for one in news if one.recap))


def _leading(pod: Pod, label: Label | None) -> tuple[Card, News]:
    if pod.believes:
        recap = f"{pod.name} went to work as the leader."
        news = News(f"{pod.name} acts as the leader.", "As far as it knows, the Lease has its name.", recap)
        return Card(pod.name, "The Lease is mine. I print.", "leads", label), news
    recap = f"{pod.name} failed to renew, but kept working."
    news = News(f"{pod.name} cannot renew the Lease.", "It keeps trying for a while, and its work goes on.", recap)
    return Card(pod.name, "I cannot renew, but still print.", "leads", label), news


def _holder_in(stored: dict[str, object]) -> str:
    record = record_in(stored)
    return record.holder_identity if record and record.holder_identity else _FREE


def _is_write(call: Call) -> bool:
    return not isinstance(call.request, Get)


def _is_conflict(call: Call) -> bool:
    return isinstance(call.outcome, ApiError) and call.outcome.code == _CONFLICT
