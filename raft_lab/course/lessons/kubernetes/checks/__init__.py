"""How the tasks of lesson 07 are checked."""
