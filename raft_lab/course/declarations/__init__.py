"""Find the tasks that the lessons declare, and their cells in notebooks."""
