"""Elections in real time, on the Kubernetes API of a living cluster."""

import time
from collections.abc import Callable
from pathlib import Path

import kubernetes
import pytest

from raft_lab import Cluster
from raft_lab.kube.pods.electors import Electors
from raft_lab.kv import KVServer
from raft_lab.tools import serve
from raft_lab.tools.serve.kubernetes_api.apiserver import Kubernetes
from serve.kubectl import Kubectl

pytestmark = pytest.mark.slow

PATIENCE = 60
"""Seconds until a test gives up; nothing here takes as long on a machine that has time."""


def wait_for(condition: Callable[[], bool]) -> None:
    until = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < until, "it has not come about"
        time.sleep(0.05)


def spec(k8s: Kubernetes, election: str) -> kubernetes.client.V1LeaseSpec:
    with kubernetes.config.new_client_from_config(str(k8s.kubeconfig)) as client:
        return kubernetes.client.CoordinationV1Api(client).read_namespaced_lease(election, "default").spec


def test_pods_live_on_a_cluster_that_lives_and_whoever_asks_its_api_sees_them() -> None:
    cluster = Cluster(3, server=KVServer)
    with serve.kubernetes(cluster) as k8s:
        electors = Electors(cluster, lease_duration=3, renew_deadline=2, retry_period=0.5)
        electors.start("pod-a")
        wait_for(lambda: electors.leader == "pod-a")
        electors.start("pod-b")
        assert spec(k8s, "demo").holder_identity == "pod-a"

        electors.delete("pod-a")

        wait_for(lambda: electors.leader == "pod-b")
        assert spec(k8s, "demo").holder_identity == "pod-b"
        assert electors.overlaps() == []


@pytest.mark.external
def test_the_lease_knows_that_kubectl_has_written_it(tmp_path: Path) -> None:
    cluster = Cluster(3, server=KVServer)
    with serve.kubernetes(cluster) as k8s:
        electors = Electors(cluster)
        electors.start("pod-a")
        wait_for(lambda: electors.leader == "pod-a")
        kubectl = Kubectl(k8s, tmp_path)
        kubectl("""patch lease demo --type=merge -p '{"spec":{"holderIdentity":"intruder"}}'""")
        kubectl("delete lease demo")
        wait_for(lambda: any(lease.record is None for lease in electors.leases))
    assert [lease.client for lease in electors.leases if not lease.writer] == ["kubectl", "kubectl"]
