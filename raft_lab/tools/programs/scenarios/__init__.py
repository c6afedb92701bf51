"""Directed scenarios, which lead a program into the cases that random runs seldom reach."""
