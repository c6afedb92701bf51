"""Three answers to each coding task of the lessons, written by a model.

Those for lessons 01 to 08 were written without the solutions or the checks.
The first answer is literal, and the second has another structure. The third uses logging, numpy, print and asserts.
"""

import logging
from collections import defaultdict
from collections.abc import Generator, Iterable
from dataclasses import replace
from itertools import combinations
from typing import Any

import numpy as np

from raft_lab import (
    AppendEntries,
    Candidate,
    Command,
    Configuration,
    Entry,
    Follower,
    InstallSnapshotReply,
    Leader,
    Log,
    Progress,
    RequestVote,
    RequestVoteReply,
    Server,
    Snapshot,
)
from raft_lab.course import (
    ADVANCE_COMMIT_INDEX,
    ANSWER_READS,
    APPEND_ENTRIES,
    APPEND_REPLY,
    APPLY_IN_SESSION,
    BACK_UP,
    COMPACT,
    HAS_QUORUM,
    HEARTBEATS,
    HIGHER_TERM,
    INSTALL_SNAPSHOT,
    LEAVE_JOINT,
    LOG_IS_UP_TO_DATE,
    PERSIST,
    REQUEST_VOTE,
    SEND_ENTRIES,
    START_ELECTION,
    TALLY,
)
from raft_lab.kv import EtcdError, KeyValue, Pause, Put, Range, Txn, Unknown, create_revision, mod_revision
from raft_lab.raft.state import Accepted, ReadDone, Rejected

logger = logging.getLogger(__name__)


# Lesson 01: compare two logs


class UpToDateLiteral(LOG_IS_UP_TO_DATE.base):
    """Prefer the later last term, and the longer log if the terms are equal."""

    def log_is_up_to_date(self, last_log_index, last_log_term):
        if last_log_term != self.log.last_term:
            return last_log_term > self.log.last_term
        return last_log_index >= self.log.last_index


class UpToDateByTuples(LOG_IS_UP_TO_DATE.base):
    """Accept unless our own pair of term and index is the greater one."""

    def own_position(self):
        return self.log.last_term, self.log.last_index

    def log_is_up_to_date(self, last_log_index, last_log_term):
        return not self.own_position() > (last_log_term, last_log_index)


class UpToDateWithHabits(LOG_IS_UP_TO_DATE.base):
    """Compare the logs by the signs of a numpy difference."""

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        assert last_log_index >= 0
        assert last_log_term >= 0
        ahead = np.array([last_log_term, last_log_index]) - np.array([self.log.last_term, self.log.last_index])
        logger.debug("%s: the candidate is ahead by %s", self.id, ahead)
        return (ahead[0] > 0) | ((ahead[0] == 0) & (ahead[1] >= 0))


# Lesson 01: answer a vote request


class VoteLiteral(REQUEST_VOTE.base):
    """Follow the two receiver steps of RequestVote in Figure 2."""

    def on_request_vote(self, m):
        if m.term < self.current_term:
            granted = False
        else:
            up_to_date = m.last_log_term > self.log.last_term or (
                m.last_log_term == self.log.last_term and m.last_log_index >= self.log.last_index
            )
            granted = (self.voted_for is None or self.voted_for == m.src) and up_to_date
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))


class VoteByObjections(REQUEST_VOTE.base):
    """Grant the vote if a helper finds no reason to refuse it."""

    def objections(self, m):
        if (m.last_log_term, m.last_log_index) < (self.log.last_term, self.log.last_index):
            yield "outdated log"
        if self.voted_for not in (None, m.src):
            yield "already voted"
        if m.term != self.current_term:
            yield "old term"

    def on_request_vote(self, m):
        granted = not list(self.objections(m))
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))


class VoteWithHabits(REQUEST_VOTE.base):
    """Combine the three checks with np.all, and log the decision."""

    def on_request_vote(self, m: Any) -> None:
        assert m.term <= self.current_term, "a higher term has already been adopted"
        checks = np.array(
            [
                m.term == self.current_term,
                self.voted_for in (None, m.src),
                (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index),
            ]
        )
        granted = np.all(checks)
        logger.debug("%s checks %s: %s", self.id, m.src, checks)
        if granted:
            print(f"{self.id} votes for {m.src} in term {self.current_term}")
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))


# Lesson 01: count the votes


class TallyLiteral(TALLY.base):
    """Count a reply only at a candidate, from the current term, and with a vote."""

    def on_request_vote_reply(self, m):
        if not isinstance(self.role, Candidate):
            return
        if m.term != self.current_term:
            return
        if not m.vote_granted:
            return
        votes = self.role.votes | {m.src}
        self.role = Candidate(votes)
        if self.has_quorum(votes):
            self.become_leader()


class TallyNewVotesOnly(TALLY.base):
    """Ask a helper whether the reply brings a vote that has not been counted yet."""

    def brings_new_vote(self, m):
        if not m.vote_granted or m.term < self.current_term:
            return False
        return isinstance(self.role, Candidate) and m.src not in self.role.votes

    def on_request_vote_reply(self, m):
        if self.brings_new_vote(m):
            votes = self.role.votes | {m.src}
            self.role = Candidate(votes)
            if self.has_quorum(votes):
                self.become_leader()


class TallyWithHabits(TALLY.base):
    """Count the passed checks with np.sum, and announce the winner."""

    def on_request_vote_reply(self, m: Any) -> None:
        passed = np.sum([isinstance(self.role, Candidate), m.term == self.current_term, m.vote_granted])
        if passed < 3:
            logger.debug("%s ignores %s", self.id, m)
            return
        assert self.id in self.role.votes, "a candidate votes for itself"
        assert self.voted_for == self.id
        votes = self.role.votes | {m.src}
        self.role = Candidate(votes)
        logger.info("%s has the votes of %s", self.id, sorted(votes))
        if self.has_quorum(votes):
            print(f"{self.id} wins term {self.current_term}")
            self.become_leader()


