"""Regions and partial partitions on the stage."""

from __future__ import annotations

import pytest

from raft_lab.course.lessons.design.pictures.claims import CLAIMS
from raft_lab.sim import scenarios
from view.lab_page import LabPage, Recorded

pytestmark = pytest.mark.browser


def test_each_city_is_an_island(lab: LabPage) -> None:
    lab.show(Recorded(CLAIMS["09-cities"].begin()))
    assert lab.page.locator(".rl-stage .rl-region").count() == 2


def test_there_are_no_islands_if_a_partition_mixes_the_cities(lab: LabPage) -> None:
    cluster = CLAIMS["09-cities"].begin()
    cluster.partition({"S1", "S4"}, {"S2", "S3", "S5"})
    lab.show(Recorded(cluster))
    assert lab.page.locator(".rl-stage .rl-region").count() == 0


def test_a_partial_partition_shows_its_broken_links_and_the_ways_around_them(lab: LabPage) -> None:
    cluster = scenarios.led(5)
    cluster.crash("S5")
    for server in ("S3", "S4"):
        cluster.cut("S1", server)
        cluster.cut(server, "S1")
    lab.show(Recorded(cluster))

    def links(selector: str) -> set[str]:
        return set(lab.page.locator(selector).evaluate_all("links => links.map((link) => link.dataset.link)"))

    assert links(".rl-link:has(.rl-cut)") == {"S1-S3", "S1-S4"}
    assert links(".rl-link:has(.rl-wire)") == {"S1-S2", "S1-S5", "S2-S3", "S2-S4", "S3-S4"}
