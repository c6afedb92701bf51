"""Lesson 06 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import re
import urllib.error
import urllib.request

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.key_steps import under_more
from browser.walking import Lesson

pytestmark = pytest.mark.browser

DRAFT = """\
        yield Put(key, str(count + 1))
        return
"""
SOLUTION = """\
        read_at = found.kvs[0].mod_revision if found.kvs else 0
        response = yield Txn([mod_revision(key) == read_at], [Put(key, str(count + 1))])
        if response.succeeded:
            return
"""


def press(office: Locator, customer: str, *labels: str) -> None:
    """Press buttons on the card of a customer's worker."""
    for label in labels:
        office.get_by_role("region", name=f"{customer}'s worker").get_by_role("button", name=label).click()


def test_a_student_kills_the_leader_and_sells_a_seat_twice_despite_a_lock(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "06-etcd")

    demo = lesson.cell("l6-first-page").locator(".rl-stack")
    for button, news, page_says in (
        ("Put pink", "becomes entry 2", "No colour yet"),
        ("Send the copies", "The page turns pink.", "I am pink."),
        ("Kill the leader", "is Raft’s new leader.", "I am pink."),
        ("Put green", "The page turns green.", "I am green."),
    ):
        demo.get_by_role("button", name=button).click()
        expect(demo.locator(".rl-headline")).to_contain_text(news)
        expect(demo.locator("[data-look=page]")).to_contain_text(page_says)
    expect(demo.locator(".st-log[data-role=crashed]")).to_contain_text("S1")

    race = lesson.cell("l6-race-lab").locator(".raft-lab")
    press(race, "Ben", "get seat14")
    press(race, "Cleo", "get seat14", "put seat14", "print")
    press(race, "Ben", "put seat14", "print")
    expect(race).to_contain_text("Two tickets. One seat.")

    safe = lesson.cell("l6-txn-lab").locator(".raft-lab")
    under_more(safe, "Show the answer").click()
    expect(safe).to_contain_text("These workers never sell the seat twice.")

    counter = lesson.cell("l6-count-lab")
    counter.get_by_role("slider").press("Home")
    expect(counter).to_contain_text("41 + 2 = 42")
    counter.get_by_role("button", name="Check the revision").click()
    expect(counter).to_contain_text("etcd refuses the second 42")

    lock = lesson.cell("l6-lock-lab").locator(".raft-lab")
    press(lock, "Ben", "grant", "put lock", "Crash")
    press(lock, "Cleo", "grant", "put lock")
    expect(lock).to_contain_text("waits for a change in etcd")
    lock.get_by_role("button", name="Let 5 s pass").click()
    press(lock, "Cleo", "put lock", "free?", "print", "revoke")
    expect(lock).to_contain_text("One ticket, and Cleo has it.")

    pause = lesson.cell("l6-pause-lab").locator(".raft-lab")
    press(pause, "Ben", "grant", "put lock", "free?", "get lock", "Freeze")
    pause.get_by_role("button", name="Let 5 s pass").click()
    press(pause, "Cleo", "grant", "put lock", "free?", "get lock", "print")
    press(pause, "Ben", "Wake up", "print")
    expect(pause).to_contain_text("SOLD TWICE")
    expect(pause).to_contain_text("Ben's worker lost the lock while it was frozen")

    first = lesson.cell("l6-build-answer").locator(".jp-OutputArea-output:visible").first
    expect(first).to_contain_text("2 clients counted once each, but the counter says 1, not 2.")
    verdict = lesson.hand_in("l6-build-answer", DRAFT, SOLUTION)
    expect(verdict).to_contain_text("No count was lost: not by three clients at once")
    assert lesson.errors() == []


def test_the_page_is_also_served_on_this_machine_alone(own_page: Page, page: Page) -> None:
    from raft_lab import Cluster
    from raft_lab.kv import KV, KVServer
    from raft_lab.view.site import Site

    store = KV(Cluster(3, server=KVServer))
    site = Site(store)
    try:
        page.goto(site.serve())
        root = page.locator(".rl-key-page")
        expect(root).to_contain_text("I have not been given a colour yet.")
        store.put(site.key, "#56b4e9")
        store.wait(0.1)
        expect(root.locator(".rl-picture")).to_have_css("background-color", "rgb(86, 180, 233)")
        store.put(site.key, "no colour at all")
        store.wait(0.1)
        expect(root).to_contain_text("“no colour at all” is not a colour, so I will stay as I am.")
        expect(root.locator(".rl-picture")).to_have_css("background-color", "rgb(86, 180, 233)")

        foreign = urllib.request.Request(site.serve(), headers={"Host": "elsewhere.example"})
        with pytest.raises(urllib.error.HTTPError, match="403"):
            urllib.request.urlopen(foreign)
        assert re.fullmatch(r"http://127\.0\.0\.1:\d+/", site.serve())
    finally:
        page.goto("about:blank")  # or it would go on asking the closed server
        site.close()
