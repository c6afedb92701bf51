"""How the reports of `replay` and `lease` look. Both are lists of the `Section`s in `sections.py`.

`text.py` prints them for a terminal, and `card.py` for a notebook or a web page.
"""
