"""Find runs that break a promise of Raft: `explore` tries every short run, and `fuzz` many long ones.

explore.py          `explore` and its report. The search itself, and its `Bounds`, are in the folder `search`
fuzz/               random runs: how often each fault happens (mixes.py), and how a run is shortened (shrink.py)
counterexample.py   a run that either has found
"""
