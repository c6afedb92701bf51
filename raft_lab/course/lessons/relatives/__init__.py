"""Lesson 11, Raft’s relatives: which rules are only choices?"""
