"""How lessons declare their tasks, and how the tasks and their cells are found."""
