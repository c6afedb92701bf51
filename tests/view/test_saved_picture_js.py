"""The picture that the lab's Share drawer saves."""

from xml.etree import ElementTree

import pytest

from raft_lab import Cluster
from raft_lab.sim import scenarios
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser

SVG = "{http://www.w3.org/2000/svg}"


def saved(lab: LabPage, cluster: Cluster) -> ElementTree.Element:
    lab.show(Recorded(cluster))
    lab.page.get_by_text("Share", exact=True).click()
    with lab.page.expect_download() as download:
        lab.button("Picture (SVG)").click()
    return ElementTree.parse(download.value.path()).getroot()


def test_it_has_the_stage_the_caption_and_the_logs(lab: LabPage) -> None:
    cluster = scenarios.two_leaders_one_ticket()
    texts = list(saved(lab, cluster).iter(f"{SVG}text"))
    words = {"".join(text.itertext()).strip() for text in texts}
    assert {"2 of 5", "SEAT", cluster.now.sentence.headline, "entry 3", "sold"} <= words
    assert all(text.get("textLength") for text in texts if text.text)  # so that they fit in other fonts, too
    assert lab.page.locator(".rl-stage").count() == 1


def test_it_contains_the_shapes_that_clip_it(lab: LabPage) -> None:
    root = saved(lab, scenarios.two_leaders_one_ticket())
    used = {element.get("clip-path") for element in root.iter()} - {None}
    assert used
    assert used <= {f"url(#{shape.get('id')})" for shape in root.iter(f"{SVG}clipPath")}


def test_a_character_that_xml_forbids_is_replaced(lab: LabPage) -> None:
    cluster = Cluster(1)
    cluster.timeout("S1")
    cluster.propose("set x a\x01b")
    assert "\x01" not in "".join(saved(lab, cluster).itertext())
