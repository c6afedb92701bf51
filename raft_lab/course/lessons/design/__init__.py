"""Lesson 09, Review a design: which claims can you break?"""
