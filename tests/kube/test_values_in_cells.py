"""What a cell shows of etcd and of pods, and which numbers it can give them."""

import numpy as np
from IPython.core.formatters import DisplayFormatter

from raft_lab import Cluster
from raft_lab.kube import Electors, scenarios
from raft_lab.kv import KV, KVServer


def html_of(value):
    formats, _ = DisplayFormatter().format(value)
    return formats["text/html"]


def test_reads_and_watches_show_escaped_keys_and_say_when_history_is_gone():
    store = KV(Cluster(1, server=KVServer))
    store.put("seat14", "<Ben>")
    store.delete("seat14")

    assert "is empty" in html_of(store.get("seat14"))
    assert "&lt;Ben&gt;" in html_of(store.get("seat14", revision=2))
    assert "[1] DELETE" in html_of(store.watch("seat14", revision=2))
    store.compact(3)
    assert "revisions before 3 are compacted" in html_of(store.watch("seat14", revision=2))


def test_pods_show_seconds_and_dates():
    electors = scenarios.three_pods(servers=1, seed=0)

    assert repr(electors.timeline.intervals("works")) == "[<pod-a works: begin_s=1.26, end_s=None>]"
    assert repr(electors["pod-b"]) == "<pod-b: running>"
    assert "2019-02-27T17:00:01" in html_of(electors.lease)


def test_a_run_with_numbers_from_a_dataframe_can_be_shared():
    electors = scenarios.three_pods(servers=1, lease_duration=np.int64(20))
    electors.fail_api(np.int64(3))
    electors.run(np.int64(1))

    assert "electors.fail_api(3)" in Electors.from_share(electors.share()).code()
