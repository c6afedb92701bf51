"""Our elector in real time, in a thread, against an API server that the official client reaches."""

from __future__ import annotations

import json
import threading
import time
from typing import Any

import kubernetes

from kube.scripted import run_program
from raft_lab.kube.api.errors import ApiError
from raft_lab.kube.api.requests import Create, Get, Update
from raft_lab.kube.election.context import Context
from raft_lab.kube.election.elector import LeaderCallbacks, LeaderElectionConfig, LeaderElector
from raft_lab.kube.election.locks import ObjectLock
from raft_lab.tools.serve.kubernetes_api.apiserver import Kubernetes


class RealClock:
    """This machine's clocks."""

    time_us = property(lambda self: time.monotonic_ns() // 1000)

    def now_us(self) -> int:
        return time.monotonic_ns() // 1000

    def wall_us(self) -> int:
        return time.time_ns() // 1000

    def step(self, us: int) -> None:
        time.sleep(us / 1e6)


class RealElector:
    """A candidate for the Lease `default/<election>`, and what its callbacks were told."""

    def __init__(self, k8s: Kubernetes, election: str, identity: str) -> None:
        self.started, self.stopped = threading.Event(), threading.Event()
        callbacks = LeaderCallbacks(lambda work: self.started.set(), self.stopped.set, lambda leader: None)
        lock = ObjectLock("leases", "default", election, identity)
        config = LeaderElectionConfig(lock, callbacks, 4_000_000, 3_000_000, 1_000_000, release_on_cancel=True)
        clock = RealClock()
        self.elector = LeaderElector(config, clock)
        self._context = Context(clock)
        self._client = kubernetes.config.new_client_from_config(str(k8s.kubeconfig))
        self._objects = kubernetes.client.CustomObjectsApi(self._client)
        self._thread = threading.Thread(
            target=run_program, args=(self.elector.run(self._context), self._ask, clock), daemon=True
        )
        self._thread.start()

    def cancel(self, patience: float) -> None:
        """Cancel its context, and wait until it has released the lease and ended."""
        self._context.cancel()
        self._thread.join(patience)
        assert not self._thread.is_alive()
        self._client.close()

    def _ask(self, request: Any) -> Any:
        leases = ("coordination.k8s.io", "v1", "default", "leases")
        try:
            match request:
                case Get():
                    return self._objects.get_namespaced_custom_object(*leases, request.name)
                case Create():
                    return self._objects.create_namespaced_custom_object(*leases, request.object)
                case Update():
                    return self._objects.replace_namespaced_custom_object(*leases, request.name, request.object)
        except kubernetes.client.ApiException as error:
            status = json.loads(error.body)
            raise ApiError(status["code"], status["reason"], status["message"]) from None
