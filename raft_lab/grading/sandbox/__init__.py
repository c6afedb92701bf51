"""Run a student's code in a process that has almost no rights."""