# Lesson 02: go back faster


class BackUpLiteral(BACK_UP.base):
    """Report the conflicting term and the first index that the follower stores for it."""

    def refuse_entries(self, m):
        if m.prev_log_index > self.log.last_index:
            index, term = self.log.last_index + 1, 0
        else:
            index, term = m.prev_log_index, self.log.term(m.prev_log_index)
            while index > self.log.first_index and self.log.term(index - 1) == term:
                index -= 1
        self.acknowledge(m, False, conflict_index=index, conflict_term=term)

    def retry_from(self, m):
        return m.conflict_index


def indexes_of_term(log, term):
    """Return the indexes of all entries from this term."""
    return [index for index in range(log.first_index, log.last_index + 1) if log.term(index) == term]


class BackUpOnBothSides(BACK_UP.base):
    """Let the leader continue after its own last entry from the conflicting term."""

    def refuse_entries(self, m):
        index, term = self.log.last_index + 1, 0
        if m.prev_log_index < index:
            term = self.log.term(m.prev_log_index)
            index = min(indexes_of_term(self.log, term))
        self.acknowledge(m, False, conflict_index=index, conflict_term=term)

    def retry_from(self, m):
        own = indexes_of_term(self.log, m.conflict_term)
        return own[-1] + 1 if own else m.conflict_index


class BackUpWithHabits(BACK_UP.base):
    """Find the start of the conflicting term with np.searchsorted."""

    def refuse_entries(self, m: Any) -> None:
        if m.prev_log_index > self.log.last_index:
            index, term = self.log.last_index + 1, 0
        else:
            terms = np.array([self.log.term(i) for i in range(self.log.first_index, m.prev_log_index + 1)])
            assert np.all(np.sort(terms) == terms), "terms never decrease along a log"
            term = terms[-1]
            assert term != m.prev_log_term, "we refuse only if the terms differ"
            index = self.log.first_index + np.searchsorted(terms, term)
        logger.debug("%s refuses, and suggests index %d of term %d", self.id, index, term)
        self.acknowledge(m, False, conflict_index=index, conflict_term=term)

    def retry_from(self, m: Any) -> int:
        print(f"{self.id} goes back from {m.prev_log_index} to {m.conflict_index}")
        return m.conflict_index


# Lesson 02: when is an entry committed?


class CommitLiteral(ADVANCE_COMMIT_INDEX.base):
    """Commit N if it is above the commit index, on a majority, and from the current term."""

    def advance_commit_index(self):
        if not isinstance(self.role, Leader):
            return
        n = self.quorum_min(self.match_index)
        committed = n > self.commit_index and self.log.term(n) == self.current_term
        if committed:
            self.commit_index = n
            self.apply_committed()
            self.answer_reads()
            self.after_commit()


class CommitTermFirst(ADVANCE_COMMIT_INDEX.base):
    """Check the entry's term first, and the commit index second."""

    def is_from_own_term(self, index):
        return self.log.term(index) == self.current_term

    def advance_commit_index(self):
        if not isinstance(self.role, Leader):
            return
        n = self.quorum_min(self.match_index)
        if not self.is_from_own_term(n) or n <= self.commit_index:
            return
        self.commit_index = n
        self.apply_committed()
        self.answer_reads()
        self.after_commit()


class CommitWithHabits(ADVANCE_COMMIT_INDEX.base):
    """Search the uncommitted entries on a majority for our own term, with numpy."""

    def advance_commit_index(self) -> None:
        if not isinstance(self.role, Leader):
            return
        n: int = self.quorum_min(self.match_index)
        assert n <= self.log.last_index, "a leader never deletes its own entries"
        indexes = np.arange(self.commit_index + 1, n + 1)
        own = np.array([self.log.term(index) for index in indexes]) == self.current_term
        logger.debug("%s: a majority has %d, and %d is committed", self.id, n, self.commit_index)
        if np.any(own):
            self.commit_index = np.max(indexes[own])
            print(f"{self.id} commits up to {self.commit_index}")
            self.apply_committed()
            self.answer_reads()
            self.after_commit()


# Lesson 02: handle an AppendEntries message


class AppendLiteral(APPEND_ENTRIES.base):
    """Follow the five receiver steps of AppendEntries in Figure 2."""

    def on_append_entries(self, m):
        if m.term < self.current_term:
            self.refuse_term(m)
            return
        self.follow(m.src)
        if m.prev_log_index > self.log.last_index or self.log.term(m.prev_log_index) != m.prev_log_term:
            self.refuse_entries(m)
            return
        for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
            if index <= self.log.last_index and self.log.term(index) != entry.term:
                self.log = self.log.truncate(index)
        for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
            if index > self.log.last_index:
                self.log = self.log.append(entry)
        last_new = m.prev_log_index + len(m.entries)
        self.commit_index = max(self.commit_index, min(m.leader_commit, last_new))
        self.apply_committed()
        self.acknowledge(m, True, last_new)


def merge_entries(log, start, entries):
    """Skip the entries that the log already has, and replace its end with the rest."""
    rest = list(entries)
    while rest and log.matches(start, rest[0].term):
        rest.pop(0)
        start += 1
    return log.truncate(start).append(*rest) if rest else log


