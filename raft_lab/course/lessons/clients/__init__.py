"""Lesson 05, Client access: what can a customer rely on?"""
