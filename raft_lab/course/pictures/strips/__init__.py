"""A rule of the course with its strips: the moments of a clause's two runs, side by side as in a comic.

facts.py     reads from a moment what its panel shows
panel.py     draws a panel. The widget and the figure show the very same drawing
stopwatches.py   draws the time axis of a panel
strip.py     puts a clause's two strips together, with their words
figure.py    one strip as an SVG figure, for slides
card.py      the widget; its script is in `static/strip/`
"""
