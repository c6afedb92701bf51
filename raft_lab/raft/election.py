"""Leader election (sections 5.1, 5.2 and 5.4.1)."""

from raft_lab.base.values import FrozenMap
from raft_lab.raft.core import Core
from raft_lab.raft.log import Entry, Noop
from raft_lab.raft.messages import Message, RequestVote, RequestVoteReply
from raft_lab.raft.state import Candidate, Follower, Leader, Progress


class Election(Core):
    """Elect at most one leader per term."""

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

    # Campaigning

    def on_election_timeout(self) -> None:
        """Followers and candidates: start an election when the election timeout passes (section 5.2)."""
        if not isinstance(self.role, Leader) and self.may_campaign():
            self.campaign()

    def may_campaign(self) -> bool:
        """Return whether this server is a voter, or was one before a change that is not committed yet (4.2.2)."""
        if self.configuration.is_voter(self.id):
            return True
        change_index = self.log.configuration_index
        return change_index > self.commit_index and self.log.configuration_at(change_index - 1).is_voter(self.id)

    def campaign(self, disrupt: bool = False) -> None:
        """Start a new term, vote for this server, and ask the other voters for their votes (section 5.2).

        Args:
            disrupt: whether voters should listen although they still hear from a leader, as in a transfer (4.2.3).
        """
        self.current_term = self.next_election_term()
        self.voted_for = self.id
        # Its own vote counts only once it is on disk. With a slow disk, `on_disk_written` adds it later.
        self.role = Candidate(frozenset({self.id}) if self.writes_at_once() else frozenset())
        self.reset_election_timer()
        last_index, last_term = self.log.last_index, self.log.last_term
        for peer in self.peers:
            if self.configuration.is_voter(peer):
                self.send(RequestVote(self.id, peer, self.current_term, last_index, last_term, disrupt))
        self.tally()

    def next_election_term(self) -> int:
        """Return the term of this server's next election (5.2)."""
        return self.current_term + 1

    def on_disk_written(self) -> None:
        """Candidates: count their own vote once it is on disk."""
        super().on_disk_written()
        if isinstance(self.role, Candidate) and self.voted_for == self.id:
            self.role = Candidate(self.role.votes | {self.id})
            self.tally()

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
