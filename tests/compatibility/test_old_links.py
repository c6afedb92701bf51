"""Links that people have passed on still open the same run. Add links to `links.json`, and never change one."""

import json
from pathlib import Path

import pytest

from compatibility.facts import server
from compatibility.releases import release, releases_with
from raft_lab import Cluster
from raft_lab.game import LEVELS, Play
from raft_lab.game.links import read_link
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.tools.website.kernel.links import open_link

pytestmark = pytest.mark.slow

OLD_LINKS = json.loads(Path(__file__).with_name("links.json").read_text(encoding="utf-8"))


def saved(name: str) -> list:
    """Return the content of this file in each release that has links."""
    files = (release(version) / "saved" / "links" / name for version in releases_with("saved/links/*"))
    return [json.loads(file.read_text(encoding="utf-8")) for file in files]


RUNS = {old["link"]: pytest.param(old, id=name) for runs in saved("playground.json") for name, old in runs.items()}
STARTS = sorted({name for names in saved("starts.json") for name in names})
WINS = {link: old for wins in saved("game.json") for link, old in wins.items()}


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


@pytest.mark.parametrize("old", RUNS.values())
def test_a_whole_address_leads_to_the_same_servers_and_time(old):
    cluster = Cluster.from_share(old["link"], limits=OF_LINKS)
    assert [server(state) for state in cluster.world.servers.values()] == old["servers"]
    assert (cluster.schedule.now_us, cluster.differs) == (old["now_us"], "")


@pytest.mark.parametrize("name", STARTS)
def test_a_starting_point_of_the_playground_still_opens(name):
    open_link(name).close()


@pytest.mark.parametrize(("link", "old"), WINS.items(), ids=WINS)
def test_a_link_of_the_game_wins_the_same_level_with_the_same_moves(link, old):
    level, win = read_link(link)
    assert (level.number, win.won) == (old["level"], True)
    assert win.line == Play(LEVELS[old["level"]], old["moves"]).line
