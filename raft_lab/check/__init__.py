"""Find runs that break a promise of Raft: `explore` tries every short run, and `fuzz` many long ones."""
