"""etcd's service Maintenance: status, checksums, snapshots, and moving the leader."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError, server_error
from raft_lab.kv.protocol.requests import Event
from raft_lab.kv.store.encoding import crc32c, event_size, hash_kv
from raft_lab.kv.store.store import Store
from raft_lab.serve.etcd_api import snapshot_file
from raft_lab.serve.etcd_api.member import VERSION, Service
from raft_lab.serve.etcd_api.membership import perform
from raft_lab.sim.actions import TransferLeadership

NOT_LEADER = server_error("FAILED_PRECONDITION", "not leader")
BAD_TRANSFEREE = server_error("FAILED_PRECONDITION", "bad leader transferee")
TRANSFER_TIMED_OUT = server_error("UNAVAILABLE", "request timed out, leader transfer took too long")
EMPTY_BYTES = 20_480  # the size of a new etcd's database
NO_ALARMS = EtcdError("UNIMPLEMENTED", "raft_lab has no quota, so it never raises alarms")


class Maintenance(Service):
    """The service Maintenance."""

    for_learners = ("Status",)

    async def Status(self, _: Any) -> Any:  # noqa: N802
        """Return this member's status."""
        state, store = self.member.state, self.member.store
        size = max(size_of(store), EMPTY_BYTES)
        return self.response(
            "StatusResponse",
            version=VERSION,
            dbSize=size,
            dbSizeInUse=size,
            leader=self.member.directory.id_of(state.leader_id) if state.leader_id else 0,
            raftIndex=state.commit_index,
            raftTerm=state.current_term,
            raftAppliedIndex=state.last_applied,
            errors=[] if state.leader_id else ["etcdserver: no leader"],
            isLearner=self.member.is_learner,
        )

    async def Alarm(self, message: Any) -> Any:  # noqa: N802
        """Return no alarms, after confirming with a quorum as etcd does. No alarm can be raised."""
        await self.member.hear_a_quorum()
        if message.action == 1:
            raise NO_ALARMS
        return wire.message_class("AlarmResponse")()

    async def Defragment(self, _: Any) -> Any:  # noqa: N802
        """Do nothing: there is no file with free pages."""
        return wire.message_class("DefragmentResponse")()

    async def Hash(self, _: Any) -> Any:  # noqa: N802
        """Return a checksum of all this member's data, including leases."""
        return self.response("HashResponse", hash=crc32c(repr(self.member.store.contents()).encode()))

    async def HashKV(self, message: Any) -> Any:  # noqa: N802
        """Return the checksum of this member's keys. Members with equal checksums have the same history."""
        return hash_kv(self.member.store, message.revision)

    async def Snapshot(self, _: Any, context: Any) -> AsyncIterator[Any]:  # noqa: N802
        """Send this member's data as a database file of etcd."""
        kind = wire.message_class("SnapshotResponse")
        whole = snapshot_file.snapshot(self.member.store, self.member.state)
        for at in range(0, len(whole), snapshot_file.CHUNK):
            blob = whole[at : at + snapshot_file.CHUNK]
            yield kind(remaining_bytes=len(whole) - at - len(blob), blob=blob)

    async def MoveLeader(self, message: Any) -> Any:  # noqa: N802
        """Transfer leadership to another member (TimeoutNow)."""
        state = self.member.state
        if not state.is_leader:
            raise NOT_LEADER
        to = self.member.directory.name_of(message.targetID)
        if to is None or to not in state.configuration.voters:
            raise BAD_TRANSFEREE
        if to != self.member.name:
            await perform(self.member, lambda leader: TransferLeadership(leader.id, to), BAD_TRANSFEREE)
            await self.member.until(lambda: self.member.state.leader_id == to, TRANSFER_TIMED_OUT)
        return wire.message_class("MoveLeaderResponse")()


class Health(Service):
    """gRPC's own health check. Like etcd, a member that answers at all is healthy."""

    for_learners = ("Check", "Watch")

    async def Check(self, message: Any) -> Any:  # noqa: N802
        """Report that the server as a whole is healthy. Single services have no status."""
        if message.service:
            raise EtcdError("NOT_FOUND", "unknown service")
        return wire.message_class("HealthCheckResponse")(status=1)

    async def Watch(self, message: Any, _: Any) -> AsyncIterator[Any]:  # noqa: N802
        """Report the same once, and nothing more while the server runs."""
        yield await self.Check(message)
        await asyncio.Event().wait()


def size_of(store: Store) -> int:
    """Return the approximate size of a store's history in a file, in bytes."""
    size = sum(event_size(Event("PUT", kv)) for kv in store.base)
    for revision in range(store.base_revision + 1, store.revision + 1):
        size += sum(map(event_size, store.events(revision)))
    return size