class AppendByMerging(APPEND_ENTRIES.base):
    """Leave the change of the log to a function that skips known entries."""

    def on_append_entries(self, m):
        if m.term < self.current_term:
            self.refuse_term(m)
            return
        self.follow(m.src)
        if self.log.matches(m.prev_log_index, m.prev_log_term):
            self.log = merge_entries(self.log, m.prev_log_index + 1, m.entries)
            last_new = m.prev_log_index + len(m.entries)
            self.commit_index = max(self.commit_index, min(m.leader_commit, last_new))
            self.apply_committed()
            self.acknowledge(m, True, last_new)
        else:
            self.refuse_entries(m)


class AppendWithHabits(APPEND_ENTRIES.base):
    """Find the first conflict with numpy, and assert that no committed entry is deleted."""

    def on_append_entries(self, m: Any) -> None:
        if m.term < self.current_term:
            self.refuse_term(m)
            return
        self.follow(m.src)
        if not self.log.matches(m.prev_log_index, m.prev_log_term):
            logger.info("%s lacks entry %d of term %d", self.id, m.prev_log_index, m.prev_log_term)
            self.refuse_entries(m)
            return
        start = m.prev_log_index + 1
        overlap = np.minimum(len(m.entries), self.log.last_index - m.prev_log_index)
        ours = np.array([self.log.term(start + offset) for offset in range(overlap)])
        theirs = np.array([entry.term for entry in m.entries[:overlap]])
        different = np.flatnonzero(ours != theirs)
        if different.size:
            conflict = start + different[0]
            assert conflict > self.commit_index, "a committed entry is never deleted"
            print(f"{self.id} deletes its entries from {conflict} on")
            self.log = self.log.truncate(conflict)
        self.log = self.log.append(*m.entries[self.log.last_index - m.prev_log_index :])
        last_new = m.prev_log_index + len(m.entries)
        assert self.log.last_index >= last_new
        self.commit_index = max(self.commit_index, min(m.leader_commit, last_new))
        self.apply_committed()
        self.acknowledge(m, True, last_new)


# Lesson 03: install a snapshot


class InstallLiteral(INSTALL_SNAPSHOT.base):
    """Ask the lesson's two questions, with one `if` for each."""

    def on_install_snapshot(self, m):
        if m.term < self.current_term:
            self.send(InstallSnapshotReply(self.id, m.src, self.current_term, 0))
            return
        self.follow(m.src)
        index = m.snapshot.last_included_index
        if index > self.commit_index:
            if self.log.matches(index, m.snapshot.last_included_term):
                self.log = self.log.compact(m.snapshot)
            else:
                self.log = Log(m.snapshot)
            self.commit_index = self.last_applied = index
            self.machine = m.snapshot.machine
        self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index, m.round, m.sent_at))


class InstallByHelper(INSTALL_SNAPSHOT.base):
    """Load the snapshot in a helper, which returns early if we have applied all of it."""

    def load_if_newer(self, snapshot):
        index = snapshot.last_included_index
        if index <= self.last_applied:
            return
        self.machine, self.last_applied = snapshot.machine, index
        self.commit_index = max(self.commit_index, index)
        differs = index > self.log.last_index or self.log.term(index) != snapshot.last_included_term
        self.log = Log(snapshot) if differs else self.log.compact(snapshot)

    def on_install_snapshot(self, m):
        if m.term < self.current_term:
            self.send(InstallSnapshotReply(self.id, m.src, self.current_term, 0))
            return
        self.follow(m.src)
        index = m.snapshot.last_included_index
        self.load_if_newer(m.snapshot)
        self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index, m.round, m.sent_at))


class InstallWithHabits(INSTALL_SNAPSHOT.base):
    """Install a newer snapshot, and report what happens to the log."""

    def on_install_snapshot(self, m: Any) -> None:
        if m.term < self.current_term:
            self.send(InstallSnapshotReply(self.id, m.src, self.current_term, 0))
            return
        self.follow(m.src)
        index: int = m.snapshot.last_included_index
        assert self.last_applied <= self.commit_index, "applied entries are committed"
        if np.less_equal(index, self.commit_index):
            logger.debug("%s already knows everything up to %d", self.id, index)
        else:
            keep = self.log.matches(index, m.snapshot.last_included_term)
            self.log = self.log.compact(m.snapshot) if keep else Log(m.snapshot)
            self.commit_index = self.last_applied = np.maximum(self.commit_index, index)
            self.machine = m.snapshot.machine
            print(f"{self.id} installs a snapshot up to {index}; keeps later entries: {keep}")
        assert self.log.last_index >= index
        self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index, m.round, m.sent_at))


# Lesson 03: take a snapshot


class CompactLiteral(COMPACT.base):
    """Take all four values from the last applied entry."""

    def on_compact(self):
        index = self.last_applied
        self.log = self.log.compact(
            Snapshot(self.log.configuration_at(index), index, self.log.term(index), self.machine)
        )


def snapshot_of(server):
    """Return a snapshot of what this server has applied."""
    return Snapshot(
        machine=server.machine,
        last_included_term=server.log.term(server.last_applied),
        last_included_index=server.last_applied,
        configuration=server.log.configuration_at(server.last_applied),
    )


class CompactOnlyIfNew(COMPACT.base):
    """Take a snapshot only if entries were applied since the last one."""

    def on_compact(self):
        if self.last_applied > self.log.snapshot.last_included_index:
            self.log = self.log.compact(snapshot_of(self))


