"""Raft's relatives, as subclasses of `Server`. Each file contains only what differs from Raft.

Read them in this order:

    paxos.py          Multi-Paxos. Read it beside `raft/election.py`
    flexible.py       flexible quorums: one number of servers for elections, and another for commits
    fixed_members.py  what both have in common: their members never change
    promises.py       which invariants belong to consensus itself, and which only to Raft
"""
