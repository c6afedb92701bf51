"""Show a student the result of a check: its card, and a small run of their code for the workbench."""
