"""Saves runs with leases, watches, locks, elections and pods, with the raft_lab that it finds. See README.md."""

import sys
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

from compatibility.facts import client_facts, pod_facts, store_facts
from raft_lab import Cluster, Timing
from raft_lab.kube import Electors, Patch
from raft_lab.kv import KV, NOPUT, KVServer
from raft_lab.kv.clients.concurrency import SessionExpired

FEW_HEARTBEATS = Timing(heartbeat_us=400_000, election_timeout_us=(1_000_000, 2_000_000))


def etcd(seed: int) -> Cluster:
    cluster = Cluster(3, server=KVServer, seed=seed, timing=FEW_HEARTBEATS)
    cluster.run_until(leader=True)
    return cluster


def leases() -> Cluster:
    """One lease expires, one is revoked, and one is renewed and still runs."""
    cluster = etcd(1)
    store = KV(cluster)
    handles = {"expired": store.lease(2), "revoked": store.lease(60), "renewed": store.lease(5)}
    for key, lease in handles.items():
        store.put(key, "yes", lease=lease)
    store.put("plain", "yes")
    store.wait(4)
    handles["renewed"].keep_alive_once()
    handles["revoked"].revoke()
    store.wait(2)
    handles["renewed"].time_to_live(keys=True)
    return cluster


def failover() -> Cluster:
    """A lease expires under another leader than the one that granted it."""
    cluster = etcd(2)
    store = KV(cluster)
    lease = store.lease(6)
    store.put("worker", "alive", lease=lease)
    store.wait(2)
    cluster.crash(cluster.leader)
    cluster.run_until(leader=True)
    lease.time_to_live()
    store.wait(4)
    store.get("worker")
    return cluster


def watches() -> Cluster:
    """Four watches: one loses its member, one has a filter, one begins in the past, and one before a compaction."""
    cluster = etcd(3)
    store = KV(cluster)
    follower = next(name for name in cluster.servers if name != cluster.leader)
    first = store.put("pods/a", "pending").revision
    store.wait(1)
    store.watch("pods/", prefix=True, prev_kv=True, member=follower)
    store.watch("pods/", prefix=True, filters=[NOPUT])
    store.put("pods/a", "running")
    store.watch("pods/a", revision=first)
    store.wait(1)
    cluster.crash(follower)
    store.put("pods/b", "running", lease=store.lease(2))
    store.delete("pods/a")
    store.wait(3)
    store.compact(store.put("other", "unwatched").revision)
    store.wait(1)
    store.watch("pods/a", revision=first)
    store.wait(1)
    return cluster


def locks() -> Cluster:
    """Ada takes a lock and releases it. When she takes it again, her lease expires, and Ben gets the lock."""
    cluster = etcd(4)
    ada, ben = KV(cluster, name="ada"), KV(cluster, name="ben")
    with ada.lock("door", ttl=2) as turn:
        ada.wait(3)
        ada.put("token", str(turn.revision))
    with suppress(SessionExpired), ada.lock("door", ada.lease(2)), ben.lock("door") as turn:
        ben.put("token", str(turn.revision))
    return cluster


def elections() -> Cluster:
    """Ada wins and resigns. Ben wins and stops renewing his lease. Cleo waits for that, and still leads."""
    cluster = etcd(5)
    ada, ben, cleo = (KV(cluster, name=name).election("scheduler", ttl=3) for name in ("ada", "ben", "cleo"))
    ada.campaign("ada")
    ada.proclaim("ada, at a new address")
    ada.resign()
    ben.campaign("ben")
    ben.lease.let_go()
    cleo.campaign("cleo")
    return cluster


def cut_off() -> Cluster:
    """A follower is cut off, with a watch that began there, and one whose client asks only that member."""
    cluster = etcd(8)
    store = KV(cluster)
    store.wait(1)
    follower = next(name for name in cluster.servers if name != cluster.leader)
    store.watch("seat14", member=follower)
    KV(cluster, member=follower).watch("seat14")
    cluster.partition({follower})
    store.put("seat14", "Ben")
    store.wait(4)
    return cluster


