"""How the tasks of lesson 11 are checked."""
