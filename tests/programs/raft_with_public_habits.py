"""Habits from public solutions, which `raft_with_habits.py` can switch on.

Each class is one habit, in our own code. Its docstring says why the habit is safe, and names GitHub repositories that
have it. Both are model-labelled, and say nothing about the rest of those repositories.
"""

from raft import Raft


class NoVoteForItself(Raft):
    """A candidate counts its own vote, but leaves votedFor empty (IAMLEIzZ/TinyKV).

    It refuses its rivals while it campaigns. If it wins, its no-op makes its log newer than theirs. If it loses or
    crashes, no server counts its own vote any longer.
    """

    def on_election_timeout(self, src, m):
        super().on_election_timeout(src, m)
        if self.role == "candidate":
            self.vote = None

    def on_request_vote(self, src, m):
        if self.role == "candidate":
            self.send(src, type="request_vote_res", term=self.term, vote_granted=False)
        else:
            super().on_request_vote(src, m)


class StartsWithVote(Raft):
    """votedFor starts as Go's zero, the first server (1988tianyuan/MIT-6.824, 2022tgoel/Distributed-Systems).

    Term 0 has no election, and the first real term clears the vote.
    """

    def on_init(self, src, m):
        self.vote = m["node_ids"][0]
        super().on_init(src, m)


class Concedes(Raft):
    """A candidate that a majority refuses becomes a follower (5cs/raftkv, 357447923/mit6.5840).

    It keeps its term and vote, as after a restart.
    """

    def on_election_timeout(self, src, m):
        self.refusals = set()
        super().on_election_timeout(src, m)

    def on_request_vote_res(self, src, m):
        super().on_request_vote_res(src, m)
        if self.role == "candidate" and m["term"] == self.term and not m["vote_granted"]:
            self.refusals.add(src)
            if self.is_majority(self.refusals):
                self.role = "follower"


class CandidateRests(Raft):
    """A candidate that times out is a follower until its next timeout (AkrinW/mit6.5840).

    It keeps its term and vote, as after a restart.
    """

    def on_election_timeout(self, src, m):
        if self.role == "candidate":
            self.role = "follower"
        else:
            super().on_election_timeout(src, m)


class WinsLater(Raft):
    """The handler only notes a vote, and a loop counts the votes later (AkrinW/mit6.5840, 5cs/raftkv).

    Here that happens before the next line. The same majority has voted in the same term.
    """

    def handle(self, src, m):
        if self.role == "candidate" and self.is_majority(self.votes):
            super().on_request_vote_res(self.id, {"term": self.term, "vote_granted": True})
        super().handle(src, m)

    def on_request_vote_res(self, src, m):
        if self.role == "candidate" and m["term"] == self.term and m["vote_granted"] and src not in self.votes:
            self.votes.append(src)

    def on_election_timeout(self, src, m):
        if self.role != "leader":
            super().on_election_timeout(src, m)


class StepsDownInOwnTerm(Raft):
    """A leader steps down at a reply of a later term, but does not adopt that term (357447923/mit6.5840).

    A lost reply and a restart would have the same result.
    """

    def handle(self, src, m):
        if self.role == "leader" and m["type"] == "append_entries_res" and m["term"] > self.term:
            self.role, m = "follower", {**m, "term": self.term}
        super().handle(src, m)


class OptimisticMatchIndex(Raft):
    """A new leader's matchIndex starts at its last entry, and falls at a refusal (357447923/mit6.5840).

    The guess covers only entries of earlier terms, which a leader never commits by counting.
    """

    def append(self, command):
        if command["type"] == "noop":
            self.match = dict.fromkeys(self.peers, self.last)
        super().append(command)

    def on_append_entries_res(self, src, m):
        if m["term"] == self.term and not m["success"]:
            self.match[src] = min(self.match.get(src, 0), m["match_index"])
        super().on_append_entries_res(src, m)

    def send(self, dest, **body):
        if body["type"] == "done" and self.role == "leader":
            body.update(next_index=self.next, match_index={peer: self.match.get(peer, 0) for peer in self.next})
        super().send(dest, **body)


class LeaderRecomputesCommit(Raft):
    """At each confirmation, a leader computes commitIndex from scratch (AYPatrL04/MIT-6.824-2021).

    The index falls until an entry of its own term is committed. What is applied stays applied.
    """

    def on_append_entries_res(self, src, m):
        if self.role == "leader" and m["term"] == self.term and m["success"]:
            self.commit = self.snapshot["index"]
        super().on_append_entries_res(src, m)


