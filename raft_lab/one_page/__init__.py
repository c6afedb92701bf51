"""Raft on one page (raft.py), and the host that runs such a page in the lab (host.py)."""

from raft_lab.one_page.raft import Raft

__all__ = ["Raft"]
