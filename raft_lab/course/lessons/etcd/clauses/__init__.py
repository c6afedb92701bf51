"""The clauses of lesson 06, one file for each rule."""
