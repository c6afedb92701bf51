"""Classes with one mistake each: those of the catalogue (tests/bugs), and one for each other invariant."""
# ruff: noqa: F401 - other tests take the catalogue's from here

from __future__ import annotations

from dataclasses import replace

from bugs.clients import ForgetsInSnapshots, ReadsAtOnce
from bugs.election import (
    AnyLogMayLead,
    CountsOldVotes,
    CountsVotesByNumber,
    ForgetsVoteWhenLed,
    HalfIsEnough,
    LaterTermMayLead,
    LongerLogMayLead,
    TermGoesBack,
    TermNotDurable,
    VoteNotDurable,
    VotesTwice,
)
from bugs.membership import ChangesTooSoon
from bugs.persistence import LogNotDurable
from bugs.replication import (
    AlwaysTruncates,
    BareHeartbeats,
    CommitGoesBack,
    CommitsByCounting,
    CommitsItsWholeLog,
    FromTheBeginning,
    GapAccepted,
    HeartbeatsAlwaysSucceed,
    KeepsConflicts,
    LeaderTidiesUp,
    MatchGoesBack,
    ObeysOldLeaders,
    TakesAllAsStored,
    TermBeforeNotCompared,
)
from raft_lab import Configuration, Entry, Leader, Noop, Progress, RequestVote, RequestVoteReply, Server
from raft_lab.raft.state import Applied


class SendsTheNextTerm(Server):
    """Ask for votes in a term that the server has not entered."""

    def on_election_timeout(self):
        for peer in self.peers:
            self.send(RequestVote(self.id, peer, self.current_term + 1, self.log.last_index, self.log.last_term))
        self.reset_election_timer()


class CrownsItself(Server):
    """Lead the current term without an election."""

    def on_election_timeout(self):
        self.become_leader() if self.current_term else super().on_election_timeout()


class InventsVotes(Server):
    """Count a refusal as a vote."""

    def on_request_vote_reply(self, m):
        super().on_request_vote_reply(replace(m, vote_granted=True))


class LabelsWithTheNextTerm(Server):
    """Append the no-op with a future term."""

    def become_leader(self):
        self.role = Leader({peer: Progress(self.log.last_index + 1) for peer in self.peers})
        self.log = self.log.append(Entry(self.current_term + 1, Noop()))
        self.replicate()


class SendsWhatItDoesNotHold(Server):
    """Send the no-op without appending it."""

    def become_leader(self):
        before = self.log
        super().become_leader()
        self.log = before


class CommitsBeyondItsLog(Server):
    """Set commitIndex to one more than the leader's, without looking at the own log."""

    def apply_committed(self):
        pass

    def on_append_entries(self, m):
        super().on_append_entries(m)
        if m.term == self.current_term:
            self.commit_index = max(self.commit_index, m.leader_commit + 1)


class CommitsAtOnce(Server):
    """Commit an entry as soon as the leader has appended it."""

    def advance_commit_index(self):
        self.commit_index = self.log.last_index
        self.apply_committed()


class TellsWhoApplied(Server):
    """Let the state machine depend on something besides the commands: here, on the server's name."""

    def apply(self, data, op):
        return data.with_item("applied by", self.id), None


class LeadsAfterACrash(Server):
    """Come back from a crash as the leader."""

    @classmethod
    def crashed(cls, state):
        return replace(super().crashed(state), role=state.role)


class RefusesInTheOldTerm(Server):
    """Refuse a vote with the previous term (18). This harms liveness, not safety."""

    def on_request_vote(self, m):
        super().on_request_vote(m)
        last = self._outbox[-1]
        if isinstance(last, RequestVoteReply) and not last.vote_granted and last.term:
            self._outbox[-1] = replace(last, term=last.term - 1)


class StaysAfterRemoval(Server):
    """Continue to lead although the committed configuration does not include the leader."""

    def after_commit(self):
        if self.configuration.is_joint:
            super().after_commit()


class ChangesAtOnce(Server):
    """Change to any other configuration without joint consensus (46)."""

    def on_change_configuration(self, wanted):
        if isinstance(self.role, Leader) and wanted.voters and self.last_change_is_done():
            self.append_configuration(Configuration(wanted.voters))
            self.replicate()


class SaysDoneTheSecondTime(Server):
    """Do not apply a repeated command again, but give its client the wrong reply."""

    def apply_command(self, command):
        known = self.machine.sessions.get(command.client)
        reply = super().apply_command(command)
        return "done before" if known and command.seq <= known.seq else reply


class ChangesTwice(Server):
    """Begin a change before the previous one is committed."""

    def last_change_is_done(self):
        return True


class AnswersAtOnce(Server):
    """Answer a command before it is committed."""

    def on_client_request(self, request):
        index = self.log.last_index + 1
        super().on_client_request(request)
        if isinstance(self.role, Leader) and self.last_applied < index <= self.log.last_index and not request.client:
            reply = self.apply(self.machine.data, request.op)[1]
            self.answer(Applied(index, self.log.entry(index).value, reply))


BY_WALKING = [
    (VotesTwice, "Votes Stay"),
    (ForgetsVoteWhenLed, "Votes Stay"),
    (VoteNotDurable, "Votes Stay"),
    (TermNotDurable, "Terms Only Grow"),
    (CountsOldVotes, "Votes Are Real"),
    (InventsVotes, "Votes Are Real"),
    (HalfIsEnough, "Elected by a Majority"),
    (AnyLogMayLead, "Leader Completeness"),
    (LaterTermMayLead, "Leader Completeness"),
    (TermGoesBack, "Terms Only Grow"),
    (CrownsItself, "Role Moves"),
    (SendsTheNextTerm, "Message Terms"),
    (LabelsWithTheNextTerm, "Log Terms"),
    (HeartbeatsAlwaysSucceed, "Progress Is True"),
    (GapAccepted, "Progress Is True"),
    (TermBeforeNotCompared, "Log Matching"),
    (KeepsConflicts, "Progress Is True"),
    (AlwaysTruncates, "Committed Stays"),
    (SendsWhatItDoesNotHold, "Leader Owns Its Term"),
    (LeaderTidiesUp, "Leader Append-Only"),
    (MatchGoesBack, "Match Only Grows"),
    (TakesAllAsStored, "Commit Rule"),
    (CommitsAtOnce, "Commit Rule"),
    (CommitsByCounting, "Commit Rule"),
    (CommitGoesBack, "Committed Stays"),
    (CommitsBeyondItsLog, "Index Order"),
    (LogNotDurable, "Crash Keeps the Disk"),
    (LeadsAfterACrash, "Crash Keeps the Disk"),
    (TellsWhoApplied, "Same Data"),
    (CommitsAtOnce, "A Quorum Has It"),
    (CrownsItself, "Candidate's Term Is Unused"),
    (StaysAfterRemoval, "Removed Leader Goes"),
    (ChangesAtOnce, "Configurations Overlap"),
    (ChangesTooSoon, "Own Commit Before Change"),
    (ChangesTwice, "One Change at a Time"),
    (ForgetsInSnapshots, "Snapshot Is the Prefix"),
    (ReadsAtOnce, "Fresh Reads"),
    (SaysDoneTheSecondTime, "Stored Reply"),
    (AnswersAtOnce, "Stored Reply"),
    (TermNotDurable, "Crash Keeps the Disk"),
]
"""Each class, and an invariant that random runs show it to break. tests/bugs has scenarios, and the shortest runs."""
