"""What lesson 14 shows: the verdict's card, and the shop on a student's page."""

from html import escape

import pytest

from course.pages import DESIGNS, PLAIN, edited, page_of
from lessons.cells import LESSONS, code_cells, run_alone
from raft_lab import Cluster, Shop, as_server
from raft_lab.course import YOUR_RAFT
from raft_lab.course.capstone.briefs import brief_of
from raft_lab.course.capstone.stages import STAGES
from raft_lab.course.capstone.verdict import CapstoneVerdict
from raft_lab.course.card.contents import contents
from raft_lab.course.exercises.feedback.card import card_of
from raft_lab.course.exercises.feedback.listing import listing_as_html
from raft_lab.course.lessons.capstone.pictures.longest_night import MOVES, SERVERS
from raft_lab.course.progress.answers import remember
from raft_lab.course.scenes import capstone
from raft_lab.course.staging.directing import elect, sell
from raft_lab.guard.tracing.listing import CodeLine


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def checked(page, *, passed=False):
    remember(YOUR_RAFT, page, CapstoneVerdict(passed, ""))


def words_of(lab):
    return str({name: value for name, value in lab.get_state().items() if not name.startswith("_")})


@pytest.mark.parametrize("stage", STAGES, ids=lambda stage: stage.name)
def test_the_card_says_all_that_the_next_stage_needs(stage):
    card = card_of(CapstoneVerdict(False, "", stages_passed=stage.number - 1, unwritten=stage.needs))

    assert all(any(code.startswith(name) for code in brief_of(stage.number).write) for name in stage.needs)
    assert all(contents().rules[number - 1].name in card for number in stage.rules)
    assert (card.count("✓"), card.count("✗")) == (stage.number - 1, 0)
    assert f"the {stage.name}: next" in card


def test_the_listing_shows_code_values_and_prints_as_text():
    listing = listing_as_html("Step 1", [CodeLine(7, "vote", "if a <b> c:", values="a = '<i>'", printed="<u>")])

    assert all(escape(text) in listing for text in ("if a <b> c:", "a = '<i>'", "<u>"))


@pytest.mark.slow
def test_the_draft_fails_stage_1_with_a_run_but_its_shop_sells():
    draft = next(cell for cell in code_cells(LESSONS[14]) if cell.id == "l14-raft-answer")
    verdict = run_alone(draft.source)
    assert (verdict.failed_stage, verdict.counterexample.violation.invariant) == (1, "Election Safety")

    cluster = capstone.your_shop().cluster
    cluster.run_until(leader=True)
    sell(cluster, "Ben", 14, cluster.leader)


@pytest.mark.parametrize(
    ("stages", "words"),
    [
        (0, "The engine plays every part"),
        (2, "the voter and the follower. The engine still plays the leader and the candidate,"),
        (4, "The engine only chooses what survives a crash."),
        (5, "Your code plays every part."),
    ],
)
def test_the_shop_says_what_the_engine_still_plays(stages, words):
    checked(page_of(PLAIN, stages))
    lab = capstone.your_shop()

    assert words in words_of(lab)
    elect(lab.cluster, "S1")
    sell(lab.cluster, "Ben", 14, "S1")


@pytest.mark.slow
@pytest.mark.sample(2)
@pytest.mark.parametrize("design", DESIGNS)
def test_every_right_design_gets_through_the_night(design):
    cluster = Cluster(SERVERS, server=as_server(page_of(edited(DESIGNS[design])), Shop))
    for move in MOVES:
        for detour in move.detours:
            fork = cluster.now
            detour.run(cluster)
            assert not cluster["S2"].is_leader
            cluster.goto(fork)
        move.run(cluster)

    assert len(cluster.world.customers.tickets()) == 3


@pytest.mark.slow
def test_only_a_page_that_has_passed_plays_the_night_and_opens_ours():
    checked(page_of(PLAIN, stages=4))
    assert "A rehearsal, with our engine" in words_of(capstone.the_longest_night())
    assert "on_request_vote" not in capstone.both_pages()._repr_html_()

    checked(page_of(PLAIN), passed=True)
    assert "on your code alone" in words_of(capstone.the_longest_night())
    assert capstone.both_pages().yours == PLAIN
    assert "class Raft" in capstone.both_pages().ours


@pytest.mark.slow
def test_a_mistake_that_the_check_has_missed_gets_no_happy_ending():
    page = page_of(PLAIN)
    page.persistent = ("current_term", "voted_for")
    checked(page, passed=True)

    assert "The night stops here" in words_of(capstone.the_longest_night())
