"""The clauses of lesson 01's rules, on elections, and the servers that lack them."""

from dataclasses import replace

from raft_lab.raft import AppendEntries, Candidate, Event, Message, Server
from raft_lab.raft.messages import AppendEntriesReply, InstallSnapshot, RequestVote, RequestVoteReply
from raft_lab.raft.state import Follower, Receive
from raft_lab.sim.shop.promises import TWO_TICKETS
from raft_lab.sim.switches.clause_text import ClauseText

# A higher term wins


class KeepsItsTerm(Server):
    """Answers a message from a higher term as usual, but stays in its own term."""

    def _handle(self, event: Event) -> None:
        term = self.current_term
        super()._handle(event)
        if isinstance(event, Receive) and isinstance(self.role, Follower):
            self.current_term = term


class KeepsItsVote(Server):
    """Takes its vote along into each higher term."""

    def observe_term(self, m: Message) -> None:
        vote = self.voted_for
        super().observe_term(m)
        self.voted_for = vote


_HIGHER_TERM = (
    ClauseText(
        name="stepping down", words="becomes a follower", struck="step down on a higher term", protects=TWO_TICKETS
    ),
    ClauseText(
        name="adopting the term",
        words="adopts that term",
        struck=KeepsItsTerm,
        protects=TWO_TICKETS,
        caveat="With this switch off, run_until(leader=True) can wait in vain for followers in the leader’s term.",
    ),
    ClauseText(name="clearing its vote", words="clears its vote", struck=KeepsItsVote),
)


# Older terms are refused


class RefusesInSilence(Server):
    """Does not reply to the leader of an older term."""

    def refuse_term(self, m: AppendEntries) -> None:
        pass


class CountsOldReplies(Server):
    """Takes a follower's confirmation from an earlier term for one of its present log."""

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        if m.success and m.term < self.current_term:
            m = replace(m, term=self.current_term, match_index=min(m.match_index, self.log.last_index))
        super().on_append_entries_reply(m)


_OLDER_TERMS = (
    ClauseText(
        name="old requests",
        words="refuses a request from an older term",
        struck="refuse older terms",
        protects=TWO_TICKETS,
    ),
    ClauseText(
        name="replying with its term",
        words="replies with its own term",
        struck=RefusesInSilence,
        caveat="With this switch off, servers still reply to old snapshots and vote requests.",
    ),
    ClauseText(
        name="old replies",
        words="ignores replies",
        struck=CountsOldReplies,
        protects=TWO_TICKETS,
        caveat="With this switch off, only old confirmations of entries count. “A majority elects” covers old votes.",
    ),
)


# A majority elects


class NeedsOneVoteLess(Server):
    """Wins if one more vote would give it a majority."""

    def tally(self) -> None:
        role = self.role
        if isinstance(role, Candidate) and any(self.has_quorum(role.votes | {peer}) for peer in self.peers):
            self.become_leader()
        else:
            super().tally()


class CountsOldVotes(Server):
    """Counts a vote from any term."""

    def on_request_vote_reply(self, m: RequestVoteReply) -> None:
        super().on_request_vote_reply(replace(m, term=self.current_term))


class NeverConcedes(Server):
    """As a candidate, takes no notice of the leader of its term."""

    def _receive(self, m: Message) -> None:
        is_from_the_winner = isinstance(m, AppendEntries | InstallSnapshot) and m.term == self.current_term
        if not (is_from_the_winner and isinstance(self.role, Candidate)):
            super()._receive(m)


class ClearsVoteAtHeartbeat(Server):
    """Forgets its vote when it hears from a leader."""

    def follow(self, leader: str) -> None:
        super().follow(leader)
        self.voted_for = None


_MAJORITY = (
    ClauseText(
        name="a majority of all",
        words="a majority of all servers",
        struck=NeedsOneVoteLess,
        protects=TWO_TICKETS,
        caveat="With this switch off, a candidate wins with one vote less.",
    ),
    ClauseText(name="votes of one term", words="in its current term", struck=CountsOldVotes, protects=TWO_TICKETS),
    ClauseText(name="following the winner", words="it becomes a follower", struck=NeverConcedes),
    ClauseText(
        name="keeping its vote",
        words="never clears a server's vote",
        struck=ClearsVoteAtHeartbeat,
        protects=TWO_TICKETS,
    ),
)


# A timeout starts an election


class NeverCampaigns(Server):
    """Does nothing when its election timer runs out."""

    def on_election_timeout(self) -> None:
        self.reset_election_timer()


class CampaignsOnce(Server):
    """As a candidate, does nothing when its election timer runs out."""

    def on_election_timeout(self) -> None:
        if isinstance(self.role, Candidate):
            self.reset_election_timer()
        else:
            super().on_election_timeout()


