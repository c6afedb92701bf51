"""The clauses of lesson 05, one file for each rule."""
