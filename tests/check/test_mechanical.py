"""Each mechanical change gets no all-clear from `fuzz`, or has a written reason why it is safe."""

import pytest

from check.mechanical import MECHANICAL, SAFE, mechanically_changed
from raft_lab import fuzz


def test_each_reason_belongs_to_a_change():
    assert set(SAFE) <= set(MECHANICAL)


@pytest.mark.at_night(50)
@pytest.mark.nightly
@pytest.mark.parametrize("name", [name for name in MECHANICAL if name not in SAFE])
def test_a_change_without_a_reason_gets_no_all_clear(name):
    assert not str(fuzz(mechanically_changed(name), progress=False)).startswith(("No harm found", "Slower"))


@pytest.mark.nightly
@pytest.mark.at_night(8)
@pytest.mark.parametrize("name", SAFE)
def test_a_safe_change_is_not_accused(name):
    assert not str(fuzz(mechanically_changed(name), progress=False)).startswith("Not safe")
