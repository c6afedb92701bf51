"""The widget, which follows a cluster's store. It sends no request, and lets no time pass."""

from dataclasses import asdict

from raft_lab.course.lessons.etcd.pictures.revisions import captions
from raft_lab.course.lessons.etcd.pictures.revisions.past import Past, past_of
from raft_lab.kv.store.store import Store
from raft_lab.sim import Cluster
from raft_lab.view.payload import Json
from raft_lab.view.widget import Picture


def revisions_picture(cluster: Cluster) -> Picture:
    """Draw the store of a cluster of `KVServer`s, and draw it again whenever it changes."""
    picture = Picture("course/lessons/etcd/static/revisions/revisions.js", {}, "")
    drawn: Store | None = None

    def refresh() -> None:
        nonlocal drawn
        store = _committed_store(cluster)
        if store is not drawn:
            drawn = store
            past = past_of(store)
            now = captions.of_read(past, past.latest)
            picture.text = " ".join([now["headline"], now["reason"], *past.omissions])
            picture.data = _encode(past)

    refresh()
    picture._stop_listening = cluster.on_change(refresh)
    return picture


def _committed_store(cluster: Cluster) -> Store:
    """Return the result of all committed entries. A member's own store can lag behind, and a crash wipes it."""
    ghosts = cluster.world.ghosts
    machine = ghosts.machine(ghosts.committed.last_index)
    if ghosts.wiped:  # committed entries may be lost with the disks, so only the members know what is left
        members = cluster.world.servers.values()
        machine = max(members, key=lambda member: (member.is_leader, member.last_applied)).machine
    store: Store = machine.data
    return store


def _encode(past: Past) -> Json:
    revisions = range(past.first, past.latest + 1)
    watch = None
    if start := past.watch_from:
        cuts = [captions.of_cut(past, start, cut) for cut in revisions]
        watch = {"start": start, "cuts": cuts, "recovery": captions.of_recovery(past)}
    return {**asdict(past), "reads": [captions.of_read(past, revision) for revision in revisions], "watch": watch}
