"""Figure 2 of the paper: elections (section 5.2), the log (5.3), and the two rules that keep it safe (5.4).

These are our answers to the tasks of lessons 01 and 02. The later files are layers around them, which add what the
figure leaves out, such as pre-vote. A student's own handlers take the place of these, inside the same layers.
"""

from dataclasses import replace
from typing import ClassVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft.core import Core
from raft_lab.raft.log import Command, Entry, Noop
from raft_lab.raft.messages import (
    AppendEntries,
    AppendEntriesReply,
    InstallSnapshotReply,
    Message,
    RequestVote,
    RequestVoteReply,
)
from raft_lab.raft.state import Accepted, Applied, Candidate, ClientRequest, Follower, Leader, Progress, Rejected


class Figure2(Core):
    """Elect at most one leader per term, replicate its log, and commit and apply the entries."""

    max_entries_per_message: ClassVar[int] = 100

    # Terms

    def observe_term(self, m: Message) -> None:
        """All servers: on a higher term in any message, adopt that term and become a follower (5.1)."""
        if m.term > self.current_term:
            self.current_term = m.term
            self.voted_for = None  # only here: a vote that is cleared within its term could elect a second leader
            if self.steps_down():
                self.role = Follower()

    def steps_down(self) -> bool:
        """Return whether a candidate or leader becomes a follower when it sees a higher term (5.1)."""
        return True

    # Elections

    def on_election_timeout(self) -> None:
        """Followers and candidates: start a new term, vote for this server, and ask the others for votes (5.2)."""
        self.current_term = self.next_election_term()
        self.voted_for = self.id
        self.role = Candidate(frozenset({self.id}))
        self.reset_election_timer()
        for peer in self.peers:
            self.send(RequestVote(self.id, peer, self.current_term, self.log.last_index, self.log.last_term))

    def next_election_term(self) -> int:
        """Return the term of this server's next election (5.2)."""
        return self.current_term + 1

    def on_request_vote(self, m: RequestVote) -> None:
        """Vote at most once per term, for the first candidate whose log is at least as up-to-date (5.2, 5.4.1)."""
        granted = (
            m.term == self.current_term
            and self.may_vote_for(m.src)
            and self.log_is_up_to_date(m.last_log_index, m.last_log_term)
        )
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()  # not after a refusal, or an outdated candidate could delay all better ones
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))

    def may_vote_for(self, candidate: str) -> bool:
        """Return whether this server has not voted in this term, or has voted for this same candidate (5.2)."""
        return self.voted_for is None or self.voted_for == candidate

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        """Return whether a candidate's log is at least as up-to-date as this one (election restriction, 5.4.1).

        The log whose last entry has the higher term is more up-to-date. If the terms are equal, the longer log is.

        Args:
            last_log_index: the index of the candidate's last entry.
            last_log_term: the term of that entry.
        """
        return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)

    def on_request_vote_reply(self, m: RequestVoteReply) -> None:
        """Candidates: count the votes of this term (section 5.2)."""
        # A delayed vote from an earlier term must not count, and the set keeps a repeated one from counting twice.
        if isinstance(self.role, Candidate) and m.term == self.current_term and m.vote_granted:
            self.role = Candidate(self.role.votes | {m.src})
            self.tally()

    def tally(self) -> None:
        """Candidates: become leader once a quorum has voted for this server (5.2)."""
        if isinstance(self.role, Candidate) and self.has_quorum(self.role.votes):
            self.become_leader()

    def become_leader(self) -> None:
        """Become leader and append a no-op (8). Once it is committed, so are all earlier entries (5.4.2)."""
        next_index = self.log.last_index + 1
        if self.appends_no_op():
            self.log = self.log.append(Entry(self.current_term, Noop()))
        # Start with new records. Since this server last led, another leader may have overwritten what matched then.
        progress = Progress(next_index, round_end=self.log.last_index)
        self.role = Leader(FrozenMap(dict.fromkeys(self.peers, progress)))
        self.replicate()

    def appends_no_op(self) -> bool:
        """Return whether a new leader appends a no-op (8). Without one, it commits nothing before the next command."""
        return True

    # A leader sends entries

    def on_client_request(self, request: ClientRequest) -> None:
        """Leaders: append the command of the `request` to the log. Other servers: name the leader (5.3, 8)."""
        if not isinstance(self.role, Leader):
            self.answer(Rejected(self.leader_id, f"{self.id} is not the leader"))
            return
        command = Command(request.op, request.client, request.seq, self.now)
        self.log = self.log.append(Entry(self.current_term, command))
        self.answer(Accepted(self.log.last_index, self.current_term))
        self.replicate_new_entry()

    def on_heartbeat_timeout(self) -> None:
        """Leaders: send heartbeats (5.2). They repeat entries that a follower has not confirmed (5.3)."""
        self.replicate()

    def replicate(self) -> None:
        """Leaders: send every other member the entries that it lacks (5.3)."""
        for peer in self.peers:
            self.send_append_entries(peer)

    def send_append_entries(self, peer: str) -> None:
        """Send the entries from `next_index` on, with the index and term of the entry before them (5.3).

        `next_index` moves only when the follower answers, so unconfirmed entries are sent again each time.
        """
        assert isinstance(self.role, Leader)
        prev = self.role.progress[peer].next_index - 1
        self.send(self._entries_message(peer, prev, self._entries_to_send(prev)))

    def _entries_message(self, peer: str, prev: int, entries: tuple[Entry, ...]) -> AppendEntries:
        """Return the message that sends the entries that follow `prev`."""
        message = AppendEntries(self.id, peer, self.current_term, prev, self.log.term(prev), entries, self.commit_index)
        return self._numbered(message)

    def _entries_to_send(self, prev: int) -> tuple[Entry, ...]:
        """Return the entries after `prev`, as many as fit into one message."""
        return self.log.after(prev, self.max_entries_per_message)

    # A follower stores them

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
        self.acknowledge(m, True, match_index)

    def follow(self, leader: str) -> None:
        """Become a follower of the current term's leader (5.2)."""
        self.role = Follower(leader)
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

    # The leader learns from the replies

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Leaders: record how far the follower's log matches. After a rejection, send earlier entries (5.3)."""
        known = self.hear(m)
        if known is None:
            return
        if m.success:
            self.note_match(m.src, m.match_index)  # not our last index: the log may have grown since the request
            return
        rejects_latest_request = m.prev_log_index == known.next_index - 1
        has_confirmed_that_entry = m.prev_log_index <= known.match_index
        if rejects_latest_request and not has_confirmed_that_entry:
            # Go back by at least one entry, but not to entries that the follower has confirmed.
            next_index = max(known.match_index + 1, min(self.retry_from(m), m.prev_log_index))
            self.note_progress(m.src, replace(known, next_index=next_index))
            self.send_append_entries(m.src)

    def hear(self, m: AppendEntriesReply | InstallSnapshotReply) -> Progress | None:
        """Return what the leader knows about the sender of `m`, or None if the reply must be ignored (5.1)."""
        if not isinstance(self.role, Leader) or m.term != self.current_term:
            return None
        return self.role.progress.get(m.src)

    def note_match(self, peer: str, match_index: int) -> None:
        """Record that `peer` has the leader's entries up to `match_index`, and commit what that allows (5.3)."""
        assert isinstance(self.role, Leader)
        known = self.role.progress[peer]
        match_index = max(known.match_index, match_index)  # replies can overtake each other
        next_index = max(known.next_index, match_index + 1)
        if (next_index, match_index) != (known.next_index, known.match_index):
            self.note_progress(peer, replace(known, next_index=next_index, match_index=match_index))
        self.advance_commit_index()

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

    def advance_commit_index(self) -> None:
        """Leaders: commit what a quorum stores, if the last of these entries is from the current term (5.3, 5.4.2)."""
        n = self.quorum_min(self.match_index)
        if n > self.commit_index and self.may_commit(n):
            self.commit_index = n
            self.apply_committed()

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
