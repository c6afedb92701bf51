"""An election as a page that plays offline, and the form for own lease settings."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from view.lab_page import LIGHT, LabPage
from view.test_electors_lab_js import Picture, paused

pytestmark = pytest.mark.browser


def test_a_saved_election_plays_offline(browser: Any, tmp_path: Path) -> None:
    electors, _ = paused()
    file = electors.lab(title="<i>Two</i> at once").save_html(tmp_path / "run.html")
    troubles: list[str] = []
    with browser.new_context(offline=True, viewport={"width": 1240, "height": 900}) as context:
        page = context.new_page()
        page.on("pageerror", lambda error: troubles.append(str(error)))
        page.on("console", lambda line: troubles.append(line.text))
        page.goto(file.as_uri())
        assert page.locator(".rl-ask-tag").text_content() == "<i>Two</i> at once"
        assert "work at the same time" in page.locator(".rl-caption [aria-live]").inner_text()
        page.locator(".rl-electors").press("Home")
        assert page.locator(".rl-electors").get_attribute("data-shown") == "0"
        page.get_by_role("button", name="Play").click()
        page.wait_for_function("document.querySelector('.rl-electors').dataset.shown > 0")
        assert page.get_by_role("button", name="Run 1 s").is_disabled()
    assert troubles == []


def test_own_lease_settings_are_entered_below_the_picture(lab: LabPage) -> None:
    Picture(lab, paused()[0], LIGHT, 1180)
    lab.page.get_by_text("Try your own lease settings").click()
    lab.page.get_by_label("renew deadline").fill("12")
    lab.button("Try").click()
    assert lab.sent("try") == [
        {"do": "try", "lease_duration": 15, "renew_deadline": 12, "retry_period": 2, "clock": 1, "pause": 30}
    ]


def test_code_is_offered_only_after_a_click(lab: LabPage) -> None:
    electors = paused()[0]
    picture = Picture(lab, electors, LIGHT, 1180)
    lab.page.get_by_text("Share").click()
    says = lab.page.get_by_text("These lines of Python do the same as your clicks:")
    assert (says.is_visible(), lab.button("Copy code").count()) == (False, 0)
    electors.crash("pod-a")
    picture.told()
    assert (says.is_visible(), lab.button("Copy code").count()) == (True, 1)


def test_the_result_of_a_trial_is_said_in_words(lab: LabPage) -> None:
    electors = paused()[0]
    picture = Picture(lab, electors, LIGHT, 1180)
    whole = {**picture.recording.whole(), "result": "Two pods worked at the same time for 4.0 s."}
    lab.page.evaluate("(now) => model.set('picture', now)", whole)
    assert lab.text(".re-lately") == "Two pods worked at the same time for 4.0 s."
