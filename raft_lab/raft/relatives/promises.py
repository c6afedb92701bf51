"""What a class of servers promises: the names of the invariants that the lab, `explore` and `fuzz` check for it.

A class without the attribute `promises` makes all of Raft's promises, which `INVARIANTS` lists. Eight of them compare
the terms of entries, so they would accuse a correct Paxos. To make other promises, list their names in your class:

    class Mine(Server):
        promises = {"Election Safety", "Same Commands"}

A name that no invariant has is an error. Your own invariants, and a shop's promises to its customers, are always
checked. `sim/invariants/of_consensus.py` states the invariants that are not in `INVARIANTS`.
"""

NOTHING_LOST = frozenset({"Same Commands", "Leader Has the Commands"})
"""The core of consensus: once a command is committed at an index, no other command takes its place."""

OF_CONSENSUS = NOTHING_LOST | {
    "Committed Commands Stay",
    "Enough Copies",
    "A Quorum Has the Commands",
    "Followers Have the Commands",
    "One Command per Term",
}
"""What Raft and Paxos both guarantee about commands. Raft's own invariants say more, so it does not list these."""

SHARED_WITH_RAFT = frozenset({
    # Elections
    "Election Safety", "One Vote", "Terms Only Grow", "Votes Stay", "Votes Are Real", "Elected by a Majority",
    "Role Moves", "Message Terms", "Candidate's Term Is Unused",
    # Logs and crashes
    "Index Order", "Leader Owns Its Term", "Leader Append-Only", "Match Only Grows", "Crash Keeps the Disk",
    # Clients
    "State Is the Fold", "Fresh Reads", "Stored Reply", "Lease",
    # These hold because Paxos takes no snapshots and keeps its members.
    "Snapshot Is the Prefix", "Configuration in Use", "Removed Leader Goes", "Only Voters Lead",
    "Configuration Rolls Back", "One Change at a Time", "Configurations Overlap", "Own Commit Before Change",
})  # fmt: skip
"""Those of Raft's invariants that also hold in Paxos."""

OF_PAXOS = OF_CONSENSUS | SHARED_WITH_RAFT | {"One Candidate per Term"}
"""Everything that `Paxos` promises."""
