"""A server of a live cluster, as a member of an etcd cluster."""

import asyncio
import hashlib
import secrets
from collections import Counter
from collections.abc import Callable
from typing import Any

from raft_lab import ActionRefused, State
from raft_lab.kv.clients.call import Unknown
from raft_lab.kv.clients.forwarding import PATIENCE, leader_for
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import TIMED_OUT, EtcdError, server_error
from raft_lab.kv.protocol.requests import Range, Request
from raft_lab.kv.rebuilding import is_rebuilt
from raft_lab.kv.store.store import Store
from raft_lab.raft import Leader, Rejected
from raft_lab.raft.reconfiguration import CHANGE_IN_PROGRESS
from raft_lab.sim import Action, World
from raft_lab.sim.traits import ServerTraits
from raft_lab.tools.serve.live import Live, Stopped

VERSION = "3.4.31"  # of the etcd that the services imitate. Patroni and others need it to consist of three numbers.
CLUSTER_VERSION = "3.4.0"

NEVER_PROPOSED = EtcdError("UNKNOWN", "context deadline exceeded")  # etcd's answer to a write that found no leader
STOPPED = server_error("UNAVAILABLE", "server stopped")
UNHEALTHY = server_error("UNAVAILABLE", "unhealthy cluster")

_POLL_SECONDS = 0.005
_RETRY_US = 50_000


def random_lease_id() -> int:
    """Return an id for a lease whose client has not chosen one. It is positive, because 0 means no lease."""
    return secrets.randbits(63) or 1


def _id_from(text: str) -> int:
    """Return a 64-bit id that depends only on the text, like etcd's ids. It is odd, so that it is never 0."""
    digest = hashlib.blake2b(text.encode(), digest_size=8).digest()
    return int.from_bytes(digest, "big") | 1


def _paused_by(error: Exception) -> EtcdError:
    """Return the error for clients after an exception has paused the cluster."""
    return EtcdError("INTERNAL", f"raft_lab: an error has paused the cluster: {error}")


class Directory:
    """The ids and addresses of the members. All ids are derived from the cluster's name, as in etcd.

    Attributes:
        cluster_id: the id of the cluster.
        client_urls: the address of each member that has started, by the server's name.
        peer_urls: the addresses for other members, as far as clients have set them. They have no effect here.
    """

    def __init__(self, live: Live, name: str) -> None:
        self.live = live
        self.name = name
        self.cluster_id = _id_from(name)
        self.client_urls: dict[str, str] = {}
        self.peer_urls: dict[str, tuple[str, ...]] = {}

    def id_of(self, name: str) -> int:
        """Return the id of the member with this name."""
        return _id_from(f"{self.name}/{name}")

    def name_of(self, id: int) -> str | None:
        """Return the name of the member with this id, or None if there is none."""
        return next((name for name in self.live.world.servers if self.id_of(name) == id), None)

    def peers_of(self, name: str) -> tuple[str, ...]:
        """Return a member's peer URLs. The default is an address that does not really exist."""
        return self.peer_urls.get(name, (f"http://{name}:2380",))


class Member:
    """One server, as its clients see it. Its methods raise an `EtcdError` if a request is refused or gets no answer.

    Attributes:
        name: the server's name, such as S1.
        id: its id in etcd's protocol.
        calls_started: how many calls of each method have begun.
        calls_ended: how many calls of each method have ended, by their status code.
    """

    def __init__(self, directory: Directory, name: str) -> None:
        self.directory = directory
        self.live = directory.live
        self.name = name
        self.id = directory.id_of(name)
        self.calls_started: Counter[wire.Method] = Counter()
        self.calls_ended: Counter[tuple[wire.Method, str]] = Counter()

    @property
    def state(self) -> State:
        """The server's state, as far as clients may know it."""
        return self.live.world.servers[self.name]

    @property
    def store(self) -> Store:
        """The store that this member has applied."""
        store: Store = self.state.machine.data
        return store

    @property
    def is_learner(self) -> bool:
        """Whether this member gets the log, but may not vote."""
        return self.name in self.state.configuration.learners

    def leader_in(self, world: World) -> State:
        """Return the leader that this member can reach, or raise `UNHEALTHY` if there is none."""
        name = leader_for(world, self.name)
        if name is None or not world.servers[name].is_leader:
            raise UNHEALTHY
        return world.servers[name]

    def refuse_if_disk_failed(self) -> None:
        """Refuse all requests after the disk has failed. A real etcd would exit."""
        if self.live.lost and self.live.trouble is not None:
            raise _paused_by(self.live.trouble)

    def refuse_if_left_out(self, feature: str) -> None:
        """Refuse a request that needs a feature which these servers lack. `raft/omissions.py` names the features."""
        if reason := ServerTraits(self.live.world.behaviour).why_without(feature):
            raise EtcdError("UNIMPLEMENTED", f"raft_lab: {reason}")

    async def wait_until_rebuilt(self) -> None:
        """After a restart, wait until the store is at least as new as before. Until then, etcd answers no call."""
        await self.wait_until(lambda: is_rebuilt(self.state))

    async def ask(self, request: Request) -> Any:
        """Carry out a client's request, and return the response."""
        return await self.run(one_request(request))

    async def confirm_with_majority(self) -> None:
        """Wait until a majority has confirmed that the cluster works. Any linearizable read does that."""
        await self.ask(Range(b"\0", count_only=True))

    async def run(self, program: Program) -> Any:
        """Run a program whose requests go through this member, and return its result."""
        try:
            return await self.live.ask(program, self.name)
        except Unknown as error:
            if error.why:  # a reason is given only if the request never reached a leader
                raise NEVER_PROPOSED from None
            raise TIMED_OUT from None
        except Stopped:
            raise STOPPED from None
        except Exception as error:
            if self.live.trouble is error:
                raise _paused_by(error) from None
            raise

    async def ask_leader[A: Action](self, action_for: Callable[[State], A], if_refused: EtcdError) -> A:
        """Let the leader perform an administrator's action, and return the action.

        If the leader is busy with another change of members or of leadership, try again until that is over.

        Args:
            action_for: takes the state of the current leader, and returns the action.
            if_refused: the error to raise if the leader refuses for another reason.
        """
        cluster = self.live.cluster
        for _ in range(PATIENCE.deadline_us // _RETRY_US):
            self.refuse_if_disk_failed()
            with cluster.lock:
                leader = self.leader_in(cluster.world)
                action = action_for(leader)
                try:
                    step = cluster.perform(action)
                except ActionRefused:
                    raise if_refused from None
            reply = step.transition.reply
            if not isinstance(reply, Rejected):
                return action
            is_handing_over = isinstance(leader.role, Leader) and leader.role.transferee is not None
            if not is_handing_over and reply.reason != CHANGE_IN_PROGRESS:
                raise if_refused
            await asyncio.sleep(_RETRY_US / 1e6)
        raise TIMED_OUT

    async def wait_until(self, condition: Callable[[], bool], if_late: EtcdError = TIMED_OUT) -> None:
        """Wait until a condition is true, or raise `if_late` when a request would time out in the cluster's time."""
        deadline_us = self.live.cluster.schedule.now_us + PATIENCE.deadline_us
        while not condition():
            self.refuse_if_disk_failed()
            if self.live.cluster.schedule.now_us >= deadline_us:
                raise if_late
            await asyncio.sleep(_POLL_SECONDS)
