"""Situations for comparing handlers: the state of one server, and one event that happens to it."""
