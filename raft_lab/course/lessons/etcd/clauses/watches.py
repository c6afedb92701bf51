"""The clauses of "Watches" that a client can get wrong. A web page keeps its own copy of the seats."""

from collections.abc import Iterable

from raft_lab.course.clauses.clause import OwnHarm
from raft_lab.course.clauses.script import PanelCaption
from raft_lab.course.lessons.etcd.clauses.store_script import StoreScript, store_clause
from raft_lab.kv import KeyValue
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.sim.switches.clause_text import Line

_STALE_PAGE = OwnHarm("the web page still shows Ben in seat 14", "the web page agrees with the store")


def _sell_two_seats(s: StoreScript) -> None:
    s.store.put("seat14", "Ben")
    s.store.put("seat7", "Mia")


def _follow(s: StoreScript, copy: Iterable[KeyValue], watch: BaseWatch) -> None:
    """Give seat 7 to Eva, and let the page apply what its watch brings. Then compare it with the store."""
    s.store.put("seat7", "Eva")
    seats = {kv.key: kv for kv in copy}
    for event in watch:
        if event.type == "DELETE":
            del seats[event.kv.key]
        else:
            seats[event.kv.key] = event.kv
    s.show("page", "watches", seats.values()).judge(is_harmed=b"seat14" in seats and "seat14" not in s.contents())


def _skip_the_compacted(s: StoreScript) -> None:
    _sell_two_seats(s)
    s.store.put("seat7", "Dan")
    old = s.store.get("seat", prefix=True)
    s.store.delete("seat14")
    s.show("page", "offline", old.kvs)
    s.moment(
        PanelCaption(
            "Ben returns his seat, in revision 5.",
            "The web page is offline. Its copy is from revision 4.",
            fact=old.revision == 4 and s.contents() == {"seat7": "Dan"},
        )
    )
    revision = s.store.put("seat7", "Cleo").revision
    s.store.compact(revision)
    watch = s.store.watch("seat", prefix=True, revision=old.revision + 1)
    s.show("page", "canceled", old.kvs)
    s.moment(
        PanelCaption(
            "etcd cancels the page’s watch.",
            "A compaction at revision 6 has erased the only record that Ben left.",
            fact=watch.ended and revision == 6,
            notes={"etcd": "compacts"},
        )
    )
    _follow(s, s.line(store=s.store, old_copy=old.kvs), s.store.watch("seat", prefix=True, revision=revision + 1))
    s.moment(
        PanelCaption(
            "The page reads all seats again.",
            "Ben is not among them. Then its new watch brings Eva’s sale.",
            fact=not s.is_harmed,
        ),
        PanelCaption(
            "The page just starts a new watch.",
            "It gets Eva’s sale, but the page has missed revision 5 for good.",
            fact=s.is_harmed,
            notes={"etcd": "no new read"},
        ),
    )


def _watch_from_now(s: StoreScript) -> None:
    _sell_two_seats(s)
    read = s.store.get("seat", prefix=True)
    s.show("page", "has read", read.kvs).moment(
        PanelCaption("The web page reads all seats.", "The response names its revision, 3.", fact=read.revision == 3)
    )
    deletion = s.store.delete("seat14")
    s.moment(
        PanelCaption(
            "Ben returns his seat, in revision 4.",
            "The page has not started its watch yet.",
            fact=deletion.revision == 4,
        )
    )
    _follow(s, read.kvs, s.line(store=s.store, read=read))
    s.moment(
        PanelCaption(
            "The page watches from revision 4.", "It gets Ben’s deletion, and then Eva’s sale.", fact=not s.is_harmed
        ),
        PanelCaption(
            "The page watches from now on.",
            "It gets Eva’s sale, but the page has missed revision 4 for good.",
            fact=s.is_harmed,
            notes={"etcd": "late watch"},
        ),
    )


CLAUSES = (
    store_clause(
        name="reading again",
        words="read the keys again",
        struck=Line('store.get("seat", prefix=True).kvs', "old_copy"),
        script=_skip_the_compacted,
        harm=_STALE_PAGE,
        condition="Without a new read",
        reason="etcd can neither send a compacted change nor skip it. So it cancels the watch, to warn the page.",
    ),
    store_clause(
        name="the next revision",
        words="from the revision after that read",
        struck=Line('store.watch("seat", prefix=True, revision=read.revision + 1)', 'store.watch("seat", prefix=True)'),
        script=_watch_from_now,
        harm=_STALE_PAGE,
        condition="If it watches from now",
        reason="A change can come between the read and the start of the watch.",
    ),
)
