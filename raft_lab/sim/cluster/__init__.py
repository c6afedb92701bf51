"""A cluster that people control: one object for code cells and for the picture.

`Cluster` has many methods, so that people can find everything by typing `cluster.` and Tab. They are grouped by topic,
and each group has a class and a module of its own. All groups build on `Simulation`, which holds the tape:

- `requests`: what clients and administrators ask for. They get the `handles` of their requests, and `fates` works out
  what has become of each.
- `faults`: messages that arrive, get lost or are late; crashes and broken links.
- `clock`: timers, and everything that happens when it is due. `run_until` waits for one of the `goals`.
- `history`: the steps of a run and its branches. `paths` keeps the steps that lead to the present one.
- `saving`: runs as files and as lines of text. `run_files` does the work for files.

`base_cluster` puts them together, and `cluster` adds the constructor and the views.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
