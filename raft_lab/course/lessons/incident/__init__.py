"""Lesson 10, Read an incident: what happened last night?"""
