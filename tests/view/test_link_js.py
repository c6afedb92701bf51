"""The lab's Share drawer: a link on a page of the site, and a line in a notebook."""

from collections.abc import Iterator

import pytest

from raft_lab import Cluster, Server
from raft_lab.sim import scenarios
from raft_lab.sim.saved.limits import OF_LINKS
from raft_lab.view.assets import STATIC
from view.lab_page import LabPage, Recorded
from view.random_runs import run_for_a_link

pytestmark = pytest.mark.slow

SITE = "https://ada.github.io/course/"
NOTE_WHAT_IS_COPIED = """document.addEventListener("copy", () => (window.copied = document.activeElement.value))"""


@pytest.fixture
def on_the_site(lab: LabPage) -> Iterator[LabPage]:
    lab.page.evaluate(f"document.body.dataset.playground = '{SITE}play.html'")
    yield lab
    lab.page.evaluate("delete document.body.dataset.playground")


def share_drawer(lab: LabPage, cluster: Cluster, **options: str):
    lab.show(Recorded(cluster), cursor=cluster.now.id, options=options)
    lab.page.get_by_text("Share", exact=True).click()
    lab.button("Picture (SVG)").wait_for()
    return lab.page.locator(".rl-share")


@pytest.mark.sample(1)
@pytest.mark.parametrize("seed", range(4))
def test_the_drawer_writes_the_same_link_as_python(on_the_site, seed):
    cluster = run_for_a_link(seed)
    drawer = share_drawer(on_the_site, cluster)
    assert drawer.locator("code:visible").inner_text() == cluster.share(site=SITE)


def test_the_script_has_the_limits_of_the_playground():
    limits = f"maxChars: {OF_LINKS.max_chars:_}, maxActionChars: {OF_LINKS.max_action_chars:_}"
    assert f"{limits}, maxSteps: {OF_LINKS.max_steps:_}" in (STATIC / "lab" / "link.js").read_text(encoding="utf-8")


def test_a_link_and_a_frame_are_copied_even_without_the_modern_clipboard(on_the_site):
    page = on_the_site.page
    drawer = share_drawer(on_the_site, scenarios.led(3), link="puzzle=TWO_LEADERS")
    assert page.evaluate("navigator.clipboard") is None  # as on plain http
    page.evaluate(NOTE_WHAT_IS_COPIED)
    on_the_site.button("Copy link").click()
    link = page.evaluate("copied")
    assert ";puzzle=TWO_LEADERS;" in link
    assert Cluster.from_share(link).world == scenarios.led(3).world
    assert drawer.get_by_role("status").inner_text() == "Copied."
    on_the_site.button("Embed").click()
    assert page.evaluate("copied").startswith(f'<iframe src="{link.replace("play.html", "embed.html")}"')


def test_a_run_with_a_class_of_yours_says_why_it_has_no_link(on_the_site):
    drawer = share_drawer(on_the_site, Cluster(3, server=type("Mine", (Server,), {})))
    assert "This run needs the class Mine, and a link never contains code." in drawer.inner_text()
    assert "Copy link" not in drawer.inner_text()


def test_a_run_with_too_long_a_command_has_no_link(on_the_site):
    cluster = Cluster(1)
    cluster.propose("x" * 5000, "S1")
    assert "too long for a link" in share_drawer(on_the_site, cluster).inner_text()


def test_in_a_notebook_a_scenario_has_a_line(lab):
    cluster = scenarios.figure_8_start()
    drawer = share_drawer(lab, cluster)
    assert Cluster.from_share(drawer.locator("code:visible").inner_text()).world == cluster.world
    assert "Copy link" not in drawer.inner_text()
