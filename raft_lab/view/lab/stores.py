"""The content of a cluster's key-value store for the lab: keys, leases, the latest request, and watches."""

from itertools import islice
from typing import TYPE_CHECKING, Any

from raft_lab.raft import Command, State
from raft_lab.sim import Cluster, World
from raft_lab.view.lab.answers import Json

if TYPE_CHECKING:
    from raft_lab.kv.clients.watch import Watch
    from raft_lab.kv.store.store import Store

MOST_KEYS = 40  # how many keys are shown; the rest are only counted
MOST_EVENTS = 3
MOST_WORDS = 160  # longer requests, such as those that write Kubernetes objects, are cut; the keys show their results


def holds_store(world: World) -> bool:
    """Return whether the servers' state machine is an etcd store."""
    return hasattr(next(iter(world.servers.values())).machine.data, "revision")


def picture(cluster: Cluster, world: World) -> Json:
    """Return the store of the running member that has applied the most entries; if several have, that of the leader."""
    from raft_lab.kv.clients.clients import clients_of

    watches = clients_of(cluster).watches
    up = [state for state in world.servers.values() if state.id not in world.crashed] or list(world.servers.values())
    shown = max(up, key=lambda state: (state.last_applied, state.is_leader))
    store: Store = shown.machine.data
    return {
        "member": shown.id,
        "revision": store.revision,
        "compacted": max(store.compacted, 0),
        "revisions": {state.id: state.machine.data.revision for state in world.servers.values()},
        "keys": {_text(kv.key): _key(kv) for kv in islice(store.keys, MOST_KEYS)},
        "hidden": max(0, len(store.keys) - MOST_KEYS),
        "leases": {
            f"{lease.id:x}": {
                "ttl": lease.ttl,
                "deadline_us": lease.deadline_us,
                "keys": ", ".join(_text(key) for key in sorted(lease.keys)),
            }
            for lease in sorted(store.leases.values(), key=lambda lease: lease.id)
        },
        "last": _last(shown),
        "watches": {f"w{number}": _watch(watch, world) for number, watch in enumerate(watches, 1) if not watch.ended},
    }


def _text(text: bytes) -> str:
    return text.decode(errors="backslashreplace")


def _key(kv: Any) -> Json:
    return {
        "value": _text(kv.value),
        **{part: getattr(kv, part) for part in ("create_revision", "mod_revision", "version")},
        "lease": f"{kv.lease:x}" if kv.lease else "",
    }


def _last(state: State) -> Json:
    """Return the latest applied request, and the answer to its client."""
    is_there = state.log.first_index <= state.last_applied <= state.log.last_index
    command = state.log.entry(state.last_applied).value if is_there else None
    if not isinstance(command, Command):
        return {"text": "", "outcome": ""}
    session = state.machine.sessions.get(command.client)
    reply = session.reply if session is not None and command.seq and session.seq == command.seq else None
    text = str(command)
    return {"text": text if len(text) <= MOST_WORDS else f"{text[:MOST_WORDS]}…", "outcome": _outcome(reply)}


def _outcome(reply: Any) -> str:
    if reply is None:
        return ""
    if not hasattr(reply, "revision"):
        return str(reply)
    branch = {True: "then", False: "else", None: ""}[getattr(reply, "succeeded", None)]
    return f"takes the {branch!r} branch, revision {reply.revision}" if branch else f"revision {reply.revision}"


def _watch(watch: "Watch", world: World) -> Json:
    """Return what a watch has received from the member that serves it at this step."""
    member = watch.serving(world)
    store: Store | None = world.servers[member].machine.data if member else None
    events = watch.latest(store, MOST_EVENTS) if store is not None else ()
    return {
        "what": str(watch.request),
        "member": member or "",
        "revision": store.revision if store is not None else 0,
        "events": [f"{event.kv.mod_revision}: {event}" for event in events],
    }
