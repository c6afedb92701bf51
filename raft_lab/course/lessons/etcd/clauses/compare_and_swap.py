"""The clauses of "Compare-and-swap". The workers of Ben and Cleo each count one visit."""

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, store_clause
from raft_lab.kv import KeyValue, Put, mod_revision
from raft_lab.sim.switches.clause_text import Line

_LOST_VISIT = OwnHarm("one visit is lost", "both visits are counted")


def _read(s: StoreScript, worker: str) -> KeyValue:
    [found] = s.store.get("visits").kvs
    s.show(worker, "has read", [found])
    return found


def _count(s: StoreScript, found: KeyValue, value: int) -> bool:
    """Write a value unless the key has changed since it was found. Return whether that has worked."""
    return s.store.txn(mod_revision("visits") == found.mod_revision, Put(b"visits", b"%d" % value)).succeeded


def _ben_counts_first(s: StoreScript) -> KeyValue:
    """Play two moments, and return what Cleo's worker has read."""
    s.store.put("visits", "41")
    bens, cleos = _read(s, "Ben"), _read(s, "Cleo")
    s.moment(
        PanelCaption(
            "Two workers read 41.",
            "One counts Ben’s visit, and the other Cleo’s. Both see mod_revision 2.",
            fact=bens == cleos and bens.mod_revision == 2,
        )
    )
    has_written = _count(s, bens, 42)
    s.show("Ben", "done").moment(
        PanelCaption("Ben’s worker writes 42.", "The key’s mod_revision is now 3.", fact=has_written)
    )
    return cleos


def _cleo_has_counted(s: StoreScript, struck_reason: str, note: str) -> None:
    s.show("Cleo", "done").judge(is_harmed=s.contents() != {"visits": "43"})
    s.moment(
        PanelCaption(
            "Cleo’s worker writes 43.",
            "Its check for mod_revision 2 has failed, so it has read again.",
            fact=not s.is_harmed,
        ),
        PanelCaption(
            "Cleo’s worker writes 42, too.", struck_reason, fact=s.contents() == {"visits": "42"}, notes={"Cleo": note}
        ),
    )


def _write_without_a_check(s: StoreScript) -> None:
    unchanged = mod_revision("visits") == _ben_counts_first(s).mod_revision
    if not s.line(store=s.store, unchanged=unchanged, put=Put(b"visits", b"42")).succeeded:
        again = _read(s, "Cleo")
        _count(s, again, int(again.value) + 1)
    _cleo_has_counted(s, "Nothing tells it that its 41 is out of date.", "did not check")


def _retry_with_the_old_value(s: StoreScript) -> None:
    first = _ben_counts_first(s)
    if not _count(s, first, 42):
        latest = _read(s, "Cleo")
        _count(s, latest, s.line(first=first, latest=latest))
    _cleo_has_counted(
        s, "Its check has failed. It retries with the new mod_revision, but with its old sum.", "retried with old sum"
    )


CLAUSES = (
    store_clause(
        name="the check",
        words="has not changed since you read it",
        struck=Line("store.txn([unchanged], [put])", "store.txn([], [put])"),
        script=_write_without_a_check,
        harm=_LOST_VISIT,
        condition="Without the check",
        reason="With it, the second worker writes nothing, because the key has a new mod_revision.",
    ),
    store_clause(
        name="reading again",
        words="read again",
        struck=Line("int(latest.value) + 1", "int(first.value) + 1"),
        script=_retry_with_the_old_value,
        harm=_LOST_VISIT,
        condition="If the retry keeps its value",
        reason="A failed check means that the new value was computed from an old one.",
    ),
)
