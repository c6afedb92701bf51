"""How a client reaches the store of a simulated cluster. `raft_lab.kv.remote` connects to a real etcd."""

from collections.abc import Callable
from typing import Any

from raft_lab.kv.clients.call import Caller
from raft_lab.kv.clients.clients import Clients, clients_of
from raft_lab.kv.clients.members import members_of
from raft_lab.kv.clients.process import Program
from raft_lab.kv.clients.starters import Turns
from raft_lab.kv.clients.watch import BaseWatch
from raft_lab.kv.protocol.errors import NO_LEADER, EtcdError
from raft_lab.kv.protocol.requests import WatchCreate
from raft_lab.kv.rebuilding import is_rebuilt
from raft_lab.sim.cluster.cluster import Cluster
from raft_lab.sim.earlier_rules import Edition, edition_of
from raft_lab.sim.leading import newest_leader

DOWN = "is down"


class ClusterConnection:
    """A connection to a simulated cluster. Its programs run in the cluster's time."""

    def __init__(self, cluster: Cluster, name: str, member: str | None) -> None:
        self.cluster = cluster
        caller = self.clients.caller(name, member)
        # A connection keeps only values, so that its copy finds the same client in the copy of the cluster.
        self._name = caller.name
        self._member = member
        self._patience = caller.patience

    def __setstate__(self, state: dict[str, Any]) -> None:
        vars(self).update(state)
        if hasattr(self.cluster, "clients"):  # not yet, if a program on the cluster's own tape refers to this client
            _ = self.caller  # so that no new client takes its name

    @property
    def clients(self) -> Clients:
        """All clients of the cluster."""
        return clients_of(self.cluster)

    @property
    def caller(self) -> Caller:
        """This client."""
        return self.clients._caller_named(self._name, self._member, self._patience)

    @property
    def turns(self) -> Turns:
        """The locks and elections that this client has won and not given up, at the present step."""
        return self.caller.turns

    def run(self, program: Program) -> Any:
        """Run a program to its end, and return its result."""
        with self.cluster.lock:
            self._check_member()
            return self.clients.finish(self.clients.proceed(self.caller, program))

    def _check_member(self) -> None:
        world = self.cluster.world
        if self._member is None or self._member in members_of(world):
            return
        leader = newest_leader(world)
        may_be_joining = leader is None or self._member in leader.configuration.members
        if not may_be_joining:
            problem = f"this client asks only {self._member}, which is not a member of the cluster now"
            raise EtcdError("UNAVAILABLE", f"{problem}. To ask the present members, use KV(cluster)")

    def begin(self, program: Program, earlier: str | None = None) -> str:
        """Start a program in the background, unless the `earlier` one is running. Return a handle for `stop`.

        The handle is the name of the client that runs the program, which means the same at every step.
        """
        with self.cluster.lock:
            self.clients.catch_up()
            name = earlier or self.clients._unused_name(self._name)
            if not self.clients._processes_of(name):
                self.clients.proceed(self.clients._caller_named(name, self._member, self._patience), program)
            return name

    def stop(self, handle: str) -> None:
        """End a program that `begin` has started, if it is running."""
        with self.cluster.lock:
            for process in self.clients._processes_of(handle):
                self.clients.stop(process)

    def is_running(self, handle: str) -> bool:
        """Return whether a program that `begin` has started is running at the present step."""
        with self.cluster.lock:
            self.clients.catch_up()
            return bool(self.clients._processes_of(handle))

    def result_of(self, handle: str) -> Any:
        """Return the result of a program that `begin` has started to renew a lease. If it was stopped, return None."""
        process = self.clients._ended_renewals.get(handle)
        return None if process is None else process.result

    def watch(self, request: WatchCreate, member: str | None) -> BaseWatch:
        """Start a watch at `member`. By default, it begins at the server that gets this client's requests."""
        only_there = self._member is not None and edition_of(self.cluster.world.behaviour) >= Edition.V1_8
        return self.clients._watch(request, member or self._member or self.cluster._leader_to_ask, only_there)

    def follow(self, watch: Any, listener: Callable[[], object]) -> Callable[[], None]:
        """Call `listener` whenever a watch may have new events. Return a function to end this."""
        return self.cluster.on_change(listener)

    def wait(self, seconds: float) -> None:
        """Let the cluster's time pass."""
        with self.cluster.lock:
            self.clients.run(seconds * 1000)

    def close(self) -> None:
        """Do nothing: only a connection to a real etcd must be closed."""

    def members(self) -> list[dict[str, Any]]:
        """Return the status of each member."""
        return [_status(self.cluster, name) for name in self.cluster.servers]

    def __str__(self) -> str:
        return f"{self.caller.name} of {self.cluster!r}"


def status_without_answer(member: str) -> dict[str, Any]:
    """Return the status of a member that is down. It reports no numbers."""
    numbers = dict.fromkeys(("raft term", "raft index", "raft applied index", "revision"))
    return {"member": member, "is leader": False, "is learner": False, **numbers, "errors": DOWN}


def _status(cluster: Cluster, name: str) -> dict[str, Any]:
    state = cluster[name]
    if name in cluster.world.crashed:
        return status_without_answer(name)
    return {
        "member": name,
        "is leader": state.is_leader,
        "is learner": name in state.configuration.learners,
        "raft term": state.current_term,
        "raft index": state.log.last_index,
        "raft applied index": state.last_applied,
        "revision": state.machine.data.revision if is_rebuilt(state) else None,
        "errors": "" if state.leader_id else NO_LEADER.text,
    }
