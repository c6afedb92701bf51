"""Your own Raft, in Python. ../manual/reference/protocol.md describes the messages.

Test it with: raft-lab fuzz --server raft.py
"""

import json
import os
import sys


class Raft:
    """One server. The lab sends it one message at a time, and `handle` calls the method of that name."""

    def __init__(self):
        self.current_term = 0
        self.voted_for = None
        self.log = []  # entry 1 is log[0]; each looks like {"term": 1, "command": {…}}
        self.commit_index = 0
        self.role = "follower"

    def on_init(self, src, m):
        self.id = m["node_id"]
        self.members = m["node_ids"]
        self.peers = [name for name in self.members if name != self.id]
        # Level 3: after a crash, continue with what `load()` returns.

    def on_election_timeout(self, src, m):
        """Level 1: become a candidate, and ask the peers for their votes."""

    def on_request_vote(self, src, m):
        """Level 1: decide, and answer with `self.send(src, "request_vote_res", term=…, vote_granted=…)`."""

    def on_request_vote_res(self, src, m):
        """Level 1: count the vote."""

    def on_heartbeat(self, src, m):
        """Level 1: send append_entries to every peer. Level 2: add the entries that it lacks."""

    def on_append_entries(self, src, m):
        """Level 1: follow the leader, and set `self.reset_timer`. Level 2: store its entries, and answer."""

    def on_append_entries_res(self, src, m):
        """Level 2: record what the follower has, and commit what a majority has."""

    def on_request(self, src, m):
        """Level 2: leaders append {"term": …, "command": m}. Level 4: answer `src` once it is committed."""
        self.send(src, "error", code=11, text="I take no requests")

    on_write = on_read = on_cas = on_request

    def handle(self, src, m):
        self.reset_timer = False
        self.outbox = []
        # Level 1: what does Figure 2 say about a message with a higher term? Only those from servers have a term.
        getattr(self, "on_" + m["type"])(src, m)
        # Level 3: `save(…)` what must survive a crash. No message has left yet.
        state = {"term": self.current_term, "role": self.role, "vote": self.voted_for, "log": self.log}
        self.send("lab", "done", **state, commit=self.commit_index, reset_timer=self.reset_timer)
        print("\n".join(self.outbox), flush=True)

    def send(self, dest, type, **fields):
        """Queue a message. `handle` writes it after the state is saved."""
        self.outbox.append(json.dumps({"src": self.id, "dest": dest, "body": {"type": type, **fields}}))


def save(value):
    """Write a value to this server's disk."""
    with open("disk.json", "w", encoding="utf-8") as file:
        json.dump(value, file)


def load():
    """Return the value that was saved last, or None."""
    if not os.path.exists("disk.json"):
        return None
    with open("disk.json", encoding="utf-8") as file:
        return json.load(file)


def debug(*words):
    """Print something for yourself. Stdout is only for messages."""
    print(*words, file=sys.stderr)


if __name__ == "__main__":
    raft = Raft()
    for line in sys.stdin:
        message = json.loads(line)
        raft.handle(message["src"], message["body"])
