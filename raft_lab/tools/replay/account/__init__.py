"""Account for every file and line, and decide what the logs allow us to claim."""
