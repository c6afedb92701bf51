"""`python3 raft_lab lessons` and `python3 raft_lab test`: install a checkout into `.venv`, and run a command there.

`start.py` is the entrance. Nothing is installed yet when this code runs. So it uses only the standard library, and its
imports are relative.
"""
