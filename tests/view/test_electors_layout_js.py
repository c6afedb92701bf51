"""The layout of the election lab: everything is in sight, and nothing overlaps or is cut off."""

from __future__ import annotations

import pytest

from browser.driver import expect
from browser.moments import THEMES
from raft_lab.kube.api.requests import Patch
from raft_lab.kube.pods.electors import Electors
from repetitions import pairs
from view.fit import fit_problems
from view.gallery import NOTEBOOK_ON_A_LAPTOP, Shown
from view.lab_page import LabPage
from view.test_electors_lab_js import SECOND, Picture, paused

pytestmark = pytest.mark.browser

TEXTS = """root => { // every visible piece of text with its box, and whether it is cut off
  const found = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { data, parentElement: parent } = walker.currentNode;
    if (!data.trim() || parent.closest("title, option") || !parent.checkVisibility()) continue;
    const range = document.createRange();
    range.selectNodeContents(walker.currentNode);
    const outer = (parent.closest(".re-card, svg") ?? root).getBoundingClientRect();
    const inner = (parent.closest("button") ?? range).getBoundingClientRect();
    const hidden = getComputedStyle(parent).overflow === "hidden" && parent.scrollWidth > parent.clientWidth + 1;
    const isCut = hidden || inner.left < outer.left - 1 || inner.right > outer.right + 1
      || inner.top < outer.top - 2 || inner.bottom > outer.bottom + 2;
    const size = parseFloat(getComputedStyle(parent).fontSize);
    for (const { left, top, right, bottom } of range.getClientRects()) {
      const slack = (bottom - top) * 0.2; // a line of text is higher than its letters
      if (right > left) found.push({ text: data, isCut, size, box: [left, top + slack, right, bottom - slack] });
    }
  }
  return found;
}"""


def collisions(lab: LabPage) -> list[str]:
    """Return the texts that are cut off, are too small, or overlap."""
    texts = lab.page.locator(".rl-electors").evaluate(TEXTS)
    bad = [f"cut off: {one['text']}" for one in texts if one["isCut"]]
    bad += [f"too small: {one['text']}" for one in texts if one["size"] < 12]
    for number, one in enumerate(texts):
        for other in texts[:number]:
            (left, top, right, bottom), (x1, y1, x2, y2) = one["box"], other["box"]
            if left < x2 - 1 and x1 < right - 1 and top < y2 - 1 and y1 < bottom - 1:
                bad.append(f"overlap: {other['text']} / {one['text']}")
    return bad


def much_at_once() -> Electors:
    """Return pods of which two work, one is cut off and one paused, on servers of which one is crashed."""
    electors, _ = paused()
    electors.cluster.crash(str(electors.cluster.leader))
    electors.ask(Patch("leases", electors.namespace, electors.election, {"spec": {"holderIdentity": "intruder"}}))
    electors.run(3)
    electors.cut("pod-b")
    electors.pause("pod-c", 20)
    electors.run(2)
    return electors


@pytest.mark.at_night(3)
@pytest.mark.sample(2)
@pytest.mark.parametrize(("width", "theme"), pairs([390, 600, 700, 850, 1100, 1180], THEMES))
def test_nothing_overlaps_or_is_cut_off_and_it_knows_its_theme(lab: LabPage, width: int, theme: str) -> None:
    lab.page.set_viewport_size({"width": width + 60, "height": 1200})
    Picture(lab, much_at_once(), THEMES[theme], width)
    root = lab.page.locator(".rl-electors")
    assert root.get_attribute("data-theme") == theme

    assert collisions(lab) == []
    lab.button("More").click()
    for summary in lab.page.locator(".re-foot summary").all():
        summary.click()
    assert collisions(lab) == []
    ends = root.evaluate("e => [...e.querySelectorAll('.re-head')].map((h, i) => h.getBoundingClientRect().bottom)")
    rules = root.evaluate("e => [...e.querySelectorAll('.re-row')].map(r => r.getBoundingClientRect().bottom)")
    assert [round(end) for end in ends] == pytest.approx([round(rule) for rule in rules], abs=1.5)


def test_the_whole_picture_is_seen_at_once_on_a_laptop(lab: LabPage) -> None:
    lab.page.set_viewport_size(NOTEBOOK_ON_A_LAPTOP)
    shown = Shown(lab.page, much_at_once().lab())
    assert fit_problems(shown.root) + collisions(lab) == []

    lab.page.evaluate("() => { model.comm_live = false; model.emit('comm_live_update'); }")
    shown.settle()
    assert "Run this cell again" in lab.text(".rl-silent")
    assert fit_problems(shown.root) + collisions(lab) == []
    lab.button("More").click()
    expect(lab.page.get_by_text("What the marks mean")).to_be_visible()


def test_wires_clicks_and_the_remote_work_in_full_screen(lab_apart: LabPage) -> None:
    page = lab_apart.page
    page.set_viewport_size({"width": 1600, "height": 900})
    picture = Picture(lab_apart, paused()[0])
    root = page.locator(".rl-electors")
    lab_apart.button("Full screen").click()
    expect(root).not_to_have_css("--rl-screen-zoom", "1")
    assert fit_problems(root) == []

    wire_end = page.locator(".re-wire:not([data-state])").first.evaluate("wire => wire.getBoundingClientRect().right")
    assert wire_end == pytest.approx(page.locator(".re-api").bounding_box()["x"], abs=2)
    picture.look(4)
    assert int(root.get_attribute("data-shown")) / SECOND == pytest.approx(4, abs=0.1)

    page.keyboard.press("PageDown")
    assert "is paused." in picture.sentence
    page.keyboard.press("PageUp")
    assert "leads, and works." in picture.sentence
