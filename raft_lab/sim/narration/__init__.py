"""Explain a run in words. `narrator.py` explains each step, and `stuck.py` a cluster that makes no progress."""
