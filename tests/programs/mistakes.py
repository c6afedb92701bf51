"""Mistakes that students make, with the level that must find each. `raft.py` and `go/main.go` can make all of them.

`python -m programs.mistakes [python|go] [SEED] [MISTAKE …]` in `tests` prints how long it takes to find them.
"""

import subprocess
import sys
import tempfile
import time
from pathlib import Path

from raft_lab import program
from raft_lab.tools.programs.level_mixes import LEVELS
from raft_lab.tools.programs.levels import attempt

HERE = Path(__file__).parent
MISTAKES = {
    "votes-twice": (1, "It votes for every candidate that asks."),
    "no-own-vote": (1, "A candidate counts its own vote, but does not record it."),
    "keeps-old-vote": (1, "A new term does not clear the vote."),
    "counts-old-votes": (1, "A candidate counts votes of an earlier term."),
    "counts-votes-twice": (1, "A vote that arrives twice counts twice."),
    "half-is-enough": (1, "Half of the servers count as a majority."),
    "never-steps-down": (1, "A leader adopts a higher term, but stays leader."),
    "candidate-gives-up": (1, "A candidate never starts another election."),
    "no-timer-reset": (1, "Heartbeats do not reset the election timer."),
    "heartbeat-clears-vote": (1, "A follower forgets its vote when it hears from a leader."),
    "ignores-logs": (2, "It votes without comparing logs."),
    "longer-log-wins": (2, "It compares the lengths of logs, and not their last terms."),
    "obeys-old-leaders": (2, "It accepts entries from a leader of an earlier term."),
    "no-term-check": (2, "It checks that the previous entry exists, but not its term."),
    "always-truncates": (2, "A late AppendEntries deletes entries that do not conflict."),
    "never-truncates": (2, "Entries that conflict with the leader's stay in the log."),
    "commits-too-far": (2, "A follower takes the leader's commit index, even beyond its log."),
    "confirms-own-tail": (2, "A follower confirms its whole log, not only what it was sent."),
    "match-is-own-last": (2, "After any success, the leader believes that the follower has its whole log."),
    "commits-old-terms": (2, "A leader commits entries of earlier terms by counting copies (Figure 8)."),
    "never-backs-up": (2, "After a refusal, the leader sends the same entries again."),
    "forgets-term": (3, "The term is not on disk."),
    "forgets-vote": (3, "The vote is not on disk."),
    "saves-only-committed": (3, "Entries are saved only when they are committed."),
    "answers-before-commit": (4, "The leader confirms a write when it appends it."),
    "leader-reads-locally": (4, "The leader answers reads without asking anybody, so they can be stale."),
    "followers-read": (4, "Every server answers reads from its own data."),
    "answers-for-other-entry": (4, "A client gets the result of the entry that replaced its own."),
    "snapshots-uncommitted": (5, "A snapshot replaces the whole log, not only the applied entries."),
    "snapshot-has-own-term": (5, "A snapshot has the server's term, not that of its last entry."),
    "restarts-without-data": (5, "After a restart, the data of the snapshot is not loaded."),
    "installs-without-data": (5, "A follower installs a snapshot, but keeps its own data."),
    "two-changes-at-once": (6, "A change of members begins before the last one is committed."),
    "changes-before-commit": (6, "A new leader changes the members before it has committed an entry."),
    "removed-leader-stays": (6, "A leader that has removed itself goes on leading."),
    "no-client-table": (7, "It says that it supports retries, but treats every copy as a new request."),
    "refuses-sessions": (7, "It says that it supports retries, but refuses every request with a `client_id`."),
    "table-only-at-leader": (7, "Only the leader keeps and consults the table of clients."),
    "table-not-in-snapshot": (7, "A snapshot has the data, but not the table."),
    "restarts-without-table": (7, "After a restart, the table of the snapshot is not loaded."),
    "installs-without-table": (7, "A follower installs a snapshot, but keeps its own table."),
    "snapshot-shares-table": (7, "A snapshot refers to the table instead of copying it, so it changes later."),
    "checks-only-at-append": (7, "The leader consults the table before it appends, but not when it applies."),
    "recomputes-answer": (7, "A copy has no effect, but its answer is worked out from the present data."),
    "forgets-failed-requests": (7, "A `cas` that fails is not remembered, so a copy of it can succeed."),
    "applies-older-copies": (7, "Only the latest sequence number is recognized, so older requests are applied again."),
    "one-row-for-all-clients": (7, "All clients share one sequence number."),
    "never-answers-copies": (7, "A copy of a request that was applied is skipped without an answer."),
}


def built(language, folder):
    """Return the command that starts the Raft in this language."""
    if language == "python":
        return [sys.executable, "-S", str(HERE / "raft.py")]
    subprocess.run(["go", "build", "-o", f"{folder}/raft", "."], cwd=HERE / "go", check=True)
    return [f"{folder}/raft"]


def main(language="python", seed="0", *names):
    with tempfile.TemporaryDirectory() as folder:
        command = built(language, folder)
        for name in names or MISTAKES:
            begun, server = time.monotonic(), program(*command, name)
            done = attempt(server, LEVELS[MISTAKES[name][0] - 1], int(seed))
            run = done.counterexample
            found = f"run {done.runs:2}, {len(run.actions):3} steps, {run.violation.invariant}" if run else done
            print(f"{name:26}{time.monotonic() - begun:5.1f} s  {found}", flush=True)


if __name__ == "__main__":
    main(*sys.argv[1:])
