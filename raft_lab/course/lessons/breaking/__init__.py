"""Lesson 08, Break it: is every rule needed?"""
