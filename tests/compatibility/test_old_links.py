"""Links that people have passed on still open the same run. Add links to `links.json`, and never change one."""

import json
from pathlib import Path

import pytest

from raft_lab import Cluster
from raft_lab.sim.saved.limits import OF_LINKS

OLD_LINKS = json.loads(Path(__file__).with_name("links.json").read_text(encoding="utf-8"))


def summary_of(cluster: Cluster) -> list[str]:
    world = cluster.world
    return [
        f"{name}: {world.role(name)} in term {state.current_term}, {state.commit_index} of {state.log.last_index}"
        for name, state in world.servers.items()
    ]


@pytest.mark.parametrize("old", OLD_LINKS.values(), ids=OLD_LINKS)
def test_an_old_link_opens_the_same_run(old):
    cluster = Cluster.from_share(old["link"], limits=OF_LINKS)
    assert (summary_of(cluster), cluster.differs) == (old["servers"], "")
