"""etcd's service Maintenance: status, checksums, snapshots, and moving the leader. Also gRPC's health check."""

# ruff: noqa: N802 - the methods have their names in etcd's protocol

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from raft_lab.kv.protocol import wire
from raft_lab.kv.protocol.errors import EtcdError, server_error
from raft_lab.kv.protocol.responses import Event
from raft_lab.kv.store.encoding import crc32c, event_size, hash_kv
from raft_lab.kv.store.store import Store
from raft_lab.raft.omissions import TRANSFERS
from raft_lab.sim.actions import TransferLeadership
from raft_lab.tools.serve.etcd_api import snapshot_file
from raft_lab.tools.serve.etcd_api.member import VERSION
from raft_lab.tools.serve.etcd_api.service import Service

NOT_LEADER = server_error("FAILED_PRECONDITION", "not leader")
BAD_TRANSFEREE = server_error("FAILED_PRECONDITION", "bad leader transferee")
TRANSFER_TIMED_OUT = server_error("UNAVAILABLE", "request timed out, leader transfer took too long")
NO_ALARMS = EtcdError("UNIMPLEMENTED", "raft_lab has no quota, so it never raises alarms")

EMPTY_DATABASE_BYTES = 20_480  # the size of a new etcd's database
SNAPSHOT_CHUNK_BYTES = 32 * 1024  # as in etcd

# Values of enums in the protocol
_ACTIVATE_ALARM = 1
_SERVING = 1


class MaintenanceService(Service):
    """Answers the calls of administrators."""

    name = "Maintenance"
    for_learners = ("Status",)

    async def Status(self, message: Any) -> Any:
        """Return this member's status."""
        state, store = self.member.state, self.member.store
        size = max(size_in_bytes(store), EMPTY_DATABASE_BYTES)
        return self.response(
            "StatusResponse",
            version=VERSION,
            dbSize=size,
            dbSizeInUse=size,
            leader=self.directory.id_of(state.leader_id) if state.leader_id else 0,
            raftIndex=state.commit_index,
            raftTerm=state.current_term,
            raftAppliedIndex=state.last_applied,
            errors=[] if state.leader_id else ["etcdserver: no leader"],
            isLearner=self.member.is_learner,
        )

    async def Alarm(self, message: Any) -> Any:
        """Return no alarms, after confirming with a majority as etcd does. No alarm can be raised."""
        await self.member.confirm_with_majority()
        if message.action == _ACTIVATE_ALARM:
            raise NO_ALARMS
        return wire.message_class("AlarmResponse")()

    async def Defragment(self, message: Any) -> Any:
        """Do nothing: there is no file with free pages."""
        return wire.message_class("DefragmentResponse")()

    async def Hash(self, message: Any) -> Any:
        """Return a checksum of all this member's data, including leases."""
        contents = repr(self.member.store.contents()).encode()
        return self.response("HashResponse", hash=crc32c(contents))

    async def HashKV(self, message: Any) -> Any:
        """Return the checksum of this member's keys. Members with equal checksums have the same history."""
        return hash_kv(self.member.store, message.revision)

    async def Snapshot(self, message: Any, context: Any) -> AsyncIterator[Any]:
        """Send this member's data as a database file of etcd."""
        response_class = wire.message_class("SnapshotResponse")
        file = snapshot_file.snapshot(self.member.store, self.member.state)
        for start in range(0, len(file), SNAPSHOT_CHUNK_BYTES):
            end = min(start + SNAPSHOT_CHUNK_BYTES, len(file))
            yield response_class(remaining_bytes=len(file) - end, blob=file[start:end])

    async def MoveLeader(self, message: Any) -> Any:
        """Transfer leadership to another member (TimeoutNow)."""
        member = self.member
        member.refuse_if_left_out(TRANSFERS)
        state = member.state
        if not state.is_leader:
            raise NOT_LEADER
        successor = self.directory.name_of(message.targetID)
        if successor is None or successor not in state.configuration.voters:
            raise BAD_TRANSFEREE
        if successor != member.name:
            await member.ask_leader(lambda leader: TransferLeadership(leader.id, successor), if_refused=BAD_TRANSFEREE)
            await member.wait_until(lambda: member.state.leader_id == successor, if_late=TRANSFER_TIMED_OUT)
        return wire.message_class("MoveLeaderResponse")()


class HealthService(Service):
    """gRPC's own health check. Like etcd, a member that answers at all is healthy."""

    name = "Health"
    for_learners = ("Check", "Watch")

    async def Check(self, message: Any) -> Any:
        """Report that the server as a whole is healthy. Single services have no status."""
        if message.service:
            raise EtcdError("NOT_FOUND", "unknown service")
        return wire.message_class("HealthCheckResponse")(status=_SERVING)

    async def Watch(self, message: Any, context: Any) -> AsyncIterator[Any]:
        """Report the status once. It never changes, so the stream then stays silent until it is closed."""
        yield await self.Check(message)
        await asyncio.Event().wait()


def size_in_bytes(store: Store) -> int:
    """Return about how large a file with a store's keys and their history would be."""
    size = sum(event_size(Event("PUT", kv)) for kv in store.base)  # the keys from before the history begins
    for revision in range(store.base_revision + 1, store.revision + 1):
        size += sum(map(event_size, store.events(revision)))
    return size
