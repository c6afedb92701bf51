"""The checks of single steps that only programs need.

causes.py         whether the latest line has caused a change
duties.py         the rules of Figure 2 that the engine keeps for our own servers
members.py        the rules for changes of members
near_misses.py    steps that are wrong, even if they do no harm in this run
snapshot_data.py  whether a snapshot has the right data
votes.py          which votes a program has cast, and whether it keeps them
"""
