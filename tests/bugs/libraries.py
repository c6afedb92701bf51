"""Kinds of mistakes that Raft libraries have had. Each is our approximation."""

from dataclasses import replace

from raft_lab import Server
from raft_lab.raft.messages import PreVote
from raft_lab.raft.state import Follower, Leader, ReadDone


class LeaseWithoutPromise(Server):
    """A leader answers reads by lease as long as it believes that it leads."""

    def may_use_lease(self):
        return isinstance(self.role, Leader) and self.has_committed_in_its_term()


class CommitsTail(Server):
    """A follower takes its whole log to match the leader's."""

    def known_match(self, m):
        return self.log.last_index


class LearnerCampaigns(Server):
    """A learner starts elections while a change of members is not committed."""

    def may_campaign(self):
        is_changing = self.log.configuration_index > self.commit_index
        return super().may_campaign() or (self.id in self.configuration.members and is_changing)


class DropsOldPreVote(Server):
    """A server does not answer a pre-vote for a term that it has already reached."""

    def ignores(self, m):
        return (isinstance(m, PreVote) and m.term <= self.current_term) or super().ignores(m)


class CountsLearners(Server):
    """Check-quorum counts every member that has answered, even those without a vote."""

    def on_quorum_timeout(self):
        if isinstance(self.role, Leader):
            heard = self.role.in_touch | {self.id}
            self.role = replace(self.role, in_touch=frozenset(), transferee=None)
            voters = self.configuration.voters | self.configuration.old
            if self.checks_quorum() and 2 * len(heard) <= len(voters):
                self.role = Follower()


class CompactedIsConflict(Server):
    """A follower takes an entry that it has compacted to conflict with the leader's, and deletes its log."""

    def store_entries(self, m):
        if m.entries and m.prev_log_index + 1 < self.log.first_index:
            self.log = self.log.truncate(self.log.first_index)
        super().store_entries(m)


class ForgetsVoteWithinTerm(Server):
    """A server forgets its vote whenever it becomes a follower, even in the same term."""

    def follow(self, leader):
        self.voted_for = None
        super().follow(leader)


class OnlyVoterReadsAtOnce(Server):
    """The only voter answers reads at once, even right after a restart (etcd-io/raft pull 105)."""

    def on_read_request(self, read):
        members = self.configuration
        if isinstance(self.role, Leader) and members.voters == {self.id} and not members.is_joint:
            self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
        else:
            super().on_read_request(read)


class RestartForgetsLease(Server):
    """A restarted follower votes at once (etcd-io/etcd pull 5451)."""

    def on_restart(self):
        pass


class LearnerReadUnanswered(Server):
    """The only voter never answers a learner's read (etcd-io/etcd issue 10589)."""

    def on_read_index(self, m):
        if len(self.configuration.voters) > 1:
            super().on_read_index(m)


class RestartForgetsConfig(Server):
    """A restarted server uses the last list that it knew to be committed (camunda issue 57389)."""

    durable = {"saved": 0}
    volatile = {"hidden": 0}

    def apply_committed(self):
        super().apply_committed()
        self.saved = max(self.saved, self.commit_index)

    def on_restart(self):
        super().on_restart()
        self.hidden = self.log.configuration_index

    @property
    def configuration(self):
        if self.hidden == self.log.configuration_index > self.saved and not isinstance(self.role, Leader):
            return self.log.configuration_at(self.saved)
        return self.log.configuration

    def become_leader(self):
        self.hidden = 0
        super().become_leader()
