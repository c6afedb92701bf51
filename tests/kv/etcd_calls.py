"""The calls whose answers `recorded_etcd.py` records. After a change here, run `python -m kv.recorded_etcd` in `tests`.

Each list begins with an empty store at revision 1, and ends with a comparison of the checksums. The calls try each
option and each error, and both sides of each boundary.
"""

from kv.real_etcd import HashKV
from raft_lab.kv.protocol.requests import (
    NODELETE,
    NOPUT,
    Compaction,
    Compare,
    CompareResult,
    CompareTarget,
    DeleteRange,
    LeaseGrant,
    LeaseKeepAlive,
    LeaseLeases,
    LeaseRevoke,
    LeaseTimeToLive,
    Put,
    Range,
    SortOrder,
    SortTarget,
    Txn,
    WatchCreate,
)

ALL = ("\0", "\0")
UNKNOWN = 9
"""Not the number of any order, target or relation."""
BOUNDS = ("min_mod_revision", "max_mod_revision", "min_create_revision", "max_create_revision")

NEIGHBORS = [Put(key, "v") for key in (b"\0", b"a", b"a\0", b"ab", b"b", b"\xff")]

SHUFFLED = [Put(key, value) for key, value in ("c0", "a0", "d0", "b3", "d0", "d1", "a4", "c2")]
"""Each property sorts these keys differently: cadb by creation, bdac by last write, bacd by version, dcba by value."""

HISTORY = [
    Put("a", "1"),  # revision 2
    Put("b", "1"),
    Txn((), [Put("d", "1"), DeleteRange("b"), Put("c", "1")]),  # revision 4
    Put("a", "2"),
    DeleteRange("c"),  # revision 6
]

HOLDS, FAILS = [Compare("missing", value=0)], [Compare("missing", value=1)]


def doing(*operations):
    return Txn((), operations)


def otherwise(*operations):
    """Return a transaction that has these operations in the branch that it does not take."""
    return Txn((), (), operations)


def compacting(revision):
    return Compaction(revision, physical=True)  # otherwise, etcd's checksum would depend on the timing


