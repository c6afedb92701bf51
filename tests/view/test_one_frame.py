"""Every widget has its instruction and its one main button in the same places. See view/README.md."""

import pytest

from raft_lab.course import quiz_puzzle
from raft_lab.course.quiz.codes import PuzzleCode, content_of
from raft_lab.game.personal.puzzle import PersonalPuzzle
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown

pytestmark = pytest.mark.browser

DEPARTURES = """(widget) => {
  const visible = (selector) => [...widget.querySelectorAll(selector)].filter((one) => one.checkVisibility());
  const boxOf = (element) => element.getBoundingClientRect();
  const frame = boxOf(widget);
  const [strip] = visible(".rl-strip");
  if (!strip?.querySelector(".rl-instruction p").textContent.trim()) return ["it has no instruction"];
  const mains = visible(".rl-main, .rl-primary");
  // In a workbench, the verdict comes first, and the main button stands before its answer.
  const [verdict] = visible(".rl-sheet > .rl-verdict");
  const top = verdict ? boxOf(verdict).bottom : frame.top;
  const end = widget.matches(".rl-workbench, :has(.rl-workbench)") ? "left" : "right";
  const isAtItsEnd = (one) => strip.contains(one) && Math.abs(boxOf(strip)[end] - boxOf(one)[end]) < 60;
  const isAtBottomRight = (button) => button.closest(".rl-band") && frame.right - boxOf(button).right < 160;
  const hasOldName = ({ textContent }) => /^(Previous|Undo|Controls|Watch again)$/.test(textContent.trim());
  const complaints = (buttons, words) => buttons.map(({ textContent }) => `${textContent.trim()} ${words}`);
  return [
    ...boxOf(strip).top - top > 2 ? ["its instruction is not at the top"] : [],
    ...complaints(mains.slice(1), "is a second main button"),
    ...complaints(mains.filter((one) => !isAtItsEnd(one)), `is not at the ${end} end`),
    ...complaints(visible(".rl-back, .rl-more").filter((one) => !isAtBottomRight(one)), "is not at the bottom right"),
    ...complaints(visible("button").filter(hasOldName), "has another name in the other widgets"),
  ];
}"""


def test_a_puzzle_of_a_quiz_keeps_to_the_frame(lab):
    """`test_lessons_fit.py` checks the same for each widget of the lessons."""
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    code = PuzzleCode(1, "quiz", "ada", "seal", content_of(PersonalPuzzle.read("old-leader||ticket:Ben:S2")))
    assert Shown(lab.page, quiz_puzzle(code=str(code))).read(DEPARTURES) == []


def test_the_check_notices_a_main_button_outside_the_strip(lab):
    strip = '<div class="rl-strip"><div class="rl-instruction"><p>Crash S1.</p></div></div>'
    lab.page.set_content(f'<main>{strip}<button class="rl-main">Crash</button></main>')
    assert lab.page.locator("main").evaluate(DEPARTURES) == ["Crash is not at the right end"]
