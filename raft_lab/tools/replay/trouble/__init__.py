"""Decide whether logs that break no rule of Raft show trouble."""
