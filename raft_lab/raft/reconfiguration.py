"""A layer for changes of members: how they begin, learners, and single servers (section 6; dissertation 4)."""

from dataclasses import replace

from raft_lab.base.values import FrozenMap
from raft_lab.raft.leadership import Leadership
from raft_lab.raft.log import Command, Entry
from raft_lab.raft.membership import Configuration
from raft_lab.raft.messages import AppendEntriesReply, InstallSnapshotReply, TimeoutNow
from raft_lab.raft.state import Accepted, ChangeConfiguration, Follower, Leader, Progress, Rejected

# Refusals that callers recognize by comparing `Rejected.reason` with these names
CHANGE_IN_PROGRESS = "the previous change is not committed yet"
NO_COMMIT_IN_TERM = "the leader has not committed an entry of its own term yet"

# How far a learner may be behind the majority, and still become a voter
_MAX_LAG_US = 150_000  # the usual minimum election timeout
_MAX_LAG_ENTRIES = 10  # if the leader cannot tell the time


class Reconfiguration(Leadership):
    """Change the members without ever allowing two independent majorities."""

    def on_change_configuration(self, wanted: ChangeConfiguration) -> None:
        """Leaders: append the `wanted` configuration, or first C_old,new for joint consensus (4.1, 4.3)."""
        if not isinstance(self.role, Leader):
            self.answer(Rejected(self.leader_id, "only the leader can change the configuration"))
        elif self.role.transferee is not None:
            self.answer(Rejected(self.id, f"{self.id} is handing over leadership to {self.role.transferee}"))
        elif refusal := self.refuses_change(wanted):
            self.answer(Rejected(self.id, refusal))
        else:
            voters = self.configuration.voters
            is_joint = not wanted.single and wanted.voters != voters
            old = voters if is_joint else frozenset()
            self.append_configuration(Configuration(wanted.voters, old, wanted.learners - wanted.voters))
            self.answer(Accepted(self.log.last_index, self.current_term))
            self.replicate()

    def refuses_change(self, wanted: ChangeConfiguration) -> str:
        """Return why the `wanted` change cannot start now, or ''."""
        voters = self.configuration.voters
        if not wanted.voters:
            return "a cluster needs at least one voter"
        if not self.last_change_is_done():
            return CHANGE_IN_PROGRESS
        if wanted.single and not self.may_change_one():
            return NO_COMMIT_IN_TERM
        if wanted.single and len(wanted.voters ^ voters) > 1:
            return "without joint consensus, only one voting member can be added or removed at a time"
        behind = sorted(name for name in wanted.voters - voters if not self.has_caught_up(name))
        if len(behind) > 1:
            return f"these servers must first catch up as learners: {', '.join(behind)}"
        return f"{behind[0]} must first catch up as a learner" if behind else ""

    def last_change_is_done(self) -> bool:
        """Return whether the latest configuration is committed and not joint: one change at a time (4.1, 4.3)."""
        return self.log.configuration_index <= self.commit_index and not self.configuration.is_joint

    def may_change_one(self) -> bool:
        """Return whether a single-server change may start: only after a commit in the leader's own term.

        Section 4.1 lacks this check. Ongaro added it in 2015, on the mailing list raft-dev.
        """
        return self.has_committed_in_its_term()

    def has_committed_in_its_term(self) -> bool:
        """Return whether the last committed entry is from this term. Only then is `commit_index` up to date (6.4)."""
        return self.log.matches(self.commit_index, self.current_term)

    def has_caught_up(self, server: str) -> bool:
        """Return whether the learner `server` has finished a catch-up round, and has not fallen behind since (4.2.1).

        While clients write, even a healthy learner lacks the newest entries. So it may be up to 150 ms behind the
        majority. If no time has passed, or a snapshot has replaced what it lacks, it may lack 10 committed entries.
        """
        known = self.role.progress.get(server) if isinstance(self.role, Leader) else None
        if known is None or known.rounds == 0:
            return False
        lag_us = self._next_command_us(self.commit_index) - self._next_command_us(known.match_index)
        is_lag_known = lag_us > 0 and known.match_index >= self.log.snapshot.last_included_index
        return lag_us <= _MAX_LAG_US and (is_lag_known or self.commit_index - known.match_index <= _MAX_LAG_ENTRIES)

    def _next_command_us(self, index: int) -> int:
        """Return when the first command after `index` arrived, or `now`. Of a snapshot, only the last one is known."""
        if index < self.log.snapshot.last_included_index:
            return self.log.snapshot.machine.clock_us
        values = (entry.value for entry in self.log.after(index))
        return next((value.time_us for value in values if isinstance(value, Command)), self.now)

    def hear(self, m: AppendEntriesReply | InstallSnapshotReply) -> Progress | None:
        """Leaders: record that the sender of `m` has answered, for reads, leases and check-quorum (6.2, 6.4).

        Return its updated `Progress`, or None if the reply must be ignored. If a learner has lost its log, its
        catch-up rounds no longer count.
        """
        known = super().hear(m)
        if known and isinstance(m, AppendEntriesReply) and not m.success and m.prev_log_index == known.match_index:
            known = replace(known, rounds=0)  # it lacks the very entry that it has confirmed
            self.note_progress(m.src, known)
        return known

    def note_match(self, peer: str, match_index: int) -> None:
        """Leaders: when `peer` has stored the log up to `match_index`, also count its catch-up rounds (4.2.1)."""
        self._count_round(peer, match_index)
        super().note_match(peer, match_index)

    def _count_round(self, peer: str, match_index: int) -> None:
        """A learner finishes a round when it has the entry at `round_end`. The next ends with the next new entry."""
        assert isinstance(self.role, Leader)
        known = self.role.progress[peer]
        if peer in self.configuration.learners and max(known.match_index, match_index) >= known.round_end:
            self.note_progress(peer, replace(known, rounds=known.rounds + 1, round_end=self.log.last_index + 1))

    def append_configuration(self, configuration: Configuration) -> None:
        """Append a configuration. It takes effect at once, before it is committed (4.1)."""
        self.log = self.log.append(Entry(self.current_term, configuration))
        self.adopt_configuration()

    def adopt_configuration(self) -> None:
        """Leaders: keep a record for each other member, and forget removed members and their reads."""
        if isinstance(self.role, Leader):
            last = self.log.last_index  # the new configuration, the first entry to send to a new member
            of_new_member = Progress(next_index=last, round_end=last)
            progress = FrozenMap({peer: self.role.progress.get(peer, of_new_member) for peer in self.peers})
            may_ask = {"", *self.peers}  # "" stands for the leader's own clients
            reads = tuple(read for read in self.role.reads if read.follower in may_ask)
            self.role = replace(self.role, progress=progress, reads=reads)

    def hand_over_and_go(self) -> None:
        """Leaders without a vote: announce the commit, ask the most up-to-date voter to take over, and step down."""
        self.replicate()
        if isinstance(self.role, Leader):  # `replicate` may have committed more, and stepped down already
            best = max(sorted(self.configuration.voters), key=self.match_index)
            self.send(TimeoutNow(self.id, best, self.current_term))
            self.role = Follower()
