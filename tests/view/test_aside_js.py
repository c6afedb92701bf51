"""Questions and verdicts beside a lab's picture."""

from dataclasses import replace

import pytest

from browser.driver import expect
from course import answer_cells
from course.wrong import WRONG
from raft_lab import Cluster
from raft_lab.course.declarations.graded import GRADED
from raft_lab.course.exercises.feedback.card import card_for_lab, card_of
from raft_lab.course.exercises.verdict import Verdict
from raft_lab.course.questions import questions
from view.access import violations
from view.lab_page import DARK, LIGHT, LabPage, Recorded, load_script

pytestmark = pytest.mark.browser

SMALL_ASIDE = """() => {
  const HEIGHT = 435;
  window.aside = document.querySelector(".rl-tasks");
  aside.style.cssText = "flex: none; align-self: start; width: 320px; contain: none; min-height: 0";
  window.fit = (height = HEIGHT) => modules["frame/aside.js"].fitAside(aside, height);
  window.excess = () => Math.max(aside.scrollHeight - HEIGHT, aside.scrollWidth - aside.clientWidth);
}"""
QUESTIONS_TOO_LARGE = """(questions) => questions.flatMap((question) => {
  const { SimpleQuestion } = modules["frame/simple_question.js"];
  let worst = 0;
  const measure = () => worst = Math.max(worst, excess());
  for (const number of question.answers.keys()) {
    const asked = new SimpleQuestion(question, { onFindOut() {}, onRun() {} });
    aside.replaceChildren(asked.element);
    if (!aside.hasAttribute("data-tightest")) fit(0); // it is enough that the last resort fits
    for (const hint of aside.querySelectorAll("details")) hint.open = true;
    asked.choose(number);
    measure();
    asked.mark();
    measure();
    for (const why of aside.querySelectorAll(".rl-choice-why")) {
      why.click();
      measure();
    }
  }
  return worst ? [[question.text, worst]] : [];
})"""
EXCESS_OF_A_VERDICT = """(html) => {
  aside.innerHTML = `<section class="rl-verdict">${html}</section>`;
  fit();
  const excesses = [excess()];
  for (const fold of aside.querySelectorAll("details")) {
    fold.open = true;
    fit();
    excesses.push(excess());
  }
  return Math.max(...excesses);
}"""


def open_small_aside(lab: LabPage) -> None:
    """Show a lab with the smallest `aside` that a laptop has. `excess()` tells scripts how many pixels do not fit."""
    lab.show(Recorded(Cluster(1)), width=998, options={"show": []})
    load_script(lab.page, "frame/aside.js")
    lab.page.evaluate(SMALL_ASIDE)


@pytest.fixture(scope="module")
def verdict() -> Verdict:
    """One of the longest verdicts on a typical mistake."""
    task = GRADED["sessions"]
    [written] = [code for title, code in WRONG["sessions"].items() if title.startswith("notes not")]
    return task.exercise.check(answer_cells.handed_in(task, written))


@pytest.mark.nightly
def test_every_question_fits_after_any_guess_and_with_any_explanation(lab: LabPage) -> None:
    open_small_aside(lab)
    load_script(lab.page, "frame/simple_question.js")
    encoded = [{"text": one.text, "answers": one.encode_options(can_run=True)} for one in questions().values()]

    assert lab.page.evaluate(QUESTIONS_TOO_LARGE, encoded) == []


def test_a_long_verdict_fits_with_its_rule_folded_and_unfolded(lab: LabPage, verdict: Verdict) -> None:
    open_small_aside(lab)

    assert lab.page.evaluate(EXCESS_OF_A_VERDICT, card_for_lab(verdict)["html"]) == 0


@pytest.mark.parametrize("css", [LIGHT, DARK], ids=["light", "dark"])
def test_a_lab_takes_the_place_of_its_own_plain_verdict(lab: LabPage, verdict: Verdict, css: str) -> None:
    verdict = replace(verdict, summary='Your code said <i class="rl-verdict-odd">no</i>.')
    lab.show(Recorded(verdict.counterexample.cluster()), options={"verdict": card_for_lab(verdict)}, css=css)
    lab.page.evaluate("views.pop().close()")
    two_outputs = f"<div>{card_of(verdict)}</div>" * 2
    lab.page.evaluate("(html) => { document.body.innerHTML = html; return view(998); }", two_outputs)
    of_another_cell, its_own = lab.page.locator(".raft-verdict").all()

    expect(lab.page.get_by_role("region", name="Verdict")).to_contain_text(verdict.summary)
    expect(its_own).to_be_hidden()
    expect(of_another_cell).to_be_visible()
    assert violations(lab.page, ".rl-verdict") == []

    lab.page.evaluate("views.pop().close()")
    expect(its_own).to_be_visible()
