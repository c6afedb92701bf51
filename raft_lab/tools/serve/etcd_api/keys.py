"""etcd's services KV and Lease, which turn requests into commands and reads of the cluster."""

# ruff: noqa: N802 - the methods have their names in etcd's protocol

from collections.abc import AsyncIterator
from dataclasses import replace
from typing import Any

from raft_lab.kv.protocol import errors, requests, wire
from raft_lab.kv.protocol.errors import NO_LEADER, TIMED_OUT, EtcdError
from raft_lab.kv.server import refuse_large
from raft_lab.kv.store import leases
from raft_lab.kv.store.transactions import check
from raft_lab.tools.serve.etcd_api.member import random_lease_id
from raft_lab.tools.serve.etcd_api.service import NOT_FOR_LEARNERS, Service


class KVService(Service):
    """Reads and writes keys."""

    name = "KV"
    for_learners = ("Range",)

    async def Range(self, message: Any) -> Any:
        """Read a key or a range of keys. A learner answers only from its own data."""
        if self.member.is_learner and not message.serializable:
            raise NOT_FOR_LEARNERS
        return await self._check_and_carry_out(message)

    async def Put(self, message: Any) -> Any:
        """Write a key."""
        return await self._check_and_carry_out(message)

    async def DeleteRange(self, message: Any) -> Any:
        """Delete a key or a range of keys."""
        return await self._check_and_carry_out(message)

    async def Txn(self, message: Any) -> Any:
        """Carry out a transaction."""
        return await self._check_and_carry_out(message)

    async def Compact(self, message: Any) -> Any:
        """Forget the history before a revision."""
        return await self.member.ask(wire.to_value(message))

    async def _check_and_carry_out(self, message: Any) -> Any:
        request = wire.to_value(message)
        check(request)  # this raises an error for an invalid request, such as one without a key
        refuse_large(request)
        return await self.member.ask(request)


class LeaseService(Service):
    """Creates, renews and revokes leases."""

    name = "Lease"

    async def LeaseGrant(self, message: Any) -> Any:
        """Create a lease. If the client names no id, this member chooses a random one, as in etcd."""
        request: requests.LeaseGrant = wire.to_value(message)
        if request.ttl > leases.MAX_TTL_S:
            raise errors.TTL_TOO_LARGE
        if not request.id:
            request = replace(request, id=random_lease_id())
        return await self.member.ask(request)

    async def LeaseRevoke(self, message: Any) -> Any:
        """End a lease, and delete its keys."""
        return await self.member.ask(wire.to_value(message))

    async def LeaseTimeToLive(self, message: Any) -> Any:
        """Say how long a lease will last."""
        return await self._ask_what_only_a_leader_knows(message)

    async def LeaseKeepAlive(self, messages: Any, context: Any) -> AsyncIterator[Any]:
        """Renew a lease for each message of the stream."""
        async for message in messages:
            yield await self._ask_what_only_a_leader_knows(message)

    async def LeaseLeases(self, message: Any) -> Any:
        """Return the leases that this member knows."""
        return leases.leases(self.member.store)

    async def _ask_what_only_a_leader_knows(self, message: Any) -> Any:
        """Carry out a request about a lease's time. If nobody answers it, etcd reports that there is no leader."""
        try:
            return await self.member.ask(wire.to_value(message))
        except EtcdError as error:
            if error == TIMED_OUT or error.code == "UNKNOWN":  # the second is the code of `NEVER_PROPOSED`
                raise NO_LEADER from None
            raise
