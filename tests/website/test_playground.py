"""The playground in a real browser: its address is its run, and no link can do harm."""

import re

import pytest

from browser.driver import Axe, expect
from compatibility.test_old_links import OLD_LINKS
from raft_lab import Cluster
from raft_lab.course.lessons.replication.checks.figure_8 import with_five_servers
from raft_lab.kube import Electors
from raft_lab.sim.saved import links
from sim.hostile_links import HOSTILE
from sim.told import S1
from view.random_runs import run_for_a_link

pytestmark = pytest.mark.browser

SLOW = "raft-lab:1;25;step:10000"


def button(page, name):
    return page.get_by_role("button", name=name, exact=True)


def go_to(page, text, state="open"):
    """Change the address as a visitor does, and wait until the page has dealt with it."""
    page.evaluate(
        """(text) => new Promise((changed) => {
          addEventListener("hashchange", changed, { once: true });
          location.hash = text;
        }).then(() => {})""",
        text,
    )
    page.locator(f'.run-place[data-state="{state}"]').wait_for()


def copied_link(page):
    page.locator('#copy-link[aria-disabled="false"]').click()
    page.get_by_text("Copied. The link opens").wait_for()
    return page.evaluate("navigator.clipboard.readText()")


def problems(page):
    return [violation["id"] for violation in Axe().run(page).response["violations"]]


def test_the_address_is_the_run(open_page, server):
    server.gate.clear()
    page = open_page("play.html", permissions=["clipboard-read", "clipboard-write"])
    page.get_by_text(S1.client_asks(words="Ben orders seat 14").headline).first.wait_for()  # without Python
    assert sum(size for _, size in server.sent) < 200_000
    first_link = copied_link(page)

    switch = page.get_by_role("switch", name="One vote per term: one candidate")
    switch.click()  # this click waits for Python
    server.gate.set()
    page.wait_for_url(re.compile(r"without~one\+vote\+per\+term;end="))
    assert switch.get_attribute("aria-checked") == "false"
    button(page, "Back").click()
    page.wait_for_url(f"{server.address}play.html")
    page.get_by_role("switch", name="Save before you send: its vote").click()  # a second branch
    page.wait_for_url(re.compile(r"without~durable\+vote;end="))
    button(page, "Step").click()
    page.wait_for_url(re.compile(r"vote;step:1;end="))
    link = page.url
    assert copied_link(page) == link
    assert Cluster.from_share(link).history[-3].world == Cluster.from_share(first_link).world
    assert problems(page) == []

    page.get_by_role("link", name="Kubernetes").click()
    page.get_by_role("button", name="Crash").first.click()
    page.wait_for_url(re.compile("crash:pod-a"))
    assert Electors.from_share(page.url)["pod-a"].state == "crashed"
    page.go_back()
    page.get_by_role("switch", name="Save before you send: its vote", checked=False).wait_for()
    assert copied_link(page) == page.url == link

    button(page, "Embed").first.click()
    frame = re.search(r'src="(.*?)"', page.locator("dialog textarea").input_value())[1]
    page.goto(frame)
    page.locator(".raft-lab[data-step]").wait_for()
    assert page.get_by_role("link", name="Open this run in the playground").get_attribute("href") == link
    assert page.locator(".site-header").count() == 0
    assert page.locator("#caveat").inner_text() == ""
    assert problems(page) == []

    with_logs = Cluster(3, logs={"S1": [(1, "set x 1")]})
    for cluster in (with_logs, with_five_servers()):
        go_to(page, links.write(cluster.now))
        page.get_by_text("This run begins in a prepared state").wait_for()


