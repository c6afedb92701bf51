"""How the tasks of lesson 02 are checked."""
