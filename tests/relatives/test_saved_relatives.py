"""Runs of Paxos and of flexible quorums open again without their class, and forged ones are refused."""

import subprocess
import sys
from dataclasses import replace

import pytest

from raft_lab import Cluster, Paxos, PaxosShop, Server, Shop, with_quorums, with_rules
from raft_lab.base.errors import TraceError
from raft_lab.sim import scenarios
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.sim.scenarios import Director, relatives

SITE = "https://ada.github.io/course"
CLASSES = [
    Paxos,
    with_rules(PaxosShop, "slow disk"),
    with_quorums(Server, elect=4, commit=2),
    with_quorums(PaxosShop, elect=4, commit=2),
]


class Mine(Paxos):
    def on_silence(self):
        pass


def during_an_election(server: type[Server]) -> Cluster:
    """S5 has one vote, and another is on its way. In Paxos, both carry entries."""
    cluster = Cluster(5, server=server)
    director = Director(cluster).elect("S1", "S2", "S3", "S4").order("Ben", 14, "S1").heartbeat("S1").lose_all()
    cluster.switch("batching", on=True)
    return director.elect("S5", "S2", tries=1).deliver("S5", "S3").cluster


def is_the_same(opened: Cluster, cluster: Cluster) -> bool:
    return opened.world == cluster.world and opened.world.behaviour is cluster.world.behaviour and not opened.differs


@pytest.mark.parametrize("server", CLASSES)
def test_a_file_a_line_and_a_link_lead_to_the_same_state(server, tmp_path):
    cluster = during_an_election(server)
    cluster.save(tmp_path / "run.json")
    assert is_the_same(Cluster.load(tmp_path / "run.json"), cluster)
    assert is_the_same(Cluster.from_share(cluster.share()), cluster)
    assert is_the_same(Cluster.from_share(cluster.share(site=SITE), limits=OF_LINKS), cluster)


@pytest.mark.parametrize("server", CLASSES)
def test_a_link_can_begin_during_an_election(server):
    cluster = Cluster.at(during_an_election(server).world)
    cluster.deliver_all()
    assert is_the_same(Cluster.from_share(cluster.share(site=SITE), limits=OF_LINKS), cluster)


@pytest.mark.slow
def test_a_fresh_process_needs_no_class(tmp_path):
    cluster = during_an_election(with_quorums(PaxosShop, elect=4, commit=2))
    cluster.save(tmp_path / "run.json")
    code = "import sys; from raft_lab import Cluster; run = Cluster.load(sys.argv[1]); print(run.modified, run.differs)"
    done = subprocess.run(
        [sys.executable, "-c", code, tmp_path / "run.json"], capture_output=True, text=True, check=True
    )
    assert done.stdout.strip() == "Multi-Paxos, 4 votes to elect, 2 copies to commit"


def test_a_users_class_is_needed_with_or_without_its_sizes():
    sized = with_quorums(Mine, elect=4, commit=2)
    cluster = during_an_election(sized)
    assert is_the_same(Cluster.from_share(cluster.share(), Mine), cluster)
    assert is_the_same(Cluster.from_share(cluster.share(), sized), cluster)
    with pytest.raises(TraceError, match="needs the handlers of Mine: give that class"):
        Cluster.from_share(cluster.share())
    with pytest.raises(TraceError, match="a link never contains code"):
        cluster.share(site=SITE)


def test_a_users_class_called_paxos_is_not_mistaken_for_ours():
    line = Cluster(3, server=with_quorums(type("Paxos", (Server,), {}), elect=2, commit=2)).share()
    with pytest.raises(TraceError, match="your Paxos"):
        Cluster.from_share(line)


@pytest.mark.parametrize(
    ("settings", "reason"),
    [
        ("server=Shop-elect-0-commit-2", "at least 1"),
        ("server=Shop-elect-2-commit-99", "commit=99 needs at least 99 servers"),
        ("server=Shop-elect-2-commit-2-elect-2-commit-2", "never contains code"),
        ("server=Evil-elect-2-commit-2", "never contains code"),
        ("server=Paxos;without=durable+vote", "has no rule"),
        ("server=Paxos;timeout:S1;step:20;compact:S1", "no snapshots"),
        ("timeout:S1;swap:server~Paxos", "start a new cluster"),
    ],
)
def test_a_forged_link_is_refused(settings, reason):
    with pytest.raises(TraceError, match=reason):
        Cluster.from_share(f"raft-lab:1;3;{settings}", limits=OF_LINKS)


@pytest.mark.parametrize(
    ("story", "server", "reason"),
    [
        (scenarios.needs_snapshot, Paxos, "this cluster has a snapshot"),
        (scenarios.moving_house, PaxosShop, "this cluster has a change of members"),
        (relatives.rivals, with_quorums(Shop, elect=2, commit=4), "needs at least 4 servers"),
        (lambda: during_an_election(Paxos), Server, "Server is not Paxos"),
    ],
)
def test_a_first_state_that_does_not_fit_its_class_is_refused(story, server, reason, tmp_path):
    forged = Cluster.at(replace(story().world, behaviour=server))
    forged.save(tmp_path / "run.json")
    with pytest.raises(TraceError, match=reason):
        Cluster.load(tmp_path / "run.json")
    with pytest.raises(TraceError, match=reason):
        Cluster.from_share(forged.share(site=SITE))
