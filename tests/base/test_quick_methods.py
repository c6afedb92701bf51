"""The engine's values behave like any other frozen dataclass, although they have faster methods."""

from dataclasses import field

import pytest

from raft_lab.base.values import Value


class Ballot(Value):
    __module__ = "raft_lab.raft.example"

    voters: frozenset[str]
    term: int = 1
    notes: tuple[str, ...] = field(default_factory=tuple)

    def __post_init__(self):
        object.__setattr__(self, "voters", frozenset(self.voters))


def test_defaults_factories_and_post_init_work():
    assert hasattr(Ballot.__init__, "__wrapped__")  # or this would only test `dataclass`
    assert Ballot(["S1"]).__getstate__() == [frozenset({"S1"}), 1, ()]
    assert Ballot([], notes=("late",), term=2).__getstate__() == [frozenset(), 2, ("late",)]


def test_a_missing_argument_is_reported_with_the_name_of_the_class():
    with pytest.raises(TypeError, match=r"Ballot.__init__\(\) missing 1 required positional argument: 'voters'"):
        Ballot()
