"""Replay runs of any Raft program in the lab, from its logs.

    from raft_lab import replay

    run = replay("s1.log", "s2.log", "s3.log")
    print(run)          # the leaders, and the first broken rule with its log lines
    run.lab()

`replaying.py` takes the logs through these steps:

1. Read. `reading.py` turns each line that matters into a `Seen` (`seen.py`). It knows three kinds of logs:
   `json_lines.py`, `etcd_log.py` and `hashicorp_log.py`.
2. Sort. `clusters.py` and `separate_runs.py` decide which lines belong together, and `order.py` puts them in order.
3. Rebuild. `run.py` makes a step from each line, and `judging.py` decides whether the step breaks a rule of Raft.
4. Explain. `problems.py` finds the lines that show a broken rule, `progress.py` finds times without a leader, and
   `incidents.py` explains trouble in clusters of etcd or Consul. `result.py` prints all of this.
"""

import lazy_loader

__getattr__, __dir__, __all__ = lazy_loader.attach_stub(__name__, __file__)