class LearnsCommitFromFollowers(Raft):
    """A leader adopts a follower's higher commitIndex (AkrinW/mit6.5840).

    The follower is in the leader's term, so an earlier leader committed these entries, and this leader has them.
    """

    def send(self, dest, **body):
        if body["type"] == "append_entries_res":
            body["follower_commit"] = self.commit
        super().send(dest, **body)

    def on_append_entries_res(self, src, m):
        if self.role == "leader" and m["term"] == self.term:
            self.commit = max(self.commit, m["follower_commit"])
            self.apply()
        super().on_append_entries_res(src, m)


class BareHeartbeats(Raft):
    """A heartbeat has no previous entry, but still raises commitIndex (2022tgoel/Distributed-Systems).

    The follower commits only up to an entry of the present term. That entry came from this leader, so the logs match.
    """

    def replicate(self, peer):
        if self.match.get(peer, 0) < self.last:
            super().replicate(peer)
        else:
            nothing = {"prev_log_index": 0, "prev_log_term": 0, "entries": []}
            self.send(peer, type="append_entries", term=self.term, leader_commit=self.commit, **nothing)

    def on_append_entries(self, src, m):
        super().on_append_entries(src, m)
        index = m["leader_commit"]
        if m["term"] == self.term and self.commit < index <= self.last and self.term_at(index) == self.term:
            self.commit = index
            self.apply()


class CommitBelowSnapshot(Raft):
    """Loading or installing a snapshot raises lastApplied, but not commitIndex (5cs/raftkv, AYPatrL04/MIT-6.824-2021).

    The server only claims less than it knows, until the next entry is committed or the leader tells it more.
    """

    reported_commit = 0

    def on_append_entries(self, src, m):
        super().on_append_entries(src, m)
        if m["term"] == self.term and m["leader_commit"] >= self.commit:
            self.reported_commit = self.commit

    def send(self, dest, **body):
        if body["type"] == "done":
            if self.commit > self.snapshot["index"]:
                self.reported_commit = self.commit
            body["commit"] = self.reported_commit
        super().send(dest, **body)


class RefusalWithoutTerm(Raft):
    """A follower refuses entries below its snapshot, and leaves the reply's term 0 (1156564544/MIT6.824-projects).

    The reply only moves nextIndex, and the follower checks the next request as usual.
    """

    def on_append_entries(self, src, m):
        if m["prev_log_index"] >= self.snapshot["index"]:
            super().on_append_entries(src, m)
        elif self.follow(src, m):
            self.send(src, type="append_entries_res", term=0, success=False, try_from=self.last + 1)

    def on_append_entries_res(self, src, m):
        if "try_from" not in m:
            super().on_append_entries_res(src, m)
        elif self.role == "leader" and src in self.next:
            self.next[src] = min(m["try_from"], self.last + 1)


class CompactsLater(Raft):
    """A server takes its snapshot in the background (AkrinW/mit6.5840).

    Here that happens before the next line. The snapshot still has only applied entries.
    """

    should_compact = False

    def handle(self, src, m):
        if self.should_compact:
            self.should_compact = False
            super().on_compact("lab", {})
        super().handle(src, m)

    def on_compact(self, src, m):
        self.should_compact = True


class InstallsAppliedSnapshot(Raft):
    """A follower shortens its log with a snapshot of entries that it has applied already (AkrinW/mit6.5840).

    It keeps the later entries, its commitIndex and its data, as if it had taken this snapshot itself.
    """

    def on_install_snapshot(self, src, m):
        super().on_install_snapshot(src, m)
        new, base = m["snapshot"], self.snapshot["index"]
        if m["term"] == self.term and base < new["index"] <= self.applied:
            self.log, self.snapshot = self.log[new["index"] - base :], new


PUBLIC_HABITS = {
    "no-vote-for-itself": NoVoteForItself,
    "starts-with-vote": StartsWithVote,
    "concedes": Concedes,
    "candidate-rests": CandidateRests,
    "wins-later": WinsLater,
    "steps-down-in-own-term": StepsDownInOwnTerm,
    "optimistic-match-index": OptimisticMatchIndex,
    "leader-recomputes-commit": LeaderRecomputesCommit,
    "learns-commit-from-followers": LearnsCommitFromFollowers,
    "bare-heartbeats": BareHeartbeats,
    "commit-below-snapshot": CommitBelowSnapshot,
    "refusal-without-term": RefusalWithoutTerm,
    "compacts-later": CompactsLater,
    "installs-applied-snapshot": InstallsAppliedSnapshot,
}
