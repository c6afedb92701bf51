"""The pictures of a class with its own `has_quorum` name no number that it needs."""

import pytest

from sim.test_own_quorums import Weighted, split
from view.lab_page import LabPage, Recorded
from view.test_still_picture import words_in


def committed_by_two():
    cluster = split(Weighted)
    cluster.propose("set x 1", server="S1")
    cluster.deliver_all()
    return cluster


@pytest.mark.browser
def test_the_lab_calls_two_heavy_copies_enough(lab: LabPage) -> None:
    lab.show(Recorded(committed_by_two()))
    assert lab.page.locator(".rl-count-verdict").text_content() == "enough"
    assert lab.page.locator(".rl-count .rl-finish, .rl-server .rl-finish").count() == 0
    assert lab.said_of("S5").endswith("3 votes of 5; so far S3, S4, S5")


def test_the_still_picture_does_so_too() -> None:
    words = " ".join(words_in(committed_by_two()))
    assert "enough" in words
    assert "needs 3" not in words
