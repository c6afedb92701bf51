"""The clauses of "One winner". Two pods make the requests of an elector, whose Lease is a plain key."""

from collections.abc import Callable

from raft_lab.course.clauses.clause import SOLD_TWICE
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, store_clause
from raft_lab.kv import Put, mod_revision
from raft_lab.kv.protocol.requests import Compare
from raft_lab.sim.switches.clause_text import Line


def _race(s: StoreScript, starts_work: Callable[[Compare, Put], bool], struck_reason: str, note: str) -> None:
    def write(pod: str, customer: str) -> None:
        works = starts_work(mod_revision("lease") == read.kvs[0].mod_revision, Put(b"lease", pod.encode()))
        s.show(pod, "works" if works else "standby")
        s.waiting[customer] = "has no ticket"
        if works:
            s.buyers.append(customer)

    s.store.put("lease", "nobody")
    read = s.store.get("lease")
    s.show("pod-a", "has read", read.kvs).show("pod-b", "has read", read.kvs)
    s.moment(
        PanelCaption(
            "Both pods find the Lease free.",
            "Both have seen revision 2. The next free seat is 14.",
            fact=read.revision == 2,
        )
    )
    write("pod-a", "Ben")
    s.moment(
        PanelCaption(
            "pod-a writes first, and sells.", "The Lease is now at revision 3.", fact=s.contents() == {"lease": "pod-a"}
        )
    )
    write("pod-b", "Cleo")
    s.judge(is_harmed=s.buyers == ["Ben", "Cleo"])
    s.moment(
        PanelCaption("pod-b stays on standby.", "Its write asks for revision 2, and fails.", fact=s.buyers == ["Ben"]),
        PanelCaption("A moment later, pod-b sells, too.", struck_reason, fact=s.is_harmed, notes={"pod-b": note}),
    )


def _write_without_a_condition(s: StoreScript) -> None:
    def starts_work(unchanged: Compare, put: Put) -> bool:
        return s.store.txn(s.line(unchanged=unchanged), put).succeeded

    _race(s, starts_work, "Its name overwrites pod-a’s, but pod-a works until its deadline.", "no condition")


def _ignore_the_response(s: StoreScript) -> None:
    _race(
        s,
        lambda unchanged, put: s.line(write=s.store.txn(unchanged, put)),
        "Its write has failed, but it has not looked at the response.",
        "ignores the failure",
    )


CLAUSES = (
    store_clause(
        name="compare-and-swap",
        words="only with a compare-and-swap",
        struck=Line("[unchanged]", "[]", "In an elector’s write:"),
        script=_write_without_a_condition,
        harm=SOLD_TWICE,
        condition="Without the condition",
        reason="Both pods can read before either writes, and then both writes succeed.",
    ),
    store_clause(
        name="knowing the result",
        words="only when it knows",
        struck=Line("write.succeeded", "True", "In an elector, before it works:"),
        script=_ignore_the_response,
        harm=SOLD_TWICE,
        condition="If a pod assumes that it has won",
        reason="The compare-and-swap chooses one winner, but only its response says who that is.",
    ),
)
