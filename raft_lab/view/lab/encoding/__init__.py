"""Encode a run as JSON for the lab in the browser. `frames.py` puts the parts of each step together."""
