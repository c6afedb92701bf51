"""Log compaction (section 7): take snapshots, and send them to followers that need discarded entries."""

from typing import ClassVar

from raft_lab.raft.log import Log, Snapshot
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

    def on_compact(self) -> None:
        """Replace the applied entries of the log with a snapshot of the state machine (section 7)."""
        index = self.last_applied  # never further: an entry that is not committed may still be overwritten
        # There must be something new to compact. And if a rule is off, the log may have lost applied entries.
        if self.log.snapshot.last_included_index < index <= self.log.last_index:
            configuration = self.log.configuration_at(index)
            self.log = self.log.compact(Snapshot(configuration, index, self.log.term(index), self.machine))

    def on_install_snapshot(self, m: InstallSnapshot) -> None:
        """Install the leader's snapshot if it is ahead of this server (Figure 13).

        If the log has the snapshot's last entry, keep the entries after it (step 6). Unlike in the paper, take the
        state machine from the snapshot even then.
        """
        if m.term < self.current_term:
            self.send(InstallSnapshotReply(self.id, m.src, self.current_term, match_index=0))
            return
        self.follow(m.src)
        index = m.snapshot.last_included_index
        if index > self.commit_index:  # a delayed snapshot would take the state machine back in time
            self.log = self.log.compact(m.snapshot) if self.keeps_tail(m.snapshot) else Log(m.snapshot)
            self.commit_index = self.last_applied = index
            self.machine = m.snapshot.machine
        self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index, m.round, self.holds_on_from(m)))

    def keeps_tail(self, snapshot: Snapshot) -> bool:
        """Return whether to keep the entries after the snapshot: if the log has its last entry (Figure 13, step 6)."""
        # The leader may have counted these copies, so deleting them could lose a committed entry.
        return self.log.matches(snapshot.last_included_index, snapshot.last_included_term)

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
