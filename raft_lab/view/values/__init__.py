"""States, logs, messages and other values as HTML. `cards.py` lays them out, and `pieces.py` has their look."""
