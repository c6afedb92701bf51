"""The content of a cluster's key-value store for the lab: keys, leases, the latest request, and watches.

Most clusters have no such store, so this module does not import `raft_lab.kv`, except for its types.
"""

from itertools import islice
from typing import TYPE_CHECKING, Any

from raft_lab.raft import Command, State
from raft_lab.sim import World
from raft_lab.sim.cluster.base_cluster import BaseCluster
from raft_lab.view.payload import Json

if TYPE_CHECKING:
    from raft_lab.kv import KeyValue
    from raft_lab.kv.clients.watch import Watch
    from raft_lab.kv.store.store import Store

MAX_KEYS = 40  # how many keys are shown; the rest are only counted
MAX_EVENTS = 3  # how many of the latest events of each watch are shown
MAX_REQUEST_CHARS = 160  # writes of Kubernetes objects are longer, but the keys show their results


def holds_store(world: World) -> bool:
    """Return whether the servers' state machine is an etcd store."""
    any_server = next(iter(world.servers.values()))
    return hasattr(any_server.machine.data, "revision")


def encode_store(cluster: BaseCluster, world: World) -> Json:
    """Return the store in this world, together with the watches of the cluster's clients."""
    member = _most_advanced_member(world)
    store: Store = member.machine.data
    watches = enumerate(cluster.clients.watches if cluster.clients else (), start=1)
    return {
        "member": member.id,
        "revision": store.revision,
        "compacted": max(store.compacted, 0),  # it is -1 before the first compaction
        "revisions": {state.id: state.machine.data.revision for state in world.servers.values()},
        "keys": {_text(kv.key): _encode_key(kv) for kv in islice(store.keys, MAX_KEYS)},
        "hidden": max(0, len(store.keys) - MAX_KEYS),
        "leases": _encode_leases(store),
        "last": _encode_last_request(member),
        "watches": {f"w{number}": _encode_watch(watch, world) for number, watch in watches if not watch.ended},
    }


def _most_advanced_member(world: World) -> State:
    """Return the running member that has applied the most entries; if several have, prefer the leader."""
    running = [state for state in world.servers.values() if state.id not in world.crashed]
    return max(running or world.servers.values(), key=lambda state: (state.last_applied, state.is_leader))


def _text(data: bytes) -> str:
    return data.decode(errors="backslashreplace")


def _encode_key(kv: "KeyValue") -> Json:
    return {
        "value": _text(kv.value),
        "create_revision": kv.create_revision,
        "mod_revision": kv.mod_revision,
        "version": kv.version,
        "lease": f"{kv.lease:x}" if kv.lease else "",
    }


def _encode_leases(store: "Store") -> Json:
    """Return the leases by their ids, which are hexadecimal as in etcdctl."""
    leases = {}
    for lease in sorted(store.leases.values(), key=lambda lease: lease.id):
        keys = ", ".join(_text(key) for key in sorted(lease.keys))
        leases[f"{lease.id:x}"] = {"ttl": lease.ttl, "deadline_us": lease.deadline_us, "keys": keys}
    return leases


def _encode_last_request(state: State) -> Json:
    """Return the latest applied request, and the answer to its client."""
    is_in_log = state.log.first_index <= state.last_applied <= state.log.last_index
    command = state.log.entry(state.last_applied).value if is_in_log else None
    if not isinstance(command, Command):
        return {"text": "", "outcome": ""}
    text = str(command)
    if len(text) > MAX_REQUEST_CHARS:
        text = f"{text[:MAX_REQUEST_CHARS]}…"
    return {"text": text, "outcome": _outcome_text(_stored_reply(state, command))}


def _stored_reply(state: State, command: Command) -> Any:
    """Return the reply to a command if its client's session still has it, or else None."""
    if command.seq == 0:  # it opens a session, or belongs to none
        return None
    session = state.machine.sessions.get(command.client)
    if session is None or session.seq != command.seq:  # a session keeps only its latest reply
        return None
    return session.reply


def _outcome_text(reply: Any) -> str:
    if reply is None:
        return ""
    if not hasattr(reply, "revision"):
        return str(reply)
    if not hasattr(reply, "succeeded"):  # only the reply to a transaction has this field
        return f"revision {reply.revision}"
    branch = "then" if reply.succeeded else "else"
    return f"takes the {branch!r} branch, revision {reply.revision}"


def _encode_watch(watch: "Watch", world: World) -> Json:
    """Return what a watch has received from the member that serves it at this step."""
    member = watch.serving(world)
    if not member:
        return {"what": str(watch.request), "member": "", "revision": 0, "events": []}
    store: Store = world.servers[member].machine.data
    return {
        "what": str(watch.request),
        "member": member,
        "revision": store.revision,
        "events": [f"{event.kv.mod_revision}: {event}" for event in watch.latest(store, MAX_EVENTS)],
    }
