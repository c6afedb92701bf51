"""The course's proofs. Lesson 13 goes through Log Matching, and attacks and proves Leader Completeness.

`proof.toml` has the words, and `moments.py` reads from a run what a picture shows. `illustrated.py` has the runs and
widgets of the proofs that the reader follows; `scripts.py` and `pictures.py` have those in which the reader acts.
"""
