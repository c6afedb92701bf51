"""How the tasks of lesson 04 are checked."""
