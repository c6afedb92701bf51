"""The proof of Leader Completeness by hand (lesson 13): nine tricks that fail, and the five lines that say why.

`proof.toml` has the words, and `scripts.py` the runs. `moments.py` reads from a run what the picture shows, and
`pictures.py` makes the widgets, whose scripts are in `view/static/pictures/proof/`.
"""
