"""A restarted member never serves an older store than before its crash."""

import pytest

from kv.quiet import QUIET, settle
from kv.test_leases_after_elections import Subclass
from raft_lab import Cluster, as_server
from raft_lab.kv import KVServer
from raft_lab.one_page import Raft
from raft_lab.raft.state import ReadDone
from raft_lab.sim.actions import Read, Wipe

ON_A_PAGE = as_server(Raft, KVServer)
each_class = pytest.mark.parametrize("server", [KVServer, Subclass, ON_A_PAGE], ids=["engine", "subclass", "page"])


def at_revision_3(server=KVServer):
    """Return a cluster in which S1 has applied revision 3, and the others only revision 2."""
    cluster = Cluster(3, server=server, timing=QUIET)
    cluster.elect("S1")
    for command in ("put seat Ben", "put seat Cleo"):
        cluster.propose(command)
        cluster.deliver_all()
    return cluster


def served_revision(cluster, name):
    """Return the revision of a local read, or None if the member refuses it."""
    (answer,) = Read(name, "read", "local").perform(cluster.world).answers
    return answer.data.revision if isinstance(answer, ReadDone) else None


@each_class
def test_a_member_waits_even_for_a_leader_that_knows_of_fewer_commits(server):
    cluster = at_revision_3(server)
    for _ in range(2):
        cluster.crash("S1")
        cluster.restart("S1")
        assert served_revision(cluster, "S1") is None
    cluster.timeout("S2")
    cluster.run_until(lambda: cluster["S1"].leader_id == "S2")
    assert (cluster["S1"].machine.data.revision, served_revision(cluster, "S1")) == (2, None)
    settle(cluster)
    assert served_revision(cluster, "S1") == 3


@each_class
def test_a_member_does_not_wait_for_entries_that_were_overwritten(server):
    cluster = at_revision_3(server)
    cluster.partition({"S1"})
    for _ in range(3):
        cluster.propose("put seat Dan")
    cluster.crash("S1")
    cluster.run(10)
    cluster.heal()
    cluster.restart("S1")
    cluster.elect("S2")
    settle(cluster)
    assert served_revision(cluster, "S1") == 3


@each_class
def test_new_members_and_those_without_a_leader_still_serve(server):
    assert served_revision(Cluster(3, server=server), "S1") == 1
    cluster = at_revision_3(server)
    cluster.timeout("S2")
    assert served_revision(cluster, "S2") == 2


def test_a_snapshot_of_the_whole_log_needs_no_rebuilding():
    cluster = at_revision_3()
    cluster.compact("S1")
    cluster.crash("S1")
    cluster.restart("S1")
    assert served_revision(cluster, "S1") == 3


def test_a_member_that_has_lost_its_disk_serves_nothing():
    cluster = at_revision_3()
    cluster.crash("S2")
    cluster.perform(Wipe("S2"))
    assert served_revision(cluster, "S2") is None


def test_a_member_still_waits_after_a_swap_and_in_a_saved_run(tmp_path):
    cluster = at_revision_3(ON_A_PAGE)
    cluster.crash("S1")
    cluster.swap(KVServer)
    cluster.save(tmp_path / "run.json")
    loaded = Cluster.load(tmp_path / "run.json", ON_A_PAGE)
    loaded.restart("S1")
    assert served_revision(loaded, "S1") is None
