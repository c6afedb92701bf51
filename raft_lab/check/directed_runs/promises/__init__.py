"""What every step of a student's server must keep, in any design.

mistakes.toml   every kind of mistake, with its sentence and its rule; start here
mistake.py      reads them
every_step.py   terms, roles, messages, applying and crashes
elections.py    voters and candidates
replication.py  followers and leaders
stalls.py       which step is to blame when a cluster makes no progress

The functions yield mistakes, and the first one that is no mere remark ends the run. So the code after such a `yield`
runs only if that check has passed. Raft's own invariants would be too strict here. For example, a page is safe if
commit_index or match_index goes back, or if a follower notes the leader of its term as its vote.
"""
