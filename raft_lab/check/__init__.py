"""Find runs that break a promise of Raft: `explore` tries every short run, and `fuzz` many long ones.

explore.py          `explore` and its report
search/             the model checker behind it, and its `Bounds`
compare/            compares a class with Raft, one step at a time. Exercises and `fuzz` use that
directed_runs/      hand-written runs that `fuzz` and the capstone's check play
fuzz/               random runs: how often each fault happens (mixes.py), and how a run is shortened (shrink.py)
counterexample.py   a run that either has found
"""
