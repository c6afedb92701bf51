"""Lesson 06 in a real JupyterLab, as a student works through it."""

from __future__ import annotations

import re
import urllib.error
import urllib.request

import pytest

from browser.driver import Locator, Page, expect
from browser.jupyter import Jupyter
from browser.walking import Lesson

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


def test_a_student_follows_a_put_and_sells_a_seat_twice_despite_a_lock(page: Page, jupyter: Jupyter) -> None:
    lesson = Lesson(page, jupyter, "06-etcd")

    expect(lesson.cell("l6-first-page").locator(".rl-key-page")).to_have_attribute("data-colour", "lightgreen")
    after_the_crash = lesson.cell("l6-kill-run").locator(".rl-key-page")
    expect(after_the_crash).to_have_attribute("data-colour", "plum")
    expect(after_the_crash).to_contain_text("on S2.")

    way = lesson.cell("l6-way-lab").locator(".raft-lab")
    way.get_by_role("radio", name="It tells the client").check()
    way.get_by_role("button", name="Controls").click()
    way.get_by_role("button", name="Step").click()
    expect(way.locator(".pic-arrow")).to_have_text(["forward"])
    expect(way.locator(".rl-ask-verdict")).to_be_empty()
    way.get_by_role("button", name="Find out").click()
    expect(way.locator(".rl-ask-verdict")).to_contain_text("Not quite.", timeout=30_000)

    race = lesson.cell("l6-race-lab").locator(".raft-lab")
    press(race, "Ben", "get seat14")
    press(race, "Cleo", "get seat14", "put seat14", "print")
    press(race, "Ben", "put seat14", "print")
    expect(race).to_contain_text("Two tickets. One seat.")

    lesson.expect_wrong_and_right("l6-revisions-ask", "3", "4")
    safe = lesson.cell("l6-txn-lab").locator(".raft-lab")
    safe.get_by_role("button", name="Show the answer").click()
    expect(safe).to_contain_text("These workers never sell the seat twice.")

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

    lesson.kernel("store = KV(cluster)")
    site = lesson.cell("l6-door-open").locator(".rl-key-page")
    lesson.kernel("store.put('app-config/background-color', '#e69f00'); store.wait(0.1)")
    expect(site.locator(".rl-picture")).to_have_css("background-color", "rgb(230, 159, 0)")
    lesson.kernel("cluster.crash(cluster.leader); store.put('app-config/background-color', '#fff'); store.wait(0.1)")
    expect(site.locator(".rl-picture")).to_have_css("background-color", "rgb(255, 255, 255)")
    expect(site.locator("li").first).to_contain_text("#e69f00")  # the colour before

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