class CompactWithHabits(COMPACT.base):
    """Take a snapshot at the last entry that is both committed and applied."""

    def on_compact(self) -> None:
        assert self.last_applied <= self.commit_index <= self.log.last_index
        index = np.min([self.last_applied, self.commit_index])
        end: int = self.log.last_index
        snapshot = Snapshot(self.log.configuration_at(index), index, self.log.term(index), self.machine)
        logger.info("%s takes the snapshot %s", self.id, snapshot)
        self.log = self.log.compact(snapshot)
        assert self.log.last_index == end, "entries that are not applied must stay"
        print(f"{self.id} keeps {end - index} entries")


# Lesson 03: survive a crash


class PersistLiteral(PERSIST.base):
    """Write the persistent state of Figure 2: the term, the vote and the log."""

    def persist(self):
        written = {"log": self.log}
        written |= {"current_term": self.current_term, "voted_for": self.voted_for}
        return written


class PersistWithCommitIndex(PERSIST.base):
    """Keep the draft's commit index, and add the term and the vote in a loop."""

    def persist(self):
        written = {"log": self.log}
        for name in ("commit_index", "voted_for", "current_term"):
            written[name] = getattr(self, name)
        return written


class PersistWithHabits(PERSIST.base):
    """Write the term, the vote and the log, and check the terms first."""

    def persist(self) -> dict[str, Any]:
        written: dict[str, Any] = {"log": self.log}
        assert np.all(np.array([0, self.log.last_term]) <= self.current_term), "no entry is from a future term"
        written.update(current_term=self.current_term, voted_for=self.voted_for)
        logger.debug("%s writes %s", self.id, written)
        return written


# Lesson 04: count the votes


class QuorumLiteral(HAS_QUORUM.base):
    """Require a majority of the voters, and also of the old list if there is one."""

    def has_quorum(self, servers):
        voters, old = self.configuration.voters, self.configuration.old
        new_majority = len(voters & set(servers)) > len(voters) / 2
        old_majority = not old or len(old & set(servers)) > len(old) / 2
        return new_majority and old_majority


def outnumber_the_rest(servers, group):
    """Return whether more members of the group agree than do not."""
    return sum(1 if member in servers else -1 for member in group) > 0


class QuorumOfEachList(HAS_QUORUM.base):
    """Loop over the lists that are not empty, and fail at the first without a majority."""

    def has_quorum(self, servers):
        for group in filter(None, (self.configuration.old, self.configuration.voters)):
            if not outnumber_the_rest(servers, group):
                return False
        return True


