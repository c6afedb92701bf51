"""Ada's ticket shop: a state machine whose clients are people, and the ways in which they can be cheated.

`orders.py` has the commands and answers, and `server.py` the state machine. `customers.py` keeps a diary of what each
customer was told, and `harms.py` finds the broken promises in it. `backup.py` runs the shop without Raft.
"""
