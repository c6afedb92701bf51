"""Accessibility of the lab: keyboard, screen readers, and contrast in both themes."""

from __future__ import annotations

import pytest

from browser import moments
from repetitions import pairs
from view import sample_tapes
from view.access import serious_violations
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser


@pytest.mark.at_night(6)
@pytest.mark.sample(2)
@pytest.mark.parametrize(("name", "theme"), pairs(moments.MOMENTS, moments.THEMES))
def test_axe_finds_nothing_serious_in_any_moment(lab: LabPage, name: str, theme: str) -> None:
    page, cluster = lab.page, moments.MOMENTS[name]()
    lab.show(Recorded(cluster), cursor=(cluster.now.parent or cluster.now).id, css=moments.THEMES[theme])
    if cluster.now.parent:  # a step adds marks to what it changes
        page.locator(".raft-lab").press("ArrowRight")
    tabs = page.get_by_role("tab")
    tabs.nth((list(moments.MOMENTS).index(name) // 2 + list(moments.THEMES).index(theme)) % tabs.count()).click()
    assert serious_violations(page) == []


def test_every_control_is_reached_by_keyboard_and_shows_it(lab: LabPage) -> None:
    lab.show(sample_tapes.stale_leader())
    for tab in lab.page.get_by_role("tab").all():
        tab.click()
        lab.page.evaluate("document.querySelector('.raft-lab').focus()")
        reached = lab.page.evaluate(NAMES_OF_CONTROLS)
        seen: dict[str, bool] = {}
        for _ in range(len(reached) + 8):  # some panes scroll and are stops of their own
            lab.page.keyboard.press("Tab")
            name, visible = lab.page.evaluate(FOCUSED)
            seen[name] = visible
        assert set(reached) - set(seen) == set(), tab.inner_text()
        assert [name for name, visible in seen.items() if name and not visible] == [], tab.inner_text()


NAMES_OF_CONTROLS = """() => {
  const controls = document.querySelectorAll(".raft-lab :is(button, input, select, summary, [tabindex='0'])");
  const stops = [...controls].filter((one) => one.checkVisibility() && one.tabIndex >= 0 && !one.disabled);
  return stops.map((one, index) => (one.id ||= `${one.className} ${index}`)); }"""
FOCUSED = """() => { const one = document.activeElement;
  if (!one || one === document.body) return ["", false];
  const style = getComputedStyle(one), inner = one.querySelector(".rl-halo");
  const beside = one.closest(".rl-scrubber")?.querySelector(".rl-track");
  const seen = (it) => it && (getComputedStyle(it).outlineStyle !== "none" || getComputedStyle(it).stroke !== "none");
  return [one.id, style.outlineStyle !== "none" || Boolean(seen(inner)) || Boolean(seen(beside))]; }"""


def test_axe_notices_faint_text_on_the_shared_page(lab: LabPage) -> None:
    lab.page.set_content('<main style="color: #ccc">Ben has a ticket.</main>')
    assert [rule for _, rule, _ in serious_violations(lab.page, "main")] == ["color-contrast"]
