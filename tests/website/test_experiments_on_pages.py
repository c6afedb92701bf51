"""On a lesson's page, readers drive a cluster themselves, and see the real results of an experiment."""

import pytest

from browser.driver import Axe, expect
from website.reader import PATIENCE_MS, Bench, expect_to_see

pytestmark = pytest.mark.browser

LESSON = "01-leader-election.html"
COVER = "(outputs) => getComputedStyle(outputs, '::after').content"


def has_sent(server, beginning):
    return any(path.startswith(beginning) for path, _ in server.sent)


def test_an_experiment_shows_its_table_and_its_chart_without_python(open_page, server):
    page = open_page(LESSON, viewport={"width": 390, "height": 800}, color_scheme="dark")
    page.wait_for_selector("html[data-drawn]")
    expect(page.locator("#l1-experiment-chart pre.code")).to_contain_text("for seed in range", use_inner_text=True)
    expect(page.locator("#l1-experiment-chart .dataframe tbody td")).to_have_count(8)
    assert not has_sent(server, "assets/plotly")

    page.locator("#l1-experiment-chart .chart").hover()
    expect(page.locator("#l1-experiment-chart .point")).to_have_count(80, timeout=PATIENCE_MS)
    expect(page.locator(".recorded-cell :is(input, textarea, button)")).to_have_count(0)
    assert not has_sent(server, "python/")
    assert page.evaluate("document.documentElement.scrollWidth") == 390
    assert Axe().run(page, context=".recorded-cell, .prose blockquote").response["violations"] == []

    server.refused.append("python/")
    page.locator("#l1-experiment-guess").get_by_role("radio").first.check()
    page.locator("#l1-experiment-chart .chart").hover()
    expect(page.locator("#l1-experiment-chart .rl-chart-note")).to_contain_text("✓ Right.")


def test_the_tours_pods_play_without_python(open_page, server):
    server.refused.append("python/")
    story = open_page("00-start-here.html").locator("#tour-frozen-story")
    story.scroll_into_view_if_needed()
    story.get_by_role("slider").press("End")
    expect(story).to_contain_text("SOLD TWICE")
    story.get_by_role("button", name="Add a fence").click()
    expect(story).to_contain_text("REFUSED")


def test_results_wait_for_the_guess_above_them_and_a_missing_chart_says_so(open_page, server):
    server.refused += ["python/", "assets/plotly"]
    page = open_page(LESSON)
    results = page.locator("#l1-experiment-chart .outputs:has(table)")
    answer = page.locator("#l1-experiment-guess").get_by_role("radio").first
    page.wait_for_selector("html[data-drawn]")
    answer.scroll_into_view_if_needed()
    page.wait_for_selector("#l1-experiment-guess[data-in-view]")
    assert "Make your prediction" in results.evaluate(COVER)
    answer.check()
    assert results.evaluate(COVER) == "none"
    expect_to_see(page, "l1-experiment-chart", "could not be loaded")


@pytest.mark.nightly
def test_a_lab_follows_the_editor_below_it_which_never_runs_unasked(open_page):
    page = open_page(f"{LESSON}#l1-drive-lab")
    make, step = (Bench(page, f"l1-drive-{name}") for name in ("lab", "step"))
    lab = make.root.locator(".raft-lab[data-step]")
    first = int(lab.get_attribute("data-step"))
    for count in (1, 2):
        step.run()
        lab.hover()
        expect(lab).to_have_attribute("data-step", str(first + count))

    make.field.fill(make.field.input_value() + "  # once more")
    make.run()
    expect_to_see(page, "l1-drive-step", "You have changed the code above.")
    step.run()
    lab.hover()
    expect(lab).to_have_attribute("data-step", str(first + 1))
