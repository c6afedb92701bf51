"""The practice "Safe or not?": one change to Raft, and a history from which the reader tries to cheat a customer.

`changes.py` has the changes, `stock.py` the histories, and `making.py` makes those. `standing.py` deals the questions,
`session.py` marks the answers, and `widget.py` shows them in the game's picture.
"""
