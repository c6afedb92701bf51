"""What a saved run holds, in words that do not depend on how raft_lab is built."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from typing import Any

from raft_lab import Cluster, Envelope, History, Server
from raft_lab.base.values import LATER
from raft_lab.kube import Electors
from raft_lab.kv import Clients


class Counting(Server):
    """Handlers of one's own: it counts votes and remembers who asked for them."""

    durable = {"asked": set()}
    volatile = {"votes": {}, "order": []}

    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.asked.add(m.src)
        self.order.append(m.src)
        self.votes[m.src] = self.votes.get(m.src, 0) + 1


def facts(cluster: Cluster) -> Iterator[str]:
    """Every step, with the servers that it changed; then where the run stands."""
    shown: dict[tuple[int, str], str] = {}
    for step in cluster.tape:
        after = f" after {step.parent.id}" if step.parent else ""
        named = f" called {cluster.tape.names[step.id]!r}" if step.id in cluster.tape.names else ""
        yield f"{step.id}{after}{named}: {step.action.verb if step.action else 'begin'} at {step.schedule.now_us} us"
        for name, state in step.world.servers.items():
            shown[step.id, name] = line = server(state)
            if step.parent is None or line != shown.get((step.parent.id, name)):
                yield f"    {line}"
    world = cluster.world
    yield f"now at step {cluster.now.id}; crashed: {sorted(world.crashed)}; cut: {sorted(world.cuts)}"
    yield f"violations: {[(step.id, broken.invariant) for step, broken in cluster.violations]}"
    yield from (f"on its way: {plain(message)}" for message in cluster.messages)
    yield from stored(world)


def history_facts(history: History) -> Iterator[str]:
    """Yield every operation and mark of a history, and then its other fields."""
    for operation in history.operations:
        yield plain(operation).replace(", called=0", "")  # the facts leave out defaults, and up to 2.0, this was one
    yield from map(plain, history.marks)
    for name in ("source", "times_us", "steps", "start", "nil_is_unknown"):
        yield f"{name}: {plain(getattr(history, name))}"


def store_facts(cluster: Cluster) -> Iterator[str]:
    """Yield when etcd's keys and leases have changed, and then each server. Numbers of steps do not count."""
    applied, shown = 0, ""
    for step in cluster.history:
        ahead = max(step.world.servers.values(), key=lambda state: state.last_applied)
        if ahead.last_applied <= applied:
            continue
        applied, store = ahead.last_applied, ahead.machine.data
        keys = ", ".join(map(key_value, store.keys))
        leases = sorted((number, lease.ttl) for number, lease in store.leases.items())
        content = f"revision {store.revision}, compacted {store.compacted}, leases {leases}, keys [{keys}]"
        if content != shown:
            yield f"at {step.schedule.now_us} us: {content}"
        shown = content
    yield f"now {cluster.schedule.now_us} us; crashed: {sorted(cluster.world.crashed)}"
    yield from map(server, cluster.world.servers.values())


def client_facts(cluster: Cluster) -> Iterator[str]:
    """Yield the facts of the store, each client's requests and responses, and what each watch has reported."""
    yield from store_facts(cluster)
    clients = Clients(cluster)
    for call in clients.history().operations:
        yield f"{call.client} asked {plain(call.argument)}: {plain(call.result)}, failed {call.failed}"
    for watch in clients.watches:
        yield f"watch of {watch.request.key!r} from {watch.request.start_revision}, ended {watch.ended}"
        for event in watch.events:
            yield f"    {event.type} {key_value(event.kv)}, before {event.prev_kv and event.prev_kv.value!r}"


def pod_facts(pods: Electors) -> Iterator[str]:
    """Yield who led and worked when, each version of the lease, and the guarded writes. Sentences do not count."""
    yield f"now {pods.now_us} us; leader {pods.leader}, workers {list(pods.workers)}"
    yield from (f"{name} is {pods[name].state} after {pods[name].starts} starts" for name in sorted(pods.pods))
    for kind in ("believes", "may", "works", "paused", "cut", "down"):
        yield from (f"{one.who} {kind} from {one.begin_us} to {one.end_us}" for one in pods.timeline.intervals(kind))
    yield from (f"two work from {both.begin_us} to {both.end_us}" for both in pods.overlaps())
    yield from (f"lease: {plain(version.record)}" for version in pods.leases)
    for outcome, writes in {"accepted": pods.guarded.writes, "rejected": pods.guarded.rejected}.items():
        yield from (f"{outcome} at revision {one.revision}: {one.who} with token {one.token}" for one in writes)
    yield from map(server, pods.cluster.world.servers.values())


def key_value(kv: Any) -> str:
    """Return a key of etcd with its value, its revisions and its lease."""
    return f"{kv.key!r}={kv.value!r} (created {kv.create_revision}, written {kv.mod_revision}, lease {kv.lease})"


def server(state: Any) -> str:
    """A server in one line."""
    log = state.log
    return (
        f"{state.id} {type(state.role).__name__}, term {state.current_term}, vote {state.voted_for}, "
        f"log {log.snapshot.last_included_index}..{log.last_index}, committed {state.commit_index}"
    )


def stored(world: Any) -> Iterator[str]:
    """What each server has on its disk."""
    for name, state in world.servers.items():
        yield f"{name}: term {state.current_term}, vote {state.voted_for}, {plain(state.log.snapshot)}"
        yield from (f"    its own {plain(key)}: {plain(item)}" for key, item in sorted(state.extra.items()))
        yield from (f"    {index}. {plain(entry)}" for index, entry in state.log)


def plain(value: Any) -> str:
    """A value with its fields. Those that have their default are left out, so new ones change nothing."""
    if hasattr(value, "contents"):  # etcd's store
        value = value.contents()
    if isinstance(value, Mapping):
        return f"{{{', '.join(sorted(f'{plain(key)}: {plain(item)}' for key, item in value.items()))}}}"
    if isinstance(value, (tuple, frozenset)):
        items = map(plain, value)
        return f"({', '.join(items if isinstance(value, tuple) else sorted(items))})"
    if not dataclasses.is_dataclass(value):
        return repr(value)
    fields = {field.name: getattr(value, field.name) for field in dataclasses.fields(value) if not usual(field, value)}
    return f"{type(value).__name__}({', '.join(f'{name}={plain(item)}' for name, item in fields.items())})"


def usual(field: dataclasses.Field[Any], value: Any) -> bool:
    """Whether a field has its default."""
    if isinstance(value, Envelope) and field.metadata == LATER:  # the engine may fill it only since the run was saved
        return True
    made = field.default_factory
    return getattr(value, field.name) == (field.default if made is dataclasses.MISSING else made())
