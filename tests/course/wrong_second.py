"""A second bank of wrong answers, written when the checks were done and without a look at them.

Of the first 30 four passed. One of them was right (it is in `right.py` now, and another one stands in its place). Three
were missed: `MISSED_AT_FIRST`. What was mended is the layer in each case: longer logs of many terms to go back in, the
quorum asked of every set of servers, a read that is repeated after somebody else has written.
"""

from __future__ import annotations

from course.frames import all_framed

_WRONG_TOO: dict[str, dict[str, str]] = {
    "up-to-date": {
        "compares the sum": "return last_log_term + last_log_index >= self.log.last_term + self.log.last_index",
        "an empty log votes for nobody": """
if self.log.last_index == 0:
    return False
return (last_log_term, last_log_index) >= (self.log.last_term, self.log.last_index)
""",
        "terms as text": """
mine, theirs = str(self.log.last_term), str(last_log_term)
return theirs > mine or (theirs == mine and last_log_index >= self.log.last_index)
""",
        "the term at the candidate's last index": """
if last_log_index > self.log.last_index:
    return last_log_term >= self.log.last_term
return self.log.term(max(last_log_index, self.log.snapshot.last_included_index)) <= last_log_term
""",
    },
    "request-vote": {
        "only ever votes once": """
class Mine(REQUEST_VOTE.base):
    durable = {"voted": False}

    def on_request_vote(self, m):
        ok = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term == self.current_term and not self.voted and self.voted_for in (None, m.src) and ok
        if granted:
            self.voted = True
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
""",
        "a leader lets others have its vote": """
class Mine(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        ok = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term == self.current_term and self.voted_for in (None, m.src, self.id) and ok
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
""",
        "takes the newcomer for the leader": """
class Mine(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        ok = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term == self.current_term and self.voted_for in (None, m.src) and ok
        if granted:
            self.voted_for = m.src
            self.follow(m.src)
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
""",
        "tells everybody": """
class Mine(REQUEST_VOTE.base):
    def on_request_vote(self, m):
        ok = (m.last_log_term, m.last_log_index) >= (self.log.last_term, self.log.last_index)
        granted = m.term == self.current_term and self.voted_for in (None, m.src) and ok
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
        for peer in self.peers:
            self.send(RequestVoteReply(self.id, peer, self.current_term, granted and peer == m.src))
""",
    },
    "tally": {
        "becomes leader with every further vote": """
class Counts(TALLY.base):
    def on_request_vote_reply(self, m):
        if m.term == self.current_term and m.vote_granted and self.voted_for == self.id:
            votes = getattr(self.role, "votes", frozenset([self.id])) | {m.src}
            if self.has_quorum(votes):
                self.become_leader()
            else:
                self.role = Candidate(votes)
""",
        "its own vote counts twice": """
class Counts(TALLY.base):
    def on_request_vote_reply(self, m):
        if isinstance(self.role, Candidate) and m.term == self.current_term and m.vote_granted:
            self.role = Candidate(self.role.votes | {m.src})
            if 1 + len(self.role.votes) > len(self.configuration.voters) / 2:
                self.become_leader()
""",
        "steps down at the first refusal": """
from raft_lab import Follower

if not isinstance(self.role, Candidate) or m.term != self.current_term:
    return
if not m.vote_granted:
    self.role = Follower()
    return
""",
    },
    "back-up": {
        "halves the way": "index, term = max(1, m.prev_log_index // 2), 0",
        "names the term, and the wrong index": """
if m.prev_log_index > self.log.last_index:
    index, term = m.prev_log_index, 0
else:
    index, term = m.prev_log_index, self.log.term(m.prev_log_index)
""",
    },
    "commit-rule": {
        "an entry of the own term is anywhere behind": """
own = [index for index, entry in self.log if entry.term == self.current_term]
committed = n > self.commit_index and bool(own)
""",
        "the term of what is committed": """
committed = n > self.commit_index and self.log.term(self.commit_index) <= self.current_term
""",
        "not the first entry": """
committed = n > max(self.commit_index, 1) and self.log.term(n) == self.current_term
""",
    },
    "append-entries": {
        "compares entries, not terms": """
if not self.log.matches(m.prev_log_index, m.prev_log_term):
    self.refuse_entries(m)
    return
for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
    if index > self.log.last_index:
        self.log = self.log.append(entry)
    elif index >= self.log.first_index and self.log.entry(index).value != entry.value:
        self.log = self.log.truncate(index).append(entry)
""",
        "replaces one entry and keeps what follows": """
if not self.log.matches(m.prev_log_index, m.prev_log_term):
    self.refuse_entries(m)
    return
for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
    if index > self.log.last_index:
        self.log = self.log.append(entry)
    elif index >= self.log.first_index and self.log.term(index) != entry.term:
        behind = self.log.after(index)
        self.log = self.log.truncate(index).append(entry, *behind)
""",
        "stops at what it has already": """
if not self.log.matches(m.prev_log_index, m.prev_log_term):
    self.refuse_entries(m)
    return
for index, entry in enumerate(m.entries, start=m.prev_log_index + 1):
    if index <= self.log.last_index:
        if index >= self.log.first_index and self.log.term(index) == entry.term:
            break
        if index >= self.log.first_index:
            self.log = self.log.truncate(index)
    if index > self.log.last_index:
        self.log = self.log.append(entry)
""",
        "takes only longer logs": """
if not self.log.matches(m.prev_log_index, m.prev_log_term):
    self.refuse_entries(m)
    return
if m.prev_log_index + len(m.entries) > self.log.last_index:
    self.log = self.log.truncate(m.prev_log_index + 1).append(*m.entries)
""",
    },
    "compact": {
        "what is committed, with the state machine of yesterday": """
index = self.log.snapshot.last_included_index + 1
if index <= self.last_applied:
    self.log = self.log.compact(
        Snapshot(self.log.configuration_at(index), index, self.log.term(index), self.log.snapshot.machine)
    )
""",
        "not if it leads": """
from raft_lab import Leader

index = self.last_applied
if index > self.log.snapshot.last_included_index and not isinstance(self.role, Leader):
    configuration = self.log.configuration_at(index)
    self.log = self.log.compact(Snapshot(configuration, index, self.log.term(index), self.machine))
""",
    },
    "persist": {
        "the vote only while it is a candidate": """
written["current_term"] = self.current_term
if type(self.role).__name__ == "Candidate":
    written["voted_for"] = self.voted_for
""",
        "one term too few": 'written |= {"current_term": max(0, self.current_term - 1), "voted_for": self.voted_for}',
    },
    "install-snapshot": {
        "refuses what is not longer than the log": """
if index > self.commit_index and index >= self.log.last_index:
    self.log = Log(m.snapshot)
    self.commit_index = self.last_applied = index
    self.machine = m.snapshot.machine
"""
    },
    "has-quorum": {
        "oneself is always for it": """
agreed = set(servers) | {self.id}
halves = (self.configuration.voters, self.configuration.old)
return all(len(half & agreed) > len(half) / 2 for half in halves if half)
""",
        "the larger half decides": """
half = max(self.configuration.voters, self.configuration.old, key=len)
return len(half & set(servers)) > len(half) / 2
""",
    },
    "sessions": {
        "remembers by what was asked": """
if known.reply is not None and command.seq <= known.seq:
    return known.reply
"""
    },
    "answer-reads": {
        "what is applied instead of what is committed": """
fresh = self.last_applied == self.log.last_index and self.quorum_min(self.acked_round) >= read.round
"""
    },
    "increment": {
        "asks again and again, and adds to the first number": """
if not found.kvs:
    done = yield Txn([mod_revision(key) == 0], [Put(key, "1")])
else:
    done = yield Txn([mod_revision(key) >= found.kvs[0].mod_revision], [Put(key, str(count + 1))])
if done.succeeded:
    return
"""
    },
}
WRONG_TOO = all_framed(_WRONG_TOO)
"""By exercise, and what is wrong with it."""

MISSED_AT_FIRST = (
    ("back-up", "halves the way"),
    ("has-quorum", "oneself is always for it"),
    ("sessions", "remembers by what was asked"),
)
