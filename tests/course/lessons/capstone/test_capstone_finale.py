"""The cells that end the capstone: a rough night, and the talk's two demos on the student's page."""

import pytest

from course.pages import DESIGNS, PLAIN, WRONG, edited, page_of
from course.rough_night import rough_night, run_on
from kv.test_on_a_page import RIGHT_PAGES, in_ci, right_page
from raft_lab import Cluster, RaftLabError, Shop, as_server
from raft_lab.course.lessons.capstone.pictures.longest_night import MOVES, SERVERS
from raft_lab.course.scenes import etcd, kubernetes

pytestmark = pytest.mark.slow

SIX_BUGS = [
    " and is_free =>",
    " and is_up_to_date =>",
    " or self.log[prev].term != m.prev_log_term =>",
    " and self.log[index].term == self.current_term =>",
    " and self.log[index].term != entry.term =>",
    " and m.vote_granted =>",
]
WITHOUT_THE_RESTRICTION = " and is_up_to_date =>"
RELY_ON_IT = {"eager"}  # it confirms its committed entries without a look, so its leader fails with an error


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def test_a_right_page_sells_dozens_of_tickets_through_dozens_of_faults():
    night = run_on(page_of(PLAIN), "l14-rough-chart")
    assert (night["fault"], night["broken"]) == (36, [])
    assert len(night["cluster"].world.customers.tickets()) >= 24


def test_a_page_with_six_bugs_gets_through_the_script_but_not_through_the_rough_night():
    page = page_of(edited(SIX_BUGS))
    scripted = Cluster(SERVERS, server=as_server(page, Shop))
    for move in MOVES:
        move.run(scripted)

    assert not scripted.violations
    assert rough_night(page).violations


def test_after_the_power_cut_no_sentence_doubts_an_entry_that_was_committed():
    cluster = Cluster(SERVERS, server=as_server(page_of(edited(["no-no-op"])), Shop))
    for move in MOVES:
        move.run(cluster)

    assert "majority_of_old_term" not in {fact.kind for step in cluster.history for fact in step.sentence.facts}


@pytest.mark.at_night(8)
@pytest.mark.parametrize("name", in_ci("lazy", of=RIGHT_PAGES))
def test_both_demos_end_well_on_a_right_page(name):
    colours = run_on(right_page(name), "l14-colour-story")["shown"]
    assert (colours.frames[-1]["cards"][1]["colour"], colours.frames[-1]["note"]) == ("green", "your code")

    pods = run_on(right_page(name), "l14-pods-story")
    assert [card["seat"] for card in pods["shown"].frames[-1]["cards"]] == [14, 0]
    assert not pods["cluster"].violations


@pytest.mark.parametrize("name", in_ci("figure-2", of=sorted(DESIGNS.keys() - RELY_ON_IT)))
def test_without_one_line_two_pods_print(name):
    pods = run_on(page_of(edited([*DESIGNS[name], WITHOUT_THE_RESTRICTION])), "l14-pods-story")

    assert [card["seat"] for card in pods["shown"].frames[-1]["cards"]] == [14, 14]
    assert pods["electors"].lease.holder_identity == "pod-b"  # although its revision was given out before


@pytest.mark.parametrize("bug", ["self.is_majority(copies) and => ", "self.commit_index = index => pass"])
def test_a_page_that_breaks_the_story_gets_no_happy_ending(bug):
    with pytest.raises(RaftLabError, match="cannot go on"):
        run_on(page_of(edited([bug])), "l14-colour-story")


def test_a_page_that_applies_too_early_is_named_by_its_broken_promise():
    page = page_of(edited(WRONG["applies-uncommitted"][1]))
    with pytest.raises(RaftLabError, match="cannot go on"):
        run_on(page, "l14-colour-story")
    assert "broke its promise" in run_on(page, "l14-pods-story")["shown"].ending


def test_the_demos_refuse_servers_that_are_not_etcd():
    for scene in (etcd.a_page_on_raft, kubernetes.a_free_lease):
        with pytest.raises(TypeError, match=r"as_server\(Raft, KVServer\)"):
            scene(server=as_server(page_of(PLAIN), Shop))
