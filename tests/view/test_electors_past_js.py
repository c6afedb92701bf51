"""The past of an election in the browser: changing it, taking actions back, and going to other runs."""

from __future__ import annotations

from typing import Any

import pytest

from browser.driver import expect
from raft_lab.kube.pods.electors import Electors
from view.lab_page import LabPage
from view.test_electors_lab import SECOND, Shown, elected
from view.test_electors_lab_js import Picture

pytestmark = pytest.mark.browser


class Connected(Picture):
    """An election on screen whose requests are answered by its widget."""

    def __init__(self, lab: LabPage, electors: Electors) -> None:
        super().__init__(lab, electors)
        self.kernel = Shown(electors)
        self._answer()

    def press(self, button: Any) -> dict[str, Any]:
        """Press a button, let the kernel answer, and return the request."""
        button.click()
        return self._answer()

    def _answer(self) -> dict[str, Any]:
        (*_, wish) = self.lab.sent()
        known = len(self.kernel.said)
        self.kernel.asks(**wish, n=self.page.evaluate("model.sent.at(-1).n"))
        for message in self.kernel.said[known:]:
            self.lab.kernel_says(**message)
        return wish

    @property
    def now(self) -> float:
        return int(self.page.locator(".rl-electors").get_attribute("data-now")) / SECOND


def ran(seconds: float) -> Electors:
    electors = elected()
    electors.run(seconds - electors.now_us / SECOND)
    return electors


def test_a_pod_crashes_at_the_time_on_screen_and_a_button_leads_back(lab: LabPage) -> None:
    electors = ran(30)
    picture = Connected(lab, electors)
    leader = str(electors.leader)
    picture.look(12)
    assert lab.page.get_by_role("group", name="Branches").count() == 0

    wish = picture.press(picture.pod(leader).get_by_role("button", name="Crash"))

    assert wish == {"do": "crash", "pod": leader, "at": wish["at"]}
    assert 11.8 < picture.now == round(wish["at"] / SECOND, 6) < 12.2
    assert "✕ down" in picture.pod(leader).inner_text()
    runs = lab.page.get_by_role("group", name="Branches").get_by_role("button")
    assert runs.all_inner_texts() == ["Branch 1", "Branch 2"]
    expect(runs.nth(1)).to_have_attribute("aria-pressed", "true")

    picture.press(runs.nth(0))
    assert picture.now == 30
    assert picture.hat(leader) == "works"


def test_undo_works_with_the_keyboard_and_keeps_the_focus(lab: LabPage) -> None:
    electors = ran(20)
    picture = Connected(lab, electors)
    leader = str(electors.leader)
    picture.press(picture.pod(leader).get_by_role("button", name="Crash"))
    lab.page.locator(".rl-electors").press("u")
    picture._answer()
    assert picture.hat(leader) == "works"
    assert lab.page.evaluate("document.activeElement.closest('.rl-electors') !== null")


def test_time_goes_on_from_the_time_on_screen(lab: LabPage) -> None:
    electors = ran(20)
    picture = Connected(lab, electors)
    root = lab.page.locator(".rl-electors")
    asked = len(lab.sent())
    picture.look(12)
    began = int(root.get_attribute("data-shown"))

    lab.button("Run 1 s").click()
    assert int(root.get_attribute("data-shown")) == began + SECOND
    assert len(lab.sent()) == asked  # this second was recorded

    wish = picture.press(lab.button("Run 10 s"))
    assert wish["do"] == "run"
    assert picture.now * SECOND == began + 11 * SECOND


def test_a_refusal_leaves_the_user_at_the_time_on_screen(lab: LabPage) -> None:
    picture = Connected(lab, ran(20))
    picture.look(12)
    before = lab.page.locator(".rl-electors").get_attribute("data-shown")
    lab.button("More").click()
    lab.page.get_by_role("spinbutton").first.fill("900")
    picture.press(picture.pod("pod-a").get_by_role("button", name="Pause"))
    assert lab.text(".rl-alert").startswith("A pause cannot last 900 s")
    assert lab.page.locator(".rl-electors").get_attribute("data-shown") == before


def test_a_click_acts_on_the_time_on_screen_although_the_kernel_has_run_on(lab: LabPage) -> None:
    electors = ran(20)
    picture = Connected(lab, electors)
    leader = str(electors.leader)
    lab.button("Run 10 s").click()
    picture.kernel.asks(**lab.sent()[-1])  # its answer is still on the way

    picture.pod(leader).get_by_role("button", name="Crash").click()
    picture.kernel.asks(**lab.sent()[-1])

    assert (electors.now_us / SECOND, electors[leader].lives) == (20, False)
