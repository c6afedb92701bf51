"""The course's proofs. Lesson 02 goes through Log Matching and Leader Completeness, and lesson 13 attacks the latter.

`proof.toml` has the words, and `moments.py` reads from a run what a picture shows. `illustrated.py` has the runs and
widgets of lesson 02; `scripts.py` and `pictures.py` have those of lesson 13.
"""
