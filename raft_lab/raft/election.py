"""A layer around elections: only voters take part, and a candidate's own vote must be on disk (dissertation 3.8)."""

from dataclasses import replace

from raft_lab.raft.beyond_figure_2 import BeyondFigure2
from raft_lab.raft.messages import RequestVote
from raft_lab.raft.state import Candidate, Follower, Leader, PreCandidate


class Election(BeyondFigure2):
    """Decide who starts an election, whom it asks, and when its own vote counts."""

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
        if isinstance(self.role, PreCandidate):  # Figure 2 does not know that role
            self.role = Follower()
        super().on_election_timeout()
        for request in self._take_back(RequestVote):
            if self.configuration.is_voter(request.dst):
                self._outbox.append(replace(request, disrupt=True) if disrupt else request)
        self._count_own_vote(is_on_disk=self.writes_at_once())

    def on_disk_written(self) -> None:
        """Candidates: count their own vote once it is on disk."""
        super().on_disk_written()
        if self.voted_for == self.id:
            self._count_own_vote(is_on_disk=True)

    def _count_own_vote(self, is_on_disk: bool) -> None:
        """Candidates: count their own vote only if it is on disk. The only voter needs no other."""
        if isinstance(self.role, Candidate):
            self.role = Candidate(self.role.votes | {self.id} if is_on_disk else self.role.votes - {self.id})
            self.tally()
