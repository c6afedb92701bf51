"""Correct servers are not called wrong, however unusual they are."""

import inspect

import pytest

from bugs.membership import ConfigurationWhenCommitted as ForgetsConfigurations
from check import correct
from raft_lab import Cluster, Server, explore, fuzz
from raft_lab.check.compare.designs import alike
from raft_lab.check.compare.differences import difference, differences, single_step_difference
from raft_lab.check.compare.situations.situation import Crash, Situation, make_state

pytestmark = pytest.mark.slow

CORRECT = [cls for _, cls in inspect.getmembers(correct, inspect.isclass) if cls.__module__ == correct.__name__]


@pytest.mark.sample(3)
@pytest.mark.parametrize("server", CORRECT, ids=lambda server: server.__name__)
def test_a_correct_server_is_not_called_wrong(server):
    assert differences(server, raft=alike(server)) is None
    report = fuzz(server, range(2), 150, progress=False)
    assert (report.counterexample, report.difference, report.failure) == (None, None, ""), report


def test_what_an_exercise_asks_for_is_not_free():
    assert differences(correct.FigureTwoOnly, ("RequestVoteReply",)).about == "log"


def test_without_commit_index_on_disk_configurations_must_not_wait_for_their_commit():
    stored = Situation(make_state(1, (1, 1), commit=1), Crash())
    assert difference(ForgetsConfigurations, stored, alike(ForgetsConfigurations)).about == "commit"


def test_servers_with_names_of_their_own_are_not_interchangeable():
    cluster = Cluster(3, server=correct.PrefersS1)
    assert not explore(cluster, term=1, states=200, single_steps=False).failure
    with pytest.raises(ValueError, match="may contain their names"):
        explore(cluster, symmetry=True)


class NeverAnswers(Server):
    """Ignore all entries, and never remember anything that might change this."""

    def on_append_entries(self, m):
        pass


def test_a_server_that_will_always_ignore_a_message_is_wrong():
    assert single_step_difference(NeverAnswers).kind == "AppendEntries"


class SnapshotForLaggards(Server):
    """A leader compacts early for servers that lack many entries."""

    def send_append_entries(self, peer):
        if self.last_applied - self.role.progress[peer].next_index >= 3:
            self.on_compact()
        super().send_append_entries(peer)


def test_methods_can_be_overridden_as_before_whatever_the_rules():
    assert not fuzz(SnapshotForLaggards, range(3), 150, mix="clients", progress=False).findings
