"""Practice on a plain page, with this process as its kernel."""

import pytest

from browser.driver import expect
from browser.key_steps import under_more
from raft_lab.course import practice
from raft_lab.course.problems.kinds import KINDS
from raft_lab.course.progress import answers
from view.fit import FIT_PROBLEMS
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown

pytestmark = pytest.mark.browser


@pytest.fixture
def page(lab):
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    return lab.page


def waiting(shown, kind):
    return [question.problem for question in shown.widget._drills[kind].waiting]


def button(shown, name):
    return shown.root.get_by_role("button", name=name, exact=True)


def choose_under_more(shown, name):
    shown.click(under_more(shown.root, name))
    shown.click(button(shown, "More"))  # its row lies below the widget


def answer(shown, kind, *, is_right):
    problem = waiting(shown, kind)[0]
    shown.root.get_by_role("radio").nth(problem.answer if is_right else problem.answer - 1).check()
    shown.press("Find out")
    return problem


def expect_logs(shown, slide):
    terms = [str(term) for row in slide.rows for term in row.log]
    expect(shown.root.locator(".pr-row:not(.pr-request) .pr-entry")).to_have_text(terms)


def test_without_a_seed_the_dots_and_sentences_count_traps(page, monkeypatch):
    monkeypatch.setattr(answers.memory, "achievements", {})
    shown = Shown(page, practice())
    shown.click(shown.root.get_by_role("button", name=KINDS["occur"].title))
    for is_right, passed, sentence in (
        (False, 0, "Pass 4 traps to finish this kind."),
        *((True, count, f"and {4 - count} to go. A missed trap comes back twice.") for count in range(4)),
        (True, 3, "3 of 4 traps passed, and 1 to go."),
    ):
        expect(shown.root).to_contain_text(sentence)
        expect(shown.root.locator("[aria-current] .pr-dots [data-look=right]")).to_have_count(passed)
        is_half_passed = sentence.startswith("3 of 4")
        label = f"{passed} of 4 traps passed" + (", and 1 half passed" if is_half_passed else "")
        expect(shown.root.locator("[aria-current] .pr-dots")).to_have_accessible_name(label)
        expect(shown.root.locator("[aria-current] .pr-dots [data-look=half]")).to_have_count(int(is_half_passed))
        answer(shown, "occur", is_right=is_right)
        assert shown.read(FIT_PROBLEMS) == []
        shown.press("Next question")
    expect(shown.root).to_contain_text("You have earned the tick for this kind.")


def test_the_next_question_does_not_wait_for_a_busy_kernel(page):
    shown = Shown(page, practice("append", seed=1))
    for problem in waiting(shown, "append"):
        expect_logs(shown, problem.shown)
        shown.root.get_by_role("radio").first.check()
        button(shown, "Find out").click()
        button(shown, "Next question").click()
    expect(button(shown, "One moment…")).to_be_visible()

    shown.settle()

    expect_logs(shown, waiting(shown, "append")[0].shown)


def test_a_double_click_does_not_skip_the_explanation(page):
    shown = Shown(page, practice("append", seed=1))
    shown.root.get_by_role("radio").first.check()
    button(shown, "Find out").dblclick()
    expect(button(shown, "Next question")).to_be_visible()


def test_a_question_without_a_history_can_follow_an_open_history(page):
    shown = Shown(page, practice("append", "occur", seed=1))
    answer(shown, "append", is_right=True)
    under_more(shown.root, "How did these logs arise?").click()
    button(shown, "Next question").click()

    answer(shown, "occur", is_right=True)

    expect(shown.root.locator("output")).to_contain_text("Right.")
    expect(shown.root.get_by_role("img", name="1 of 3 in a row")).to_have_count(2)


def test_a_saved_question_is_explained_without_a_kernel(page):
    shown = Shown(page, practice("append", seed=1))
    page.evaluate("model.comm_live = false; model.emit('comm_live_update')")
    problem = answer(shown, "append", is_right=True)
    expect(shown.root).to_contain_text(problem.run[-1].headline)
    expect(shown.root).to_contain_text("Run this cell again")


@pytest.mark.at_night(4)
@pytest.mark.sample(2)
@pytest.mark.parametrize("count", [1, pytest.param(4, marks=pytest.mark.nightly)])
@pytest.mark.parametrize("kind", KINDS)
def test_a_mistake_gets_its_misconception_and_everything_fits_a_laptop(page, kind, count):
    shown = Shown(page, practice(kind, seed=2))
    for _ in range(count):
        assert shown.read(FIT_PROBLEMS) == []
        problem = answer(shown, kind, is_right=False)
        reason = shown.root.locator("[data-look=wrong] .rl-choice-reason")
        expect(reason).to_be_visible()
        expect(reason).to_contain_text(problem.misconceptions[problem.answer - 1])
        assert shown.read(FIT_PROBLEMS) == []
        if problem.proof:
            if kind == "lost":
                choose_under_more(shown, "Show the proof")
            expect(shown.root.get_by_role("listitem")).to_have_text(list(problem.proof))
            assert shown.read(FIT_PROBLEMS) == []
        if problem.history:
            choose_under_more(shown, "How did these logs arise?")
        for slide in problem.history:
            expect_logs(shown, slide)
            assert shown.read(FIT_PROBLEMS) == []
            page.keyboard.press("ArrowRight")
        shown.press("Next question")
