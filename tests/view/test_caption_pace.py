"""No text of a Raft lab goes away by itself before it can be read, and none lags behind the picture."""

from collections.abc import Iterator

import pytest

from browser.driver import Browser, Page
from raft_lab import Cluster
from raft_lab.course.scenes import replication
from raft_lab.view.lab.encoding.marks import marks
from raft_lab.view.lab.widget import Lab
from view.gallery import first_of_each_kind, widgets_of
from view.pace import Stay, Timed, page_with_stopped_clock

pytestmark = pytest.mark.browser

MOST_PRESSES = 60
LEADS_ON = """
    .rl-tour:not([data-ended]) .rl-strip-button:visible,
    .rl-main:not([aria-disabled]):text-matches("^(Next|Find out|Check|Back to the lab)$"):visible
"""
WITH_LATE_TIMERS = """(lateMs) => {
  window.punctualTimeout ??= setTimeout;
  window.setTimeout = (call, ms = 0) => punctualTimeout(call, ms + lateMs);
}"""
NOTE_LAST_HEADLINES = """(root) => {
  window.lastHeadlines = {};
  const note = () => lastHeadlines[root.dataset.step] = root.querySelector(".rl-headline").textContent;
  new MutationObserver(note).observe(root, { subtree: true, childList: true, characterData: true, attributes: true });
}"""
WORDS_OF_MARKS = {"election": "starts an election", "leader": "becomes the leader", "commit": "commits"}


@pytest.fixture(scope="module")
def stopped_page(browser: Browser) -> Iterator[Page]:
    with page_with_stopped_clock(browser) as page:
        yield page


def press_on(timed: Timed) -> None:
    """Press the button that leads on, for as long as there is one. Of several choices, try one after the other."""
    buttons = timed.page.locator(LEADS_ON)
    tried = []
    for _ in range(MOST_PRESSES):
        labels = buttons.all_text_contents()
        if not labels:
            return
        tried.append(min(labels, key=tried.count))
        timed.click(buttons.nth(labels.index(tried[-1])))
    raise AssertionError("the run does not end")


def watch_everything(timed: Timed) -> None:
    """Follow a lab's past, its story or its prediction, and the run of each answer."""
    for offer in timed.root.get_by_role("button", name="How did this happen?").all():
        timed.click(offer)
        timed.page.locator(LEADS_ON).first.wait_for()
        press_on(timed)
    for answer in timed.root.get_by_role("radio").all()[:1]:
        timed.click(answer)
    press_on(timed)
    for offer in timed.root.get_by_text("See it happen").all():
        timed.click(offer)
        press_on(timed)


@pytest.mark.at_night(1)
@pytest.mark.sample(1)
@pytest.mark.parametrize("lesson", ["00", "01", "02", "03", "05"])  # no lab of lesson 04 tells a run
def test_stories_predictions_and_failed_drafts_can_be_read(stopped_page: Page, lesson: str, request) -> None:
    too_fast, widgets = {}, widgets_of(lesson)
    for cell, widget in widgets if request.node.get_closest_marker("nightly") else first_of_each_kind(widgets):
        if isinstance(widget, Lab) and widget.options.keys() & {"tour", "ask", "past", "prologue", "play"}:
            timed = Timed(stopped_page, widget)
            watch_everything(timed)
            too_fast[cell] = timed.too_fast()
            paces = [stay.words_a_minute for stay in timed.stays()]
            print(f"{cell}: {len(paces)} texts, at most {max(paces):.0f} words a minute")
    assert too_fast, "the lesson shows no lab"
    assert {cell: stays for cell, stays in too_fast.items() if stays} == {}


@pytest.mark.sample(1)
@pytest.mark.parametrize("speed", [0.25, 1, 8])
def test_play_shows_only_headlines_and_the_whole_caption_once_it_stops(stopped_page: Page, speed: float) -> None:
    timed = Timed(stopped_page, Cluster(3, seed=4).lab(show="ring", speed=speed))
    reason = timed.root.locator(".rl-caption-reason")

    timed.root.press(" ")
    timed.wait(12_000)
    assert reason.text_content() == ""
    timed.click(timed.root.get_by_role("button", name="Pause"))

    assert reason.text_content() != ""
    assert any("election" in stay.text and stay.ms for stay in timed.stays())
    assert timed.too_fast() == []


@pytest.mark.parametrize(
    ("speed", "late_ms", "paint_every_ms"),
    [(1, 600, 125), (1, 1000, 1000), (8, 0, 125)],
    ids=["late timers", "dropped frames", "high speed"],
)
def test_the_caption_of_play_keeps_up_with_the_picture(
    stopped_page: Page, speed: float, late_ms: int, paint_every_ms: int
) -> None:
    cluster = Cluster(3, seed=4)
    cluster.run(500)
    cluster.crash(cluster.leader)
    crash = cluster.now.id
    timed = Timed(stopped_page, cluster.lab(show="ring", speed=speed))
    timed.root.evaluate(NOTE_LAST_HEADLINES)
    stopped_page.evaluate(WITH_LATE_TIMERS, late_ms)

    timed.root.press(" ")
    timed.wait(20_000 // speed + 4000, paint_every_ms)

    stopped_page.evaluate("() => { window.setTimeout = punctualTimeout; }")
    headlines = stopped_page.evaluate("lastHeadlines")
    played = [step for step in cluster.now.path() if step.id > crash]
    news = [(step.id, mark) for step in played for mark in marks(step) if mark in WORDS_OF_MARKS]
    assert [mark for _, mark in news] == list(WORDS_OF_MARKS)
    for step, mark in news:
        first_seen = min(int(seen) for seen in headlines if int(seen) >= step)
        assert WORDS_OF_MARKS[mark] in headlines[str(first_seen)], headlines
    assert timed.too_fast() == []


def test_play_can_be_read_when_a_disaster_stops_it(stopped_page: Page) -> None:
    timed = Timed(stopped_page, replication.mos_plan())
    watch_everything(timed)
    timed.root.press("Home")
    timed.click(timed.root.get_by_role("button", name="Play", include_hidden=True))

    assert timed.root.get_attribute("data-disaster")
    assert timed.too_fast() == []


def test_a_run_that_starts_by_itself_can_be_read(stopped_page: Page) -> None:
    timed = Timed(stopped_page, Cluster(3, seed=4).lab(show="ring", play=True))
    timed.settle()

    assert timed.root.locator(".rl-server[data-role=leader]").count() == 1
    assert timed.too_fast() == []


def test_the_recorder_notices_a_text_that_flashes_by(stopped_page: Page) -> None:
    timed = Timed(stopped_page, Cluster(3).lab(show="ring"), texts="h1")
    stopped_page.evaluate("""() => {
      document.body.insertAdjacentHTML("beforeend", "<h1>S2 erases the order.</h1>");
      setTimeout(() => document.querySelector("h1").remove(), 900);
    }""")
    timed.wait(1000)

    assert timed.too_fast() == [Stay("S2 erases the order.", 900)]
