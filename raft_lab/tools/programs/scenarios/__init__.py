"""Directed scenarios, which lead a program into the situations that random runs seldom reach."""
