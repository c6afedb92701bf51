"""How the tasks of lesson 08 are checked."""
