"""Clients at full load while everything fails: nothing that was promised is broken."""

import pytest

from kv.load import Load
from raft_lab import check_linearizable
from raft_lab.kv.clients.model import etcd
from raft_lab.kv.protocol.requests import Put
from raft_lab.kv.protocol.responses import PutResponse
from repetitions import batches


def verdict(load: Load) -> str:
    """What was broken, or ''."""
    linearizable = check_linearizable(load.clients.history(), etcd())
    if not linearizable.linearizable:
        return str(linearizable)
    history = load.history()
    for asked in load.clients.asked:
        put, told = asked.call.request, asked.call.outcome
        if isinstance(put, Put) and isinstance(told, PutResponse):
            written = [event.kv.value for event in history[told.revision] if event.kv.key == put.key]
            if written != [put.value]:
                return f"{put} was acknowledged at revision {told.revision} and is lost"
    for watch in load.watches:
        told, expected = load.told(watch)
        if told != expected:
            return f"{watch}: it was told {told} instead of {expected}"
    return ""


@pytest.mark.slow
@pytest.mark.parametrize("seeds", batches(50, size=10))
def test_under_load_and_faults_every_promise_is_kept(seeds: range) -> None:
    verdicts = {seed: verdict(Load(seed).go()) for seed in seeds}

    assert {seed: text for seed, text in verdicts.items() if text} == {}


@pytest.mark.parametrize(("rule", "known_seed"), [("session de-duplication", 1), ("read-index round", 1)])
def test_the_same_runs_show_it_when_a_promise_is_not_kept(rule: str, known_seed: int) -> None:
    loads = (Load(seed, without=(rule,)) for seed in (known_seed, *range(12)))
    if rule == "read-index round":
        loads = (load.with_a_reader() for load in loads)
    verdicts = (verdict(load.go()) for load in loads)

    assert any("Not linearizable" in text for text in verdicts)
