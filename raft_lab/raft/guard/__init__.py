"""Run the handlers that students write, and explain their mistakes. None of this is part of Raft."""
