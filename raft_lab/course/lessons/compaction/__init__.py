"""Lesson 03, Log compaction: what may a server forget?"""
