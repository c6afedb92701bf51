"""The workbench in a browser, with a real kernel: clicks, keys, folding, and saved pages."""

import pytest

from browser.driver import expect
from browser.plain_page import PlainPage
from raft_lab import Cluster
from raft_lab.sim.step_notes import Edit, Finding, findings
from view.workbench_runs import COMPARES_ONLY_LENGTHS, VOTER, class_in, longer_but_older_log

pytestmark = pytest.mark.browser

LAPTOP_HEIGHT = 521


@pytest.fixture(scope="module")
def plain(browser):
    with browser.new_context(viewport={"width": 1038, "height": 650}, reduced_motion="reduce") as context:
        yield PlainPage(context.new_page())


@pytest.fixture
def show(plain):
    """Return a function that shows a cluster's workbench at the size that a laptop has."""

    def shown(cluster):
        workbench = plain.show(cluster.lab(show="code", height=LAPTOP_HEIGHT))
        workbench.locator(".rl-wb-row").first.wait_for()
        return workbench

    yield shown
    assert plain.errors == []


def press(workbench, name):
    workbench.get_by_role("button", name=name).first.click()


def follow_the_double_sale(workbench):
    workbench.locator(".rl-main").click()
    press(workbench, "is_fit is True")
    expect(workbench.locator(".rl-main")).to_have_text("Edit line 17")


def test_one_press_leads_from_the_harm_to_the_tied_lines_and_the_next_to_others(show):
    cluster = longer_but_older_log()
    answer = cluster.why()
    workbench = show(cluster)
    for marks in answer.marks[:2]:
        workbench.locator(".rl-main").click()
        expect(workbench.locator(".rl-wb-marked .rl-wb-number")).to_have_text([str(number) for number in marks])
        expect(workbench.locator(".rl-wb-marked .rl-wb-badge")).to_have_text(["1", "2", "3"][: len(marks)])
        expect(workbench.locator(".rl-instruction")).to_contain_text(answer.headline)
        assert round(workbench.bounding_box()["height"]) <= LAPTOP_HEIGHT
    expect(workbench).to_have_attribute("data-step", str(answer.step.id))


def test_a_value_of_a_marked_line_begins_a_trail_and_back_returns_to_the_marks(show):
    workbench = show(longer_but_older_log())
    follow_the_double_sale(workbench)
    expect(workbench.locator(".rl-wb-marked")).to_contain_text("return last_log_index")
    assert workbench.locator(".rl-wb-code").evaluate("(code) => code.scrollHeight <= code.clientHeight")
    press(workbench, "Back")
    expect(workbench.locator(".rl-main")).to_have_text("Why else?")


def test_edit_finds_the_line_in_a_cell_that_has_grown_or_says_that_there_is_none(show, plain):
    workbench = show(longer_but_older_log())
    follow_the_double_sale(workbench)
    listen = "(cell) => addEventListener('raft-lab-edit', ({ detail }) => window.place = detail.placeIn(cell))"
    plain.page.evaluate(listen, f"# a new line\n{COMPARES_ONLY_LENGTHS}")
    press(workbench, "Edit line 17")
    expect(workbench.locator(".rl-instruction")).to_contain_text("No cell on this page has that line.")
    assert plain.page.evaluate("window.place") == {"line": 17, "column": 8}


def test_the_keys_choose_a_line_and_run_to_it(show, plain):
    workbench = show(Cluster(3, server=class_in(VOTER)))
    workbench.focus()
    for key in ("ArrowDown", "ArrowDown", "Enter"):
        plain.page.keyboard.press(key)
    expect(workbench.locator(".rl-wb-marked")).to_contain_text("is_free =")
    plain.page.keyboard.press("ArrowRight")
    expect(workbench).to_have_attribute("data-step", "3")


def test_the_first_step_that_differs_from_raft_is_one_click_away(show):
    workbench = show(longer_but_older_log())
    press(workbench, "First step that differs from Raft")
    expect(workbench).to_have_attribute("data-step", "27")
    expect(workbench.locator(".rl-instruction")).to_contain_text("unlike in Raft")


def test_after_an_edit_the_changed_step_shows_both_versions(show):
    before, now = longer_but_older_log(), longer_but_older_log(VOTER)
    findings[now.tape.start] = Finding(edit=Edit(before.tape[27], 27, "SOLD TWICE", "no harm"))
    workbench = show(now)
    expect(workbench.locator(".rl-wb-block[data-version]")).to_have_count(2)
    expect(workbench.locator(".rl-wb-outcome p")).to_contain_text(["vote_grantedTrue", "vote_grantedFalse"])


def test_a_failing_handler_shows_its_print_and_its_exception_as_text(show):
    failing = VOTER.replace("self.voted_for = m.src", "print('<b>vote</b>')\n            self.voted_for = m.src[9]")
    cluster = Cluster(3, server=class_in(failing))
    cluster.step()
    workbench = show(cluster)
    workbench.locator(".rl-main").click()
    expect(workbench.locator(".rl-wb-printed")).to_contain_text(["<b>vote</b>", "IndexError"])
    expect(workbench.get_by_role("button", name="Edit line 13")).to_be_visible()


def test_a_saved_page_shows_the_first_answer_and_says_what_needs_python(browser, tmp_path):
    file = longer_but_older_log().lab(show="code").save_html(tmp_path / "run.html")
    with browser.new_context(reduced_motion="reduce") as context:
        page = context.new_page()
        page.goto(file.as_uri())
        page.locator(".rl-main").click()
        expect(page.locator(".rl-wb-marked")).to_have_count(3)
        press(page, "is_fit is True")
        expect(page.locator(".rl-instruction")).to_contain_text("This needs a running Python")


def test_a_step_that_differs_marks_the_students_line_and_not_the_engines_that_acted_on_it(show):
    rule = "class Mine(Shop):\n    def log_is_up_to_date(self, index, term):\n        return True\n"
    workbench = show(longer_but_older_log(f"from raft_lab import Shop\n{rule}"))
    press(workbench, "First step that differs from Raft")
    expect(workbench.locator(".rl-wb-marked")).to_contain_text("return True")
    expect(workbench.get_by_role("button", name="Edit line 4")).to_be_visible()


def test_a_missing_line_marks_its_method_and_folds_none_of_its_lines_that_ran(show):
    cluster = Cluster(3, server=class_in(VOTER.replace("self.reset_election_timer()", "\n            pass" * 30)))
    cluster.step(2)
    workbench = show(cluster)
    expect(workbench.locator(".rl-wb-marked")).to_contain_text("def on_request_vote(")
    expect(workbench.locator(".rl-instruction")).to_contain_text("Is a line missing")
    expect(workbench.locator(".rl-wb-folded")).to_have_count(0)


def test_a_stall_in_the_wrong_step_offers_its_line_and_no_trail_away_from_it(show):
    cluster = Cluster(3, server=class_in(VOTER.replace("self.current_term, granted)", "self.current_term, False)")))
    cluster.step(2)
    findings[cluster.tape.start] = Finding(wrong_step=2, stall="no server becomes leader")
    expect(show(cluster).get_by_role("button", name="Edit line 14")).to_be_visible()


def test_the_first_answer_does_not_repeat_its_question(show):
    cluster = Cluster(3, server=class_in(VOTER))
    cluster.step(2)
    workbench = show(cluster)
    press(workbench, "is_free is True")
    expect(workbench.locator(".rl-wb-trail")).to_contain_text("it got that value in line")
