"""An old run of etcd's store keeps its rules, however it is passed on. A new run keeps today's.

Version 1.5 has written the lines of `store_lines.txt`. In each, a lease is granted, and S3 crashes as the leader. It
restarts after an election.
"""

import json
import pickle
from pathlib import Path

import pytest

from compatibility.releases import release
from raft_lab import Cluster, Command, TraceError, as_server
from raft_lab.kv import KV, KVServer
from raft_lab.kv.protocol.requests import LeaseExtend
from raft_lab.kv.rebuilding import is_rebuilt
from raft_lab.one_page import Raft

pytestmark = pytest.mark.slow

LINES = dict(map(str.split, Path(__file__).with_name("store_lines.txt").read_text(encoding="utf-8").splitlines()))


class Mine(KVServer):
    volatile = {"own_field": 0}


CLASSES = (Mine, as_server(Raft, KVServer))


def copies_of(cluster, folder):
    cluster.save(folder / "run.json")
    yield Cluster.load(folder / "run.json", *CLASSES)
    yield Cluster.from_share(cluster.share(), *CLASSES)
    yield pickle.loads(pickle.dumps(cluster))
    names = dict(globals())
    exec(Cluster.load(folder / "run.json", *CLASSES).code(), names)
    yield names["cluster"]


def extends_leases(cluster):
    cluster.run(100)
    cluster.elect("S3")
    return any(isinstance(entry.value, Command) and entry.value.op == LeaseExtend() for _, entry in cluster["S3"].log)


@pytest.mark.parametrize("name", LINES)
def test_an_old_run_keeps_the_earlier_rules(name, tmp_path):
    cluster = Cluster.from_share(LINES[name], *CLASSES)
    assert cluster.share(site="https://example.org" if name == "link" else None).endswith(LINES[name])
    for again in copies_of(cluster, tmp_path):
        assert (again.world, again.differs) == (cluster.world, "")
        assert is_rebuilt(again["S3"])
        assert not extends_leases(again)


def test_a_run_of_version_1_7_keeps_its_watches_and_its_version(tmp_path):
    line = (release("e51caf33") / "saved/clients/cut_off/line.txt").read_text(encoding="utf-8").strip()
    cluster = Cluster.from_share(line)
    assert cluster.share(with_clients=True) == line
    for again in copies_of(cluster, tmp_path):
        (cut_off,) = (name for name in again.servers if again[name].leader_id is None)
        assert KV(again, member=cut_off).watch("x").server != cut_off
        assert again.share().startswith("raft-lab:3;")


def test_a_new_run_keeps_todays_rules_in_versions_that_an_earlier_raft_lab_refuses(tmp_path):
    cluster = Cluster(3, server=KVServer)
    cluster.elect("S1")
    cluster.propose("lease grant 2")
    assert all(map(extends_leases, copies_of(cluster, tmp_path)))
    assert cluster.share().startswith("raft-lab:4;")
    assert json.loads((tmp_path / "run.json").read_bytes())["version"] == 7


@pytest.mark.parametrize("site", [None, "https://example.org"])
def test_a_new_line_that_was_cut_short_is_refused(site):
    without_end, _, _ = Cluster(3, server=KVServer).share(site=site).rpartition(";")
    with pytest.raises(TraceError):
        Cluster.from_share(without_end)
