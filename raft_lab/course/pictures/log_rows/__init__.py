"""Scenes that draw logs as rows, and play one real run for each position of their handle."""
