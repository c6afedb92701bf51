"""A layer for log compaction (section 7): when to take a snapshot, and when to send it."""

from dataclasses import replace
from typing import ClassVar

from raft_lab.raft.messages import InstallSnapshot, InstallSnapshotReply
from raft_lab.raft.replication import Replication
from raft_lab.raft.state import Leader


class Snapshots(Replication):
    """Keep the log short."""

    compact_above: ClassVar[int | None] = None  # compact the log automatically when it has more applied entries

    def apply_committed(self) -> None:
        """Apply committed entries. Then compact the log if it has more than `compact_above` applied entries."""
        super().apply_committed()
        limit = self.compact_above
        if limit is not None and self.last_applied - self.log.snapshot.last_included_index > limit:
            self.on_compact()

    def on_install_snapshot(self, m: InstallSnapshot) -> None:
        """Install the leader's snapshot if it is ahead of this server (Figure 13).

        The reply also counts for reads and leases, like the reply to a heartbeat (6.4).
        """
        super().on_install_snapshot(m)
        if m.term == self.current_term:
            for reply in self._take_back(InstallSnapshotReply):
                self._outbox.append(replace(reply, round=m.round, sent_at=self.holds_on_from(m)))

    def on_install_snapshot_reply(self, m: InstallSnapshotReply) -> None:
        """Leaders: continue with the entries after the snapshot (section 7)."""
        if self.hear(m) is not None:
            self.note_match(m.src, m.match_index)
            self.answer_reads()

    def send_append_entries(self, peer: str) -> None:
        """Send `peer` AppendEntries, or the snapshot if the leader has discarded the next entry to send (section 7)."""
        assert isinstance(self.role, Leader)
        if self.role.progress[peer].next_index > self.log.snapshot.last_included_index:
            super().send_append_entries(peer)
        else:
            self.send(InstallSnapshot(self.id, peer, self.current_term, self.log.snapshot, self.role.round, self.now))
