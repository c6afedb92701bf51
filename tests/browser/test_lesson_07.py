"""Lesson 07 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson
from view.fit import await_fit

pytestmark = pytest.mark.browser

LAPTOP_WINDOW = {"width": 1366, "height": 650}
DRAFT = "    return now > record.renew_time_us + record.lease_duration_seconds * 1_000_000\n"
SOLUTION = """\
    unchanged_us = now - observed_at
    return record.holder_identity == "" or unchanged_us > record.lease_duration_seconds * 1_000_000
"""


def buttons(lab: Locator) -> list[str]:
    return lab.locator("button:visible:not(.rl-full-screen)").all_inner_texts()


def expect_fit_on_a_laptop(lab: Locator) -> None:
    window = lab.page.viewport_size
    assert window
    lab.page.set_viewport_size(LAPTOP_WINDOW)
    lab.page.wait_for_function(
        "lab => { lab.scrollIntoView({ block: 'center' }); return lab.offsetHeight <= 521; }", arg=lab.element_handle()
    )
    await_fit(lab)
    lab.page.set_viewport_size(window)


def test_a_student_crashes_pauses_and_fences_pods_and_says_when_one_may_lead(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "07-kubernetes")

    lesson.expect_wrong_and_right("l7-token-ask", "renewTime", "The resourceVersion")

    picture = lesson.cell("l7-first-lab").locator(".rl-electors")
    sentence = picture.locator(".rl-caption [aria-live]")
    expect(sentence).to_contain_text("leads, and works.")
    before = str(sentence.text_content()).split()[0]
    picture.get_by_role("group", name=before, exact=True).get_by_role("button", name="Crash").click()
    expect(sentence).to_contain_text("Nobody works.")
    expect(picture.get_by_role("group", name=before, exact=True)).to_contain_text("✕ down")
    picture.get_by_role("button", name="Next leader").click()
    expect(sentence).to_contain_text("leads, and works.")
    assert not str(sentence.text_content()).startswith(before)
    expect(sentence).to_contain_text("The printer stood still for ")
    assert "More" not in buttons(picture)

    picture.get_by_role("button", name="Back").click()  # takes back the crash
    expect(picture.get_by_role("group", name=before, exact=True)).to_contain_text("works")
    expect_fit_on_a_laptop(picture)

    lesson.hand_in("l7-foundation-story", "without=[]", 'without=["election restriction"]')
    story = lesson.cell("l7-foundation-story").locator(".rl-stack")
    expect(story).to_contain_text("without election restriction")
    for move in ("Crash S3", "Start pod-a", "Crash S1", "Restart S3", "Let S3 ask", "Start pod-b", "Open the sale"):
        story.get_by_role("button", name=move).click()
    expect(story).to_contain_text("SOLD TWICE")

    loop = lesson.cell("l7-elector-loop").locator(".plain-chart")
    expect(loop).to_contain_text("the two pods never work at once")
    lesson.hand_in("l7-elector-loop", "[unchanged]", "[]")
    expect(loop).to_contain_text("Two pods lead: both work for 12 s.")

    cut_off = lesson.cell("l7-gap-lab")
    for move in ("Show RetryPeriod", "At 12 s", "Show LeaseDuration"):
        cut_off.get_by_role("button", name=move).click()
    expect(cut_off).to_contain_text("2 + 10 is less than 15")

    paused = lesson.cell("l7-one-lab")
    paused.get_by_role("slider", name="The pause").press("End")
    expect(paused).to_contain_text("both pods print for")

    race = lesson.cell("l7-fence-scene")
    race.get_by_role("slider").press("End")
    race.get_by_role("button", name="Add a fence").click()
    expect(race).to_contain_text("REFUSED: TOKEN 1 < 2")

    fenced = lesson.cell("l7-fence-lab").locator(".rl-electors")
    expect(fenced.locator(".rl-headline")).to_have_text("10 seats are sold twice.")  # with the draft
    lesson.hand_in("l7-fence-answer", "    allowed = True\n", "    allowed = seen is None or token >= seen\n")
    lesson.run_cell("l7-fence-lab")
    expect(fenced.locator(".rl-caption [aria-live]")).to_contain_text(
        "The printer refuses the tickets of pod-a.", timeout=30_000
    )
    expect(fenced.locator(".rl-headline")).to_have_text("No seat is sold twice.")
    expect(fenced).not_to_contain_text("SOLD TWICE")

    first = lesson.cell("l7-build-answer").locator(".jp-OutputArea-output:visible").first
    expect(first).to_contain_text("and its clock is 3,600 s behind yours")
    expect(lesson.cell("l7-build-answer")).to_contain_text("now = 4_000_000_000 (4,000 s)")
    expect(first).to_contain_text("You must wait, but your function takes over, and then there can be two leaders.")
    verdict = lesson.hand_in("l7-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("Your pod takes over only if the lease is free")
    assert lesson.errors() == []


def test_the_demo_is_also_served_on_this_machine_alone(own_page: Page, page: Page) -> None:
    from raft_lab.kube import scenarios
    from raft_lab.view.demo import Demo

    demo = Demo(scenarios.demo_of_2019())
    try:
        page.goto(demo.serve())
        root = page.locator(".rl-demo")
        expect(root).to_contain_text("No pod has been asked yet.")
        root.get_by_role("button", name="Reload").click()
        expect(root.locator(".rd-says")).to_have_text("★ Hello from pod-a, the leader.")
        assert root.get_by_role("button", name="Kill pod-a").is_hidden()
        demo.electors.crash("pod-a")
        expect(root.get_by_role("group", name="pod-a")).to_contain_text("✕ down")
    finally:
        page.goto("about:blank")  # or it would go on asking the closed server
        demo.close()
