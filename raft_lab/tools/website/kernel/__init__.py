"""The Python behind a live page. It runs in a Web Worker, and needs neither Jupyter nor IPython.

Our widgets work here unchanged, because `stand_ins.py` provides the little that they need from those libraries. A
worker has one of two roles, and `conversation.py` gives it only the requests of that role:

- On a lesson's page, it runs the source of cells (`cells.py`). It never gets anything from the page's address.
- On all other pages, it opens links (`links.py`). It has no request that executes text.

`python/runtime.py`, one folder up, makes the files that the worker loads, and `static/python.js` is the other end.
"""
