"""The clauses of lesson 03, one file for each rule."""
