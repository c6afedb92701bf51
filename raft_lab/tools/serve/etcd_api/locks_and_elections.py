"""etcd's services Lock and Election, which run the clients' programs on the server (etcd's v3lock and v3election).

The etcdctl commands `lock` and `elect` do not use these services. They run the same algorithm themselves.
"""

# ruff: noqa: N802 - the methods have their names in etcd's protocol

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from raft_lab.kv.clients import concurrency
from raft_lab.kv.clients.concurrency import Turn
from raft_lab.kv.clients.process import Program, one_request
from raft_lab.kv.protocol import errors, requests as etcd, wire
from raft_lab.kv.protocol.errors import NO_LEADER, EtcdError
from raft_lab.tools.serve.etcd_api.member import random_lease_id
from raft_lab.tools.serve.etcd_api.service import Service

SESSION_SECONDS = 60  # The duration of the lease if the request names none. Nobody renews it.


def _error(text: str) -> EtcdError:
    """Return an error as these two services report it: without a specific code."""
    return EtcdError("UNKNOWN", text)


class _QueueService(Service):
    """What locks and elections share: clients put a key into a queue, and wait until theirs is the oldest."""

    async def _run(self, program: Program) -> Any:
        """Run a program, and return its result. Errors keep their text but lose their code, except `NO_LEADER`."""
        try:
            return await self.member.run(program)
        except concurrency.SessionExpired:
            raise _error("session expired") from None
        except EtcdError as error:
            if error == NO_LEADER:
                raise
            raise _error(error.text) from None

    async def _new_lease(self) -> int:
        request = etcd.LeaseGrant(SESSION_SECONDS, random_lease_id())
        granted: etcd.LeaseGrantResponse = await self._run(one_request(request))
        return granted.id

    async def _wait_for_turn(self, queue: bytes, lease: int, value: bytes = b"") -> Turn:
        """Join a queue, and wait. If the client cancels the call, delete its key from the queue."""
        try:
            turn: Turn = await self._run(concurrency.acquire(queue, lease, value))
        except asyncio.CancelledError:
            leave = one_request(etcd.DeleteRange(concurrency.key_of(queue, lease)))
            self.live.begin(leave, self.member.name, then=lambda _: None)  # nobody waits for the answer
            raise
        return turn


class LockService(_QueueService):
    """Lets one client at a time hold a lock."""

    name = "Lock"

    async def Lock(self, message: Any) -> Any:
        """Wait until the client holds the lock. A second call with the same lease returns at once."""
        if message.lease:
            lease = message.lease
            await self._check_lease_exists(lease)
        else:
            lease = await self._new_lease()
        turn = await self._wait_for_turn(message.name, lease)
        return self.response("LockResponse", key=turn.key)

    async def Unlock(self, message: Any) -> Any:
        """Release the lock."""
        deleted = await self._run(one_request(etcd.DeleteRange(message.key)))
        return self.response("UnlockResponse", deleted.revision)

    async def _check_lease_exists(self, lease: int) -> None:
        response = await self._run(one_request(etcd.LeaseTimeToLive(lease)))
        if response.ttl < 0:  # this is how etcd says that there is no such lease
            raise _error(errors.LEASE_NOT_FOUND.text)


class ElectionService(_QueueService):
    """Elects a leader among clients. This has nothing to do with the leader of the Raft cluster."""

    name = "Election"

    async def Campaign(self, message: Any) -> Any:
        """Wait until the client is elected."""
        lease = message.lease or await self._new_lease()
        turn = await self._wait_for_turn(message.name, lease, message.value)
        key = wire.message_class("LeaderKey")(name=message.name, key=turn.key, rev=turn.revision, lease=lease)
        return self.response("CampaignResponse", leader=key)

    async def Proclaim(self, message: Any) -> Any:
        """Change the leader's value."""
        is_leader = await self._run(concurrency.proclaim(_turn_of(message), message.value))
        if not is_leader:
            raise _error("election: not leader")
        return self.response("ProclaimResponse")

    async def Leader(self, message: Any) -> Any:
        """Return the leader's key and value."""
        leader = await self._run(concurrency.leader(message.name))
        if leader is None:
            raise _error("election: no leader")
        return self._leader_response(leader, self.member.store.revision)

    async def Observe(self, message: Any, context: Any) -> AsyncIterator[Any]:
        """Send the leader's key and value, now and after every change."""
        election = bytes(message.name)
        prefix = election + b"/"
        queue_has_changed = asyncio.Event()
        request = etcd.WatchCreate(prefix, etcd.prefix_end(prefix))
        watch = self.live.watch(request, lambda _: queue_has_changed.set(), self.member.name)
        last_sent: etcd.KeyValue | None = None
        try:
            while True:
                queue_has_changed.clear()
                leader = await self._run(concurrency.leader(election))
                if leader is not None and leader != last_sent:
                    last_sent = leader
                    yield self._leader_response(leader, leader.mod_revision)
                await queue_has_changed.wait()
        finally:
            watch.cancel()

    async def Resign(self, message: Any) -> Any:
        """Give up leadership."""
        await self._run(concurrency.release(_turn_of(message)))
        return self.response("ResignResponse")

    def _leader_response(self, leader: etcd.KeyValue, revision: int) -> Any:
        return self.response("LeaderResponse", revision, kv=wire.to_message(leader))


def _turn_of(message: Any) -> Turn:
    """Return the place in the queue that `Campaign` gave to the client, and that the client now sends back."""
    if not message.HasField("leader"):
        raise _error('"leader" field must be provided')
    return Turn(message.leader.key, message.leader.rev)
