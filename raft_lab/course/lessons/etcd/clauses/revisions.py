"""The clause of "Revisions"."""

from typing import Any

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, in_etcd, store_clause
from raft_lab.kv import DeleteRange, KVServer, Put, Txn
from raft_lab.kv.protocol.requests import TxnResponse


class CountsEachKey(KVServer):
    """Gives each operation of a transaction without conditions its own revision."""

    def apply(self, data: Any, op: Any) -> tuple[Any, Any]:
        if not isinstance(op, Txn) or op.compare:
            return super().apply(data, op)
        responses = []
        for operation in op.success:
            data, response = super().apply(data, operation)
            responses.append(response)
        return data, TxnResponse(data.revision, succeeded=True, responses=tuple(responses))


def _read_half_a_transaction(s: StoreScript) -> None:
    s.cluster.swap(s.variant)
    s.store.put("seat7", "Ben")
    s.show("Ada").moment(
        PanelCaption("Ben has seat 7.", "He wants to move to seat 14.", fact=s.contents() == {"seat7": "Ben"})
    )
    revision = s.store.txn([], [DeleteRange(b"seat7"), Put(b"seat14", b"Ben")]).revision
    s.moment(
        PanelCaption("One transaction moves him.", "Its delete and its put share revision 3.", fact=revision == 3),
        PanelCaption(
            "One transaction moves him.", "Its delete gets revision 3, and its put revision 4.", fact=revision == 4
        ),
    )
    guests = s.store.get("seat", prefix=True, revision=3).kvs
    s.show("Ada", "rev. 3", guests).judge(is_harmed=not guests)
    s.moment(
        PanelCaption(
            "Ada lists her guests at revision 3.", "Every revision has Ben in exactly one seat.", fact=len(guests) == 1
        ),
        PanelCaption(
            "Ada lists her guests at revision 3.",
            "She sees the delete, but not the put.",
            fact=not guests,
            notes={"Ada": "no guests"},
        ),
    )


CLAUSES = (
    store_clause(
        name="one for each request",
        words="however many keys it changes",
        struck=in_etcd(CountsEachKey),
        script=_read_half_a_transaction,
        harm=OwnHarm("Ben is missing from the guest list", "Ben is on the guest list"),
        condition="If each key gets a revision",
        reason="A read of the past could then show half of a transaction.",
    ),
)
