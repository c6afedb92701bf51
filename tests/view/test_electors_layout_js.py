"""The layout of the election lab: everything is in sight, and nothing overlaps or is cut off."""

from __future__ import annotations

import pytest

from browser.moments import THEMES
from raft_lab.kube.api.requests import Patch
from raft_lab.kube.pods.electors import Electors
from raft_lab.view.assets import styles
from repetitions import pairs
from view.lab_page import LIGHT, LabPage
from view.test_electors_lab_js import Picture, paused

TEXTS = """root => { // every visible piece of text with its box, and whether it is cut off
  const found = [];
  const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const { data, parentElement: parent } = walker.currentNode;
    if (!data.trim() || parent.closest("title, option") || !parent.checkVisibility()) continue;
    const range = document.createRange();
    range.selectNodeContents(walker.currentNode);
    const outer = (parent.closest(".el-card, svg") ?? root).getBoundingClientRect();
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
    texts = lab.page.locator(".raft-electors").evaluate(TEXTS)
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


@pytest.mark.parametrize(("width", "theme"), pairs([390, 600, 700, 850, 1100, 1180], THEMES))
def test_nothing_overlaps_or_is_cut_off_and_it_knows_its_theme(lab: LabPage, width: int, theme: str) -> None:
    lab.page.set_viewport_size({"width": width + 60, "height": 1200})
    Picture(lab, much_at_once(), THEMES[theme], width)
    root = lab.page.locator(".raft-electors")
    assert root.get_attribute("data-theme") == theme

    assert collisions(lab) == []
    lab.button("More").click()
    for summary in lab.page.locator(".el-foot summary").all():
        summary.click()
    assert collisions(lab) == []
    ends = root.evaluate("e => [...e.querySelectorAll('.el-head')].map((h, i) => h.getBoundingClientRect().bottom)")
    rules = root.evaluate("e => [...e.querySelectorAll('.el-row')].map(r => r.getBoundingClientRect().bottom)")
    assert [round(end) for end in ends] == pytest.approx([round(rule) for rule in rules], abs=1.5)


LOOKS = """root => [...root.querySelectorAll("*")].map((e) => {
  const { font, color, padding, margin, border, background, display, minWidth, whiteSpace } = getComputedStyle(e);
  return [e.outerHTML.slice(0, 80), font, color, padding, margin, border, background, display, minWidth, whiteSpace];
})"""


def test_it_looks_the_same_below_a_lab_of_servers(lab: LabPage) -> None:
    Picture(lab, much_at_once())
    root = lab.page.locator(".raft-electors")
    before = root.evaluate(LOOKS)
    lab.page.add_style_tag(content=styles())
    assert [pair for pair in zip(before, root.evaluate(LOOKS), strict=True) if pair[0] != pair[1]] == []


@pytest.mark.parametrize("width", [850, 1180])
def test_the_whole_picture_is_seen_at_once(lab: LabPage, width: int) -> None:
    """JupyterLab leaves 680 of 800 pixels for a notebook, and 1180 of 1280 if the file browser is closed."""
    electors, _ = paused()
    Picture(lab, electors, LIGHT, width)
    assert lab.page.locator(".raft-electors").bounding_box()["height"] < 680
