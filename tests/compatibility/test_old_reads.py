"""`old_reads.json` is a run file of version 6, whose reads lack their data. Never regenerate it.

Its client has read the store three times: after a put, after a put with a lease, and after a deletion and a compaction.
"""

import json
from pathlib import Path

from raft_lab import Cluster
from raft_lab.raft.state import ReadDone

FILE = Path(__file__).with_name("old_reads.json")


def test_the_reads_of_version_6_get_their_data_from_the_log():
    cluster = Cluster.load(FILE)
    answers = [answer for step in cluster.history for answer in step.transition.answers]
    stores = [answer.data for answer in answers if isinstance(answer, ReadDone)]
    assert (json.loads(FILE.read_bytes())["version"], cluster.differs) == (6, "")
    assert [(store.shown(), store.revision, len(store.leases), store.compacted) for store in stores] == [
        ({"x": "1"}, 2, 0, -1),
        ({"x": "1", "y": "2"}, 3, 1, -1),
        ({"y": "2"}, 4, 1, 4),
    ]
