"""Multi-Paxos in Raft's words, after Howard and Mortier, "Paxos vs Raft" (2020). Read it beside `raft/election.py`.

Both algorithms elect a leader, which then copies its log to the others. They differ in how a new leader gets the
entries that are already committed. Raft elects only a server that has them. Paxos elects any server, and the votes
bring the entries. There are three differences in the election, and the rest of this file follows from them:

1. Each server owns its terms, so a term has only one candidate.
2. A server votes however stale the candidate's log is, and sends its own entries with the vote.
3. The new leader proposes each entry again in its own term, unless it knows that the entry is committed.

Papers on Paxos call a term a ballot, an index a slot, a vote request "prepare", and a vote a promise.

We depart from Howard and Mortier in three main ways:

- A vote carries the voter's whole log. Theirs carries only the entries after the candidate's commit index.
- A new leader appends a no-op, as our Raft does. Once that is committed, the leader can answer reads.
- A follower never shortens its log. In their appendix A, it deletes a conflicting entry and all later ones. That is
  safe if each message reaches to the end of the leader's log, but ours can stop earlier; see `store_entries`.

Many other versions of Paxos let a log have gaps, and commit entries in any order. This one does not. It also has no
snapshots, and its members never change.
"""

from typing import ClassVar

from raft_lab.base.values import FrozenMap
from raft_lab.raft import AppendEntries, Candidate, Entry, Leader, Noop
from raft_lab.raft.messages import RequestVote, RequestVoteReply, VoteWithEntries
from raft_lab.raft.omissions import CHANGES_OF_MEMBERS, RAFTS_HANDLERS, SNAPSHOTS
from raft_lab.raft.relatives.fixed_members import FixedMembers
from raft_lab.raft.relatives.promises import OF_PAXOS
from raft_lab.raft.state import Progress


class OwnTerms(FixedMembers):
    """Raft with only the first difference. Of three servers, S1 owns the terms 1, 4, 7 and so on."""

    known_as: ClassVar[str] = "each server owns its terms"
    leaves_out: ClassVar = {CHANGES_OF_MEMBERS: "the members are fixed, because the terms are divided among them"}

    def next_election_term(self) -> int:
        """Difference 1: return the next term that this server owns. No other server campaigns in that term."""
        members = self.configuration.members
        terms_of_others = (members.index(self.id) - self.current_term) % len(members)
        return self.current_term + terms_of_others + 1


