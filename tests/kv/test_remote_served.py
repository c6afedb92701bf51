"""The client of a real etcd, over real gRPC, against a member that we serve in this process."""

import pytest

from raft_lab import Cluster, Timing
from raft_lab.kv import KV, EtcdError, KVServer, Put, Range, version


def visit(store):
    """Use each kind of call once, and return the answers."""
    watch = store.watch("x", prev_kv=True)
    lease = store.lease(600, id=7)
    answers = [store.put("x", "1", lease=lease), lease.keep_alive_once(), store.ask(watch)[0].events]
    answers.append(store.txn(version("x") == 0, Put("x", "2"), Range("x")))
    with store.lock("door", lease) as turn:
        answers += [turn, store.get("", prefix=True)]
    with pytest.raises(EtcdError) as refusal:
        store.put("x", lease=8)
    watch.cancel()
    [member] = store.connection.members()
    return [*answers, refusal.value, member["is leader"], member["revision"]]


@pytest.mark.tools
def test_a_client_gets_the_same_answers_over_grpc_as_inside_the_simulation():
    from raft_lab.tools import serve

    def cluster():
        led = Cluster(1, server=KVServer, timing=Timing(heartbeat_ms=100))
        led.elect("S1")
        return led

    with serve.etcd(cluster()) as served:
        remote = KV.connect(*served, timeout=60)
        try:
            assert visit(remote) == visit(KV(cluster()))
        finally:
            remote.close()
