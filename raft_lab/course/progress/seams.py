"""Do the work that later lessons need around a student's handlers, which know only what their lesson has taught.

Our own handlers also send snapshots, number heartbeats for reads, and follow optional rules. No student can know of
that in lesson 02. So each class here comes before a student's answer, and calls it with `super()`. The workbench shows
no line of a class whose name ends in "Seam".
"""

from collections.abc import Callable, Iterable
from dataclasses import replace
from typing import Any

from raft_lab.raft import AppendEntries, Candidate, Command, Leader, Message, Server, State
from raft_lab.raft.machine import Session
from raft_lab.raft.messages import AppendEntriesReply, RequestVote
from raft_lab.raft.state import ClientRequest, Follower, PreCandidate

FOLLOWED = frozenset({"asks_before_campaigning", "checks_quorum", "announces_commits"})
"""The switches of optional rules that these classes follow, because etcd turns them on."""


class ElectionSeam(Server):
    """Provide for pre-vote, a slow disk, the old voters of a joint configuration, and a cluster of one."""

    def on_election_timeout(self) -> None:
        """With pre-vote, put off the student's election until it can be won."""
        if isinstance(self.role, Leader) or not self.may_campaign():
            return
        if self.asks_before_campaigning():
            self.ask_for_pre_votes()
        else:
            self._start_an_election()

    def tally_pre_votes(self) -> None:
        """Start the student's election if a quorum would vote for this server."""
        if isinstance(self.role, PreCandidate) and self.has_quorum(self.role.votes):
            self.role = Follower()
            self._start_an_election()

    def _start_an_election(self) -> None:
        if not self.writes_at_once():  # its own vote must not count until it is on disk
            Server.campaign(self)
            return
        super().on_election_timeout()
        if not isinstance(self.role, Candidate):
            return
        asked = {self.id, *(sent.dst for sent in self._outbox)}
        for voter in sorted(self.configuration.old - self.configuration.voters - asked):
            self.send(RequestVote(self.id, voter, self.current_term, self.log.last_index, self.log.last_term))
        if self.configuration.has_quorum(self.role.votes):
            self.become_leader()


class TermSeam(Server):
    """Provide for pre-vote."""

    def observe_term(self, m: Message) -> None:
        """Keep a term that is only proposed away from the student's method."""
        if not self.only_asks_ahead(m):
            super().observe_term(m)


class HeartbeatSeam(Server):
    """Provide for a leader that is the only voter."""

    def replicate(self) -> None:
        """After the student's heartbeats, commit what needs no reply."""
        if isinstance(self.role, Leader):
            super().replicate()
            if self.configuration.has_quorum({self.id}):
                self.advance_commit_index()


class SendingSeam(Server):
    """Provide for snapshots, reads, and a leader that hands over."""

    def on_client_request(self, request: ClientRequest) -> None:
        """Refuse the request during a handover."""
        if isinstance(self.role, Leader) and self.role.transferee is not None:
            Server.on_client_request(self, request)
        else:
            super().on_client_request(request)

    def send_append_entries(self, peer: str) -> None:
        """Send the snapshot if it has replaced the entries that `peer` needs."""
        assert isinstance(self.role, Leader)
        if self.role.progress[peer].next_index < self.log.first_index:
            Server.send_append_entries(self, peer)
        else:
            super().send_append_entries(peer)

    def send(self, message: Message) -> None:
        """Number each heartbeat for reads and leases, and keep it within the limit on entries."""
        if isinstance(message, AppendEntries) and isinstance(self.role, Leader):
            entries = message.entries[: self.max_entries_per_message]
            message = replace(message, entries=entries, round=self.role.round, sent_at=self.now)
        super().send(message)


class ReceivingSeam(Server):
    """Provide for a follower's snapshot."""

    def on_append_entries(self, m: AppendEntries) -> None:
        """Leave out the entries that the snapshot has replaced. They are committed, so they match the leader's."""
        covered = self.log.snapshot.last_included_index - m.prev_log_index
        if covered > len(m.entries):  # nothing would be left for the student's method to compare
            Server.on_append_entries(self, m)
            return
        if covered > 0:
            last = m.entries[covered - 1]
            m = replace(m, prev_log_index=m.prev_log_index + covered, prev_log_term=last.term)
            m = replace(m, entries=m.entries[covered:])
        committed = self.commit_index
        super().on_append_entries(m)
        self.commit_index = max(committed, self.commit_index)  # going back is safe, but the lab would raise an alarm