class Paxos(OwnTerms):
    """A server that runs Multi-Paxos. Use it wherever you would use `Server`.

    It keeps the promises of consensus: all servers apply the same commands in the same order. But one command can have
    different terms in different logs, so several of Raft's invariants do not apply. It has no snapshots, and its
    members cannot change.

    Attributes:
        reported: the logs that came with the votes of its latest election. A leader has already used them up.
        noop_index: the index of the no-op that it appended when it last became leader, or 0.
        promises: the names of the invariants that it keeps.
        is_paxos: tells the lab to explain and check these servers as Paxos.
        known_as: how the lab names this algorithm.
        leaves_out: the rules and features of Raft that it does not have, each with the reason.

    Example:
        >>> from raft_lab import Cluster, Paxos
        >>> cluster = Cluster(3, server=Paxos, logs={"S2": [(1, "set seat14 Ben")]})
        >>> _ = cluster.timeout("S3")  # its log is empty, so Raft's S2 would refuse
        >>> _ = cluster.deliver("S3", "S2"), cluster.deliver("S2", "S3")
        >>> cluster["S3"].log
        Log[1: set seat14 Ben (term 3), 2: no-op (term 3)]
    """

    is_paxos: ClassVar[bool] = True
    promises: ClassVar[frozenset[str]] = OF_PAXOS
    known_as: ClassVar[str] = "Multi-Paxos"
    volatile: ClassVar = {"reported": (), "noop_index": 0}
    reported: tuple[tuple[Entry, ...], ...]
    noop_index: int

    # Elections

    def campaign(self, disrupt: bool = False) -> None:
        """Forget the logs that came with the votes of an earlier election, and start a new one.

        Args:
            disrupt: whether voters should listen although they still hear from a leader, as in Raft.
        """
        self.reported = ()
        super().campaign(disrupt)

    def on_request_vote(self, m: RequestVote) -> None:
        """Difference 2: vote for the term's candidate, however stale its log is, and send this log with the vote.

        The vote is also a promise: this server now has the candidate's term, so it refuses entries from older leaders.
        """
        if m.term < self.current_term:
            self.send(RequestVoteReply(self.id, m.src, self.current_term, vote_granted=False))
            return
        self.voted_for = m.src
        self.reset_election_timer()
        self.send(VoteWithEntries(self.id, m.src, self.current_term, vote_granted=True, entries=self.log.after(0)))

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        """Return True, because any log will do. Only the optional rule "pre-vote" still asks.

        Args:
            last_log_index: the index of the candidate's last entry.
            last_log_term: the term of that entry.
        """
        return True

    def on_vote_with_entries(self, m: VoteWithEntries) -> None:
        """Candidates: keep the voter's entries, and count its vote as in Raft."""
        if isinstance(self.role, Candidate) and m.term == self.current_term and m.src not in self.role.votes:
            self.reported += (m.entries,)
        self.on_request_vote_reply(m)

    def become_leader(self) -> None:
        """Difference 3: for each index that is not known to be committed, propose one entry again in the new term."""
        logs = (self.log.after(0), *self.reported)
        first_open = self.commit_index + 1
        last_open = max(len(log) for log in logs)
        self.log = self.log.truncate(first_open)
        for index in range(first_open, last_open + 1):
            entries = [log[index - 1] for log in logs if len(log) >= index]
            self.log = self.log.append(self.choose(entries))
        self.log = self.log.append(Entry(self.current_term, Noop()))
        self.noop_index = self.log.last_index
        self.reported = ()
        self.role = Leader(FrozenMap({peer: Progress(first_open, round_end=first_open) for peer in self.peers}))
        self.replicate()

    def choose(self, entries: list[Entry]) -> Entry:
        """Return what a new leader writes at one index: the command with the highest term, under its own term.

        Suppose that an earlier leader has committed a command at this index, or will still do so when late replies
        arrive. Then this leader or one of its voters has that command, with that leader's term or a higher one. Every
        leader in between has kept the command, so no other command can have such a high term.

        Args:
            entries: what the leader and its voters have at that index. The list is never empty. If the leader has an
                entry there, it comes first.
        """
        latest = max(entries, key=lambda entry: entry.term)
        return Entry(self.current_term, latest.value)

    # What follows for the log

    def store_entries(self, m: AppendEntries) -> None:
        """Overwrite the entries that the message covers, and keep all later ones.

        In Raft, another term proves that no earlier leader committed this entry or a later one, so the follower deletes
        them. Here, another term often means only that the leader has proposed the same command again. Suppose that
        entries 1 and 2 are committed, and a new leader's message carries only entry 1. If the followers deleted entry 2
        and the leader crashed, a committed command could be lost. They keep it, so the terms in a log can go down.
        """
        if self.log.after(m.prev_log_index, limit=len(m.entries)) != m.entries:
            later = self.log.after(m.prev_log_index + len(m.entries))
            self.log = self.log.truncate(m.prev_log_index + 1).append(*m.entries, *later)

    def _start_of_term_at(self, index: int) -> int:
        """Go back entry by entry. Raft's quicker search relies on terms that never go down."""
        while index > 1 and self.log.term(index - 1) == self.log.term(index):
            index -= 1
        return index

    def may_commit(self, index: int) -> bool:
        """Return True. Raft's rule against Figure 8 is not needed: every uncommitted `index` has this leader's term."""
        return True

    def has_committed_in_its_term(self) -> bool:
        """Return whether the no-op is committed. Only then may the leader answer reads.

        In Raft, any entry of the leader's term comes after all entries that earlier leaders committed. Here, those
        entries can have the leader's term, too, so the commit index must pass all of them.
        """
        return isinstance(self.role, Leader) and self.commit_index >= self.noop_index

    # What the lab's Paxos leaves out

    def on_compact(self) -> None:
        """Keep the whole log, because votes carry it from index 1 on."""

    leaves_out: ClassVar = {
        SNAPSHOTS: "the lab's Paxos has no snapshots, because each vote carries the whole log",
        CHANGES_OF_MEMBERS: "the lab's Paxos has fixed members, because the terms are divided among them",
        RAFTS_HANDLERS: "that clause belongs to Raft, and Paxos elects and replicates in its own way",
        "election restriction": "Paxos elects a candidate with any log, and the votes bring what it lacks",
        "later term before longer log": "Paxos does not compare logs before it votes",
        "one vote per term": "in Paxos, each term has only one candidate",
        "durable vote": "in Paxos, each term has only one candidate, so a voter has to remember only the term",
        "truncate only at a conflict": "a follower in the lab's Paxos never shortens its log",
        "current-term commit": "a Paxos leader proposes old entries again, so they all have its own term",
        "a tail must fit the snapshot": "the lab's Paxos has no snapshots",
        "no-op": "a leader in the lab's Paxos needs its no-op to know when it may answer reads",
    }
