"""`old_own_values.json` is a run file that version 2.0 saved with the class below. Never regenerate it.

Three servers have applied "ada" twice, and S1 has taken a snapshot. Then the first 256 steps were deleted.
"""

import shutil
from collections import Counter
from pathlib import Path

import pytest

from raft_lab import Cluster, Server, TraceError


class Poll(Server):
    durable = {"terms": [], "askers": set(), "asked": Counter()}
    first_data = Counter()

    def on_request_vote(self, m):
        self.terms.append(m.term)
        self.askers.add(m.src)
        self.asked[m.src] = self.asked.get(m.src, 0) + 1
        super().on_request_vote(m)

    def apply(self, data, op):
        data[op] += 1
        return data, data[op]


def test_fields_and_data_get_their_declared_types_and_go_on():
    cluster = Cluster.load(Path(__file__).with_name("old_own_values.json"), Poll)
    assert cluster.differs == ""
    cluster.crash("S1")
    cluster.restart("S1")
    cluster.elect("S1")
    votes = [cluster.propose(name) for name in ("ada", "ben")]
    cluster.run(100)
    assert ([vote.result for vote in votes], cluster.violations) == ([3, 1], [])
    assert repr(cluster["S2"].extra) == "{'terms': [1, 2], 'askers': {'S1'}, 'asked': Counter({'S1': 2})}"


def test_the_file_is_not_replaced_by_what_another_program_makes_of_it(tmp_path):
    file = shutil.copy(Path(__file__).with_name("old_own_values.json"), tmp_path)
    changed = Cluster.load(file, type("Poll", (Poll,), {"on_append_entries": lambda *_: None}))
    with pytest.raises(TraceError, match="choose another name"):
        changed.save(file)
