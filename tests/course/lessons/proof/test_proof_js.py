"""The proofs of lessons 02 and 13 on a plain page, with this process as their kernel."""

import itertools
import re

import pytest

from browser.driver import expect
from raft_lab.course.card.contents import contents as card
from raft_lab.course.lessons.proof.pictures.contents import contents
from raft_lab.course.progress import answers, folder
from raft_lab.course.scenes import proof, replication
from raft_lab.view.assets import file_of
from view.fit import FIT_PROBLEMS, fit_problems, phone_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, PHONE, Shown

pytestmark = pytest.mark.browser

_, TRICKS, LINES = contents()
NAMES = {rule.number: rule.name for rule in card().rules}


@pytest.fixture
def page(blank_page, tmp_path, monkeypatch):
    monkeypatch.setattr(folder, "my_raft", lambda *_: tmp_path)
    monkeypatch.setattr(answers, "memory", answers.Memory())
    blank_page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    return blank_page


def press(page, *names):
    for name in names:
        page.get_by_role("button", name=re.compile(rf"^{name}\b")).press("Enter")


def expect_caption(page, words):
    expect(page.locator(".rl-caption:visible")).to_contain_text(words)


def test_every_trick_is_named_stopped_and_let_through_and_fits_a_laptop(page):
    shown = Shown(page, proof.nine_tricks())
    for trick in TRICKS:
        wrong, reason = max(trick.others.items(), key=lambda other: len(other[1]))
        press(page, NAMES[int(wrong)])
        expect(page.locator(".proof-miss")).to_contain_text(reason)
        assert shown.read(FIT_PROBLEMS) == [], trick.name
        press(page, NAMES[trick.rule])
        for caption, tickets in ((trick.stopped["reason"], 1), (trick.harm, 2)):
            expect_caption(page, caption)
            assert page.locator(".rl-ticket").count() == tickets
            assert shown.read(FIT_PROBLEMS) == [], trick.name
            page.keyboard.press("Enter")  # the focus is on the button that leads on
    shown.settle()

    expect(shown.root).to_contain_text("Noor has run out of tricks.")
    assert len(answers.memory.achievements) == 4


def test_a_run_plays_from_the_trick_on_and_leads_back(page):
    Shown(page, proof.nine_tricks())
    press(page, NAMES[6], "Just ask", NAMES[8])
    page.get_by_role("switch").press("Space")
    press(page, "More", "Play the run")
    expect(page.locator(".rl-lab[data-step]")).to_be_focused()

    page.keyboard.press("End")
    expect_caption(page, "Two tickets")
    page.keyboard.press("Home")
    expect_caption(page, TRICKS[4].before["reason"])
    press(page, "Back to the tricks")

    expect_caption(page, TRICKS[4].harm)
    expect(page.locator(".rl-main")).to_be_focused()


def test_a_run_opens_where_the_picture_was(page):
    shown = Shown(page, proof.nine_tricks())
    page.add_style_tag(content="body { padding-block: 900px }")

    press(page, NAMES[6], "More", "Play the run")

    expect(page.locator(".rl-lab[data-step]")).to_be_visible()
    expect(shown.root).to_be_in_viewport(ratio=0.98)


def test_after_a_restart_the_tricks_continue_with_the_first_unfinished_group(page):
    shown = Shown(page, proof.nine_tricks())
    press(page, NAMES[6])
    shown.settle()
    answers.memory.clear()

    again = Shown(page, proof.nine_tricks())

    expect(again.root).to_contain_text("trick 2 of 9")
    assert again.widget.data == shown.widget.data  # the site relies on that


def test_on_a_phone_the_answer_comes_into_view(page):
    page.set_viewport_size({"width": 390, "height": 560})
    shown = Shown(page, proof.nine_tricks())

    shown.click(page.get_by_role("button", name=NAMES[7]))
    expect(page.locator(".proof-miss")).to_be_in_viewport()
    shown.click(page.get_by_role("button", name=NAMES[6]))
    expect(page.locator(".proof-logs")).to_be_in_viewport(ratio=1)


def test_exactly_the_orders_that_prove_it_are_accepted(page):
    accepted = page.evaluate(
        """async ([code, lines, orders]) => {
          const { flawInOrder } = await import(URL.createObjectURL(new Blob([code], { type: "text/javascript" })));
          return orders.filter((order) => !flawInOrder(order.map((number) => lines[number - 1])));
        }""",
        [
            file_of("course/lessons/proof/static/proof/marking.js").read_text(encoding="utf-8"),
            [line._asdict() for line in LINES],
            [list(order) for order in itertools.permutations(range(1, 6))],
        ],
    )

    assert accepted == [[1, 2, 3, 4, 5], [1, 2, 4, 3, 5]]


