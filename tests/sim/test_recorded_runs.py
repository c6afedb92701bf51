"""A run that happened elsewhere consists of recorded states. You can visit its steps, but not add or share any."""

from dataclasses import replace

import pytest

from raft_lab import ActionRefused, Cluster, TraceError
from raft_lab.sim.recording import COMMIT_RULE, Arrive, Record, RecordedMessage, recorded
from raft_lab.sim.saved import share

HELLO = RecordedMessage("S1", "S2", 1, "hello")


def recorded_run() -> Cluster:
    """S1 sends a message and goes down. The message arrives, and S1 comes back."""
    cluster = Cluster.at(replace(Cluster(2).world, behaviour=recorded(knows_logs=False)))
    later = replace(cluster["S1"], current_term=1)
    cluster.perform(Record(later, "S1 stops.", "s1.log:1", sent=(HELLO,), is_down=True))
    cluster.perform(Arrive(HELLO, "s2.log:1"))
    cluster.perform(Record(later, "S1 starts.", "s1.log:2"))
    return cluster


def test_each_step_has_the_recorded_state_and_no_timer_runs():
    cluster = recorded_run()
    assert [(s.world.servers["S1"].current_term, s.world.crashed, list(s.world.network)) for s in cluster.history] == [
        (0, set(), []),
        (1, {"S1"}, [HELLO]),
        (1, {"S1"}, []),
        (1, set(), []),
    ]
    assert (cluster.next_due(), cluster.now.action.restarts, cluster.now.action.tells_changes) == (None, False, True)
    assert cluster.tape[2].action.words == "S2 receives “hello” from S1."
    assert cluster.code().endswith("cluster.goto(3)")


def test_it_takes_no_new_action_and_cannot_be_saved_or_shared(tmp_path):
    cluster = recorded_run()
    with pytest.raises(ActionRefused, match="recorded elsewhere"):
        cluster.crash("S1")
    for keep in (
        cluster.share,
        lambda: cluster.share(site="https://example.org"),
        lambda: cluster.save(tmp_path / "a"),
    ):
        with pytest.raises(TraceError, match="read from logs"):
            keep()
    assert share.part(cluster.tape.start) == ""


def test_only_the_invariants_that_a_recording_can_show_are_promised():
    of_terms, of_logs = recorded(False), recorded(True, (COMMIT_RULE,), "a note")
    assert (of_terms.promises, of_terms.note) == ({"Election Safety", "One Vote", "Terms Only Grow"}, "")
    assert of_logs.promises > of_terms.promises | {"Log Matching", COMMIT_RULE}
    assert of_logs.note == "a note"
