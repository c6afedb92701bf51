"""Offer the lease tool as `raft_lab.kube.lease_report`. Nothing in the core imports this module."""

from raft_lab.tools.lease import lease_report

__all__ = ["lease_report"]
