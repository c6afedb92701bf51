"""The bounded model checker behind `explore`: visit every world that a cluster can reach within given bounds.

`search.py` searches any system that `system.py` defines, and `symmetry.py` skips states that differ only in names.
`raft_system.py` makes a cluster such a system, and `moves.py` says what may happen to it next.
"""
