"""Lesson 04, Membership: how does a live shop move?"""
