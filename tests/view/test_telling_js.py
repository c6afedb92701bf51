"""The lab tells a run in key steps: the answer to a question, the move of a story, or its own past."""

from collections.abc import Iterator

import pytest

from browser.driver import Browser, Locator, Page, expect
from raft_lab import Cluster, course
from raft_lab.course.scenes import replication, tour
from raft_lab.view.lab.widget import Lab
from raft_lab.view.questions import Decision, Option, Question
from raft_lab.view.tours import Move, Tour
from view.pace import Timed, page_with_stopped_clock

pytestmark = pytest.mark.browser

KEY_STEPS = [
    {"after": 2, "headline": "First.", "reason": "It begins."},
    {"after": 5, "headline": "Second.", "reason": "It goes on."},
    {"after": 8, "headline": "Third.", "reason": "It ends."},
]


class Reader(Timed):
    def button(self, name: str) -> Locator:
        return self.page.get_by_role("button", name=name, exact=True)

    def press(self, *names: str) -> None:
        for name in names:
            self.click(self.button(name))

    def type(self, key: str) -> None:
        self.root.press(key)
        self.settle()

    @property
    def sees(self) -> tuple[int, str]:
        """The step on screen, and its headline."""
        lab = self.page.locator(".raft-lab:visible")
        return int(lab.get_attribute("data-step")), lab.locator(".rl-headline").text_content()

    @property
    def is_marked(self) -> bool:
        return self.root.locator("[data-marked]").count() > 0


@pytest.fixture(scope="module")
def stopped_page(browser: Browser) -> Iterator[Page]:
    with page_with_stopped_clock(browser) as page:
        yield page


def after_a_guess(page: Page, remark: str = "", key_steps: list | None = KEY_STEPS) -> Reader:
    answers = (Option("Yes", True, "It does."), Option("No", False, "Look again."))
    question = Question("Will it?", answers, Decision(lambda cluster: cluster.step(8), remark=remark))
    lab = Cluster(3, seed=4).lab(ask=question, show="ring")
    lab.options["ask"]["key_steps"] = key_steps
    reader = Reader(page, lab)
    reader.click(page.get_by_role("radio", name="Yes"))
    return reader


def lab_with_a_past(later_steps: int = 0) -> Lab:
    cluster = Cluster(3, seed=4)
    cluster.step(8 + later_steps)
    lab = cluster.lab(show="ring")
    key_steps = [*KEY_STEPS[:2], {**KEY_STEPS[2], "after": cluster.now.id}]
    lab.options["past"] = {"from": 0, "to": cluster.now.id, "key_steps": key_steps}
    return lab


def test_one_button_leads_through_the_key_steps_and_only_the_last_one_marks_the_guess(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page)
    place = reader.button("Find out").bounding_box()

    reader.press("Find out")
    assert (reader.sees, reader.button("Next").bounding_box()) == ((2, "First."), place)
    reader.press("Next")
    assert (reader.sees, reader.is_marked) == ((5, "Second."), False)
    assert "step 2 of 3" in reader.root.inner_text()
    reader.press("Next")
    assert (reader.sees, reader.is_marked) == ((8, "Third."), True)
    assert [stay for stay in reader.stays() if stay.ms] == []


def test_the_motion_has_no_caption_and_a_press_only_finishes_it(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page)
    reader.press("Find out")

    for ms in (500, 1750):  # on the way, and while the last message arrives
        reader.button("Next").dispatch_event("click")
        reader.wait(ms)
        assert reader.sees[1] == ""
        reader.press("Next")
        assert reader.sees == (5, "Second.")
        reader.press("Back")


def test_single_steps_have_their_own_captions_and_next_leads_on_from_them(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page)

    reader.press("Find out", "More", "Back", "Step")
    assert reader.sees == (2, reader.widget.cluster.tape[2].sentence.headline)
    reader.press("Step", "Next")
    assert reader.sees == (5, "Second.")


def test_back_goes_by_key_steps_again_when_more_is_closed(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page)

    reader.press("Find out", "More", "Next", "More", "Back")

    assert reader.sees == (2, "First.")


def test_two_clicks_before_the_kernel_answers_do_not_reveal_the_end(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page)

    reader.button("Find out").evaluate("(button) => { button.click(); button.click(); }")
    reader.settle()
    reader.wait(3000)

    assert reader.sees == (2, "First.")
    assert not reader.is_marked


