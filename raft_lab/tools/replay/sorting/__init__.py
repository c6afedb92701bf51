"""Decide which lines belong together, and in which order they were written."""