class ReplySeam(Server):
    """Provide for learners, removed members, reads, check-quorum and handovers."""

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        """Let the student's method choose the two indexes, and keep the rest of what the leader knows."""
        if isinstance(self.role, Leader) and m.src not in self.role.progress:
            return
        known = Server.hear(self, m)
        super().on_append_entries_reply(m)
        if known is None or not isinstance(self.role, Leader):
            return
        chosen = self.role.progress[m.src]
        match_index = max(known.match_index, chosen.match_index)  # going back is safe, but the lab would raise an alarm
        known = replace(known, next_index=max(chosen.next_index, match_index + 1), match_index=match_index)
        if m.success and m.src in self.configuration.learners and known.match_index >= known.round_end:
            known = replace(known, rounds=known.rounds + 1, round_end=self.log.last_index + 1)
        self.note_progress(m.src, known)
        if self.role.reads:
            self.answer_reads()
        if self.role.transferee is not None:
            self.hand_over_when_ready()


class CommitSeam(Server):
    """Provide for what follows a commit. That waits for the end of the step, because it can remove any server."""

    _has_handled = False

    def advance_commit_index(self) -> None:
        """Run the student's method only on a leader, and not while it could ask for an entry in the snapshot."""
        compacted = self.log.snapshot.last_included_index
        is_quorum_behind = compacted > 0 and self.configuration.quorum_min(self.match_index) < compacted
        if isinstance(self.role, Leader) and not is_quorum_behind:  # then there is nothing new to commit, anyway
            super().advance_commit_index()

    def after_commit(self) -> None:
        """Do nothing while a handler runs."""
        if self._has_handled:
            super().after_commit()

    def _handle(self, event: Any) -> None:
        committed = self.commit_index
        super()._handle(event)
        self._has_handled = True
        while isinstance(self.role, Leader) and self.commit_index > committed:
            committed = self.commit_index
            if self.role.reads:
                self.answer_reads()
            for peer in self.peers if self.announces_commits() else ():
                self.send_append_entries(peer)
            self.after_commit()
        del self._has_handled


class DiskSeam(Server):
    """Provide for a slow disk."""

    @classmethod
    def crashed(cls, state: State) -> State:
        """During a write, keep only what has reached the disk."""
        restarted = super().crashed(state)
        return Server.crashed(replace(state, extra=restarted.extra)) if state.disk else restarted


class QuorumSeam(Server):
    """Let the student's `has_quorum` decide for code that asks `quorum_min`, too."""

    def has_quorum(self, servers: Iterable[str]) -> bool:
        """Give the student's method a set, as its check did. Their other answers may pass a list or a generator."""
        return super().has_quorum(frozenset(servers))

    def quorum_min(self, value: Callable[[str], int]) -> int:
        """Return the largest n for which `value(server) >= n` on a quorum."""
        values = {name: value(name) for name in self.configuration.members}
        reached = (n for n in values.values() if self.has_quorum({name for name in values if values[name] >= n}))
        return max(reached, default=0)


class SessionSeam(Server):
    """Provide for the lab's invariants, which compare each state machine with ours."""

    def apply_in_session(self, known: Session, command: Command) -> Any:
        """Do not let a repeated command keep its session alive. A student's may, but ours does not."""
        reply = super().apply_in_session(known, command)
        sessions = self.machine.sessions
        if sessions.get(command.client) == replace(known, active_us=self.machine.clock_us):
            self.machine = replace(self.machine, sessions=sessions.with_item(command.client, known))
        return reply


SEAMS: dict[str, tuple[type[Server], ...]] = {
    "start-election": (ElectionSeam,),
    "higher-term": (TermSeam,),
    "heartbeats": (HeartbeatSeam,),
    "send-entries": (SendingSeam,),
    "append-entries": (ReceivingSeam,),
    "append-reply": (ReplySeam, CommitSeam),
    "commit-rule": (CommitSeam,),
    "persist": (DiskSeam,),
    "has-quorum": (QuorumSeam,),
    "sessions": (SessionSeam,),
}
"""The classes that the answer to each task needs."""
