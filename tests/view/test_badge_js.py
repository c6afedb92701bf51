"""The badge of a student's Raft fits its band, and all borrowed methods can be read."""

import pytest

from browser.driver import expect
from browser.plain_page import PlainPage
from course.own_rafts import TASKS, shop_with, solutions
from raft_lab import Cluster
from view.access import violations
from view.fit import await_fit

pytestmark = pytest.mark.browser


@pytest.fixture(scope="module")
def plain(browser):
    with browser.new_context(viewport={"width": 1038, "height": 650}, reduced_motion="reduce") as context:
        yield PlainPage(context.new_page())


@pytest.mark.parametrize("show", ["logs", "code"])
def test_the_keyboard_opens_the_names_of_18_borrowed_methods(plain, show):
    servers = shop_with(solutions(["tally"]))
    cluster = Cluster(3, server=servers)
    cluster.run_until(leader=True)
    lab = plain.show(cluster.lab(show=show, height=521))
    badge = lab.get_by_role("button", name="18 of our methods")
    expect(badge).to_be_visible()
    await_fit(lab)
    assert violations(plain.page) == []

    badge.press("Enter")
    words = lab.get_by_role("dialog").inner_text()
    assert all(name in words for name in servers.borrowed)
    plain.page.keyboard.press("Escape")
    expect(badge).to_be_focused()
    expect(lab.get_by_role("dialog")).to_have_count(0)
    assert plain.errors == []


def test_the_workbench_names_a_single_borrowed_method(plain):
    cluster = Cluster(3, server=shop_with(solutions([task for task in TASKS if task != "compact"])))
    cluster.timeout("S1")
    expect(plain.show(cluster.lab(show="code")).locator(".rl-modified")).to_contain_text("on_compact")
