"""What the playground's Python makes of the text behind the `#`."""

import pytest

from compatibility.test_old_links import OLD_LINKS
from raft_lab import Cluster, TraceError
from raft_lab.course import TWO_LEADERS
from raft_lab.course.lessons.design.pictures.claims import CLAIMS, CLAIMS_OF_SAVED_LINKS, review
from raft_lab.sim.saved import links
from raft_lab.sim.scenarios import Director
from raft_lab.tools.website.content.playground import OFFERED
from raft_lab.tools.website.kernel.links import STARTS, open_link
from raft_lab.view.elections.widget import ElectorsLab
from raft_lab.view.game.widget import Game


def test_the_page_offers_every_starting_point_and_none_is_renamed():
    assert [start.name for start in OFFERED] == list(STARTS) == ["shop", "three", "five", "figure-8", "paxos", "pods"]


@pytest.mark.parametrize("text", ["five.", "Five", "five)."])
def test_a_starting_point_opens_at_the_end_of_a_sentence(text):
    assert len(open_link(text).cluster.world.servers) == 5


def test_typed_logs_open_their_answers_and_runs():
    picture = open_link("logs:a%26b:+1+2/1+3/1")
    [story] = [story for story in picture.sections[1]["stories"] if story["label"] == "a&b"]
    assert open_link(picture.address.removeprefix("#") + story["link"]).cluster.leader == "a&b"
    with pytest.raises(TraceError, match="'x' in '1 x' is not a term"):
        open_link("logs:1+x")


def test_a_doubt_about_typed_logs_is_a_refusal_because_the_page_shows_no_warnings():
    with pytest.raises(TraceError, match="'backup: 1' may be no server's log"):
        open_link("logs:S1:+1/S2:+1/backup:+1")


@pytest.mark.slow
def test_the_state_of_the_pods_does_not_depend_on_how_often_it_was_read():
    lab = open_link("pods")  # otherwise it would differ from its recording, and a visitor's first click would be lost
    assert lab.get_state()["picture"] == lab.get_state()["picture"]


@pytest.mark.slow
def test_in_figure_8_the_invitation_can_be_followed():
    cluster = open_link("figure-8").cluster
    cluster.switch("current-term commit", on=False)
    director = Director(cluster).ask("S1", "S3", times=2)
    director.lose_all().attempt("heartbeat", "S1").deliver("S1", "S2").deliver("S2", "S1").lose_all()
    assert cluster.world.customers.tickets("Ben")
    director.attempt("crash", "S1").attempt("restart", "S5").elect("S5", "S3", "S4").heartbeat("S5")
    assert str(cluster["S3"].log.entry(2).value) == "buy 14 Cleo"


@pytest.mark.parametrize("text", ["game", "game:2"])
def test_the_game_opens(text):
    assert isinstance(open_link(text), Game)


def test_a_puzzle_opens_with_its_task_and_keeps_its_name_for_the_next_link():
    lab = open_link(OLD_LINKS["a puzzle"]["link"])
    assert (lab.progress["task"], lab.options["link"]) == (TWO_LEADERS.task, "puzzle=TWO_LEADERS")
    assert TWO_LEADERS.play(TWO_LEADERS.begin()).options["link"] == "puzzle=TWO_LEADERS"


def test_a_primary_and_its_backup_get_no_switches_for_rules_that_they_do_not_have():
    assert open_link(OLD_LINKS["a primary and its backup"]["link"]).options["rules"] == ""


@pytest.mark.parametrize("name", CLAIMS_OF_SAVED_LINKS)
def test_a_claim_that_only_links_name_opens_with_its_quotation(name):
    quotation, claim = CLAIMS_OF_SAVED_LINKS[name]
    lab = open_link(links.write(claim.begin().now, view=[f"claim={name}"]))
    assert (lab.title, lab.progress["summary"]) == (quotation, "Not refuted so far.")


def test_a_link_can_refute_the_claim_about_the_alarm():
    _, claim = CLAIMS_OF_SAVED_LINKS["09-health"]
    cluster = claim.begin()
    cluster.timeout("S2")
    cluster.deliver("S2", "S3")
    cluster.order("Ben", server="S1")
    assert open_link(links.write(cluster.now, view=["claim=09-health"])).progress["summary"] == "Refuted at step 3."


def test_a_claim_opens_with_its_verdict():
    lab = open_link(OLD_LINKS["a claim"]["link"])
    assert (lab.title, lab.progress["summary"]) == ("“Each follower has every confirmed sale.”", "Refuted at step 2.")
    assert lab.options["link"] == review("09-backup").options["link"] == "claim=09-backup"


def test_pods_open_with_their_printer_and_have_the_same_link_again():
    link = OLD_LINKS["pods"]["link"]
    lab = open_link(link)
    assert isinstance(lab, ElectorsLab)
    assert lab.get_state()["picture"]["link"] == link


@pytest.mark.parametrize(
    ("view", "why"),
    [
        ("puzzle=REQUEST_VOTE", "there is no puzzle 'REQUEST_VOTE'"),
        ("puzzle=__import__", "there is no puzzle"),
        ("claim=09-mine", "there is no claim '09-mine'"),
        ("claim=09-power", "its run does not begin where its task begins"),
    ],
)
def test_a_link_cannot_invent_a_task_or_its_beginning(view, why):
    with pytest.raises(TraceError, match=f"this link cannot be opened: {why}"):
        open_link(links.write(CLAIMS["09-backup"].begin().now, view=[view]))


def test_a_run_that_ends_differently_today_says_so():
    line = Cluster(3, seed=1).share().replace("seed=1", "seed=1;crash:S1")
    assert "no longer ends as it did" in open_link(line).title
