"""Compare a student's class with Raft, one step at a time, and say where it differs."""
