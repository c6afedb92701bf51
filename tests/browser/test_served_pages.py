"""The page of a key and the pods' demo also work outside of a notebook, and only on this machine."""

import re
import urllib.error
import urllib.request

import pytest

from browser.driver import expect
from raft_lab import Cluster
from raft_lab.course.lessons.kubernetes.pictures.demo import Demo
from raft_lab.kube import scenarios
from raft_lab.kv import KV, KVServer
from raft_lab.view.site import Site

pytestmark = pytest.mark.browser


def test_the_page_is_also_served_on_this_machine_alone(plain) -> None:
    page = plain.page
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


def test_the_demo_is_also_served_on_this_machine_alone(plain) -> None:
    page = plain.page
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
