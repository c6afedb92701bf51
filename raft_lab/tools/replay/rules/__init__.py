"""Rebuild the run from its lines, and decide whether they prove that a rule of Raft was broken."""
