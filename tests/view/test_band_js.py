"""The band below the stage: its words, its timeline, its buttons, and how it announces a disaster."""

from __future__ import annotations

from itertools import pairwise
from typing import Any

import pytest

from browser.driver import expect
from browser.key_steps import press_next
from raft_lab import Cluster
from raft_lab.sim import scenarios
from raft_lab.view.lab.ask import asked
from raft_lab.view.lab.encoding import frames
from view import sample_tapes
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser

STAGE_ONLY: dict[str, Any] = {"show": []}
EDGES = "(all) => all.map((one) => one.getBoundingClientRect()).map(({ left, right }) => [left, right])"


def marks_on_timeline(lab: LabPage) -> list[str]:
    return [mark.get_attribute("data-mark") for mark in lab.page.locator(".rl-track-mark").all()]


def is_vermilion(lab: LabPage) -> bool:
    return lab.page.get_attribute(".raft-lab", "data-disaster") is not None


# words


def test_a_step_has_one_headline_and_one_reason_with_its_terms_in_their_colours(lab: LabPage) -> None:
    run = Recorded(scenarios.figure_8_with_orders())
    step = run.tape()["steps"][run.cluster.now.id]
    lab.show(run, options=STAGE_ONLY)
    assert (lab.text(".rl-headline"), lab.text(".rl-caption-reason")) == (step["headline"], step["reason"])
    assert lab.page.locator('.rl-caption-reason .rl-term[data-hue="2"]').inner_text() == "term 3"
    assert lab.page.locator(".raft-lab [aria-live]:visible").count() == 1


def test_an_older_tape_gives_its_first_sentence_as_the_headline(lab: LabPage) -> None:
    toy = sample_tapes.election()
    toy.steps[4] |= {"headline": "", "sentence": "S1 crashes. It keeps its log."}
    lab.show(toy)
    assert (lab.text(".rl-headline"), lab.text(".rl-caption-reason")) == ("S1 crashes.", "It keeps its log.")


def test_the_python_line_of_a_step_that_the_reader_has_not_made_is_one_click_away(lab: LabPage) -> None:
    cluster = Cluster(3)
    sentence = cluster.timeout("S1").sentence
    lab.show(Recorded(cluster), options={"show": ["logs"]})
    assert lab.page.locator(".rl-line").count() == 0
    lab.button("More").click()
    assert lab.text(".rl-line") == "cluster.timeout('S1')"
    assert lab.text(".rl-sentence") == sentence.text
    assert lab.text(".rl-rule").endswith(sentence.section)


def test_the_python_line_of_the_readers_own_click_is_on_the_desk(lab: LabPage) -> None:
    cluster = scenarios.two_leaders_one_ticket()
    lab.show(Recorded(cluster), options={"show": ["network"]})
    assert lab.page.locator(".rl-desk").bounding_box()["height"] <= 32
    lab.button("Heal all").click()
    healed = frames.encode_step(cluster.heal())
    lab.kernel_says(type="steps", steps=[healed], cursor=cluster.now.id, total=len(cluster.tape), names={})
    assert lab.text(".rl-line") == "cluster.heal()"


@pytest.mark.sample(1)
@pytest.mark.parametrize("width", [1100, 850, 700, 390])
def test_every_caption_of_a_story_is_whole_and_the_band_keeps_its_height(lab: LabPage, width: int) -> None:
    cluster = scenarios.figure_8_with_orders()
    lab.show(Recorded(cluster), width=width, options=STAGE_ONLY)
    lab.wait(100)  # the caption learns its size
    seen = lab.page.evaluate("""() => {
      const band = document.querySelector(".rl-band"), seen = [];
      const caption = band.querySelector(".rl-caption"), back = band.querySelector(".rl-back");
      while (!back.ariaDisabled) {
        seen.push([band.offsetHeight, caption.scrollHeight - caption.clientHeight]);
        back.click();
      }
      return seen; }""")
    assert len({height for height, _ in seen}) == 1
    assert max(hidden for _, hidden in seen) == 0


# timeline


def test_the_timeline_tells_the_story_up_to_the_step_on_screen(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.two_leaders_one_ticket()), options={"show": ["timeline"]})
    assert marks_on_timeline(lab) == ["leader", "partition", "order", "leader", "order", "ticket"]
    assert lab.page.locator(".rl-track-term text").all_text_contents() == ["term 1", "term 2"]
    lab.page.get_by_label("Step on this branch").fill("0")
    assert (marks_on_timeline(lab), lab.page.locator(".rl-track-term text").count()) == ([], 0)


def test_a_crowded_story_keeps_its_orders_and_crashes_and_only_its_latest_leader(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.figure_8_with_orders()), options=STAGE_ONLY)
    assert [marks_on_timeline(lab).count(kind) for kind in ("order", "crash", "leader")] == [3, 2, 1]


def test_a_term_is_on_the_timeline_from_its_first_step_on(lab: LabPage) -> None:
    cluster = scenarios.led(3)
    cluster.timeout("S2")
    lab.show(Recorded(cluster), options=STAGE_ONLY)
    assert lab.page.locator(".rl-track-term text").all_text_contents()[-1] == "2"


