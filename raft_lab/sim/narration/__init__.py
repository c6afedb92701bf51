"""Explain a run in words. `narrator.py` explains each step, and `stuck.py` a cluster that makes no progress.

The sentences are in `wording.toml`, and the shorter ones above a picture in `captions/captions.toml`.
"""
