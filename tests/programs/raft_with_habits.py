"""The Raft of `raft.py`, with habits of students' programs: `python raft_with_habits.py MISTAKE HABIT …`.

Write "-" for no mistake. The habits are model-labelled as safe, and each comment gives the argument.
You can also name habits of `raft_with_public_habits.py`, but you cannot mix them with those of this file.
"""

import sys

from raft_with_public_habits import PUBLIC_HABITS

from raft import Raft, serve

HABITS = set(sys.argv[2:])


class WithHabits(Raft):
    def __init__(self):
        super().__init__()
        self.queue, self.pending, self.timeouts = [], None, 0
        self.latest_vote = None

    def handle(self, src, m):
        self.asked_in, self.term_before, self.vote_before = m.get("term"), self.term, self.vote
        if self.pending:
            self.finish_snapshot()
        if "applies-later" in HABITS:  # the same entries, in the same order
            super().apply()
        if "resets-timer-often" in HABITS and (m.get("term", 0) > self.term or m["type"].startswith("request_vote")):
            self.reset = True  # safety never depends on timers
        if "request_term" in m and m["term"] <= self.term:
            m = {**m, "term": m["request_term"]}  # as with an RPC, the term of the request decides
        super().handle(src, m)

    def send(self, dest, **body):
        if "reply-has-earlier-term" in HABITS and body["type"].endswith("_res"):
            # The reply has the term from before the request. It counts only in the term of that request.
            body.update(term=self.term_before, request_term=self.asked_in)
        if body["type"] == "done" and self.role == "leader":
            body.update(next_index=self.next, match_index={peer: self.match.get(peer, 0) for peer in self.next})
        if "vote-has-own-term" in HABITS and body["type"] == "done":  # it reports an old vote, but knows that it is old
            body["vote"] = self.latest_vote = self.vote or self.latest_vote
        if "sends-whole-tail" in HABITS and body["type"] == "append_entries":  # Figure 2 allows it
            body["entries"] = self.log[body["prev_log_index"] - self.snapshot["index"] :]
        super().send(dest, **body)

    def save(self):
        # A term that it has only learned from a reply is saved before it sends anything.
        if self.out or self.term == self.term_before or "saves-term-before-sending" not in HABITS:
            super().save()

    def on_election_timeout(self, src, m):
        self.timeouts += 1
        if "long-timeouts" not in HABITS or self.timeouts % 2 == 0:  # safety never depends on timers
            super().on_election_timeout(src, m)

    def on_request_vote(self, src, m):
        super().on_request_vote(src, m)
        if "refusal-keeps-old-vote" in HABITS and self.vote is None:
            self.vote = self.vote_before  # the leftover only blocks votes, and only until the next term

    def follow(self, src, m):
        was_candidate = self.role == "candidate"
        if not super().follow(src, m):
            return False
        if "vote-is-leader" in HABITS:  # that server has won already, and all others are still refused
            self.vote = src
        if "loser-stays-candidate" in HABITS and was_candidate:  # a majority has voted for another server
            self.role = "candidate"
        if "loser-clears-own-vote" in HABITS and was_candidate:  # only the loser itself could have counted that vote
            self.vote = None
        return True

    def append(self, command):
        if command["type"] == "noop" and "no-no-op" in HABITS:  # Figure 2 has none
            self.next = dict.fromkeys(self.peers, self.last + 1)
        elif "only-heartbeats" in HABITS:  # like a slow network
            self.log.append({"term": self.term, "command": command})
        else:
            super().append(command)

    def on_request(self, src, m):
        if "queues-requests" in HABITS and self.role == "leader":  # like a request that arrives later
            self.queue.append((self.term, src, m))
        else:
            super().on_request(src, m)

    on_read = on_write = on_cas = on_request

    def on_heartbeat(self, *_):
        for term, client, command in self.queue:
            if term == self.term:
                self.waiting[self.last + 1] = term, client
                self.log.append({"term": term, "command": command})
        self.queue = []
        if "commits-at-heartbeat" in HABITS and self.match:  # the same rule, only later
            peer = min(self.match)
            super().on_append_entries_res(peer, {"term": self.term, "success": True, "match_index": self.match[peer]})
        if self.role == "leader":
            super().on_heartbeat()

    def on_append_entries(self, src, m):
        prev, base = m["prev_log_index"], self.snapshot["index"]
        conflicts = m["term"] == self.term and base < prev <= self.last and self.term_at(prev) != m["prev_log_term"]
        if "truncates-at-refusal" in HABITS and conflicts:  # the leader would overwrite these entries anyway
            del self.log[prev - base - 1 :]
        super().on_append_entries(src, m)
        reply = self.out[-1]["body"]
        if "commit-goes-back" in HABITS and reply["success"]:  # what is applied stays applied
            self.commit = max(base, min(m["leader_commit"], reply["match_index"]))

    def on_append_entries_res(self, src, m):
        if self.role != "leader" or m["term"] != self.term or src not in self.next:
            return
        if HABITS & {"indexes-go-back", "two-phase-snapshot"}:  # an index that is too low only repeats entries
            self.next[src] = min(m["match_index"], self.last) + 1
            self.match[src] = min(self.match.get(src, 0), m["match_index"])
        if "commits-at-heartbeat" in HABITS and m["success"]:
            self.match[src] = max(self.match.get(src, 0), m["match_index"])
            self.next[src] = self.match[src] + 1
        else:
            super().on_append_entries_res(src, m)
        if "retries-at-once" in HABITS and not m["success"]:  # Figure 2 says so
            self.replicate(src)

    on_install_snapshot_res = on_append_entries_res

    def apply(self):
        if "applies-later" not in HABITS:
            super().apply()

    def on_install_snapshot(self, src, m):
        if "two-phase-snapshot" not in HABITS:
            is_old = m["snapshot"]["index"] <= self.snapshot["index"]
            super().on_install_snapshot(src, m)
            if "old-snapshot-resets-no-timer" in HABITS and is_old:  # like a lost message; the next heartbeat does it
                self.reset = False
        elif self.follow(src, m):  # it confirms only committed entries, and installs them before its next line
            self.pending = m["snapshot"]
            self.send(src, type="install_snapshot_res", term=self.term, success=True, match_index=self.pending["index"])

    def finish_snapshot(self):
        new, index, self.pending = self.pending, self.pending["index"], None
        if index > max(self.commit, self.applied):
            keeps_tail = index <= self.last and self.term_at(index) == new["term"]
            self.log, self.snapshot = self.log[index - self.snapshot["index"] :] if keeps_tail else [], new
            self.commit = self.applied = index
            self.data, self.sessions = dict(new["data"]), dict(new["sessions"])


def with_public_habits():
    """Return a Raft with the public habits of the command line. An earlier one sees each message first."""
    return type("WithPublicHabits", tuple(PUBLIC_HABITS[name] for name in sys.argv[2:]), {})()


if __name__ == "__main__":
    serve(WithHabits() if HABITS.isdisjoint(PUBLIC_HABITS) else with_public_habits())
