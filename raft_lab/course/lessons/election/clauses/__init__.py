"""The clauses of lesson 01, one file for each rule."""
