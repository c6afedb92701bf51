"""Explain trouble that breaks no rule of Raft, such as a slow disk, a dead member or a time without a leader."""