@pytest.mark.parametrize("width", [1100, 390])
def test_the_marks_of_a_crowded_run_neither_overlap_nor_leave_the_timeline(lab: LabPage, width: int) -> None:
    cluster = Cluster(3, seed=4)
    for number in range(8):
        cluster.run_until(leader=True)
        cluster.propose(f"set seat{number} Ben")
        cluster.run(40)
        leader = str(cluster.leader)
        cluster.crash(leader)
        cluster.restart(leader)
    lab.show(Recorded(cluster), width=width, options=STAGE_ONLY)
    lab.button("More").click()
    lab.wait(100)  # the timeline learns its width
    [(start, end)] = lab.page.locator(".rl-scrubber").evaluate_all(EDGES)
    marks = lab.page.locator(".rl-track-mark").evaluate_all(EDGES)
    edges = [start, *(edge for mark in marks for edge in mark), end]
    assert len(marks) > 10
    assert all(one <= other for one, other in pairwise(edges))


def test_flags_say_where_the_reader_guessed_and_where_it_was_decided(lab: LabPage) -> None:
    cluster = Cluster(3, seed=4)
    question = asked(cluster, "which server wins?")
    cluster.run_until(leader=True)
    lab.show(Recorded(cluster), cursor=0, options={"ask": question, "speed": 8, **STAGE_ONLY})
    lab.server("S1").click()
    lab.button("Find out").click()
    for _ in range(10):  # more than the key steps
        lab.wait(3000)
        press_next(lab.page.locator(".raft-lab"))
    flags = lab.page.locator('.rl-track-mark[data-mark="flag"]')
    expect(flags).to_have_text(["you guessed", "decided"])


def test_while_a_question_is_open_not_even_more_shows_the_future(lab: LabPage) -> None:
    cluster = Cluster(3, seed=4)
    lab.show(Recorded(cluster), options={"ask": asked(cluster, "which server wins?")})
    assert lab.page.locator(".rl-next-due, .rl-invariants-summary").count() == 0
    assert lab.button("More about the timeline").get_attribute("aria-disabled") == "true"


# a disaster


def test_a_disaster_is_announced_after_half_a_second_of_stillness(lab_apart: LabPage) -> None:
    cluster = scenarios.sold_twice()
    lab_apart.page.clock.install(time=0)
    lab_apart.page.clock.pause_at(1000)
    lab_apart.show(Recorded(cluster), cursor=cluster.now.id - 1, options=STAGE_ONLY)
    lab_apart.button("Step").click()
    lab_apart.page.clock.run_for(800)  # the picture changes after 330 ms
    assert (lab_apart.step, is_vermilion(lab_apart)) == (cluster.now.id, False)
    lab_apart.page.clock.run_for(50)
    assert (lab_apart.text(".rl-headline"), is_vermilion(lab_apart)) == ("Two tickets. One seat.", True)


def test_start_again_plays_a_disaster_from_the_start(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.sold_twice()), options=STAGE_ONLY)
    lab.button("Start again").click()
    assert not is_vermilion(lab)
    assert lab.button("Pause").is_visible()


@pytest.mark.parametrize("width", [280, 320, 370])
def test_the_buttons_fit_the_band_of_a_phone(lab: LabPage, width: int) -> None:
    lab.show(Recorded(scenarios.sold_twice()), options=STAGE_ONLY, width=width)
    [(_, right_of_row)] = lab.page.locator(".rl-keys").evaluate_all(EDGES)
    buttons = lab.page.locator(".rl-keys button:visible")
    assert max(right for _, right in buttons.evaluate_all(EDGES)) <= right_of_row + 1
    assert buttons.evaluate_all("(all) => all.every((one) => one.scrollWidth <= one.clientWidth)")


def test_the_seat_field_grows_with_a_long_name(lab: LabPage) -> None:
    lab.show(Recorded(scenarios.cable_start()), options={"show": ["logs", "commands"]}, width=1100)
    seat = lab.page.get_by_role("textbox", name="Seat")
    form = lab.page.locator(".rl-order")
    assert form.bounding_box()["height"] < 2 * seat.bounding_box()["height"]

    seat.fill("Balcony")
    for part in (form, seat, lab.page.get_by_role("textbox", name="Customer")):
        assert part.evaluate("(part) => part.scrollWidth <= part.clientWidth")


def test_the_steps_after_a_disaster_are_still_explained(lab: LabPage) -> None:
    cluster = scenarios.sold_twice()
    disaster = cluster.now
    later = cluster.crash("S1")
    lab.show(Recorded(cluster), cursor=disaster.id, options=STAGE_ONLY)
    lab.button("Step").click()
    assert (lab.text(".rl-headline"), lab.text(".rl-title")) == (later.sentence.headline, "Two tickets. One seat.")
    assert is_vermilion(lab)


def test_a_lab_that_opens_after_a_disaster_announces_it(lab: LabPage) -> None:
    cluster = scenarios.sold_twice()
    cluster.crash("S1")
    lab.show(Recorded(cluster), options=STAGE_ONLY)
    assert lab.text(".rl-headline") == "Two tickets. One seat."
