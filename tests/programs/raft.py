"""A whole Raft for the lab, with mistakes that can be switched on: `python raft.py [MISTAKE]`.

`mistakes.py` describes them. `go/main.go` is another Raft with the same mistakes.
"""

import json
import os
import sys

BUG = sys.argv[1] if len(sys.argv) > 1 else ""
DISK = "raft.json"
SUPPORTS = ["snapshots", "members", "retries"]


class Raft:
    def __init__(self):
        self.term, self.vote, self.log = 0, None, []
        self.snapshot = {"index": 0, "term": 0, "members": [], "data": {}, "sessions": {}}
        self.role, self.commit, self.applied, self.data = "follower", 0, 0, {}
        self.votes, self.next, self.match, self.waiting = [], {}, {}, {}
        self.sessions = {}  # for each client, the sequence number and the result of its latest request
        self.out, self.reset, self.saved = [], False, None

    def send(self, dest, **body):
        self.out.append({"src": self.id, "dest": dest, "body": body})

    def handle(self, src, m):
        if m.get("term", 0) > self.term and not (BUG == "ignores-terms-of-replies" and m["type"].endswith("_res")):
            self.term = m["term"]
            if BUG != "keeps-old-vote":
                self.vote = None
            if BUG != "never-steps-down":
                self.role = "follower"
        getattr(self, "on_" + m["type"])(src, m)
        self.save()
        state = {"term": self.term, "role": self.role, "vote": self.vote, "log": self.log, "commit": self.commit}
        snapshot = {"snapshot_index": self.snapshot["index"], "snapshot_term": self.snapshot["term"]}
        self.send("lab", type="done", **state, **snapshot, reset_timer=self.reset, supports=SUPPORTS)
        print("\n".join(map(json.dumps, self.out)), flush=True)
        self.out, self.reset = [], False

    # The disk

    def save(self):
        term = 0 if BUG == "forgets-term" else self.term
        vote = None if BUG == "forgets-vote" else self.vote
        log = self.log[: self.commit - self.snapshot["index"]] if BUG == "saves-only-committed" else self.log
        text = json.dumps([term, vote, log, self.snapshot])
        if text != self.saved:
            with open(DISK, "w", encoding="utf-8") as file:
                file.write(text)
            self.saved = text

    def on_init(self, src, m):
        self.id, self.snapshot["members"] = m["node_id"], m["node_ids"]
        if os.path.exists(DISK):
            with open(DISK, encoding="utf-8") as file:
                self.term, self.vote, self.log, self.snapshot = json.load(file)
        self.commit = self.applied = self.snapshot["index"]
        self.data = {} if BUG == "restarts-without-data" else dict(self.snapshot["data"])
        self.sessions = {} if BUG == "restarts-without-table" else dict(self.snapshot["sessions"])

    # The log

    @property
    def last(self):
        return self.snapshot["index"] + len(self.log)

    def entry(self, index):
        return self.log[index - self.snapshot["index"] - 1]

    def term_at(self, index):
        return self.snapshot["term"] if index == self.snapshot["index"] else self.entry(index)["term"]

    def configuration(self, up_to):
        for index in range(up_to, self.snapshot["index"], -1):
            if self.entry(index)["command"]["type"] == "change_members":
                return index, self.entry(index)["command"]["members"]
        return self.snapshot["index"], self.snapshot["members"]

    @property
    def members(self):
        return self.configuration(self.commit if BUG == "members-when-committed" else self.last)[1]

    @property
    def peers(self):
        return [name for name in self.members if name != self.id]

    def is_majority(self, servers):
        count = sum(name in self.members for name in servers)
        return 2 * count >= len(self.members) if BUG == "half-is-enough" else 2 * count > len(self.members)

    # Elections

    def on_election_timeout(self, src, m):
        if BUG == "candidate-gives-up" and self.role == "candidate":
            return
        self.term, self.role, self.votes = self.term + 1, "candidate", [self.id]
        self.vote = None if BUG == "no-own-vote" else self.id
        for peer in self.peers:
            ends = {"last_log_index": self.last, "last_log_term": self.term_at(self.last)}
            self.send(peer, type="request_vote", term=self.term, **ends)

    def on_request_vote(self, src, m):
        theirs, mine = (m["last_log_term"], m["last_log_index"]), (self.term_at(self.last), self.last)
        fits = theirs[1] >= mine[1] if BUG == "longer-log-wins" else theirs >= mine or BUG == "ignores-logs"
        is_free = self.vote in (None, src) or BUG == "votes-twice"
        granted = (m["term"] == self.term or BUG == "votes-in-old-terms") and is_free and fits
        if granted:
            self.vote, self.reset = src, True
        self.send(src, type="request_vote_res", term=self.term, vote_granted=granted)

    def on_request_vote_res(self, src, m):
        if self.role == "candidate" and (m["term"] == self.term or BUG == "counts-old-votes") and m["vote_granted"]:
            if src not in self.votes or BUG == "counts-votes-twice":
                self.votes.append(src)
            if self.is_majority(self.votes):
                self.role, self.next = "leader", {}
                if BUG != "keeps-match-index":
                    self.match = {}
                self.append({"type": "noop"})

    # Replication

    def append(self, command):
        self.log.append({"term": self.term, "command": command})
        self.on_heartbeat()

    def on_heartbeat(self, *_):
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        prev = self.next.setdefault(peer, self.last) - 1
        if prev < self.snapshot["index"]:
            self.send(peer, type="install_snapshot", term=self.term, snapshot=self.snapshot)
            return
        start = prev - self.snapshot["index"]
        before = {"prev_log_index": prev, "prev_log_term": self.term_at(prev), "leader_commit": self.commit}
        self.send(peer, type="append_entries", term=self.term, entries=self.log[start : start + 3], **before)

    def follow(self, src, m):
        if m["term"] < self.term and BUG != "obeys-old-leaders":
            self.send(src, type="append_entries_res", term=self.term, success=False, match_index=0)
            return False
        self.role, self.reset = "follower", BUG != "no-timer-reset"
        if BUG == "heartbeat-clears-vote":
            self.vote = None
        return True

    def on_append_entries(self, src, m):
        if not self.follow(src, m):
            return
        prev, base = m["prev_log_index"], self.snapshot["index"]
        differs = base <= prev <= self.last and self.term_at(prev) != m["prev_log_term"] and BUG != "no-term-check"
        if prev > self.last or differs:
            self.send(
                src, type="append_entries_res", term=self.term, success=False, match_index=min(prev - 1, self.last)
            )
            return
        if BUG == "always-truncates" and prev >= base:
            del self.log[prev - base :]
        for index, entry in enumerate(m["entries"], start=prev + 1):
            if base < index <= self.last and self.term_at(index) != entry["term"] and BUG != "never-truncates":
                del self.log[index - base - 1 :]
            if index > self.last:
                self.log.append(entry)
        match = prev + len(m["entries"])
        limit = self.last if BUG == "commits-own-tail" else m["leader_commit"] if BUG == "commits-too-far" else match
        self.commit = max(self.commit, min(m["leader_commit"], limit))
        self.apply()
        match = self.last if BUG == "confirms-own-tail" else match
        self.send(src, type="append_entries_res", term=self.term, success=True, match_index=match)

    def on_append_entries_res(self, src, m):
        if self.role != "leader" or (m["term"] != self.term and BUG != "trusts-old-replies") or src not in self.next:
            return
        if not m["success"]:
            if BUG != "never-backs-up":
                self.next[src] = max(self.match.get(src, 0), min(self.next[src] - 1, m["match_index"])) + 1
            return
        match = self.last if BUG == "match-is-own-last" else min(m["match_index"], self.last)
        self.match[src] = max(self.match.get(src, 0), match)
        self.next[src] = max(self.next[src], self.match[src] + 1)
        for index in range(self.last, self.commit, -1):
            holders = [self.id, *(peer for peer in self.peers if self.match.get(peer, 0) >= index)]
            if self.is_majority(holders) and (self.term_at(index) == self.term or BUG == "commits-old-terms"):
                self.commit = index
                break
        self.apply()
        index, members = self.configuration(self.last)
        if index <= self.commit and self.id not in members and BUG != "removed-leader-stays":
            self.role = "follower"

    on_install_snapshot_res = on_append_entries_res

    # Clients

    def on_request(self, src, m):
        reads_here = BUG == "followers-read" or (BUG == "leader-reads-locally" and self.role == "leader")
        if m["type"] == "read" and reads_here:
            self.send(src, **self.result(m))
        elif self.role != "leader" or (BUG == "refuses-sessions" and "client_id" in m):
            self.send(src, type="error", code=11, text=f"{self.id} is not the leader")
        elif BUG == "checks-only-at-append" and self.was_applied(m):
            self.send(src, **self.sessions[m["client_id"]][1])
        else:
            if BUG == "answers-before-commit" and m["type"] == "write":
                self.send(src, type="write_ok")
            self.waiting[self.last + 1] = self.term, src
            self.append(m)

    on_read = on_write = on_cas = on_request

    def apply(self):
        while self.applied < min(self.commit, self.last):
            self.applied += 1
            entry = self.entry(self.applied)
            result = self.result_once(entry["command"])
            term, client = self.waiting.pop(self.applied, (0, None))
            if client and result and (term == entry["term"] or BUG == "answers-for-other-entry"):
                self.send(client, **result)

    def was_applied(self, command):
        return (
            command.get("client_id") in self.sessions and command["sequence"] <= self.sessions[command["client_id"]][0]
        )

    def result_once(self, command):
        """Carry out a command, unless it is a copy of an earlier one. Return the answer, or None."""
        has_no_table = BUG == "no-client-table" or (BUG == "table-only-at-leader" and self.role != "leader")
        if "client_id" not in command or has_no_table:
            return self.result(command)
        client = "all" if BUG == "one-row-for-all-clients" else command["client_id"]
        latest, result = self.sessions.get(client, (0, None))
        if BUG != "checks-only-at-append":
            if command["sequence"] == latest:
                return self.answer_to_copy(command, result)
            if command["sequence"] < latest and BUG != "applies-older-copies":
                return None
        result = self.result(command)
        if result["type"] != "error" or BUG != "forgets-failed-requests":
            self.sessions[client] = command["sequence"], result
        return result

    def answer_to_copy(self, command, result):
        if BUG == "recomputes-answer":
            data = dict(self.data)
            result = self.result(command)
            self.data = data
        return None if BUG == "never-answers-copies" else result

    def result(self, command):
        kind, key = command["type"], command.get("key")
        if kind == "write":
            self.data[key] = command["value"]
            return {"type": "write_ok"}
        if kind not in ("read", "cas"):
            return None
        if key not in self.data:
            return {"type": "error", "code": 20}
        if kind == "read":
            return {"type": "read_ok", "value": self.data[key]}
        if self.data[key] != command["from"]:
            return {"type": "error", "code": 22}
        self.data[key] = command["to"]
        return {"type": "cas_ok"}

    # Snapshots

    def on_compact(self, src, m):
        index = self.last if BUG == "snapshots-uncommitted" else self.applied
        term = self.term if BUG == "snapshot-has-own-term" else self.term_at(index)
        new = {"index": index, "term": term, "members": self.configuration(index)[1], "data": dict(self.data)}
        new["sessions"] = self.sessions if BUG == "snapshot-shares-table" else dict(self.sessions)
        if BUG == "table-not-in-snapshot":
            new["sessions"] = {}
        self.log, self.snapshot = self.log[index - self.snapshot["index"] :], new

    def on_install_snapshot(self, src, m):
        if not self.follow(src, m):
            return
        new, base = m["snapshot"], self.snapshot["index"]
        index = new["index"]
        if index > (base if BUG == "installs-old-snapshots" else self.commit):
            fits = index <= self.last and self.term_at(index) == new["term"] and BUG != "installs-old-snapshots"
            self.log, self.snapshot = self.log[index - base :] if fits else [], new
            self.commit = self.applied = index
            if BUG != "installs-without-data":
                self.data = dict(new["data"])
            if BUG != "installs-without-table":
                self.sessions = dict(new["sessions"])
        self.send(src, type="install_snapshot_res", term=self.term, success=True, match_index=index)

    # Members

    def on_change_members(self, src, m):
        is_settled = self.configuration(self.last)[0] <= self.commit or BUG == "two-changes-at-once"
        has_committed = self.term_at(self.commit) == self.term or BUG == "changes-before-commit"
        if self.role == "leader" and is_settled and has_committed:
            self.append(m)
        else:
            self.send(src, type="error", code=11, text="try again later")


def serve(raft):
    for line in sys.stdin:
        message = json.loads(line)
        raft.handle(message["src"], message["body"])


raft = Raft()
if __name__ == "__main__":
    serve(raft)
