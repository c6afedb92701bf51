"""Log replication (section 5.3) and the commit rule (5.4.2).

When a follower answers, the leader runs these methods, in this order. Later files define the last three:

    replication.py      `hear` records who has answered, and `note_match` how far the follower's log matches
    replication.py      `advance_commit_index` commits what a quorum stores, and `apply_committed` answers the clients
    clients.py          `answer_reads` answers the reads that waited for this
    reconfiguration.py  `after_commit` takes the next step of a membership change
    leadership.py       `hand_over_when_ready` asks an up-to-date successor to start an election
"""

from dataclasses import replace
from typing import ClassVar

from raft_lab.base.values import NEVER
from raft_lab.raft.election import Election
from raft_lab.raft.log import Command, Entry
from raft_lab.raft.messages import AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply
from raft_lab.raft.state import Applied, Follower, Leader, Progress, ReadDone


class Replication(Election):
    """Replicate the leader's log, and commit and apply its entries."""

    max_entries_per_message: ClassVar[int] = 100

    # Sending

    def on_heartbeat_timeout(self) -> None:
        """Leaders: send heartbeats (5.2). They repeat entries that a follower has not confirmed (5.3)."""
        self.replicate()

    def replicate(self) -> None:
        """Leaders: send every other member the entries that it lacks (5.3)."""
        if isinstance(self.role, Leader):
            for peer in self.peers:
                self.send_append_entries(peer)
            self.advance_commit_index()  # a leader that is the only voter needs no answers

    def replicate_new_entry(self) -> None:
        """Leaders: send a new entry. With batching (10.2.2), slow followers get it later, together with newer ones."""
        for peer in self.peers:
            if self.sends_at_once(peer):
                self.send_append_entries(peer)
        self.advance_commit_index()

    def sends_at_once(self, peer: str) -> bool:
        """Return whether to send a new entry to `peer` even if it has not confirmed the previous ones."""
        return True

    def send_append_entries(self, peer: str) -> None:
        """Send the entries from `next_index` on, with the index and term of the entry before them (5.3).

        `next_index` moves only when the follower answers, so unconfirmed entries are sent again each time.
        """
        assert isinstance(self.role, Leader)
        prev = self.role.progress[peer].next_index - 1
        self.send(self._entries_message(peer, prev, self._entries_to_send(prev)))

    def _entries_message(self, peer: str, prev: int, entries: tuple[Entry, ...]) -> AppendEntries:
        """Return the message that sends the entries that follow `prev`."""
        assert isinstance(self.role, Leader)
        return AppendEntries(
            self.id,
            peer,
            self.current_term,
            prev_log_index=prev,
            prev_log_term=self.log.term(prev),
            entries=entries,
            leader_commit=self.commit_index,
            round=self.role.round,
            sent_at=self.now,
        )

    def _entries_to_send(self, prev: int) -> tuple[Entry, ...]:
        """Return the entries after `prev`, as many as fit into one message."""
        return self.log.after(prev, self.max_entries_per_message)

    # Receiving

    def on_append_entries(self, m: AppendEntries) -> None:
        """Follow the leader of this term. Store its entries if the log matches at the entry before them (5.3)."""
        if m.term < self.current_term:
            self.refuse_term(m)
            return
        self.follow(m.src)
        # A heartbeat must pass this check, too. The leader takes every success as proof that the logs match.
        if not self.log_matches(m.prev_log_index, m.prev_log_term):
            self.refuse_entries(m)
            return
        self.store_entries(m)
        match_index = self.known_match(m)
        # Entries after `match_index` may be an old leader's. And a delayed message must not undo a commit.
        self.commit_index = max(self.commit_index, min(m.leader_commit, match_index))
        self.apply_committed()
        for read in m.reads:  # the leader has confirmed these reads of this server's clients (6.4)
            self.answer(ReadDone(read, self.last_applied, self.machine.data))
        self.acknowledge(m, True, match_index)

    def follow(self, leader: str) -> None:
        """Become a follower of the current term's leader (5.2)."""
        self.role = Follower(leader, in_touch=self.is_sticky())
        self.reset_election_timer()

    def log_matches(self, prev_log_index: int, prev_log_term: int) -> bool:
        """Return whether the log has an entry at `prev_log_index` with `prev_log_term` (consistency check, 5.3)."""
        return self.log.matches(prev_log_index, prev_log_term)

    def store_entries(self, m: AppendEntries) -> None:
        """Delete the first conflicting entry and all that follow it. Append the entries that the log lacks (5.3)."""
        for offset, entry in enumerate(m.entries):
            index = m.prev_log_index + 1 + offset
            if index < self.log.first_index:
                continue  # the snapshot covers it
            if index <= self.log.last_index:
                if not self.conflicts(index, entry):
                    continue  # a delayed message must not delete later entries, which the leader may have counted
                self.log = self.log.truncate(index)
            self.log = self.log.append(*m.entries[offset:])
            return

    def conflicts(self, index: int, entry: Entry) -> bool:
        """Return whether the log's entry at `index` has a different term than the leader's (5.3)."""
        return self.log.term(index) != entry.term

    def known_match(self, m: AppendEntries) -> int:
        """Return the last entry that `m` proves to match the leader's log. Later ones may be an old leader's (5.3)."""
        return m.prev_log_index + len(m.entries)

    def refuse_term(self, m: AppendEntries) -> None:
        """Reject an AppendEntries from an earlier term (5.1).

        The reply does not repeat `m.round`. The sender may have won the current term by now, and then counts its
        heartbeat rounds from 0 again. The old number could confirm one of its new reads too early (6.4).
        """
        self.send(AppendEntriesReply(self.id, m.src, self.current_term, success=False))

    def refuse_entries(self, m: AppendEntries) -> None:
        """Reject the entries. Say where the conflicting term begins, so that the leader can skip it (end of 5.3)."""
        if m.prev_log_index > self.log.last_index:
            self.acknowledge(m, False, conflict_index=self.log.last_index + 1)
        else:
            first = self._start_of_term_at(m.prev_log_index)
            self.acknowledge(m, False, conflict_index=first, conflict_term=self.log.term(m.prev_log_index))

    def _start_of_term_at(self, index: int) -> int:
        """Return the index of the first entry that has the same term as entry `index`."""
        return self.log.last_index_of_term(self.log.term(index) - 1) + 1  # terms never decrease in a log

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

    # What the leader learns from answers

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Leaders: record how far the follower's log matches, and send what it still lacks (5.3).

        After a rejection, send earlier entries. After a success that raises `match_index`, `note_match` commits what
        it can. It also sends the entries that follow at once, even if they are already in flight.
        """
        known = self.hear(m)
        if known is None:
            return
        if m.success:
            self.note_match(m.src, m.match_index)  # not our last index: the log may have grown since the request
        else:
            rejects_latest_request = m.prev_log_index == known.next_index - 1
            has_confirmed_that_entry = m.prev_log_index <= known.match_index
            if rejects_latest_request and not has_confirmed_that_entry:
                # Go back by at least one entry, but not to entries that the follower has confirmed.
                next_index = max(known.match_index + 1, min(self.retry_from(m), m.prev_log_index))
                self.note_progress(m.src, replace(known, next_index=next_index))
                self.send_append_entries(m.src)
        self.answer_reads()  # this answer may complete a heartbeat round (6.4)

    def hear(self, m: AppendEntriesReply | InstallSnapshotReply) -> Progress | None:
        """Leaders: record that the sender of `m` has answered, for reads, leases and check-quorum (6.2, 6.4).

        Return the sender's updated `Progress`. Return None if the reply must be ignored: this server is not the
        leader, the reply is from another term, or its sender is no longer a member.
        """
        if not isinstance(self.role, Leader) or m.term != self.current_term or m.src not in self.role.progress:
            return None
        known = self.role.progress[m.src]
        known = replace(known, acked_round=max(known.acked_round, m.round), acked_at=max(known.acked_at, m.sent_at))
        if self.checks_quorum() and m.src not in self.role.in_touch:
            self.role = replace(self.role, in_touch=self.role.in_touch | {m.src})
        self.note_progress(m.src, known)
        return known

    def note_match(self, peer: str, match_index: int) -> None:
        """Record that `peer` has the leader's entries up to `match_index`. Then commit, and send what it lacks."""
        assert isinstance(self.role, Leader)
        known = self.role.progress[peer]
        has_advanced = match_index > known.match_index
        match_index = max(known.match_index, match_index)  # replies can overtake each other
        next_index = max(known.next_index, match_index + 1)
        if has_advanced or next_index > known.next_index:
            self.note_progress(peer, replace(known, next_index=next_index, match_index=match_index))
        committed_before = self.commit_index
        self.advance_commit_index()  # a committed configuration can remove `peer`, or end this server's leadership
        if has_advanced and isinstance(self.role, Leader) and peer in self.role.progress:
            # If these entries were committed without `peer`, it was left out when the commit was announced.
            missed_notice = self.announces_commits() and match_index <= committed_before
            if match_index < self.log.last_index or missed_notice:
                self.send_append_entries(peer)
            self.hand_over_when_ready()

    def retry_from(self, m: AppendEntriesReply) -> int:
        """Return where to try next: after the leader's own last entry of the conflicting term, if it has one."""
        if m.conflict_term:
            index = self.log.last_index_of_term(m.conflict_term)
            if self.log.term(index) == m.conflict_term:
                return index + 1
        return m.conflict_index

    def note_progress(self, peer: str, progress: Progress) -> None:
        """Record the `progress` of `peer`, another member."""
        assert isinstance(self.role, Leader)
        self.role = self.role.with_progress(peer, progress)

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
        if not isinstance(self.role, Leader):
            return
        n = self.quorum_min(self.match_index)
        if n > self.commit_index and self.may_commit(n):
            self.commit_index = n
            self.apply_committed()
            self.answer_reads()
            if self.announces_commits():  # tell up-to-date followers now; `note_match` tells those that catch up
                for peer in self.peers:
                    if self.match_index(peer) == self.log.last_index:
                        self.send_append_entries(peer)
            self.after_commit()

    def announces_commits(self) -> bool:
        """Return whether to tell followers about a commit at once, instead of in the next message."""
        return False

    def may_commit(self, index: int) -> bool:
        """Return whether copies on a quorum commit entry `index`: only if it is from the current term (5.4.2)."""
        # This is Figure 8: an older entry can be overwritten even after a majority has stored it.
        return self.log.term(index) == self.current_term

    def apply_committed(self) -> None:
        """All servers: apply committed entries to the state machine, in log order (section 5.3)."""
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            value = self.log.entry(self.last_applied).value
            if isinstance(value, Command):
                reply = self.apply_command(value)
                if isinstance(self.role, Leader):
                    self.answer(Applied(self.last_applied, value, reply))
