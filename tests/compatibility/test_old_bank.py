"""Version 1.7 wrote files and lines with dataclass commands, but could not open them. They open now."""

from pathlib import Path

import pytest

from compatibility import old_bank
from raft_lab import Cluster


@pytest.mark.parametrize("name", ["old_bank.json", "old_bank.txt"])
def test_dataclass_commands_of_1_7_come_back(name):
    loaded, expected = Cluster.load(Path(__file__).with_name(name), old_bank.Bank), old_bank.run()
    assert not loaded.differs
    assert loaded.world == expected.world
    assert [repr(step.action) for step in loaded.tape.steps] == [repr(step.action) for step in expected.tape.steps]
