"""Lesson 00, Start here: can one seat be sold twice?"""
