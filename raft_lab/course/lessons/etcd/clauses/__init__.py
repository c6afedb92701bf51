"""The clauses of lesson 06, one file for each rule. `raft_lab/sim/clauses` has the catalogue."""
