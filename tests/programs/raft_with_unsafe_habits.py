"""Mistakes that look almost like a safe habit: `python raft_with_unsafe_habits.py MISTAKE HABIT`.

The habit is one of `raft_with_habits.py`. Each docstring says what can go wrong (model-labelled).
"""

from raft_with_habits import WithHabits

from raft import BUG, serve


class NotesOldLeader(WithHabits):
    """A server notes even an outdated leader in votedFor. If that one campaigns now, it gets a second vote."""

    def follow(self, src, m):
        self.vote = src
        return super().follow(src, m)


class TrustsLeftoverVote(WithHabits):
    """A server takes its vote of an earlier term for a repeated request, and grants it without comparing logs."""

    def on_request_vote(self, src, m):
        if m["term"] == self.term and self.vote_before == src:
            self.vote, self.reset = src, True
            self.send(src, type="request_vote_res", term=self.term, vote_granted=True)
        else:
            super().on_request_vote(src, m)


class AllowsForEarlierTerm(WithHabits):
    """Since replies can be a term behind, a candidate counts votes of its previous election, too."""

    def on_request_vote_res(self, src, m):
        super().on_request_vote_res(src, {**m, "term": min(m["term"] + 1, self.term)})


class ClearsOwnVoteTooEarly(WithHabits):
    """A candidate clears its vote at the first refusal, but goes on counting it."""

    def on_request_vote_res(self, src, m):
        if self.role == "candidate" and not m["vote_granted"]:
            self.vote = None
        super().on_request_vote_res(src, m)


class LateSnapshotDropsTail(WithHabits):
    """A follower that installs a snapshot later deletes the entries after it, on which its leader may count."""

    def finish_snapshot(self):
        if self.pending["index"] > self.commit:
            self.log = []
        super().finish_snapshot()


class LearnsCommitFromMatch(WithHabits):
    """A leader takes an entry of an earlier term for committed as soon as a follower confirms it."""

    def on_append_entries_res(self, src, m):
        super().on_append_entries_res(src, m)
        index = self.match.get(src, 0)
        if self.role == "leader" and index > self.commit and self.term_at(index) < self.term:
            self.commit = index
            self.apply()


class RestartClearsOwnVote(WithHabits):
    """A server that restarts clears its vote for itself. If it had won, it can now help to elect a second leader."""

    def on_init(self, src, m):
        super().on_init(src, m)
        if self.vote == self.id:
            self.vote = None


class RefusalOverwritesVote(WithHabits):
    """A server notes even a candidate that it refuses. If the request arrives again, it grants a second vote."""

    def on_request_vote(self, src, m):
        super().on_request_vote(src, m)
        if m["term"] == self.term and self.role == "follower":
            self.vote = src


class SendsLatestData(WithHabits):
    """A leader sends its present data under the index of its older snapshot, so the follower applies entries twice."""

    def send(self, dest, **body):
        if body["type"] == "install_snapshot":
            body["snapshot"] = {**self.snapshot, "data": self.data}
        super().send(dest, **body)


class CommitsPreviousTerm(WithHabits):
    """A leader assumes that the term before its own has committed every entry of that term that a follower confirms."""

    def on_append_entries_res(self, src, m):
        super().on_append_entries_res(src, m)
        index = self.match.get(src, 0)
        if self.role == "leader" and index > self.commit and self.term_at(index) == self.term - 1:
            self.commit = index
            self.apply()


MISTAKES = {
    "notes-old-leader": NotesOldLeader,
    "trusts-leftover-vote": TrustsLeftoverVote,
    "allows-for-earlier-term": AllowsForEarlierTerm,
    "clears-own-vote-too-early": ClearsOwnVoteTooEarly,
    "late-snapshot-drops-tail": LateSnapshotDropsTail,
    "learns-commit-from-match": LearnsCommitFromMatch,
    "restart-clears-own-vote": RestartClearsOwnVote,
    "refusal-overwrites-vote": RefusalOverwritesVote,
    "sends-latest-data": SendsLatestData,
    "commits-previous-term": CommitsPreviousTerm,
}

serve(MISTAKES[BUG]())
