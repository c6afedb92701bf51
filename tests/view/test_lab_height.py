"""A lab can be kept low. `browser/test_laptop.py` checks that a cell then fits below it."""

import pytest

from raft_lab import Cluster

pytestmark = pytest.mark.slow


def test_only_a_given_height_is_sent_to_the_browser() -> None:
    assert Cluster(3).lab(height=340).options["height"] == 340
    assert "height" not in Cluster(3).lab().options


@pytest.mark.parametrize("height", [299, 0, True, "340px", float("nan")])
def test_an_unusable_height_is_refused(height) -> None:
    with pytest.raises(ValueError, match="height must be a whole number of pixels, at least 300"):
        Cluster(3).lab(height=height)


def test_a_height_may_be_the_result_of_a_division() -> None:
    assert Cluster(3).lab(height=680 / 2).options["height"] == 340
