"""Two upper layers that use etcd directly: a page that watches a key, and two workers that sell one seat."""

from raft_lab.course.pictures.stack.frames import SEAT, Card, Label, News, Record, Write
from raft_lab.kv import Clients, KeyValue, Put, Range, Txn, create_revision
from raft_lab.kv.clients.call import Call, Unknown
from raft_lab.kv.clients.process import one_request
from raft_lab.kv.protocol.requests import Request, WatchCreate
from raft_lab.kv.protocol.responses import RangeResponse, TxnResponse
from raft_lab.sim import Cluster

_LAPTOP = "Ada’s laptop"


class _DirectClients:
    """Programs that send their requests to Raft's leader. Like etcd's own clients, they open no sessions."""

    def __init__(self, cluster: Cluster) -> None:
        self._clients = Clients(cluster)
        self._told: set[News] = set()

    def _send(self, person: str, request: Request) -> None:
        self._clients.start(one_request(request), person, member=self._clients.cluster._leader_to_ask)

    def _latest_call(self, person: str) -> Call | None:
        """Return a person's latest call. Each has a client of its own: "Ben", "Ben2" and so on."""
        calls = (asked.call for asked in reversed(self._clients.asked) if asked.client.startswith(person))
        return next(calls, None)

    def _first_untold(self, *facts: News | None) -> News | None:
        untold = [fact for fact in facts if fact and fact not in self._told]
        self._told.update(untold)
        return untold[0] if untold else None


class WatchingPage(_DirectClients):
    """Ada puts colours into a key, and a web page watches that key."""

    key = b"background-color"

    def __init__(self, cluster: Cluster) -> None:
        super().__init__(cluster)
        self._watch = self._clients.watch(WatchCreate(self.key), cluster._leader_to_ask)

    @property
    def colour(self) -> str:
        """The colour that the page shows, or ''."""
        return self._watch.events[-1].kv.value.decode() if self._watch.events else ""

    def put(self, colour: str) -> None:
        """Let Ada send a put. No time passes."""
        self._send("Ada", Put(self.key, colour.encode()))

    def look(self) -> tuple[tuple[Card, ...], News | None]:
        (laptop, of_laptop), (page, of_page) = self._laptop(), self._page()
        return (laptop, page), self._first_untold(of_page, of_laptop)

    def _laptop(self) -> tuple[Card, News | None]:
        call = self._latest_call("Ada")
        if call is None or not isinstance(call.request, Put):
            return Card(_LAPTOP, "I can put a colour into the key.", person="Ada"), None
        colour = call.request.value.decode()
        news = None
        if call.outcome is None:
            says, label = "I wait for etcd’s answer.", Label(f"put {colour}", "request")
            news = News(f"Ada puts {colour}.", "Her request goes to Raft’s leader.")
        elif isinstance(call.outcome, Unknown):
            says, label = "Was it stored? I cannot tell.", Label("timeout", "refusal")
            news = News(f"The put of {colour} times out.", "Its outcome is unknown.")
        elif isinstance(call.outcome, Exception):
            says, label = "etcd refused my put.", Label("error", "refusal")
        else:
            says, label = f"etcd has stored {colour}.", Label("OK", "answer")
        return Card(_LAPTOP, says, label=label, person="Ada"), news

    def _page(self) -> tuple[Card, News | None]:
        server = self._watch.server
        label = Label(f"watch on {server}", "answer") if server else Label("no leader", "refusal")
        if not self._watch.events:
            return Card("Ada’s web page", "No colour yet", "page", label), None
        latest = self._watch.events[-1].kv
        colour = latest.value.decode()
        reason = f"The entry is committed, so etcd tells the page about revision {latest.mod_revision}."
        page = Card("Ada’s web page", f"I am {colour}.", "page", label, colour=colour)
        return page, News(f"The page turns {colour}.", reason)

    def record(self, stored: KeyValue | None) -> Record:
        return _plain_record(self.key, stored, "no colour")

    def write(self, request: Put | Txn, value: bytes, stored: KeyValue | None) -> Write:
        colour = value.decode()
        return Write(_LAPTOP, ("put", colour), f"Only now does the key change to {colour}.")


class TwoWorkers(_DirectClients):
    """One worker for Ben and one for Cleo. Each prints a ticket if its transaction succeeds."""

    key = f"seat{SEAT}".encode()

    def get(self, customer: str) -> None:
        """Let a customer's worker ask who has the seat. No time passes."""
        self._send(customer, Range(self.key))

    def put_if_free(self, customer: str) -> None:
        """Let a customer's worker send its transaction. No time passes."""
        self._send(customer, Txn((create_revision(self.key) == 0,), (Put(self.key, customer.encode()),)))

    def look(self) -> tuple[tuple[Card, ...], News | None]:
        (ben, of_ben), (cleo, of_cleo) = self._worker("Ben"), self._worker("Cleo")
        return (ben, cleo), self._first_untold(of_ben, of_cleo)

    def _worker(self, customer: str) -> tuple[Card, News | None]:
        name = f"{customer}’s worker"
        match self._latest_call(customer):
            case Call(outcome=TxnResponse(succeeded=True)):
                card = Card(name, "Sold! Here is your ticket.", "plain", Label("succeeded", "answer"), customer, SEAT)
                return card, News(f"{customer} gets seat {SEAT}.", "The seat was free when etcd checked.")
            case Call(outcome=TxnResponse()):
                label = Label("failed", "refusal")
                card = Card(name, "Sorry, the seat is taken.", "plain", label, customer, is_refused=True)
                return card, News(f"{customer} gets no ticket.", "The other transaction was earlier in the log.")
            case Call(request=Txn()):
                card = Card(
                    name, "I wait for etcd’s answer.", "plain", Label(f"{customer}, if free", "request"), customer
                )
                return card, News(f"{name} sends a transaction.", f"If the seat is still free, put {customer}.")
            case Call(outcome=RangeResponse(kvs=kvs)):
                seen = "taken" if kvs else "free"
                card = Card(name, f"Seat {SEAT} is {seen}!", "plain", Label(seen, "answer"), customer)
                return card, News(f"{name} sees that the seat is {seen}.", "A read adds nothing to the log.")
        return Card(name, f"Is seat {SEAT} free?", person=customer), None

    def record(self, stored: KeyValue | None) -> Record:
        return _plain_record(self.key, stored, "free")

    def write(self, request: Put | Txn, value: bytes, stored: KeyValue | None) -> Write:
        customer = value.decode()
        return Write(
            f"{customer}’s worker",
            (customer, "if free"),
            if_done=f"The seat is free, so etcd writes {customer} into the key.",
            if_failed="An earlier entry has taken the seat, so this one changes nothing.",
            customer=customer,
        )


def _plain_record(key: bytes, stored: KeyValue | None, if_missing: str) -> Record:
    title = f"key {key.decode()}"
    if stored is None:
        return Record(title, if_missing, 0)
    return Record(title, stored.value.decode(), stored.mod_revision)
