"""A layer for stable leadership: pre-vote, stickiness, check-quorum and transfer (dissertation 3.10, 4.2.3, 6.2, 9.6).

These rules are not needed for the safety of elections and the log. They keep the cluster available. Leases need
stickiness to be safe. Stickiness needs check-quorum: a leader that has lost its quorum must step down, or its last
followers ignore every candidate, and the others may never win an election.
"""

from collections.abc import Collection
from dataclasses import replace

from raft_lab.raft.messages import Message, PreVote, PreVoteReply, RequestVote, TimeoutNow
from raft_lab.raft.snapshots import Snapshots
from raft_lab.raft.state import Accepted, ClientRequest, Follower, Leader, PreCandidate, Rejected, TransferLeadership


class Leadership(Snapshots):
    """Keep a working leader, replace one that has lost its quorum, and transfer leadership on request."""

    # Pre-vote (dissertation 9.6)

    def asks_before_campaigning(self) -> bool:
        """Return whether a server asks for pre-votes before it starts an election."""
        return False

    def on_election_timeout(self) -> None:
        """Start an election. With pre-vote, first ask the other voters whether it could be won (9.6)."""
        if self.asks_before_campaigning() and not isinstance(self.role, Leader) and self.may_campaign():
            self.ask_for_pre_votes()
        else:
            super().on_election_timeout()

    def observe_term(self, m: Message) -> None:
        """All servers: adopt a higher term (5.1), unless it is only the proposed term of a pre-vote (9.6)."""
        if self.only_asks_ahead(m):
            return
        was_in_touch = isinstance(self.role, Follower) and self.role.in_touch
        super().observe_term(m)
        if was_in_touch and isinstance(self.role, Follower):  # the old leader may still rely on its lease (6.4.1)
            self.role = replace(self.role, in_touch=True)

    def only_asks_ahead(self, m: Message) -> bool:
        """Return whether the term of `m` is only proposed: that of a pre-vote, or of a reply that grants it (9.6)."""
        return isinstance(m, PreVote) or (isinstance(m, PreVoteReply) and m.vote_granted)

    def ask_for_pre_votes(self) -> None:
        """Ask the other voters whether they would vote for this server. Its own term does not change (9.6)."""
        self.role = PreCandidate(frozenset({self.id}))
        self.reset_election_timer()
        last_index, last_term = self.log.last_index, self.log.last_term
        for peer in self.peers:
            if self.configuration.is_voter(peer):
                self.send(PreVote(self.id, peer, self.next_election_term(), last_index, last_term))
        self.tally_pre_votes()

    def on_pre_vote(self, m: PreVote) -> None:
        """Say whether this server would vote for the sender. Its term, vote and timer do not change (9.6)."""
        granted = (
            m.term > self.current_term
            and not self.follows_a_live_leader()
            and self.log_is_up_to_date(m.last_log_index, m.last_log_term)
        )
        # Answer even an outdated request. Otherwise, its sender may never learn the current term.
        self.send(PreVoteReply(self.id, m.src, m.term if granted else self.current_term, granted))

    def on_pre_vote_reply(self, m: PreVoteReply) -> None:
        """Pre-candidates: count the servers that would vote (dissertation 9.6)."""
        if isinstance(self.role, PreCandidate) and m.vote_granted and m.term == self.next_election_term():
            self.role = PreCandidate(self.role.votes | {m.src})
            self.tally_pre_votes()

    def tally_pre_votes(self) -> None:
        """Pre-candidates: start an election if a quorum would vote for this server (dissertation 9.6)."""
        if isinstance(self.role, PreCandidate) and self.has_quorum(self.role.votes):
            self.campaign()

    # Disruptive servers (section 6; dissertation 4.2.3 and 6.2)

    def follow(self, leader: str) -> None:
        """Become a follower of the current term's leader (5.2). With stickiness, ignore candidates for a while."""
        super().follow(leader)
        if self.is_sticky() and isinstance(self.role, Follower):
            self.role = Follower(self.role.leader_id, in_touch=True)

    def follows_a_live_leader(self) -> bool:
        """Return whether this server leads or is in touch with a leader. Always False without stickiness (4.2.3)."""
        if not self.is_sticky():
            return False
        return isinstance(self.role, Leader) or (isinstance(self.role, Follower) and self.role.in_touch)

    def ignores(self, m: Message) -> bool:
        """Return whether to ignore `m` and its term: a vote request while there is a working leader (4.2.3)."""
        return isinstance(m, RequestVote) and not m.disrupt and self.follows_a_live_leader()

    def on_restart(self) -> None:
        """With stickiness, ignore candidates at first: a leader's lease may rely on an answer from before the crash."""
        super().on_restart()
        if self.is_sticky():
            self.role = Follower(in_touch=True)

    def on_silence(self) -> None:
        """Stop ignoring candidates: the minimum election timeout has passed without a message from a leader (4.2.3)."""
        if isinstance(self.role, Follower):
            self.role = replace(self.role, in_touch=False)

    def on_quorum_timeout(self) -> None:
        """Leaders: cancel an unfinished transfer (3.10). With check-quorum, step down if no quorum answered (6.2)."""
        if not isinstance(self.role, Leader):
            return
        in_touch = self.role.in_touch | {self.id}
        self.role = replace(self.role, in_touch=frozenset(), transferee=None)
        if self.checks_quorum() and not self.may_stay_leader(in_touch):
            self.role = Follower()

    def may_stay_leader(self, servers: Collection[str]) -> bool:
        """Return whether a leader that reaches only `servers`, including itself, can still do its work (6.2)."""
        return self.has_quorum(servers)  # a plain count would include learners, which have no vote

    # Leadership transfer (dissertation 3.10)

    def on_transfer_leadership(self, request: TransferLeadership) -> None:
        """Leaders: hand over to the voter in the `request` once it has the whole log (3.10).

        The leader gives up after an election timeout.
        """
        to = request.to
        if not isinstance(self.role, Leader):
            self.answer(Rejected(self.leader_id, "only the leader can hand over leadership"))
        elif to == self.id:
            self.answer(Rejected(self.id, f"{to} already leads"))
        elif not self.configuration.is_voter(to):
            self.answer(Rejected(self.id, f"{to} is not a voting member"))
        elif self.role.transferee is not None:  # a second request would restart its timer
            self.answer(Rejected(self.id, f"{self.id} is handing over leadership to {self.role.transferee}"))
        else:
            self.role = replace(self.role, transferee=to)
            self._quorum_timer_reset = True  # the transfer gets a whole election timeout
            self.answer(Accepted(self.log.last_index, self.current_term))
            self.hand_over_when_ready()

    def on_client_request(self, request: ClientRequest) -> None:
        """Leaders: append the command of the `request`, except during a transfer. Others: name the leader (3.10, 8)."""
        if isinstance(self.role, Leader) and self.role.transferee is not None:
            self.answer(Rejected(self.role.transferee, f"{self.id} is handing over leadership"))
        else:
            super().on_client_request(request)

    def hand_over_when_ready(self) -> None:
        """Leaders: tell the successor to start an election once it has the whole log (dissertation 3.10)."""
        if isinstance(self.role, Leader) and self.role.transferee is not None:
            to = self.role.transferee
            if self.match_index(to) == self.log.last_index:
                self.role = replace(self.role, asked_over=True)
                self.send(TimeoutNow(self.id, to, self.current_term))

    def on_timeout_now(self, m: TimeoutNow) -> None:
        """Start an election at once. The leader asked for it, so it needs no pre-vote, and no voter ignores it."""
        if m.term == self.current_term and not isinstance(self.role, Leader) and self.may_campaign():
            self.campaign(disrupt=True)