def test_the_proof_is_built_by_keyboard_and_its_tick_survives_a_restart(page):
    shown = Shown(page, proof.five_lines())
    assert shown.read(FIT_PROBLEMS) == []
    press(page, "Check")
    expect_caption(page, "Line 1 comes too early.")
    for move, times in (("Move down: So the winner", 3), ("Move down: The winner’s log", 2), ("Move up: Suppose", 1)):
        press(page, move)
        for _ in range(times - 1):
            page.keyboard.press("Enter")  # the focus moves with the line

    press(page, "Check")
    expect_caption(page, "We have swapped them")
    press(page, "Rule 3", "Check")
    expect_caption(page, "Line 1 does not need “Apply in order”.")
    press(page, "Rule 3", "Check")
    expect_caption(page, LINES[0].needs["14"])
    for rules in ([14], [6, 14], [2, 4, 10], [2, 8], [7, 9, 12]):
        shown.settle()
        assert (shown.read(FIT_PROBLEMS), answers.memory.achievements) == ([], {})
        press(page, *(f"Rule {rule}" for rule in rules), "Check")
    shown.settle()
    answers.memory.clear()

    again = Shown(page, proof.five_lines())
    expect_caption(page, "line 5 keeps it true")
    assert fit_problems(again.root) == []
    press(page, "Start again", "Check")
    expect_caption(page, "Line 1 comes too early.")


@pytest.mark.parametrize(
    ("scene", "size", "problems_of"),
    [
        (replication.why_one_comparison_is_enough, PHONE, phone_problems),
        (replication.why_no_leader_loses_the_order, NOTEBOOK_ON_A_LAPTOP, fit_problems),
    ],
)
def test_each_part_of_a_proof_appears_in_its_turn_marks_its_entries_and_fits(page, scene, size, problems_of):
    page.set_viewport_size(size)
    shown = Shown(page, scene())
    parts = [part for line in shown.widget.lines for part in line["parts"]]
    height = shown.root.bounding_box()["height"]

    for count, part in enumerate(parts, start=1):
        claims = [line["claim"] for line in shown.widget.lines if line["parts"][0] in parts[:count]]
        expect(page.locator(".proof-steps b:visible")).to_contain_text(claims)
        expect(page.locator(".proof-steps b:visible")).to_have_count(len(claims))
        expect(page.locator(".proof-steps p:visible")).to_have_text([told["why"] for told in parts[:count]])
        expect(page.locator("[aria-current=step]")).to_have_text(part["why"])
        expect(page.locator(".proof-label")).to_have_text(list((part["labels"] or {}).values()))
        for number, row in enumerate(page.locator(".proof-row").all(), start=1):
            marks = row.locator("li").evaluate_all("(slips) => slips.map((slip) => slip.ariaCurrent)")
            assert [index for index, mark in enumerate(marks, start=1) if mark] == part["entries"].get(f"S{number}", [])
        assert problems_of(shown.root) == []
        assert size == PHONE or shown.root.bounding_box()["height"] == height
        shown.root.press("ArrowRight")

    press(page, "Start again", "Back", "Next")
    expect_caption(page, parts[1]["headline"])


def test_the_witness_is_drawn_and_spoken_only_from_its_step_on(page):
    shown = Shown(page, replication.why_no_leader_loses_the_order())
    line = shown.widget.lines[1]
    assert not re.search("witness|voters", shown.root.aria_snapshot())

    press(page, "Next")

    expect(page.locator(".proof-illustrated [aria-live]")).to_have_text(f"{line['claim']} {line['parts'][0]['why']}")
    expect(page.get_by_role("button", name="Next")).to_be_focused()
    for evidence in ("voters are S3, S4, S5", "S3: witness"):
        assert evidence in shown.root.aria_snapshot()


def test_a_click_on_an_earlier_claim_shows_its_logs(page):
    Shown(page, replication.why_no_leader_loses_the_order())
    press(page, "Next", "Next", "Next")

    page.locator(".proof-steps b").nth(1).click()

    expect(page.locator("[data-label=witness] + .proof-row")).to_contain_text("S3")
    expect_caption(page, "S3 is in both majorities.")
