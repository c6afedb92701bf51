"""The slides to vote on, and the beliefs on the class page, in a browser."""

import pytest

from browser.driver import Axe, expect
from browser.notebook import LAPTOP
from grading.test_beliefs import BELIEF_OF, TRAPS, class_of, finished
from raft_lab.tools.grading.reporting.beliefs import Tally
from raft_lab.tools.grading.reporting.lecture import lecture_page, slides_page
from raft_lab.tools.grading.reporting.reports import class_page

pytestmark = pytest.mark.browser

PROJECTOR = {"width": 1280, "height": 720}
CLASS = class_of(*[finished("old-term")] * 12, *[finished("new-term", "equal-logs")] * 8, *[finished()] * 10)

FAULTS_OF_THE_SLIDE = """() => {
  const slide = document.querySelector(".slide:not([inert])");
  const box = (element) => element.getBoundingClientRect();
  const inside = (a, b) => a.left > b.left - 1 && a.right < b.right + 1 && a.top > b.top - 1 && a.bottom < b.bottom + 1;
  const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  const words = (element) => { const range = new Range(); range.selectNodeContents(element); return box(range); };
  const screen = new DOMRect(0, 0, innerWidth, innerHeight), buttons = box(document.querySelector("nav"));
  const faults = [];
  for (const part of slide.querySelectorAll(":not(svg *, b, i, span)")) {
    if (!inside(box(part), box(part.parentElement)) || !inside(box(part), screen)) faults.push(part.textContent);
    if (part.scrollWidth > part.clientWidth + 1 || overlap(words(part), buttons)) faults.push(part.textContent);
  }
  for (const svg of slide.querySelectorAll("svg")) {
    const { x, y, width, height } = svg.getBBox(), frame = svg.viewBox.baseVal;
    if (x + width > frame.width || y + height > frame.height) faults.push("the picture is cut off");
    if (svg.getScreenCTM().a < innerWidth / 1280 * (slide.matches(".answer") ? 1.55 : 1.4)) faults.push("too small");
  }
  return faults.map((fault) => `${slide.ariaLabel}: ${fault}`);
}"""
FAULTS_OF_ALL_SLIDES = f"""() => [...document.querySelectorAll(".slide")].flatMap(() => {{
  const faults = ({FAULTS_OF_THE_SLIDE})();
  document.body.dispatchEvent(new KeyboardEvent("keydown", {{ key: "PageDown", bubbles: true }}));
  return faults;
}})"""


def test_no_slide_of_any_trap_overflows(browser):
    page = browser.new_page(viewport=PROJECTOR)
    page.set_content(slides_page("Raft", [Tally(role, trap, ("",) * 300, 300) for role, trap in TRAPS.values()]))
    faults = page.evaluate(FAULTS_OF_ALL_SLIDES)
    expect(page.locator(".slide").last).to_be_visible()
    assert faults == []


def test_the_answer_comes_only_after_the_discussion(browser):
    page = browser.new_page(viewport=PROJECTOR)
    page.set_content(lecture_page(CLASS, "Week 1"))
    trap = TRAPS["old-term"][1]
    for step in ("Think", "Discuss"):
        expect(page.get_by_role("region")).to_have_accessible_name(f"Decision 1 of 3: {step}")
        expect(page.get_by_role("listitem")).to_have_text(["A Vote", "B Refuse"])
        spoken = page.locator("body").aria_snapshot()
        assert [words for words in (trap.name, trap.belief, trap.lesson, "40%") if words in spoken] == []
        page.keyboard.press("PageDown")

    answer = page.get_by_role("region")
    expect(answer).to_be_focused()
    expect(answer.get_by_role("heading", level=1)).to_have_text("B Refuse")
    for words in (trap.belief, trap.lesson, "40%", "12 of 30", "two leaders"):
        expect(answer).to_contain_text(words)

    page.keyboard.press("PageUp")
    page.get_by_role("button", name="Back").click()
    expect(page.get_by_role("region")).to_have_accessible_name("Decision 1 of 3: Think")


def test_space_turns_the_slides_and_a_reload_stays_on_one(browser, tmp_path):
    (tmp_path / "lecture.html").write_text(lecture_page(CLASS, "Week 1"), encoding="utf-8")
    page = browser.new_page(viewport=PROJECTOR)
    page.goto((tmp_path / "lecture.html").as_uri())
    slide = page.get_by_role("region")
    expect(slide.get_by_text("Vote", exact=True)).to_have_count(0)  # it would look like the chosen option
    for key in ("Space", "Space", "Shift+Space"):
        page.keyboard.press(key)
    page.reload()
    expect(slide).to_have_accessible_name("Decision 1 of 3: Discuss")
    page.get_by_role("button", name="Back").press("Space")
    expect(slide).to_have_accessible_name("Decision 1 of 3: Think")


def test_the_class_page_fits_a_small_phone(browser):
    page = browser.new_page(viewport={"width": 340, "height": 660})
    page.set_content(class_page(CLASS, {}, has_lecture=True))
    page.evaluate("document.querySelectorAll('details').forEach((fold) => fold.open = true)")
    assert page.evaluate("document.documentElement.scrollWidth") == 340


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_each_kind_of_slide_is_accessible(browser, theme):
    page = browser.new_page(viewport=PROJECTOR, color_scheme=theme)
    page.set_content(lecture_page(CLASS, "Week 1"))
    rules = {"runOnly": ["color-contrast"]} if theme == "dark" else {}  # only the colours differ
    for _ in ("vote", "discuss", "answer", "harm"):
        assert Axe().run(page, options={"resultTypes": ["violations"], **rules}).response["violations"] == []
        page.keyboard.press("PageDown")


def test_the_class_page_begins_with_the_beliefs(browser):
    page = browser.new_page(viewport=LAPTOP)
    page.set_content(class_page(CLASS, {}, has_lecture=True))
    for trap in ("old-term", "new-term", "equal-logs"):
        expect(page.get_by_role("heading", name=BELIEF_OF[trap])).to_be_in_viewport(ratio=1)
    expect(page.get_by_role("link", name="Slides")).to_be_in_viewport()
    expect(page.get_by_text("points for taking part")).to_have_count(1)
