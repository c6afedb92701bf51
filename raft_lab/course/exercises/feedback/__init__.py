"""Show a student the result of a check: its card, and a small run in which a mistake does harm."""
