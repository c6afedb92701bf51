"""Links that people have passed on still open the same run. Add links to `links.json`, and never change one."""

import json
from pathlib import Path

import pytest

from compatibility.facts import server
from raft_lab import Cluster
from raft_lab.game import LEVELS, Play
from raft_lab.game.links import read_link
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.tools.website.kernel.links import open_link

OLD_LINKS = json.loads(Path(__file__).with_name("links.json").read_text(encoding="utf-8"))
SAVED = Path(__file__).with_name("saved-d5bcf69a") / "links"
RUNS = json.loads((SAVED / "playground.json").read_text(encoding="utf-8"))
STARTS = json.loads((SAVED / "starts.json").read_text(encoding="utf-8"))
WINS = json.loads((SAVED / "game.json").read_text(encoding="utf-8"))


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


@pytest.mark.parametrize("old", RUNS.values(), ids=RUNS)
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
