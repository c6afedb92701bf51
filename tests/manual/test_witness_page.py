"""The witness in the guide to projects is not accused, but the mistakes that the guide names are still caught."""

from pathlib import Path

import pytest

from manual.examples import examples_of
from raft_lab import Cluster, Server, fuzz, without

pytestmark = pytest.mark.slow

PAGE = Path(__file__).parents[2] / "lessons" / "manual" / "your-own-project.md"


@pytest.fixture(scope="module")
def witnessed():
    examples = examples_of(PAGE.read_text(encoding="utf-8"))
    [code] = [example.code for example in examples if "class Witnessed" in example.code]
    names = {"Cluster": Cluster, "Server": Server, "__name__": "__main__"}
    exec(code, names)
    return names["Witnessed"]


def verdict(server):
    return str(fuzz(server, progress=False)).partition(":")[0]


@pytest.mark.nightly
def test_the_sound_witness_only_gets_stuck(witnessed):
    assert verdict(witnessed) == "Gets stuck"


@pytest.mark.parametrize("method", ["may_campaign", pytest.param("on_read_request", marks=pytest.mark.nightly)])
def test_a_witness_that_leads_or_answers_reads_is_caught(witnessed, method):
    assert verdict(type("Broken", (witnessed,), {method: getattr(Server, method)})) == "Not safe"


@pytest.mark.parametrize("rule", ["one vote per term", "election restriction"])
def test_two_leaders_and_a_lost_entry_are_caught(witnessed, rule):
    assert verdict(without(witnessed, rule)) == "Not safe"
