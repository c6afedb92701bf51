"""The handlers that sections 6 to 8 of the paper add: snapshots, joint consensus, sessions and reads.

These are our answers to the tasks of lessons 03 to 05. Like those of `figure_2.py`, they run inside the layers.
"""

from collections.abc import Collection
from dataclasses import replace
from typing import Any

from raft_lab.raft.figure_2 import Figure2
from raft_lab.raft.log import Command, Log, Snapshot
from raft_lab.raft.machine import Session
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import InstallSnapshot, InstallSnapshotReply
from raft_lab.raft.state import Leader, PendingRead, ReadDone

ANSWERED = "answered before"  # the reply to a repeat of an older command, because only the latest reply is stored


class BeyondFigure2(Figure2):
    """Keep the log short, change the members, and answer each client exactly once and with fresh data."""

    # Snapshots (section 7)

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
        self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index))

    def keeps_tail(self, snapshot: Snapshot) -> bool:
        """Return whether to keep the entries after the snapshot: if the log has its last entry (Figure 13, step 6)."""
        # The leader may have counted these copies, so deleting them could lose a committed entry.
        return self.log.matches(snapshot.last_included_index, snapshot.last_included_term)

    # Joint consensus (section 6)

    def has_quorum(self, servers: Collection[str]) -> bool:
        """Return whether `servers` contain a quorum: a majority, or two majorities in a joint configuration (6)."""
        return self.configuration.has_quorum(servers)

    def after_commit(self) -> None:
        """Leaders: after C_old,new, append C_new. After C_new, step down if it gives this server no vote (4.2.2)."""
        if not isinstance(self.role, Leader) or self.log.configuration_index > self.commit_index:
            return
        latest = self.configuration
        if latest.is_joint:  # even if an earlier leader began this change, which would otherwise never end
            self.append_configuration(Configuration(latest.voters, learners=latest.learners))
            self.replicate()
        elif not latest.is_voter(self.id):
            self.hand_over_and_go()

    # Clients (section 8)

    def apply_in_session(self, known: Session, command: Command) -> Any:
        """Apply a command if it is new to the session. If it is the latest one again, return its stored reply (6.3).

        Args:
            known: what the state machine remembers of the client's session.
            command: a command of that client.
        """
        if self.was_applied(known, command):
            return known.reply if command.seq == known.seq else ANSWERED
        data, reply = self._run_program(self.machine.data, command.op)
        self.machine = self.remember(replace(self.machine, data=data), command, reply)
        return reply

    def was_applied(self, session: Session, command: Command) -> bool:
        """Return whether the session has already applied this command. Clients retry until they get a reply (6.3)."""
        return command.seq <= session.seq

    def answer_reads(self) -> None:
        """Leaders: answer the reads that are ready (6.4).

        A read is ready when it has a readIndex, a quorum has confirmed the leader since the read arrived, and the
        server that will answer has reached the readIndex. That server is the leader, or a follower that passed it on.
        """
        if not isinstance(self.role, Leader) or not self.role.reads:
            return
        if self.may_take_read_index():  # a read that has no readIndex yet gets the commit index
            noted = tuple(replace(read, index=read.index or self.commit_index) for read in self.role.reads)
            self.role = replace(self.role, reads=noted)
        confirmed_round = self.quorum_min(self.acked_round)
        still_waiting = []
        for read in self.role.reads:
            has_applied = 0 < read.index <= self.last_applied  # 0 means that the read has no index yet
            is_ready = has_applied and self.is_confirmed(read, confirmed_round) and self._reached(read) >= read.index
            if not is_ready:
                still_waiting.append(read)
            elif read.follower:
                self._let_follower_answer(read)
            else:
                self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
        self.role = replace(self.role, reads=tuple(still_waiting))

    def may_take_read_index(self) -> bool:
        """Return whether the leader knows which entries are committed: after a commit in its own term (6.4)."""
        # Until then, a new leader may not have applied a write that its predecessor has confirmed to a client.
        return self.has_committed_in_its_term()

    def is_confirmed(self, read: PendingRead, confirmed: int) -> bool:
        """Return whether a quorum has answered a heartbeat round that started after the read arrived (6.4).

        Args:
            read: a read that waits.
            confirmed: the latest round that a quorum has answered.
        """
        return confirmed >= read.round  # after an earlier round, another leader may have been elected
