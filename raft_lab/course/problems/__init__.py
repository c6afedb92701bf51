"""Practice questions about logs, made from a seed. Begin with `kinds.py`."""
