"""The scenes of lesson 06: Ada moves her shop to etcd."""

from raft_lab.course.lessons.etcd.pictures import compare_and_swap, keys
from raft_lab.course.lessons.etcd.pictures.rehearsals.box_office import box_office_picture
from raft_lab.course.lessons.etcd.pictures.rehearsals.workers import Hall, Sell
from raft_lab.course.lessons.etcd.pictures.revisions.picture import revisions_picture
from raft_lab.course.pictures.lanes.scene import lanes_picture
from raft_lab.course.pictures.stack.film import stack_picture
from raft_lab.kv import KV, KVServer, Put, create_revision
from raft_lab.raft import Server
from raft_lab.view.widget import Picture


def a_page_on_raft(*, server: type[Server] = KVServer) -> Picture:
    """Lead you through the talk's demo: a page follows its key while one member dies, and then another.

    Args:
        server: the class of the members. With `as_server(Raft, KVServer)`, they run your own Raft, and only the
            leader dies.

    Raises:
        RaftLabError: if these servers break a promise, or keep the story from going on.

    Example:
        >>> from raft_lab.course.scenes import etcd
        >>> picture = etcd.a_page_on_raft()  # a notebook shows it at the end of a cell
    """
    is_the_engine = server is KVServer
    ending = "The leader died, and *the web page missed nothing*. That was the talk’s first demo."
    if is_the_engine:
        ending = "With a majority back, the entry was committed after all. *A put that times out may still happen.*"
    film = keys.colours(loses_majority=is_the_engine, server=server)
    return stack_picture(film, "Colour the web page", ending, unfolds=is_the_engine)


def box_office(sell: Sell, *, fault: str = "") -> Picture:
    """Let two workers run `sell`, one for Ben and one for Cleo, in the order that you choose.

    Args:
        sell: a function that gets a client of etcd, the hall and the customer's name.
        fault: what you can do to a worker that holds a lock: "crash", "freeze", or "" for nothing.
    """
    return box_office_picture(sell, fault=fault)


def two_workers_count() -> Picture:
    """Let you drag one worker's start along another's, first with plain puts, and then with compare-and-swap."""
    return lanes_picture(compare_and_swap.scene())


def the_past_of(store: KV) -> Picture:
    """Draw the revisions of your store. You can drag a read into the past, and a compaction past a watch.

    The picture shows what is committed, even while members are down, and follows your later changes. It has room for
    the last seven revisions, and for the four keys that have changed most recently. Dragging never changes the store.

    Args:
        store: a client of a simulated cluster, such as `KV(3)`.

    Raises:
        TypeError: if `store` is anything else, such as a client of a real etcd.

    Example:
        >>> from raft_lab import KV
        >>> from raft_lab.course.scenes import etcd
        >>> store = KV(3)
        >>> picture = etcd.the_past_of(store)
        >>> _ = store.put("seat14", "Ben")
        >>> picture.text
        'Your store is at revision 2. Now: seat14 = Ben.'
    """
    if not isinstance(store, KV) or not hasattr(store, "cluster"):
        raise TypeError(f"the_past_of takes a client of a simulated cluster, such as KV(3), not {store!r:.100}")
    return revisions_picture(store.cluster)


def the_last_rehearsal() -> Picture:
    """Let two workers check their lock right before they print. You can freeze the one that holds it."""
    return box_office_picture(_sell_with_a_second_check, fault="freeze")


def _sell_with_a_second_check(store: KV, hall: Hall, customer: str) -> None:
    lease = store.lease(5).keep_alive()
    lock = Put(b"lock", customer.encode(), lease=lease.id)
    while not store.txn(create_revision("lock") == 0, lock).succeeded:
        store.wait(1)
    if hall.is_free(14) and any(kv.lease == lease.id for kv in store.get("lock").kvs):
        hall.print_ticket(14, customer)
    lease.revoke()