def outage() -> Cluster:
    """A lease is kept alive while all members are down for longer than its TTL."""
    cluster = etcd(9)
    store = KV(cluster)
    store.put("worker", "alive", lease=store.lease(3).keep_alive())
    for name in cluster.servers:
        cluster.crash(name)
    store.wait(4)
    for name in cluster.servers:
        cluster.restart(name)
    store.wait(9)
    store.get("worker")
    return cluster


def clocks() -> Cluster:
    """A renewal comes just too late. Then a leader with a fast clock crashes, and the next one grants a lease."""
    timing = Timing(heartbeat_us=400_000, election_timeout_us=(1_000_000, 2_000_000), speeds={"S1": 2})
    cluster = Cluster(3, server=KVServer, seed=10, timing=timing)
    cluster.elect("S1")
    store = KV(cluster)
    late = store.lease(2)
    store.put("late", "yes", lease=late)
    late.time_to_live()
    ends_ms = cluster["S1"].machine.data.leases[late.id].deadline_us / 2000
    store.wait(ms=ends_ms - cluster.time_ms + 1)
    late.keep_alive_once()
    store.wait(4)
    store.put("other", "yes")
    cluster.crash("S1")
    store.put("worker", "alive", lease=store.lease(2))
    store.wait(4)
    store.get("worker")
    return cluster


def two_pods(seed: int, **options: object) -> Electors:
    pods = Electors(etcd(seed), lease_duration=4, renew_deadline=3, retry_period=1, **options)
    pods.start("a")
    pods.run(1)
    pods.start("b", speed=1.1)
    pods.run(1)
    return pods


def paused(fencing: str) -> Electors:
    """The leader sleeps through its lease, and then works beside its successor."""
    pods = two_pods(6, fencing=fencing)
    pods.pause("a", 9)
    pods.run(13)
    return pods


def troubled() -> Electors:
    """The other actions on pods, a new leader of etcd, and an abandoned branch."""
    pods = two_pods(7, fencing="leaseTransitions", release_on_cancel=True)
    pods.crash("a")
    pods.run(1)
    pods.undo()
    pods.write("a")
    pods.stop("a")
    pods.run(3)
    pods.restart("a")
    pods.start("c")
    pods.set_clock("a", speed=1.2, step=30)
    pods.ask(Patch("leases", "default", "demo", {"metadata": {"labels": {"app": "demo"}}}))
    pods.pause("c", 5)
    pods.fail_api(1)
    pods.run(2)
    pods.resume("c")
    pods.delete("c")
    pods.cut("b")
    pods.cluster.crash(pods.cluster.leader)
    pods.run(10)
    pods.mend("b")
    pods.run(1)
    return pods


def save(folder: Path, cluster: Cluster, facts: Iterable[str], with_clients: bool) -> None:
    """Write a run as a file and as a line. Its facts come from the run itself, and not from opening these."""
    folder.mkdir(parents=True)
    cluster.save(folder / "run.json", with_clients=with_clients)
    (folder / "line.txt").write_text(cluster.share(with_clients=with_clients) + "\n", encoding="utf-8")
    (folder / "facts.txt").write_text("\n".join(facts) + "\n", encoding="utf-8")


if __name__ == "__main__":
    saved = Path(sys.argv[1])
    for make in (leases, failover, watches, locks, elections, cut_off, outage, clocks):
        run = make()
        save(saved / "stores" / make.__name__, run, store_facts(run), with_clients=False)
        save(saved / "clients" / make.__name__, run, client_facts(run), with_clients=True)
    for name, pods in {"unfenced": paused("none"), "fenced": paused("resourceVersion"), "troubled": troubled()}.items():
        save(saved / "electors" / name, pods.cluster, pod_facts(pods), with_clients=True)
