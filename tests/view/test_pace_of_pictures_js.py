"""Outside of the Raft lab, too, an answer waits for its reader, and no text goes away before it can be read."""

import pytest

from browser.driver import expect
from browser.key_steps import under_more
from raft_lab.course.scenes import etcd, incident, kubernetes, tour
from view.pace import Timed, page_with_stopped_clock

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def stopped_page(browser):
    with page_with_stopped_clock(browser) as page:
        yield page


def button(timed, label):
    return timed.root.get_by_role("button", name=label, exact=True)


def headline(timed):
    return timed.root.locator(".rl-headline").text_content()


def headlines_until_the_end(timed):
    """Press the bar's button as long as it leads on. Return the present headline, and the one after each press."""
    onwards = timed.root.locator(".rl-main:not([data-quiet])")
    headlines = [headline(timed)]
    while onwards.count():
        timed.click(onwards)
        headlines.append(headline(timed))
        assert len(headlines) < 12, "there are too many key steps"
    return headlines


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    "scene", [etcd.a_page_on_raft, tour.two_transactions, kubernetes.two_elections, tour.the_same_crash_twice]
)
def test_a_story_has_one_caption_for_each_press(stopped_page, scene):
    timed = Timed(stopped_page, scene())

    headlines = headlines_until_the_end(timed)

    assert len(set(headlines)) == len(timed.widget.moves) + 1
    assert timed.too_fast() == []
    assert {stay.text for stay in timed.stays() if stay.ms} <= {move["watch"] for move in timed.widget.moves}


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    ("scene", "start"), [(etcd.the_last_rehearsal, "Show the answer"), (incident.the_mailer_reconnects, "Find out")]
)
def test_an_answer_has_a_few_key_steps_and_the_reader_can_go_back(stopped_page, scene, start):
    timed = Timed(stopped_page, scene())
    if start == "Find out":
        timed.click(timed.root.get_by_role("radio").first)
    timed.click(under_more(timed.root, start) if start == "Show the answer" else button(timed, start))
    first = headline(timed)
    timed.click(button(timed, "Next"))
    timed.click(button(timed, "Back"))
    timed.wait(5000)

    assert headline(timed) == first
    assert 3 <= len(headlines_until_the_end(timed)) <= 8
    assert timed.too_fast() == []


def test_play_waits_for_each_headline_of_an_election(browser):
    lab = kubernetes.three_pods_and_a_printer()
    lab.electors.pause("pod-a", 0.7)
    with page_with_stopped_clock(browser, "reduce") as page:
        timed = Timed(page, lab)
        timed.root.press("Space")
        timed.wait(1000)
        expect(timed.root.get_by_role("group", name="pod-a", exact=True)).to_contain_text("paused")
        timed.wait(3000)

        _task, _caption, *after_the_press = [stay.text for stay in timed.stays()]
        assert after_the_press == [
            "Let time run, and watch which pod works.",
            "pod-a is paused.",
            "pod-a leads, and works.",
        ]
        assert timed.too_fast() == []


def test_the_demo_keeps_one_caption_while_it_reloads(stopped_page):
    timed = Timed(stopped_page, kubernetes.the_demo_of_the_talk())
    timed.root.get_by_role("checkbox").dispatch_event("click")
    timed.wait(3000)

    assert timed.root.locator(".rd-strip li").count() >= 3
    assert timed.too_fast() == []
