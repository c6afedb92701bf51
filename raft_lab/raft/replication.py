"""A layer around replication: batching, the slow disk, numbered heartbeats, and all that follows a commit.

When a follower confirms entries, the leader runs these methods, in this order:

    `hear`                  records who has answered, for reads, leases and check-quorum
    `note_match`            records how far the follower's log matches
    `advance_commit_index`  commits what a quorum stores, and `apply_committed` answers the clients
    `_follow_commit`        answers the reads that waited for this, and takes the next step of a membership change
    `_send_what_follows`    sends further entries, or asks an up-to-date successor to start an election
"""

from dataclasses import replace

from raft_lab.base.values import NEVER
from raft_lab.raft.election import Election
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply
from raft_lab.raft.state import Leader, Progress


class Replication(Election):
    """Add to Figure 2's replication what the rest of Raft needs from it."""

    # Sending

    def replicate(self) -> None:
        """Leaders: send every other member the entries that it lacks (5.3)."""
        if isinstance(self.role, Leader):
            super().replicate()
            self._commit_without_a_reply()

    def replicate_new_entry(self) -> None:
        """Leaders: send a new entry. With batching (10.2.2), slow followers get it later, together with newer ones."""
        for peer in self.peers:
            if self.sends_at_once(peer):
                self.send_append_entries(peer)
        self._commit_without_a_reply()

    def sends_at_once(self, peer: str) -> bool:
        """Return whether to send a new entry to `peer` even if it has not confirmed the previous ones."""
        return True

    def _commit_without_a_reply(self) -> None:
        """Leaders: commit what they can, because the only voter gets no replies."""
        self.advance_commit_index()

    def _numbered(self, m: AppendEntries) -> AppendEntries:
        """Return `m` with the leader's heartbeat round and its time, for reads and leases (6.4)."""
        assert isinstance(self.role, Leader)
        fields = (m.src, m.dst, m.term, m.prev_log_index, m.prev_log_term, m.entries, m.leader_commit)
        return AppendEntries(*fields, round=self.role.round, sent_at=self.now)  # `replace` is slower

    # Replying

    def acknowledge(self, m: AppendEntries, success: bool, match_index: int = 0, **conflict: int) -> None:
        """Answer an AppendEntries of the current term.

        Args:
            m: the message to answer.
            success: whether this log contained the entry before the message's entries.
            match_index: after a success, the index up to which this log now equals the leader's.
            **conflict: after a refusal, the reply's hints about where the logs differ.
        """
        echoed = {"prev_log_index": m.prev_log_index, "round": m.round, "sent_at": self.holds_on_from(m)}
        self.send(AppendEntriesReply(self.id, m.src, self.current_term, success, match_index, **echoed, **conflict))

    def holds_on_from(self, m: AppendEntries | InstallSnapshot) -> int:
        """Return the `sent_at` for the reply to `m`: the time from which the leader may count its lease (6.4.1).

        With leader stickiness, this server ignores candidates for a while after `m`, so the lease may begin when `m`
        was sent. Without that rule, it promises nothing, and the result is `NEVER`.
        """
        return m.sent_at if self.is_sticky() else NEVER

    # What the leader learns from replies

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Leaders: record how far the follower's log matches, and send what it still lacks (5.3).

        After a rejection, send earlier entries. After a success that raises `match_index`, `note_match` commits what
        it can. It also sends the entries that follow at once, even if they are already in flight.
        """
        if not isinstance(self.role, Leader):
            super().on_append_entries_reply(m)
        elif m.src in self.role.progress:  # otherwise, it is no longer a member
            super().on_append_entries_reply(m)
            if m.term == self.current_term:
                self.answer_reads()  # this reply may complete a heartbeat round (6.4)

    def hear(self, m: AppendEntriesReply | InstallSnapshotReply) -> Progress | None:
        """Leaders: record that the sender of `m` has answered, for reads, leases and check-quorum (6.2, 6.4).

        Return the sender's updated `Progress`. Return None if the reply must be ignored: this server is not the
        leader, the reply is from another term, or its sender is no longer a member.
        """
        known = super().hear(m)
        if known is None:
            return None
        assert isinstance(self.role, Leader)
        if self.checks_quorum() and m.src not in self.role.in_touch:
            self.role = replace(self.role, in_touch=self.role.in_touch | {m.src})
        if m.round > known.acked_round or m.sent_at > known.acked_at:
            acked_round, acked_at = max(known.acked_round, m.round), max(known.acked_at, m.sent_at)
            known = replace(known, acked_round=acked_round, acked_at=acked_at)
            self.note_progress(m.src, known)
        return known

    def note_match(self, peer: str, match_index: int) -> None:
        """Record that `peer` has the leader's entries up to `match_index`. Then commit, and send what it lacks."""
        assert isinstance(self.role, Leader)
        is_news, committed = match_index > self.role.progress[peer].match_index, self.commit_index
        super().note_match(peer, match_index)
        if is_news:
            self._send_what_follows(peer, match_index, committed)

    def _send_what_follows(self, peer: str, match_index: int, committed_before: int) -> None:
        """Leaders: send the entries after `match_index`, which `peer` has just confirmed."""
        # A committed configuration may have removed `peer`, or ended this server's leadership.
        if isinstance(self.role, Leader) and peer in self.role.progress:
            # If these entries were committed without `peer`, it was left out when the commit was announced.
            missed_notice = self.announces_commits() and match_index <= committed_before
            if match_index < self.log.last_index or missed_notice:
                self.send_append_entries(peer)
            self.hand_over_when_ready()

    # Committing

    def match_index(self, server: str) -> int:
        """Return how far `server`'s log matches the leader's. For the leader, return how much of its log is on disk."""
        if server == self.id:
            return self.durable_index()
        known = self.role.progress.get(server) if isinstance(self.role, Leader) else None
        return known.match_index if known else 0

    def durable_index(self) -> int:
        """Return the last index up to which this log is on disk."""
        return self.log.last_index if self.writes_at_once() else self.log.common_with(self._on_disk.log)

    def on_disk_written(self) -> None:
        """Leaders: count their own copy of an entry once it is on disk (10.2.1)."""
        super().on_disk_written()
        self.advance_commit_index()

    def advance_commit_index(self) -> None:
        """Leaders: commit what a quorum stores, if the last of these entries is from the current term (5.3, 5.4.2)."""
        if isinstance(self.role, Leader):
            committed = self.commit_index
            super().advance_commit_index()
            if self.commit_index > committed:
                self._follow_commit()

    def _follow_commit(self) -> None:
        """Leaders: do all that has waited for a commit."""
        self.answer_reads()
        if self.announces_commits():  # tell up-to-date followers now; `_send_what_follows` tells those that catch up
            for peer in self.peers:
                if self.match_index(peer) == self.log.last_index:
                    self.send_append_entries(peer)
        self.after_commit()

    def announces_commits(self) -> bool:
        """Return whether to tell followers about a commit at once, instead of in the next message."""
        return False
