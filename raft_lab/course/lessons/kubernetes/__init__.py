"""Lesson 07, Kubernetes: which pod does the work?"""
