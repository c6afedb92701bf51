"""Lesson 13, Prove it: why is Raft safe?"""
