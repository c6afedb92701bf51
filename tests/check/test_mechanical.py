"""Each mechanical change gets no all-clear from `fuzz`, or has a written reason why it is safe."""

import pytest

from check.mechanical import MECHANICAL, SAFE, mechanically_changed
from raft_lab import fuzz


def test_each_reason_belongs_to_a_change():
    assert set(SAFE) <= set(MECHANICAL)


@pytest.mark.nightly
@pytest.mark.parametrize("name", MECHANICAL)
def test_a_change_is_noticed_unless_it_is_safe(name):
    answer = str(fuzz(mechanically_changed(name), progress=False))

    assert not answer.startswith("Not safe" if name in SAFE else ("No harm found", "Slower"))
