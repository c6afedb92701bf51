"""Lesson 06, etcd: what can you build on Raft?"""
