"""The clauses of lesson 02, one file for each rule."""
