"""A mix that leaves something out either works, or is refused with a reason."""

import pytest

from raft_lab import Server, fuzz
from raft_lab.check.fuzz.mixes import USUAL_WEIGHTS, Mix

pytestmark = pytest.mark.slow

NOTHING = dict.fromkeys(USUAL_WEIGHTS, 0)


@pytest.mark.parametrize(
    "fields",
    [
        {"staged": 100, "scenarios": ()},
        {"weights": NOTHING | {"crash": 1}},
        {"commands": (), "weights": {"propose": 0}},
    ],
)
def test_runs_need_no_scenarios_and_only_one_kind_of_action(fields):
    report = fuzz(Server, seeds=10, actions=10, mix=Mix("sparse", **fields), progress=False)
    assert report.runs == 10
    assert not report.findings


@pytest.mark.parametrize(
    ("fields", "word"),
    [
        ({"sizes": ()}, "sizes"),
        ({"commands": ()}, "commands"),
        ({"weights": NOTHING}, "above 0"),
        ({"weights": {"crash": -1}}, "negative"),
        ({"staged": 10, "scenarios": ("figure_88",)}, "figure_88"),
    ],
)
def test_a_mix_without_runs_is_refused(fields, word):
    with pytest.raises(ValueError, match=word):
        fuzz(Server, mix=Mix("empty", **fields), progress=False)
