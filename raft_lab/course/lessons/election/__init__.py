"""Lesson 01, Leader election: who is in charge?"""
