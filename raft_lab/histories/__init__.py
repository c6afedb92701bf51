"""Histories of concurrent clients, and the check whether they are linearizable."""
