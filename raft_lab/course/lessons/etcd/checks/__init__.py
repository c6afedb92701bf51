"""How the tasks of lesson 06 are checked."""