class CampaignsInItsTerm(Server):
    """After the very first election, asks for votes without raising its term."""

    def next_election_term(self) -> int:
        return self.current_term or super().next_election_term()


class VotesWithoutWaiting(Server):
    """Lets its election timer run on when it grants a vote."""

    def on_request_vote(self, m: RequestVote) -> None:
        super().on_request_vote(m)
        self._timer_reset = False


class FollowsWithoutWaiting(Server):
    """Lets its election timer run on when it hears from the leader."""

    def follow(self, leader: str) -> None:
        super().follow(leader)
        self._timer_reset = False


_TIMEOUTS = (
    ClauseText(
        name="becoming a candidate",
        words="becomes a candidate",
        struck=NeverCampaigns,
        caveat="With this switch off, a new cluster does not elect its first leader either.",
    ),
    ClauseText(name="trying again", words="starts another election", struck=CampaignsOnce),
    ClauseText(
        name="the next term",
        words="in the next term",
        struck=CampaignsInItsTerm,
        protects="Election Safety",
        caveat="With this switch off, a candidate votes for itself even if it has already voted in its term.",
    ),
    ClauseText(name="waiting after a vote", words="grants a vote", struck=VotesWithoutWaiting),
    ClauseText(
        name="waiting after a heartbeat",
        words="hears from the current leader",
        struck=FollowsWithoutWaiting,
        protects="Fresh Reads",
    ),
)


# The election restriction


class ComparesOnlyTerms(Server):
    """Votes for a shorter log that ends in the same term."""

    def log_is_up_to_date(self, _last_log_index: int, last_log_term: int) -> bool:
        return super().log_is_up_to_date(self.log.last_index, last_log_term)


class ProtectsOnlyCommitted(Server):
    """Compares a candidate's log with the entries that it knows to be committed."""

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        index = min(self.commit_index, self.log.last_index)  # a wrong leader can have erased committed entries
        return (last_log_term, last_log_index) >= (self.log.term(index), index)


class DemandsABetterLog(Server):
    """Refuses a candidate whose log is equal to its own."""

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        return super().log_is_up_to_date(last_log_index - 1, last_log_term)


_RESTRICTION = (
    ClauseText(
        name="comparing logs", words="only for a candidate", struck="election restriction", protects=TWO_TICKETS
    ),
    ClauseText(
        name="equal logs",
        words="at least as",
        struck=DemandsABetterLog,
        caveat="With this switch off, a new cluster does not elect its first leader either.",
    ),
    ClauseText(
        name="uncommitted entries",
        words="including uncommitted entries",
        struck=ProtectsOnlyCommitted,
        protects=TWO_TICKETS,
    ),
    ClauseText(
        name="the higher term", words="has the higher term", struck="later term before longer log", protects=TWO_TICKETS
    ),
    ClauseText(name="the longer log", words="the longer log", struck=ComparesOnlyTerms, protects=TWO_TICKETS),
)


# One vote per term


class SaysYesOnce(Server):
    """Refuses even the candidate that it has voted for."""

    def may_vote_for(self, candidate: str) -> bool:
        return self.voted_for != candidate and super().may_vote_for(candidate)


class WaitsAfterARefusal(Server):
    """Restarts its election timer at every vote request."""

    def on_request_vote(self, m: RequestVote) -> None:
        super().on_request_vote(m)
        self.reset_election_timer()


_ONE_VOTE = (
    ClauseText(name="one candidate", words="at most one candidate", struck="one vote per term", protects=TWO_TICKETS),
    ClauseText(
        name="the same yes",
        words="gets the same yes",
        struck=SaysYesOnce,
        caveat="Our candidates ask only once per term, so this matters only if the network repeats a request.",
    ),
    ClauseText(name="no wait after a refusal", words="lets its election timer run on", struck=WaitsAfterARefusal),
)


# Pre-vote


_PRE_VOTE = (ClauseText(name="asking first", words="asks whether the others would vote for it", struck="pre-vote"),)


# Check-quorum


_CHECK_QUORUM = (ClauseText(name="stepping down", words="steps down", struck="check-quorum"),)


CLAUSES = {
    "A higher term wins": _HIGHER_TERM,
    "Older terms are refused": _OLDER_TERMS,
    "A majority elects": _MAJORITY,
    "A timeout starts an election": _TIMEOUTS,
    "The election restriction": _RESTRICTION,
    "One vote per term": _ONE_VOTE,
    "Pre-vote": _PRE_VOTE,
    "Check-quorum": _CHECK_QUORUM,
}
