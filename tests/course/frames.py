"""Complete the answers that write only the deciding lines of a method, so that a bank need not repeat the rest."""

import textwrap

_FRAMES = {
    "tally": """
...
votes = self.role.votes | {m.src}
self.role = Candidate(votes)
if self.has_quorum(votes):
    self.become_leader()
""",
    "request-vote": """
...
if granted:
    self.voted_for = m.src
    self.reset_election_timer()
self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))
""",
    "append-entries": """
if m.term < self.current_term:
    self.refuse_term(m)
    return
self.follow(m.src)
...
last_new = m.prev_log_index + len(m.entries)
self.commit_index = max(self.commit_index, min(m.leader_commit, last_new))
self.apply_committed()
self.acknowledge(m, True, last_new)
""",
    "commit-rule": """
from raft_lab import Leader
if not isinstance(self.role, Leader):
    return
n = self.quorum_min(self.match_index)
...
if committed:
    self.commit_index = n
    self.apply_committed()
    self.answer_reads()
    self.after_commit()
""",
    "persist": """
written = {"log": self.log}
...
return written
""",
    "install-snapshot": """
if m.term < self.current_term:
    self.send(InstallSnapshotReply(self.id, m.src, self.current_term, 0))
    return
self.follow(m.src)
index = m.snapshot.last_included_index
...
self.send(InstallSnapshotReply(self.id, m.src, self.current_term, index, m.round, m.sent_at))
""",
    "leave-joint": """
now = self.configuration
...
""",
    "answer-reads": """
if not isinstance(self.role, Leader):
    return
left = []
for read in self.role.reads:
    ...
    if fresh:
        self.answer(ReadDone(read.id, self.last_applied, self.machine.data))
    else:
        left.append(read)
self.role = replace(self.role, reads=tuple(left))
""",
    "sessions": """
...
data, reply = self.apply(self.machine.data, command.op)
self.machine = self.remember(replace(self.machine, data=data), command, reply)
return reply
""",
    "revisions": """
...
return keys, revision
""",
    "increment": """
while True:
    found = yield Range(key)
    count = int(found.kvs[0].value) if found.kvs else 0
    ...
""",
    "may-write": """
...
return allowed, (token if allowed else seen)
""",
}
"""The rest of each task's method. The answer takes the place of the three dots."""
_WHOLE = ("class ", "def change(", "def increment(", "def may_write(")


def framed(task: str, lines: str) -> str:
    """Return the whole body of a task's method with these lines in it. A whole definition stays as it is."""
    if task not in _FRAMES or any(line.startswith(_WHOLE) for line in lines.splitlines()):
        return lines
    before, after = _FRAMES[task].split("...")
    before, _, indent = before.rpartition("\n")
    return f"{before}\n{textwrap.indent(lines.strip('\n'), indent)}{after}".lstrip("\n")


def all_framed(bank: dict[str, dict[str, str]]) -> dict[str, dict[str, str]]:
    """Return a bank in which each answer is complete."""
    return {task: {title: framed(task, lines) for title, lines in answers.items()} for task, answers in bank.items()}