CALLS = {
    "puts": [
        Put("a", "1"),
        Put("a", "2", prev_kv=True),
        Put("b", prev_kv=True),
        Put("a", b"\xff\0"),
        Put("a", ignore_value=True, prev_kv=True),
        Put("b", "long" * 40, ignore_lease=True),
        Range(*ALL),
        DeleteRange("a"),
        Put("a", "again", prev_kv=True),
        Range("a"),
    ],
    "refused requests": [
        Put("a", "1"),
        *(kind("") for kind in (Put, Range, DeleteRange)),
        Put("", "1", ignore_value=True),
        Put("a", "2", ignore_value=True),
        Put("a", lease=1, ignore_lease=True),
        Put("a", "2", lease=1, ignore_value=True, ignore_lease=True),
        Put("a", lease=1),
        Put("missing", ignore_value=True),
        Put("missing", ignore_lease=True),
        Put("missing", lease=1, ignore_value=True),
    ],
    "ranges": [
        Range(*ALL),
        *NEIGHBORS,
        *(Range(key) for key in ("a", "a\0", "aa", b"\xff")),
        *(Range("a", end) for end in ("a", "a\0", "ab", "b", "b\0", "A")),
        Range("b", "\0"),
        Range(*ALL, keys_only=True),
        *(Range(key, end, count_only=True) for key, end in (ALL, ("a", ""), ("a", "b"), ("b", "a"), ("c", ""))),
        Range("a", "b", limit=1, count_only=True),
        *(Range("a", "b", limit) for limit in (-1, 1, 2, 3, 4)),
        Range("a", serializable=True),
    ],
    "sorted ranges": [
        *SHUFFLED,
        *(Range(*ALL, sort_order=order, sort_target=target) for order in SortOrder for target in SortTarget),
        *(Range(*ALL, 1, sort_order=order, sort_target=SortTarget.VALUE) for order in (*SortOrder, UNKNOWN)),
        *(Range(*ALL, limit, sort_target=SortTarget.VALUE) for limit in (-2, -1, 2, 3, 4)),
        Range(*ALL, 1, sort_order=SortOrder.DESCEND),
        Range(*ALL, sort_order=SortOrder.ASCEND, sort_target=SortTarget.VALUE, keys_only=True),
    ],
    "ranges with bounds on revisions": [
        *SHUFFLED,
        *(Range(*ALL, min_mod_revision=bound) for bound in (7, 8)),
        *(Range(*ALL, max_mod_revision=bound) for bound in (7, 8)),
        *(Range(*ALL, min_create_revision=bound) for bound in (3, 4)),
        *(Range(*ALL, max_create_revision=bound) for bound in (3, 4)),
        Range(*ALL, min_mod_revision=7, max_mod_revision=8, min_create_revision=4),
        Range(*ALL, 2, min_mod_revision=8),
        Range(*ALL, count_only=True, min_mod_revision=8),
        # With any bound, etcd sorts all keys before it applies the limit.
        *(Range(*ALL, 1, sort_target=SortTarget.VALUE, **{bound: 1 if "min" in bound else 9}) for bound in BOUNDS),
    ],
    "deletions": [
        *NEIGHBORS,
        DeleteRange("aa", prev_kv=True),
        DeleteRange("b", "a"),
        DeleteRange("a", prev_kv=True),
        DeleteRange("a", "b", prev_kv=True),
        DeleteRange("b", "\0"),
        Range(*ALL),
        DeleteRange(*ALL),
        DeleteRange(*ALL),
    ],
    "reads of the past": [
        HashKV(),
        Range("a", revision=1),
        *HISTORY,
        *(Range(*ALL, revision=revision) for revision in range(-2, 8)),
        Range(*ALL, revision=3, count_only=True),
        *(HashKV(revision) for revision in range(-1, 8)),
        *(doing(Put("a", "3"), Range("a", revision=revision)) for revision in (7, 6, 2, 1, 0, -1, -2)),
    ],
    "compactions": [
        *HISTORY,
        *(compacting(revision) for revision in (7, 4, 4, 3)),
        *(Range(*ALL, revision=revision) for revision in (-1, 1, 3, 4, 5, 6, 7)),
        *(doing(Range("a", revision=revision)) for revision in (-1, 0, 3, 4, 5, 6, 7)),
        *(HashKV(revision) for revision in (-1, 0, 1, 3, 4, 5, 6, 7)),
        Put("d", "2"),
        HashKV(),
        Range("a", revision=3),
        compacting(7),
        Range(*ALL, revision=7),
        Range(*ALL, revision=6),
        HashKV(),
        DeleteRange("a"),
        HashKV(),
        DeleteRange("d"),  # without any keys, etcd's checksum includes the compacted records again
    ],
    "compactions that delete nothing": [
        *(compacting(revision) for revision in (-2, -1, 2)),
        Put("a", "1"),
        *(compacting(revision) for revision in (0, 0)),
        HashKV(),
        HashKV(1),
        Range("a", revision=1),
        doing(Range("a", revision=-1)),
        compacting(1),
        HashKV(1),
        Range("a", revision=1),
        Range("a", revision=2),
    ],
    "conditions": [
        LeaseGrant(1000, 7),
        Put("other"),
        Put("a"),
        Put("other"),
        Put("a", "m", lease=7),
        *(
            Txn([Compare("a", target, CompareResult.EQUAL, operand)])
            for target, actual in zip(CompareTarget, (2, 3, 5, b"m", 7), strict=True)
            for operand in (actual, actual * 2)
        ),
        *(
            Txn([Compare("a", CompareTarget.MOD, relation, number)])
            for relation in CompareResult
            for number in (4, 5, 6)
        ),
        *(Txn([Compare("a", CompareTarget.VALUE, relation, "ma")]) for relation in CompareResult),
        *(Txn([Compare("missing", target, CompareResult.EQUAL, 0)]) for target in CompareTarget),
        *(Txn([Compare("missing", CompareTarget.VALUE, relation, "")]) for relation in CompareResult),
        *(Txn([Compare("missing", CompareTarget.CREATE, relation, 1)]) for relation in CompareResult),
        *(Txn([Compare("a", CompareTarget.MOD, CompareResult.GREATER, 4, end)]) for end in ("other", "p", "\0", "A")),
        Txn([Compare("a", CompareTarget.MOD, CompareResult.GREATER, 3, "\0")]),
        *(Txn(first + second) for first in (HOLDS, FAILS) for second in (HOLDS, FAILS)),
    ],
    "malformed conditions": [
        Put("a", "1"),
        Put("empty"),
        Txn([*HOLDS, Compare("")]),
        *(Txn([Compare("a", UNKNOWN, relation, 5)]) for relation in CompareResult),
        *(Txn([Compare(key, CompareTarget.VALUE, UNKNOWN, "2")]) for key in ("a", "missing")),
        *(Txn([Compare(key, CompareTarget.VALUE, CompareResult.EQUAL, 1)]) for key in ("a", "empty")),
        *(Txn([Compare(key, CompareTarget.VERSION, CompareResult.EQUAL, "1")]) for key in ("a", "missing")),
    ],
    "transactions": [
        Txn(),
        Txn(HOLDS, [Put("a", "then")], [Put("a", "else")]),
        Txn(FAILS, [Put("b", "then")], [Put("b", "else"), Range(*ALL)]),
        doing(Range("c"), DeleteRange("c"), Put("d", "1"), Range("d"), DeleteRange("a", prev_kv=True), Range(*ALL)),
        doing(Put("e"), Range(*ALL, count_only=True), DeleteRange("missing")),
        # The nested condition does not see the put before it.
        doing(Put("f"), Txn([Compare("f", value=0)], [Put("g", "then")], [Put("g", "else")]), Range("g")),
        Txn(FAILS, (), [Txn(FAILS, [Put("h", "then")], [doing(Put("h", "else"))])]),
        doing(Put("d", ignore_value=True, prev_kv=True), Put("e", "2", ignore_lease=True)),
        Range("d", "f"),
    ],
    "refused transactions": [
        Put("a"),
        Put("a"),
        compacting(3),
        *(make(part) for make in (doing, otherwise) for part in (None, Put(""), doing(Range("")))),
        # etcd checks only the chosen branch for what is impossible.
        *(
            make(Put("b"), part)
            for make in (doing, otherwise)
            for part in (Put("c", lease=1), Put("c", ignore_value=True), Range("a", revision=9), Range("a", revision=2))
        ),
        doing(doing(Put("c", lease=1))),
        Txn(FAILS, [Put("c")], [Put("c", lease=1)]),
        # If there are several errors, those of puts come first, and then that of the first range.
        doing(Range("a", revision=9), Put("c", lease=1)),
        doing(Range("a", revision=9), Put("c", ignore_value=True)),
        doing(Range("a", revision=9), Put("c", ignore_lease=True)),
        doing(Put("c", lease=1, ignore_value=True)),
        doing(Range("a", revision=4), Range("a", revision=-2)),
        doing(Range("a", revision=-2), Range("a", revision=4)),
    ],
    "transactions that write a key twice": [
        *(make(Put("a"), Put("a")) for make in (doing, otherwise)),
        doing(Put("a"), DeleteRange("a")),
        doing(DeleteRange("z"), DeleteRange("a"), Put("a")),
        doing(DeleteRange("a"), DeleteRange("a")),
        *(doing(DeleteRange("b"), Put(key)) for key in ("a", "b\0")),
        *(doing(DeleteRange("b", "d"), Put(key)) for key in "abcde"),
        doing(DeleteRange("b", "\0"), Put("c")),
        doing(Txn(HOLDS, [Put("a")], [Put("a")])),
        *(doing(Put("a"), make(Put("a"))) for make in (doing, otherwise)),
        *(doing(Put("a"), make(DeleteRange("a"))) for make in (doing, otherwise)),
        *(doing(make(Put("a"), Put("a"))) for make in (doing, otherwise)),
        doing(doing(Put("a")), DeleteRange("a")),
        doing(doing(Put("a")), otherwise(Put("a"))),
        doing(doing(DeleteRange("a")), doing(Put("a"))),
        doing(doing(Put("a")), doing(DeleteRange("a"))),
    ],
    "leases": [
        LeaseLeases(),
        LeaseGrant(2000, 1),
        LeaseTimeToLive(1, keys=True),
        LeaseGrant(1000, 1),
        LeaseGrant(1000, -7),
        LeaseGrant(9_000_000_001, 3),
        LeaseGrant(9_000_000_000, 3),
        LeaseLeases(),
        Put("a", lease=1),
        LeaseKeepAlive(1),
        LeaseTimeToLive(1),
        LeaseTimeToLive(1, keys=True),
        LeaseKeepAlive(2),
        LeaseTimeToLive(2, keys=True),
        LeaseRevoke(2),
        LeaseRevoke(3),
        LeaseLeases(),
        WatchCreate(*ALL),
        *(Put(key, lease=-7) for key in ("g", "f", "e", "d", "c", "b")),
        HashKV(),
        Put("b", "detached"),
        Put("c", "moved", lease=1),
        Put("d", "kept", ignore_lease=True),
        DeleteRange("e"),
        Put("e", "created again"),
        LeaseRevoke(-7),
        Range(*ALL),
        Put("a", lease=-7),
        compacting(14),
        LeaseRevoke(1),
        LeaseLeases(),
    ],
    "watchers of the present": [
        Put("b", "0"),
        WatchCreate("b"),
        WatchCreate("b", "d", prev_kv=True),
        WatchCreate("c", "\0", filters=[NOPUT]),
        WatchCreate("", filters=[NODELETE]),
        WatchCreate(*ALL, filters=[NOPUT, NODELETE]),
        WatchCreate("b", start_revision=9),
        *(Put(key, "1") for key in ("\0", "a", "b", "b\0", "d")),
        doing(Put("c", "2"), Put("b", "2")),
        Put("b", "3"),
        DeleteRange(*ALL),
        "progress",
    ],
    "watchers of the past": [
        *HISTORY,
        *(WatchCreate(*ALL, start_revision=revision) for revision in (1, 4, 6, 7)),
        WatchCreate("a", "c", start_revision=2, prev_kv=True),
        WatchCreate(*ALL, start_revision=2, filters=[NOPUT]),
        WatchCreate("missing", start_revision=2),
        WatchCreate("a", start_revision=-1),
        Put("a", "3"),
    ],
    "watchers and compactions": [
        *HISTORY,
        WatchCreate("a"),
        compacting(5),
        *(WatchCreate(*ALL, start_revision=revision, prev_kv=True) for revision in (4, 5, 6)),
        WatchCreate("a", start_revision=-1),
        Put("a", "3"),
        WatchCreate("a", watch_id=1),  # the canceled watcher keeps its id until the client cancels it, too
        "cancel 1",
        WatchCreate("a", watch_id=1),
        WatchCreate("a", watch_id=4),
    ],
    "ids of watchers": [
        *(WatchCreate("b", end) for end in ("a", "b", "b\0")),
        WatchCreate("", "\0"),
        *(WatchCreate("a", watch_id=watch_id) for watch_id in (3, 3, 0, 0, -2, 1)),
        *("cancel 77", "cancel 1", "cancel 1", "cancel 4", "cancel -2"),
        WatchCreate("a"),
        WatchCreate("a", watch_id=4),
        Put("a"),
        "cancel 0",
        Put("b"),
    ],
}
