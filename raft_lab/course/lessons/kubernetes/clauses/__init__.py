"""The clauses of lesson 07, one file for each rule."""
