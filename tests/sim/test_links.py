"""Links: every run of our own servers has one, it survives its way, and a hostile one is refused."""

import re
from urllib.parse import quote

import pytest

from raft_lab import Cluster, Server, Shop, Timing, TraceError
from raft_lab.course.lessons.design.pictures.claims import CLAIMS
from raft_lab.kube import Electors, scenarios as pods
from raft_lab.kube.election.elector import LeaderElector
from raft_lab.kv import KVServer, Put
from raft_lab.sim import scenarios
from raft_lab.sim.saved.limits import OF_LINKS
from sim.hostile_links import HOSTILE
from view.random_runs import run_for_a_link

SITE = "https://ada.github.io/course/"


def reopened(cluster: Cluster) -> Cluster:
    return Cluster.from_share(cluster.share(site=SITE), limits=OF_LINKS)


def state_of(cluster: Cluster) -> tuple:
    return cluster.world, cluster.schedule, len(cluster.history), cluster.differs


def awkward_run() -> Cluster:
    cluster = Cluster(3, seed=4)
    cluster.timeout("S2")
    cluster.deliver("S2", "S1")
    cluster.timeout("S2")
    cluster.drop(cluster.messages[-1])
    cluster.step(12)
    cluster.propose("set x <a>;b:c|d#e/f@g!3B%3E?ü_*", "S2")
    cluster.propose('{"is":"Put"}', "S2")
    cluster.partition({"S1"}, {"S2", "S3"})
    cluster.switch("election restriction", on=False)
    return cluster


def test_an_ordinary_link_is_short_and_can_be_read_by_people():
    cluster = Cluster(3, seed=4)
    cluster.timeout("S2")
    cluster.deliver("S2", "S1")
    cluster.step(12)
    start, end = cluster.share(site=SITE).split(";end=")
    assert start == "https://ada.github.io/course/play.html#raft-lab:4;3;seed=4;timeout:S2;deliver:S2/S1;step:12"
    assert re.fullmatch(r"[0-9a-f]{6}-[0-9a-f]{4}", end)


@pytest.mark.parametrize("site", [SITE, SITE[:-1], f" {SITE}index.html", f"{SITE}play.html#five"])
def test_a_site_can_be_named_by_any_of_its_pages(site):
    assert Cluster(3).share(site=site).startswith(f"{SITE}play.html#raft-lab:4;3;")


@pytest.mark.parametrize("site", ["", "ada.github.io", "javascript:alert(1)", True])
def test_a_site_must_be_an_address(site):
    with pytest.raises(ValueError, match="site is an address such as"):
        Cluster(3).share(site=site)


@pytest.mark.slow
def test_a_hundred_random_runs_open_from_their_links():
    for seed in range(100):
        cluster = run_for_a_link(seed)
        assert state_of(reopened(cluster)) == state_of(cluster), seed


@pytest.mark.parametrize("start", [scenarios.figure_7_start, scenarios.stray_tail_start, CLAIMS["09-cities"].begin])
def test_a_run_that_begins_with_a_scenario_has_a_link_and_goes_on_as_it_would(start):
    cluster = start()
    cluster.step(5)
    again = reopened(cluster)
    assert len(cluster.share(site=SITE)) < 1000
    cluster.step(40)
    again.step(40)
    assert state_of(again) == state_of(cluster)


def test_timers_that_are_due_together_keep_their_order():
    first = Cluster(["b", "c", "a"], timing=Timing(election_timeout_ms=(200, 200)))
    first.run(10)
    cluster = Cluster.resume(first.world, first.schedule)
    again = reopened(cluster)
    assert again.step().action == cluster.step().action


def test_the_code_of_a_run_from_a_link_repeats_it():
    cluster = reopened(scenarios.figure_8_start(Shop))
    cluster.step(3)
    names = {"Cluster": Cluster}
    exec(cluster.code(), names)
    assert names["cluster"].world == cluster.world


def test_a_store_has_a_link():
    cluster = Cluster(3, server=KVServer)
    cluster.run_until(leader=True)
    cluster.propose(Put("seat/14", "Ben"))
    cluster.step(10)
    assert state_of(reopened(cluster)) == state_of(cluster)