@pytest.mark.nightly
def test_a_bad_link_gets_a_message_and_a_way_on(open_page):
    page = open_page("play.html#raft-lab:2;3;seed=1;cra", viewport={"width": 390, "height": 660})
    page.get_by_text("It was cut short. Copy the whole link again.").wait_for()
    assert problems(page) == []
    for name, (text, why) in HOSTILE.items():
        if text.isascii():  # the browser escapes other characters
            go_to(page, text, "refused")
            assert why.lower() in page.locator(".run-reason").inner_text().lower(), name

    go_to(page, "raft-lab:1;1;timeout:S1;propose:S1:<img+src%3Dx+onerror%3Dalert(1)>")
    page.get_by_text("<img src=x").first.wait_for(state="attached")
    assert page.locator("main img").count() == 0

    page.clock.install()
    go_to(page, SLOW, "opening")
    page.get_by_text("Opening the run…").wait_for()
    page.clock.run_for(31_000)
    page.get_by_text("This run takes too long to open").wait_for()
    page.get_by_role("link", name="Start with a new cluster").click()
    page.get_by_text(S1.client_asks(words="Ben orders seat 14").headline).first.wait_for()
    assert page.evaluate("document.documentElement.scrollWidth") == 390


@pytest.mark.nightly
def test_typed_logs_get_answers_and_each_run_opens_in_the_lab(open_page):
    page = open_page("play.html", permissions=["clipboard-read", "clipboard-write"])
    page.get_by_role("link", name="Your logs").click()
    page.get_by_text("S2 and S3.", exact=True).wait_for()
    assert problems(page) == []

    page.get_by_role("textbox").fill("112 / 11")
    page.keyboard.press("Enter")
    page.locator(".run-reason", has_text="can be one term or several").wait_for()
    page.get_by_role("textbox").fill("a: 1 2 4 / b: 1 2 / c: 1 2 / d: 1 / e: 1 3")
    page.keyboard.press("Enter")
    button(page, "Show how b loses entries").click()
    page.get_by_text("e wins, and erases b’s entry 2.").first.wait_for()
    assert copied_link(page) == page.url

    page.get_by_role("link", name="Open this run in the lab").click()
    page.get_by_text("b has lost entries. Press Back to see how.").wait_for()


def test_on_a_phone_the_servers_and_the_main_button_are_on_the_first_screen(open_page):
    page = open_page("play.html#five", viewport={"width": 390, "height": 660})
    main_button = page.get_by_role("button", name="Next event")
    expect(main_button).to_be_in_viewport(ratio=1)
    band_top = page.locator(".rl-band").bounding_box()["y"]
    cards = [card.bounding_box() for card in page.locator(".rl-server .rl-card").all()]
    assert [0 < card["y"] < band_top - card["height"] for card in cards] == [True] * 5


@pytest.mark.parametrize("width", [320, 340, 375])
def test_on_a_small_phone_the_menu_has_one_line_and_no_starting_point_is_cut_off(open_page, width):
    page = open_page("play.html", viewport={"width": width, "height": 660})
    assert page.locator(".site-header").bounding_box()["height"] <= 56
    starts = page.locator(".play-starts")
    assert starts.evaluate("(starts) => starts.scrollWidth - starts.clientWidth") == 0
    assert starts.locator("a").evaluate_all("(all) => all.every((one) => one.scrollWidth <= one.clientWidth)")


def test_without_python_a_link_says_so_and_a_starting_point_is_shown(open_page, server):
    server.refused.append("python/")
    page = open_page("play.html#raft-lab:1;3")
    page.locator(".run-cover").get_by_text("Python could not be loaded").wait_for()
    page.get_by_role("link", name="5 servers").click()
    page.locator(".raft-lab[data-step]").wait_for()


@pytest.mark.nightly
def test_old_links_and_random_runs_open_in_the_same_state(open_page):
    page = open_page("play.html", permissions=["clipboard-read", "clipboard-write"])
    new_links = [links.write(run_for_a_link(seed).now) for seed in range(3)]
    for link in [*new_links, *(old["link"] for old in OLD_LINKS.values())]:
        go_to(page, link)
        # The page makes this link from the steps that its own Python has repeated. It ends with a hash of their state.
        again = copied_link(page).partition("#")[2]
        assert again.partition(";end=")[2][:6] == link.partition(";end=")[2][:6]
        assert Cluster.from_share(again).world == Cluster.from_share(link).world
