"""Accessibility of the election lab and the demo application: contrast, names and roles."""

from __future__ import annotations

import pytest

from course.lessons.kubernetes.test_demo import shown
from raft_lab.course.lessons.kubernetes.pictures.demo import Demo
from raft_lab.kube import scenarios
from view.access import violations
from view.lab_page import DARK, LIGHT, LabPage
from view.test_electors_lab_js import Picture
from view.test_electors_layout_js import much_at_once

pytestmark = pytest.mark.browser


@pytest.mark.sample(1)
@pytest.mark.parametrize("css", [LIGHT, DARK], ids=["light", "dark"])
def test_axe_finds_nothing_in_the_picture(lab: LabPage, css: str) -> None:
    Picture(lab, much_at_once(), css)
    lab.button("More").click()
    for summary in lab.page.locator(".re-foot summary").all():
        summary.click()
    assert violations(lab.page, ".rl-electors") == []


def test_axe_finds_nothing_in_the_demo(lab: LabPage) -> None:
    demo = Demo(scenarios.demo_of_2019())
    try:
        demo.get()
        demo.electors.crash("pod-b")
        shown(lab, demo, DARK)
        assert violations(lab.page, ".rl-demo") == []
    finally:
        demo.close()