def test_a_lab_that_opens_in_the_middle_of_its_answer_goes_on_from_there(stopped_page: Page) -> None:
    lab = replication.mos_plan()
    asked = lab.options["ask"]
    asked["guess"] = ["0"]
    course.question("02-mos-plan").deciding_run(lab.cluster)
    _, second, third, *_ = asked["key_steps"]
    lab.cluster.goto(asked["at"] + second["after"])

    reader = Reader(stopped_page, lab)
    reader.press("Next")

    assert reader.sees[1] == third["headline"]


def test_a_scene_that_opens_after_step_0_offers_its_prologue(stopped_page: Page) -> None:
    reader = Reader(stopped_page, tour.the_old_leader_returns())

    expect(reader.button("How did this happen?")).to_be_visible()


def test_a_conclusion_that_does_not_fit_the_last_caption_gets_its_own_press(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page, remark="The shop waits" + ", and waits" * 17 + ".")

    reader.press("Find out", "Next", "Next")
    assert (reader.stays()[-1].text, reader.is_marked) == ("Third. It ends.", False)
    reader.press("Next")
    assert reader.is_marked
    assert "The shop waits" in reader.stays()[-1].text


def test_without_key_steps_the_run_stops_at_its_events(stopped_page: Page) -> None:
    reader = after_a_guess(stopped_page, key_steps=None)

    reader.press("Find out")
    assert reader.sees[0] == 1  # the election begins
    reader.press("More", "Skip to the end")
    assert (reader.sees[0], reader.is_marked) == (8, True)


def test_the_arrow_keys_go_through_the_key_steps_of_a_story_in_both_directions(stopped_page: Page) -> None:
    moves = (Move("Wait.", "Wait", lambda c: c.step(8)), Move("Crash S1.", "Crash", lambda c: c.crash("S1")))
    lab = Cluster(3, seed=4).lab(goal=Tour("Elect", moves, "The end."), show="ring")
    lab.options["tour"]["moves"][0]["key_steps"] = KEY_STEPS
    reader = Reader(stopped_page, lab)
    reader.button("Wait").wait_for()

    seen = []
    for key in ["ArrowRight"] * 4 + ["ArrowLeft"] * 4:
        seen.append(reader.sees)
        reader.type(key)

    assert seen[1:4] == seen[:4:-1] == [(2, "First."), (5, "Second."), (8, "Third.")]
    assert reader.sees == seen[0]


@pytest.mark.parametrize("later_steps", [0, pytest.param(3000, marks=pytest.mark.nightly)])
def test_the_past_is_told_from_its_beginning_and_ends_where_the_lab_opened(stopped_page: Page, later_steps) -> None:
    reader = Reader(stopped_page, lab_with_a_past(later_steps))
    assert reader.root.locator(".rl-main").all_text_contents() == ["How did this happen?"]

    reader.press("How did this happen?")
    assert reader.sees == (2, "First.")
    reader.press("Next", "Next")
    assert reader.sees == (8 + later_steps, "Third.")


def test_a_prologue_takes_the_place_of_a_puzzle_and_leaves_it_untouched(stopped_page: Page) -> None:
    puzzle = course.FIGURE_8_RUN.play()
    reader = Reader(stopped_page, puzzle)
    opening = reader.sees

    reader.press("How did this happen?")
    expect(reader.button("Next")).to_be_focused()
    reader.press("Next")
    assert reader.sees[1] == puzzle.options["prologue"]["past"]["key_steps"][1]["headline"]
    reader.press("Close")

    assert (reader.sees, len(puzzle.cluster.tape)) == (opening, 1)


def test_a_live_cluster_shows_only_the_headlines_that_can_be_read(stopped_page: Page) -> None:
    cluster = Cluster(3, seed=4)
    reader = Reader(stopped_page, cluster.lab(show="ring"))
    stopped_page.evaluate("""() => {
      const send = kernel;
      window.kernel = (update) => send({ ...update, live: { paused: false, speed: 1 } });
    }""")

    for _ in range(40):
        cluster.step()
        reader.wait(250)

    assert len(reader.stays()) > 2
    assert reader.too_fast() == []