def test_pods_have_a_link_that_says_what_was_done_to_them():
    electors = pods.three_pods()
    electors.pause("pod-a", 2.5)
    electors.set_clock("pod-b", speed=0.5)
    electors.start("14")
    electors.run(3)
    link = electors.share(site=SITE)
    assert ";instruct:electors:pause:pod-a,2.5;" in link
    assert Electors.from_share(link).share() == electors.share()


def test_a_link_has_only_characters_that_no_program_changes():
    _, text = awkward_run().share(site=SITE).split("#")
    assert re.fullmatch(r"[\w;:,=+~/@!?.-]+\w", text, re.ASCII)


ON_THE_WAY = {
    "without its address": lambda link: link.partition("#")[2],
    "a sentence": lambda link: f"Look at {link}. It sells the seat twice!",
    "Markdown": lambda link: f"[my run]({link}), a bad one",
    "angle brackets": lambda link: f"<{link}>",
    "percent-encoded": lambda link: quote(link, safe=":/#"),
    "percent-encoded twice": lambda link: quote(quote(link, safe="")),
    "wrapped in an e-mail": lambda link: "".join(f"> {link[at : at + 70]}\r\n" for at in range(0, len(link), 70)),
    "without its checksum": lambda link: link[:-5],
}


@pytest.mark.parametrize("change", ON_THE_WAY.values(), ids=ON_THE_WAY)
def test_a_link_survives_its_way(change):
    cluster = awkward_run()
    assert state_of(Cluster.from_share(change(cluster.share(site=SITE)), limits=OF_LINKS)) == state_of(cluster)


def test_a_share_line_behind_the_address_opens_too():
    cluster = awkward_run()
    as_a_browser_has_it = f"{SITE}play.html#{cluster.share()}".replace(">", "%3E")
    assert Cluster.from_share(as_a_browser_has_it).world == cluster.world


def test_a_link_that_has_lost_its_end_or_any_character_is_refused():
    text = awkward_run().share(site=SITE).partition("#")[2]
    for at in range(len(text) - len("-1234")):
        for damaged in (text[:at], text[:at] + text[at + 1 :]):
            with pytest.raises(TraceError, match="this link cannot be opened"):
                Cluster.from_share(damaged, limits=OF_LINKS)


@pytest.mark.parametrize(("text", "why"), HOSTILE.values(), ids=HOSTILE)
def test_a_hostile_link_gets_a_short_message(text, why):
    with pytest.raises(TraceError, match="this link cannot be opened") as caught:
        Cluster.from_share(text, limits=OF_LINKS)
    assert why in str(caught.value)
    assert len(str(caught.value)) < 200


@pytest.mark.parametrize("name", ["Mine", "Shop"])
def test_a_run_with_a_class_of_yours_has_no_link(name):
    cluster = Cluster(3)
    cluster.swap(type(name, (Server,), {}))
    with pytest.raises(TraceError, match=f"needs the class {name}, and a link never contains code"):
        cluster.share(site=SITE)


def test_pods_with_an_elector_of_yours_have_no_link():
    electors = pods.three_pods(elector=type("Mine", (LeaderElector,), {}))
    with pytest.raises(TraceError, match="needs the program Mine, and a link never contains code"):
        electors.share(site=SITE)


def test_no_link_is_written_that_the_playground_would_refuse():
    long, late = Cluster(1), Cluster(3)
    long.propose("x" * 5000, "S1")
    late.stall(25 * 3600 * 1000)
    for cluster, why in ((long, "too long for a link"), (late, "more than 24 hours")):
        with pytest.raises(TraceError, match=why):
            cluster.share(site=SITE)


def test_a_link_keeps_an_instruction_of_which_only_some_arguments_are_plain():
    electors = Electors(Cluster(3, server=KVServer))
    electors.start("2")  # a name, although it looks like a number
    electors.start("pod.b")
    electors.run(1)
    electors.pause("2", 20)
    electors.pause("pod.b", 20)
    electors.run(1)

    link = electors.share(site="https://example.org/raft/")

    assert "pause:pod.b" not in link  # sites that were built earlier read the short form only for plain arguments
    assert list(map(str, Electors.from_share(link).timeline.events)) == list(map(str, electors.timeline.events))
