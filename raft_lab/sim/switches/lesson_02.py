"""The clauses of lesson 02's rules, on log replication, and the servers that lack them."""

from collections.abc import Callable
from dataclasses import replace

from raft_lab.raft import AppendEntries, Command, Leader, Server
from raft_lab.raft.messages import AppendEntriesReply
from raft_lab.raft.state import Applied
from raft_lab.sim.shop.promises import TWO_TICKETS
from raft_lab.sim.switches.clause_text import ClauseText

_ONLY_WITH_SHORT_MESSAGES = (
    "This matters only if a message ends before the place where two logs differ. To see that, also turn on “one entry "
    "a message” and “back up a whole term”."
)

# Apply in order


class AppliesAtOnce(Server):
    """Applies each order as soon as it has stored it."""

    def apply_committed(self) -> None:
        committed = self.commit_index
        unapplied = enumerate(self.log.after(self.last_applied), start=self.last_applied + 1)
        self.commit_index = max([committed, *(index for index, entry in unapplied if isinstance(entry.value, Command))])
        super().apply_committed()
        self.commit_index = max(committed, self.log.snapshot.last_included_index)

    def on_compact(self) -> None:
        super().on_compact()
        self.commit_index = max(self.commit_index, self.log.snapshot.last_included_index)  # as after a restart

    def replicate_new_entry(self) -> None:
        super().replicate_new_entry()
        self.apply_committed()


class AppliesNewestFirst(Server):
    """If several entries are committed at once, applies the last of them first."""

    def apply_committed(self) -> None:
        first, last = self.last_applied + 1, min(self.commit_index, self.log.last_index)
        for index in range(last, first - 1, -1):
            value = self.log.entry(index).value
            if isinstance(value, Command):
                reply = self.apply_command(value)
                if isinstance(self.role, Leader):
                    self.answer(Applied(index, value, reply))
        self.last_applied = max(self.last_applied, last)
        super().apply_committed()


_APPLY_IN_ORDER = (
    ClauseText(
        name="only when committed",
        words="only when it knows that the entry is committed",
        struck=AppliesAtOnce,
        protects=TWO_TICKETS,
        caveat="With this switch off, a snapshot makes the orders in it count as committed.",
    ),
    ClauseText(name="log order", words="always in log order", struck=AppliesNewestFirst, protects=TWO_TICKETS),
)


# The strong leader


class TidiesUpAsLeader(Server):
    """When it wins, deletes the entries that it does not know to be committed."""

    def become_leader(self) -> None:
        if self.commit_index < self.log.last_index:
            self.log = self.log.truncate(self.commit_index + 1)
        super().become_leader()


_STRONG_LEADER = (
    ClauseText(
        name="only appending",
        words="never overwrites or deletes an entry",
        struck=TidiesUpAsLeader,
        protects=TWO_TICKETS,
    ),
)


# Go back and retry


class NeverGoesBack(Server):
    """Leaves a follower's next index as it is after a refusal."""

    def on_append_entries_reply(self, m: AppendEntriesReply) -> None:
        if m.success:
            super().on_append_entries_reply(m)
        elif self.hear(m):
            self.answer_reads()


_RETRY = (ClauseText(name="going back", words="lowers that follower's next index", struck=NeverGoesBack),)


# The consistency check


class ConfirmsItsWholeLog(Server):
    """Confirms all its entries, however far the message reaches."""

    def acknowledge(self, m: AppendEntries, success: bool, match_index: int = 0, **conflict: int) -> None:
        super().acknowledge(m, success, self.log.last_index if success else match_index, **conflict)

    def note_match(self, peer: str, match_index: int) -> None:
        super().note_match(peer, min(match_index, self.log.last_index))  # the follower's log can be the longer one


_CONSISTENCY_CHECK = (
    ClauseText(
        name="the same term", words="with the same index and term", struck="log consistency check", protects=TWO_TICKETS
    ),
    ClauseText(
        name="confirming what was compared",
        words="only as far as the message reaches",
        struck=ConfirmsItsWholeLog,
        protects=TWO_TICKETS,
        caveat=_ONLY_WITH_SHORT_MESSAGES,
    ),
)


# Delete only at a conflict


class OverwritesInPlace(Server):
    """Replaces conflicting entries, but keeps those that lie beyond the end of the message."""

    def store_entries(self, m: AppendEntries) -> None:
        before = self.log
        super().store_entries(m)
        has_overwritten = not self.log.same_prefix(before, self.log.last_index)
        if has_overwritten:
            self.log = self.log.append(*before.after(self.log.last_index))


_DELETING = (
    ClauseText(
        name="no other reason",
        words="no server deletes entries for any other reason",
        struck="truncate only at a conflict",
        protects=TWO_TICKETS,
    ),
    ClauseText(name="all later entries", words="and all later ones", struck=OverwritesInPlace, protects=TWO_TICKETS),
)


# Commit with the leader


class CommitsBeyondTheMessage(Server):
    """Takes the leader's commit index for its own, as far as its log reaches."""

    def store_entries(self, m: AppendEntries) -> None:
        super().store_entries(m)
        self.commit_index = max(self.commit_index, min(m.leader_commit, self.log.last_index))


class IgnoresLeadersCommit(Server):
    """As a follower, never learns what is committed."""

    def on_append_entries(self, m: AppendEntries) -> None:
        super().on_append_entries(replace(m, leader_commit=0))


_FOLLOWER_COMMIT = (
    ClauseText(
        name="not beyond the message",
        words="not beyond the last entry",
        struck=CommitsBeyondTheMessage,
        protects=TWO_TICKETS,
        caveat=_ONLY_WITH_SHORT_MESSAGES,
    ),
    ClauseText(
        name="raising its commit index",
        words="raises its commit index",
        struck=IgnoresLeadersCommit,
        caveat="With “follower reads”, even a strong read at a follower is then stale.",
    ),
)


# The commit rule


class NeedsOneCopyLess(Server):
    """Commits an entry if one more copy would put it on a majority."""

    def quorum_min(self, value: Callable[[str], int]) -> int:
        voters = [peer for peer in self.peers if self.configuration.is_voter(peer)]
        if value != self.match_index or not voters:
            return super().quorum_min(value)
        slowest = min(voters, key=value)
        return super().quorum_min(lambda server: self.log.last_index if server == slowest else value(server))


class CountsWhatItSent(Server):
    """Assumes that every follower has all the entries of its log."""

    def quorum_min(self, value: Callable[[str], int]) -> int:
        return self.log.last_index if value == self.match_index else super().quorum_min(value)


_COMMIT_RULE = (
    ClauseText(
        name="its own term",
        words="never commits an entry of an older term",
        struck="current-term commit",
        protects=TWO_TICKETS,
    ),
    ClauseText(
        name="a majority",
        words="a majority",
        struck=NeedsOneCopyLess,
        protects=TWO_TICKETS,
        caveat="With this switch off, a leader commits with one copy less.",
    ),
    ClauseText(
        name="confirmed copies", words="has confirmed storing it", struck=CountsWhatItSent, protects=TWO_TICKETS
    ),
)


CLAUSES = {
    "Apply in order": _APPLY_IN_ORDER,
    "The strong leader": _STRONG_LEADER,
    "Go back and retry": _RETRY,
    "The consistency check": _CONSISTENCY_CHECK,
    "Delete only at a conflict": _DELETING,
    "Commit with the leader": _FOLLOWER_COMMIT,
    "The commit rule": _COMMIT_RULE,
}
