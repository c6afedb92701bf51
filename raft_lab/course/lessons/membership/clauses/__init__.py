"""The clauses of lesson 04, one file for each rule. `growing.py` has what several of their scripts share."""
