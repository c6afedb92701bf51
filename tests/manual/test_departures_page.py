"""The settings that the page on departures names are those of the code, and its advice works."""

from pathlib import Path

import pytest

from raft_lab import Cluster, Server
from raft_lab.kv.clients.forwarding import PATIENCE
from raft_lab.kv.store.leases import MIN_TTL_S
from raft_lab.tools.serve.etcd_api.member import VERSION
from raft_lab.tools.serve.journal import SNAPSHOT_EVERY
from raft_lab.tools.serve.kubernetes_api.discovery import documents
from raft_lab.tools.serve.live import RULES_OF_ETCD

pytestmark = pytest.mark.slow

PAGE = (Path(__file__).parents[2] / "lessons" / "manual" / "departures.md").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    "words",
    [
        f"unconfirmed entries, up to {Server.max_entries_per_message}.",
        f"A session expires after {Server.session_timeout_us / 1e6:g} s",
        f"`Server.lease_us`, {Server.lease_us / 1e3:g} ms",
        'Serving turns on "{}", "{}" and "{}".'.format(*RULES_OF_ETCD),
        f"or {SNAPSHOT_EVERY:,} with `--data-dir`",
        f"It is always {MIN_TTL_S} s.",
        f"It is always {PATIENCE.deadline_us / 1e6:g} s when served.",
        f"reports version {VERSION}.",
        f"reports version `{documents()['/version']['gitVersion']}`.",
    ],
)
def test_the_page_names_the_current_setting(words):
    assert words in PAGE


@pytest.mark.parametrize(("more_rules", "is_deposed"), [([], True), (["leader stickiness"], False)])
def test_only_stickiness_protects_a_served_leader_from_one_broken_link(more_rules, is_deposed):
    cluster = Cluster(3, rules=[*RULES_OF_ETCD, *more_rules])
    cluster.run_until(leader=True)
    cluster.run(200)
    leader = cluster.leader
    term = cluster[leader].current_term
    follower = next(name for name in cluster.servers if name != leader)
    cluster.cut(leader, follower)
    cluster.cut(follower, leader)
    cluster.run(1000)
    assert (cluster[leader].current_term > term) == is_deposed