class QuorumWithHabits(HAS_QUORUM.base):
    """Count the agreeing members of each list with np.sum."""

    def has_quorum(self, servers: Iterable[str]) -> bool:
        agreeing = set(servers)
        now = self.configuration
        assert not now.voters & now.learners, "a learner does not vote"
        groups = [group for group in (now.voters, now.old) if group]
        counts = np.array([np.sum([name in agreeing for name in group]) for group in groups])
        needed = np.array([len(group) // 2 + 1 for group in groups])
        logger.debug("%s has %s of %s", self.id, counts, needed)
        return np.all(counts >= needed)


# Lesson 04: finish the change


class LeaveLiteral(LEAVE_JOINT.base):
    """Once the latest configuration is committed, append C_new or give up the leadership."""

    def after_commit(self):
        now = self.configuration
        if self.commit_index >= self.log.configuration_index:
            if now.is_joint:
                self.append_configuration(Configuration(now.voters, learners=now.learners))
                self.replicate()
            elif not now.is_voter(self.id):
                self.hand_over_and_go()


class LeaveWithEarlyReturns(LEAVE_JOINT.base):
    """Check the leader's own vote first, and derive C_new by emptying the old list."""

    def after_commit(self):
        now = self.configuration
        if self.log.configuration_index > self.commit_index:
            return
        if not now.is_voter(self.id):
            self.hand_over_and_go()
            return
        if now.old:
            self.append_configuration(replace(now, old=frozenset()))
            self.replicate()


class LeaveWithHabits(LEAVE_JOINT.base):
    """Finish the change, and report each stage."""

    def after_commit(self) -> None:
        assert isinstance(self.role, Leader), "this is called on the leader"
        now: Configuration = self.configuration
        committed = np.greater_equal(self.commit_index, self.log.configuration_index)
        logger.debug("%s: is %s committed? %s", self.id, now, committed)
        if committed and now.is_joint:
            self.append_configuration(Configuration(now.voters, learners=now.learners))
            assert not self.configuration.is_joint, "a configuration applies as soon as it is in the log"
            self.replicate()
        elif committed and self.id not in now.voters:
            print(f"{self.id} is not in C_new, and steps down")
            self.hand_over_and_go()


# Lesson 05: charge Alice once


class SessionLiteral(APPLY_IN_SESSION.base):
    """Answer a command that was already applied with the stored reply."""

    def apply_in_session(self, known, command):
        if command.seq <= known.seq:
            return known.reply
        data, reply = self.apply(self.machine.data, command.op)
        self.machine = self.remember(replace(self.machine, data=data), command, reply)
        return reply


class SessionNewFirst(APPLY_IN_SESSION.base):
    """Handle a new command first, and give no reply to an older one, for which no client waits."""

    def apply_in_session(self, known, command):
        if command.seq > known.seq:
            data, reply = self.apply(self.machine.data, command.op)
            self.machine = self.remember(replace(self.machine, data=data), command, reply)
            return reply
        return known.reply if command.seq == known.seq else None


class SessionWithHabits(APPLY_IN_SESSION.base):
    """Classify a command by the sign of its distance from the last applied one."""

    def apply_in_session(self, known: Any, command: Any) -> Any:
        direction = np.sign(command.seq - known.seq)
        if direction == 0:
            print(f"{self.id}: command {command.seq} is a retry")
            return known.reply
        if direction < 0:
            logger.info("%s: command %d is an old copy", self.id, command.seq)
            return known.reply
        assert command.seq > known.seq
        data, reply = self.apply(self.machine.data, command.op)
        self.machine = self.remember(replace(self.machine, data=data), command, reply)
        return reply


# Lesson 05: answer Mia


class ReadsLiteral(ANSWER_READS.base):
    """Answer once a majority has confirmed the read's round and an entry of this term is committed."""

    def answer_reads(self):
        if not isinstance(self.role, Leader):
            return
        left = []
        for read in self.role.reads:
            fresh = self.quorum_min(self.acked_round) >= read.round and self.has_committed_in_its_term()
            if fresh:
                self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
            else:
                left.append(read)
        self.role = replace(self.role, reads=tuple(left))


class ReadsByQuorum(ANSWER_READS.base):
    """Check the term once, and ask `has_quorum` about the servers that have answered each round."""

    def is_confirmed(self, read):
        voters = self.configuration.voters | self.configuration.old
        return self.has_quorum({name for name in voters if self.acked_round(name) >= read.round})

    def answer_reads(self):
        if not isinstance(self.role, Leader) or not self.has_committed_in_its_term():
            return
        left = tuple(read for read in self.role.reads if not self.is_confirmed(read))
        for read in filter(self.is_confirmed, self.role.reads):
            self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
        self.role = replace(self.role, reads=left)


class ReadsWithHabits(ANSWER_READS.base):
    """Combine the conditions of ReadIndex with np.all."""

    def answer_reads(self) -> None:
        if not isinstance(self.role, Leader):
            return
        left: list[Any] = []
        for read in self.role.reads:
            assert self.last_applied <= self.commit_index
            confirmed: int = self.quorum_min(self.acked_round)
            fresh = np.all(
                [self.has_committed_in_its_term(), confirmed >= read.round, self.last_applied >= self.commit_index]
            )
            logger.debug("%s: the read needs round %d, and %d is confirmed", self.id, read.round, confirmed)
            if fresh:
                print(f"{self.id} answers read {read.id}")
                self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
            else:
                left.append(read)
        self.role = replace(self.role, reads=tuple(left))


# Lesson 06: keys and revisions


def change_literal(keys, revision, ops):
    """Give all changes one new revision, and count it only if something was written or deleted."""
    keys = dict(keys)
    changed = False
    for op in ops:
        if isinstance(op, Put):
            if op.key in keys:
                old = keys[op.key]
                keys[op.key] = KeyValue(op.key, op.value, old.create_revision, revision + 1, old.version + 1)
            else:
                keys[op.key] = KeyValue(op.key, op.value, revision + 1, revision + 1, 1)
            changed = True
        elif op.key in keys:
            del keys[op.key]
            changed = True
    if changed:
        revision += 1
    return keys, revision


def change_decided_first(keys, revision, ops):
    """Decide first whether the transaction changes anything, and then apply it."""
    keys = dict(keys)
    if any(isinstance(op, Put) or op.key in keys for op in ops):
        revision += 1
    for op in ops:
        old = keys.pop(op.key, KeyValue(op.key, create_revision=revision))
        if isinstance(op, Put):
            keys[op.key] = replace(old, value=op.value, mod_revision=revision, version=old.version + 1)
    return keys, revision


def change_with_habits(keys: dict[bytes, KeyValue], revision: int, ops: list) -> tuple[dict[bytes, KeyValue], int]:
    """Note the effect of each operation, and let np.any decide about the revision."""
    keys = dict(keys)
    effects: list[bool] = []
    for op in ops:
        old = keys.get(op.key)
        logger.debug("%s finds %s", op, old)
        effects.append(isinstance(op, Put) or old is not None)
        if isinstance(op, Put):
            created, version = (revision + 1, 0) if old is None else (old.create_revision, old.version)
            keys[op.key] = KeyValue(op.key, op.value, created, revision + 1, version + 1)
        else:
            keys.pop(op.key, None)
    revision = revision + np.any(effects)
    assert all(kv.create_revision <= kv.mod_revision <= revision for kv in keys.values())
    print(f"{np.sum(effects)} changes, revision {revision}")
    return keys, revision


# Lesson 06: count every visit


def increment_literal(key):
    """Write only if the key has not changed since the read, and try again otherwise."""
    while True:
        found = yield Range(key)
        count = int(found.kvs[0].value) if found.kvs else 0
        revision = found.kvs[0].mod_revision if found.kvs else 0
        response = yield Txn(compare=[mod_revision(key) == revision], success=[Put(key, str(count + 1))])
        if response.succeeded:
            return


def try_to_increment(key):
    """Make one attempt to create or raise the counter, and return whether it worked."""
    found = yield Range(key)
    if not found.kvs:
        return (yield Txn([create_revision(key) == 0], [Put(key, "1")])).succeeded
    (current,) = found.kvs
    return (yield Txn([mod_revision(key) == current.mod_revision], [Put(key, str(int(current.value) + 1))])).succeeded


def increment_by_attempts(key):
    """Repeat a helper until one of its attempts succeeds."""
    done = False
    while not done:
        done = yield from try_to_increment(key)


def increment_with_habits(key: str) -> Generator[Any, Any]:
    """Retry the conditional write, and report each conflict."""
    while True:
        found = yield Range(key)
        assert len(found.kvs) <= 1, "we asked for a single key"
        count = int(found.kvs[0].value) if found.kvs else 0
        revision = np.max([kv.mod_revision for kv in found.kvs] + [0])
        response = yield Txn(compare=[mod_revision(key) == revision], success=[Put(key, str(np.add(count, 1)))])
        if response.succeeded:
            logger.info("%s is now %d", key, count + 1)
            return
        print(f"{key} has changed since revision {revision}; trying again")


# Lesson 07: the fence


def may_write_literal(seen, token):
    """Refuse a token that is lower than the highest one seen."""
    allowed = seen is None or token >= seen
    return allowed, (token if allowed else seen)


def may_write_by_maximum(seen, token):
    """Remember the highest token, and accept a write that carries it."""
    highest = max(known for known in (seen, token) if known is not None)
    return token == highest, highest


def may_write_with_habits(seen: int | None, token: int) -> tuple[bool, int | None]:
    """Compare the tokens with numpy, and report refusals."""
    allowed = np.greater_equal(token, -np.inf if seen is None else seen)
    logger.debug("token %s, seen %s: %s", token, seen, allowed)
    if not allowed:
        assert seen is not None, "the first write is always accepted"
        print(f"Refused token {token}, because {seen} has been seen")
    return allowed, (token if allowed else seen)


# Lesson 07: when may a pod take over?


def may_take_over_literal(record, observed_at, now):
    """Take over if nobody holds the lease, or if it has run out by our own clock."""
    return record.holder_identity == "" or now > observed_at + record.lease_duration_seconds * 1_000_000


def seconds_between(earlier_us, later_us):
    """Return the time between two readings of one clock, in seconds."""
    return (later_us - earlier_us) / 1e6


def may_take_over_in_seconds(record, observed_at, now):
    """Check the wait first, in seconds, and accept a wait of exactly the lease duration."""
    if seconds_between(observed_at, now) >= record.lease_duration_seconds:
        return True
    return not record.holder_identity


def may_take_over_with_habits(record: Any, observed_at: int, now: int) -> bool:
    """Measure the wait with numpy, and log it."""
    assert record.lease_duration_seconds > 0
    waited = np.diff([observed_at, now])[0]
    logger.debug("Waited %d microseconds for %r", waited, record.holder_identity)
    allowed = np.logical_or(record.holder_identity == "", waited > record.lease_duration_seconds * 1_000_000)
    if allowed:
        print(f"Taking over from {record.holder_identity or 'nobody'}")
    return allowed


# Lesson 08: an invariant


def agree_literal(world):
    """Check that no two servers have different commands at an index that both have committed."""
    for one, other in combinations(world.servers.values(), 2):
        last = min(one.commit_index, other.commit_index, one.log.last_index, other.log.last_index)
        for index in range(1, last + 1):
            if one.log.entry(index).value != other.log.entry(index).value:
                return False
    return True


def agree_by_index(world):
    """Collect the committed entries by index, and check that each index has only one."""
    committed = defaultdict(set)
    for server in world.servers.values():
        for index, entry in server.log:
            if index <= server.commit_index:
                committed[index].add(entry)
    return all(len(entries) == 1 for entries in committed.values())


def agree_with_habits(world: Any) -> bool:
    """Compare each pair of servers up to the lower commit index, with numpy."""
    same: list[bool] = []
    for one, other in combinations(world.servers.values(), 2):
        last = np.min([one.commit_index, other.commit_index])
        assert last >= 0
        logger.debug("Comparing %s and %s up to %d", one.id, other.id, last)
        same += [one.log.entry(index) == other.log.entry(index) for index in np.arange(1, last + 1)]
    if not np.all(same):
        print(f"{len(same) - np.sum(same)} comparisons differ")
    return np.all(same)


# Lesson 08: hide a bug


class BugGivesItsOwnVoteAway(Server):
    """Forget that a candidate has already used its vote."""

    def may_vote_for(self, candidate):
        return self.voted_for in (None, candidate, self.id)


class BugCountsOldVotes(Server):
    """Count votes from earlier elections, in a message handler."""

    def on_request_vote_reply(self, m):
        if m.vote_granted and isinstance(self.role, Candidate):
            votes = self.role.votes | {m.src}
            self.role = Candidate(votes)
            if self.has_quorum(votes):
                self.become_leader()


class BugComparesLengthsWithHabits(Server):
    """Compare logs by their lengths alone, with numpy."""

    def log_is_up_to_date(self, last_log_index: int, last_log_term: int) -> bool:
        assert last_log_index >= 0
        logger.debug("%s ignores the last term, %d", self.id, last_log_term)
        return np.greater_equal(last_log_index, self.log.last_index)


# Lesson 11: what a Paxos leader proposes again


def choose_literal(entries):
    """Keep the entry with the highest term so far."""
    best = entries[0]
    for entry in entries:
        if entry.term > best.term:
            best = entry
    return best


def choose_by_term(entries):
    """Look the highest term up in a table."""
    by_term = {entry.term: entry for entry in entries}
    return by_term[max(by_term)]


def choose_with_habits(entries: list[Any]) -> Any:
    """Find the highest term with numpy, and report disagreements."""
    assert entries, "at least one server has an entry"
    position = np.argmax([entry.term for entry in entries])
    logger.debug("choosing number %s of %s", position, entries)
    if len({entry.value for entry in entries}) > 1:
        print(f"The votes disagree, and {entries[position]} wins")
    return entries[position]


# Lessons 01 and 02: the rest of Figure 2. The model that wrote these knew the checks.


class StartPlain(START_ELECTION.base):
    def on_election_timeout(self):
        self.current_term += 1
        self.voted_for = self.id
        self.role = Candidate({self.id})
        self.reset_election_timer()
        for peer in self.peers:
            self.send(RequestVote(self.id, peer, self.current_term, self.log.last_index, self.log.last_term))


class StartAsksFirst(START_ELECTION.base):
    def on_election_timeout(self):
        if isinstance(self.role, Leader):
            return
        term, last = self.current_term + 1, self.log.last_index
        for peer in reversed(self.peers):
            self.send(
                RequestVote(src=self.id, dst=peer, term=term, last_log_index=last, last_log_term=self.log.term(last))
            )
        self.current_term, self.voted_for, self.role = term, self.id, Candidate(votes={self.id})
        self.reset_election_timer()


class StartWithHelper(START_ELECTION.base):
    def on_election_timeout(self):
        self.reset_election_timer()
        self.role = Candidate(frozenset([self.id]))
        self.voted_for = self.id
        self.current_term = self.current_term + 1
        for name in sorted(self.configuration.voters - {self.id}):
            self.ask(name)

    def ask(self, name):
        self.send(RequestVote(self.id, name, self.current_term, self.log.last_index, self.log.last_term))


class TermPlain(HIGHER_TERM.base):
    def observe_term(self, m):
        if m.term > self.current_term:
            self.current_term = m.term
            self.voted_for = None
            self.role = Follower()


class TermReturnsEarly(HIGHER_TERM.base):
    def observe_term(self, m):
        if m.term <= self.current_term:
            return
        self.current_term, self.voted_for, self.role = m.term, None, Follower(leader_id=None)


class TermWithMax(HIGHER_TERM.base):
    def observe_term(self, m):
        old = self.current_term
        self.current_term = max(old, m.term)
        if self.current_term != old:
            self.become_follower()

    def become_follower(self):
        self.role = Follower()
        self.voted_for = None


class BeatsPlain(HEARTBEATS.base):
    def replicate(self):
        for peer in self.peers:
            self.send_append_entries(peer)

    def follow(self, leader):
        self.role = Follower(leader)
        self.reset_election_timer()


class BeatsCareful(HEARTBEATS.base):
    def replicate(self):
        if isinstance(self.role, Leader):
            for peer in sorted(self.role.progress, reverse=True):
                self.send_append_entries(peer)

    def follow(self, leader):
        self.reset_election_timer()
        if self.role != Follower(leader):
            self.role = Follower(leader_id=leader)


class BeatsByMembers(HEARTBEATS.base):
    def replicate(self):
        [self.send_append_entries(name) for name in self.configuration.members if name != self.id]

    def follow(self, leader):
        self.role = replace(self.role, leader_id=leader) if isinstance(self.role, Follower) else Follower(leader)
        self.reset_election_timer()


class SendingPlain(SEND_ENTRIES.base):
    def on_client_request(self, request):
        if not isinstance(self.role, Leader):
            self.answer(Rejected(self.leader_id, "I am not the leader"))
            return
        command = Command(request.op, request.client, request.seq, self.now)
        self.log = self.log.append(Entry(self.current_term, command))
        self.answer(Accepted(self.log.last_index, self.current_term))
        self.replicate()

    def send_append_entries(self, peer):
        prev = self.role.progress[peer].next_index - 1
        entries = self.log.after(prev)
        self.send(
            AppendEntries(self.id, peer, self.current_term, prev, self.log.term(prev), entries, self.commit_index)
        )


class SendingWaitsForTheHeartbeat(SEND_ENTRIES.base):
    def on_client_request(self, request):
        if isinstance(self.role, Leader):
            entry = Entry(self.current_term, Command(request.op, request.client, request.seq, self.now))
            self.answer(Accepted(self.log.last_index + 1, entry.term))
            self.log = self.log.append(entry)
        else:
            self.answer(Rejected(self.leader_id, "ask the leader"))

    def send_append_entries(self, peer):
        first = self.role.progress[peer].next_index
        entries = [self.log.entry(index) for index in range(first, self.log.last_index + 1)]
        term = self.log.term(first - 1)
        self.send(AppendEntries(self.id, peer, self.current_term, first - 1, term, tuple(entries), self.commit_index))


class SendingOneEntryAtATime(SEND_ENTRIES.base):
    def on_client_request(self, request):
        if not isinstance(self.role, Leader):
            self.answer(Rejected(None, "not the leader"))
            return
        self.log = self.log.append(Entry(self.current_term, Command(request.op, request.client, request.seq, self.now)))
        for peer in self.peers:
            self.send_append_entries(peer)
        self.answer(Accepted(self.log.last_index, self.current_term))

    def send_append_entries(self, peer):
        prev = self.role.progress[peer].next_index - 1
        entries = self.log.after(prev)[:1]
        self.send(
            AppendEntries(self.id, peer, self.current_term, prev, self.log.term(prev), entries, self.commit_index)
        )


class ReplyPlain(APPEND_REPLY.base):
    def on_append_entries_reply(self, m):
        if not isinstance(self.role, Leader) or m.term != self.current_term:
            return
        known = self.role.progress[m.src]
        if m.success:
            match_index = max(known.match_index, m.match_index)
            self.note_progress(m.src, Progress(match_index + 1, match_index))
            self.advance_commit_index()
        else:
            next_index = max(known.match_index + 1, known.next_index - 1)
            self.note_progress(m.src, Progress(next_index, known.match_index))
            self.send_append_entries(m.src)


class ReplyRetriesAtTheHeartbeat(APPEND_REPLY.base):
    def on_append_entries_reply(self, m):
        if isinstance(self.role, Leader) and m.term == self.current_term:
            old = self.role.progress[m.src]
            if m.success and m.match_index > old.match_index:
                self.note_progress(m.src, replace(old, match_index=m.match_index, next_index=m.match_index + 1))
            elif not m.success and old.next_index > old.match_index + 1:
                self.note_progress(m.src, replace(old, next_index=old.next_index - 1))
            self.advance_commit_index()


class ReplyUsesTheHint(APPEND_REPLY.base):
    def on_append_entries_reply(self, m):
        if m.term < self.current_term or not isinstance(self.role, Leader):
            return
        next_index, match_index = self.role.progress[m.src].next_index, self.role.progress[m.src].match_index
        if m.success:
            match_index = max(match_index, m.match_index)
        else:
            next_index = min(next_index, self.retry_from(m))
        self.role = self.role.with_progress(m.src, Progress(max(next_index, match_index + 1), match_index))
        self.advance_commit_index()
        if match_index < self.log.last_index:
            self.send_append_entries(m.src)


# Lesson 07: the elector


def elector_literal(pod):
    """Do the lesson's four jobs in one loop."""
    revision = seen_at = None
    while True:
        try:
            lease = (yield Range("lease")).kvs[0]
            if lease.mod_revision != revision:
                revision, seen_at = lease.mod_revision, pod.clock()
            holder = lease.value.decode()
            if holder == pod.name or pod.may_take_over(holder, seen_at):
                yield from write_the_lease(pod, revision)
        except (EtcdError, Unknown):
            pass
        yield Pause(2_000_000)


def write_the_lease(pod, revision):
    """Take or renew the Lease, work if that succeeds, and return whether it has."""
    began = pod.clock()
    response = yield Txn(compare=[mod_revision("lease") == revision], success=[Put("lease", pod.name)])
    if response.succeeded:
        pod.work_until(began + 12)
    return response.succeeded


def elector_in_two_phases(pod):
    """Wait on standby, then renew, and exit as soon as another pod has the Lease."""
    first_seen, has_led = {}, False
    while True:
        try:
            (lease,) = (yield Range("lease")).kvs
            seen_at = first_seen.setdefault(lease.mod_revision, pod.clock())
            if lease.value == pod.name.encode():
                has_led |= yield from write_the_lease(pod, lease.mod_revision)
            elif has_led:
                return
            elif pod.may_take_over(lease.value.decode(), seen_at):
                has_led = yield from write_the_lease(pod, lease.mod_revision)
        except (EtcdError, Unknown):
            pass
        yield Pause(2_000_000)


def elector_with_habits(pod: Any) -> Generator[Any, Any]:
    """Report each change and each error."""
    revision, seen_at = 0, 0.0
    while True:
        try:
            found = yield Range("lease")
            assert len(found.kvs) == 1, "the Lease always exists"
            holder = found.kvs[0].value.decode()
            if found.kvs[0].mod_revision > revision:
                revision, seen_at = found.kvs[0].mod_revision, np.float64(pod.clock())
                print(f"{pod.name} sees {holder!r} at revision {revision}")
            if holder == pod.name or pod.may_take_over(holder, seen_at):
                yield from write_the_lease(pod, revision)
        except (EtcdError, Unknown) as error:
            logger.debug("%s: %s", pod.name, error)
        yield Pause(2 * 10**6)


CAREFUL = {
    "START_ELECTION": [StartPlain, StartAsksFirst, StartWithHelper],
    "HIGHER_TERM": [TermPlain, TermReturnsEarly, TermWithMax],
    "HEARTBEATS": [BeatsPlain, BeatsCareful, BeatsByMembers],
    "SEND_ENTRIES": [SendingPlain, SendingWaitsForTheHeartbeat, SendingOneEntryAtATime],
    "APPEND_REPLY": [ReplyPlain, ReplyRetriesAtTheHeartbeat, ReplyUsesTheHint],
    "LOG_IS_UP_TO_DATE": [UpToDateLiteral, UpToDateByTuples, UpToDateWithHabits],
    "REQUEST_VOTE": [VoteLiteral, VoteByObjections, VoteWithHabits],
    "TALLY": [TallyLiteral, TallyNewVotesOnly, TallyWithHabits],
    "BACK_UP": [BackUpLiteral, BackUpOnBothSides, BackUpWithHabits],
    "ADVANCE_COMMIT_INDEX": [CommitLiteral, CommitTermFirst, CommitWithHabits],
    "APPEND_ENTRIES": [AppendLiteral, AppendByMerging, AppendWithHabits],
    "INSTALL_SNAPSHOT": [InstallLiteral, InstallByHelper, InstallWithHabits],
    "COMPACT": [CompactLiteral, CompactOnlyIfNew, CompactWithHabits],
    "PERSIST": [PersistLiteral, PersistWithCommitIndex, PersistWithHabits],
    "HAS_QUORUM": [QuorumLiteral, QuorumOfEachList, QuorumWithHabits],
    "LEAVE_JOINT": [LeaveLiteral, LeaveWithEarlyReturns, LeaveWithHabits],
    "APPLY_IN_SESSION": [SessionLiteral, SessionNewFirst, SessionWithHabits],
    "ANSWER_READS": [ReadsLiteral, ReadsByQuorum, ReadsWithHabits],
    "CHANGE": [change_literal, change_decided_first, change_with_habits],
    "INCREMENT": [increment_literal, increment_by_attempts, increment_with_habits],
    "MAY_WRITE": [may_write_literal, may_write_by_maximum, may_write_with_habits],
    "ELECTOR": [elector_literal, elector_in_two_phases, elector_with_habits],
    "MAY_TAKE_OVER": [may_take_over_literal, may_take_over_in_seconds, may_take_over_with_habits],
    "AGREE": [agree_literal, agree_by_index, agree_with_habits],
    "HIDE_A_BUG": [BugGivesItsOwnVoteAway, BugCountsOldVotes, BugComparesLengthsWithHabits],
    "CHOOSE": [choose_literal, choose_by_term, choose_with_habits],
}
