"""The grid of quorum sizes in lesson 11. Once shown, it works without a kernel."""

from raft_lab import PaxosShop, Shop
from raft_lab.check.quorum_pairs import search_pairs
from raft_lab.view.widget import Picture


def quorum_grid(size: int) -> Picture:
    """Search with every pair of quorum sizes among `size` servers, for Paxos and for Raft, and return their grid.

    The reader marks the pairs that seem safe, and then sees the results. `static/quorums/quorum_scene.js` describes
    the items of the picture's `pairs`.
    """
    paxos, raft = search_pairs(PaxosShop, size), search_pairs(Shop, size)
    pairs = [
        {
            "elect": elect,
            "commit": commit,
            "paxos_loses": paxos[elect, commit].counterexample is not None,
            "raft_loses": raft[elect, commit].counterexample is not None,
        }
        for elect, commit in paxos
    ]
    question = f"Of {size} servers, how many must vote for a leader, and how many must store an order?"
    text = f"{question} Mark every pair of sizes with which Paxos keeps Ben's seat safe."
    return Picture("course/lessons/relatives/static/quorums/quorum_grid.js", {"size": size, "pairs": pairs}, text)
