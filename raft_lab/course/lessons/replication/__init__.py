"""Lesson 02, Log replication: when is a sale final?"""
