"""Lesson 12, Sell seat 14 twice: can you cheat a customer?"""
