"""The clauses of "Transactions"."""

from dataclasses import replace

from raft_lab.course.clauses.clause import SOLD_TWICE, OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, in_etcd, store_clause
from raft_lab.kv import DeleteRange, KVServer, Put, Txn, create_revision
from raft_lab.kv.store.transactions import holds
from raft_lab.raft.state import Applied, ClientRequest
from raft_lab.sim.switches.clause_text import Line

_IS_FREE = create_revision("seat14") == 0


def _tell(s: StoreScript, customer: str, *, has_seat: bool) -> None:
    s.waiting[customer] = "hears “sold out”"
    if has_seat:
        s.buyers.append(customer)


def _cleo_comes_second(s: StoreScript, struck_reason: str, notes: dict[str, str]) -> None:
    s.judge(is_harmed=s.buyers == ["Ben", "Cleo"])
    s.moment(
        PanelCaption("Cleo’s condition fails.", "When her entry is applied, the key exists.", fact=s.buyers == ["Ben"]),
        PanelCaption(
            "Cleo’s put overwrites Ben’s.", struck_reason, fact=s.contents() == {"seat14": "Cleo"}, notes=notes
        ),
    )


def _write_without_a_condition(s: StoreScript) -> None:
    def sell(customer: str) -> None:
        sale = s.line(store=s.store, create_revision=create_revision, put=Put(b"seat14", customer.encode()))
        _tell(s, customer, has_seat=sale.succeeded)
        s.show(customer, "done")

    s.waiting = {"Ben": "waits", "Cleo": "waits"}
    reads = [s.store.get("seat14") for _ in s.waiting]
    s.show("Ben", "has read").show("Cleo", "has read")
    s.moment(
        PanelCaption(
            "Two workers find the seat free.",
            "Both read before either writes.",
            fact=not any(read.kvs for read in reads),
        )
    )
    sell("Ben")
    s.moment(PanelCaption("Ben’s worker writes first.", "It prints his ticket.", fact=s.buyers == ["Ben"]))
    sell("Cleo")
    _cleo_comes_second(s, "Her worker relies on its read, which is out of date by now.", {"Cleo": "sent no condition"})


class ChecksOnArrival(KVServer):
    """Checks a transaction's conditions when it arrives. If they hold, the entry has none."""

    def on_client_request(self, request: ClientRequest) -> None:
        op = request.op
        if isinstance(op, Txn) and all(holds(self.machine.data.keys, compare) for compare in op.compare):
            request = replace(request, op=replace(op, compare=()))
        super().on_client_request(request)


def _apply_next(s: StoreScript, customer: str) -> None:
    """Let S2 confirm one more entry, and give its response to a customer."""
    s.deliver("S1", "S2")
    [answer] = s.cluster.deliver("S2", "S1").transition.answers
    assert isinstance(answer, Applied)
    _tell(s, customer, has_seat=answer.reply.succeeded)


def _arrive_together(s: StoreScript) -> None:
    s.cluster.swap(s.variant)
    s.waiting = {"Ben": "waits", "Cleo": "waits"}
    for customer in s.waiting:
        s.cluster.propose(Txn((_IS_FREE,), (Put(b"seat14", customer.encode()),)))
    s.moment(
        PanelCaption(
            "Both transactions enter the log.", "Nothing is applied yet, and nothing is checked.", fact=not s.contents()
        ),
        PanelCaption(
            "Both transactions pass the check.",
            "Ben’s is not applied yet when Cleo’s arrives, so the seat still looks free.",
            fact=not s.contents(),
            notes={"etcd": "checks on arrival"},
        ),
    )
    _apply_next(s, "Ben")
    s.moment(PanelCaption("Ben’s entry is applied.", "He gets his ticket.", fact=s.contents() == {"seat14": "Ben"}))
    _apply_next(s, "Cleo")
    _cleo_comes_second(s, "Her condition is not checked again.", {})


def _crash_in_between(s: StoreScript) -> None:
    s.store.put("seat7", "Ben")
    s.waiting = {"Ben": "waits"}
    s.show("worker").moment(
        PanelCaption(
            "Ben wants to move to seat 14.",
            "His worker has to delete one key, and put another.",
            fact=s.contents() == {"seat7": "Ben"},
        )
    )
    requests = s.line(Txn=Txn, delete=DeleteRange(b"seat7"), put=Put(b"seat14", b"Ben"))
    s.store.ask(requests[0])
    s.moment(
        PanelCaption(
            "One request makes both changes.", "Nothing can come between them.", fact=s.contents() == {"seat14": "Ben"}
        ),
        PanelCaption(
            "The first request frees seat 7.",
            "The put is to follow in a second request.",
            fact=not s.contents(),
            notes={"worker": "sent request 1 of 2"},
        ),
    )
    s.show("worker", "down").judge(is_harmed=not s.contents())
    s.waiting["Ben"] = "has no seat"
    s.buyers = list(s.contents().values())
    s.moment(
        PanelCaption("The worker crashes.", "It had nothing left to send.", fact=len(requests) == 1),
        PanelCaption("The worker crashes.", "It never sends the put.", fact=len(requests) == 2),
    )


CLAUSES = (
    store_clause(
        name="the conditions",
        words="checks the conditions",
        struck=Line('store.txn([create_revision("seat14") == 0], [put])', "store.txn([], [put])"),
        script=_write_without_a_condition,
        harm=SOLD_TWICE,
        condition="Without a condition",
        reason="Each single request is linearizable, but another client can come between a read and a write.",
    ),
    store_clause(
        name="checking when applied",
        words="When a member applies it",
        struck=in_etcd(ChecksOnArrival),
        script=_arrive_together,
        harm=SOLD_TWICE,
        condition="If the leader checks on arrival",
        reason="Only when an entry is applied does the store have the results of all entries before it.",
    ),
    store_clause(
        name="one step",
        words="all in one step",
        struck=Line("[Txn([], [delete, put])]", "[delete, put]"),
        script=_crash_in_between,
        harm=OwnHarm("Ben is left without a seat", "Ben has a seat at every moment"),
        condition="With two requests",
        reason="A client can crash between any two of its requests.",
    ),
)
