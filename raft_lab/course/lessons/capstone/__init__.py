"""Lesson 14, Your Raft: can you write all of it?"""
