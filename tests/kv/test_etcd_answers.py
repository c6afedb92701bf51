"""Compare our store with the recorded answers of a real etcd. `recorded_etcd.py` says how to record them again."""

import pytest

from kv.etcd_calls import CALLS
from kv.recorded_etcd import ANSWERS, replay

RECORDING = ANSWERS.read_text(encoding="utf-8")


@pytest.mark.parametrize("name", CALLS)
def test_the_store_answers_as_etcd_did(name):
    replay(name, RECORDING)


@pytest.mark.parametrize(
    ("name", "recorded", "altered", "complaint"),
    [
        ("puts", "PutResponse header { revision: 2 }", "PutResponse header { revision: 3 }", "we said"),
        ("puts", 'PutRequest key: "a"', 'PutRequest key: "z"', "the recording has"),
        ("watchers of the present", "type: DELETE", "type: PUT", "our watchers received"),
    ],
    ids=["response", "request", "event"],
)
def test_the_replay_notices_a_difference(name, recorded, altered, complaint):
    with pytest.raises(AssertionError, match=complaint):
        replay(name, RECORDING.replace(recorded, altered))
