"""A wrong step is reported at once, although these runs end well. The right program makes the same steps."""

import pytest

from programs.mistakes import built
from raft_lab import Cluster, program
from raft_lab.tools.programs.checks import near_misses, snapshot_data

pytestmark = pytest.mark.slow

REPORTS_MATCH = ("reset_timer=self.reset", "reset_timer=self.reset, next_index=self.next, match_index=self.match")


def elect(cluster, name):
    cluster.timeout(name)
    cluster.deliver_all()
    assert cluster.leader == name


def in_flight(cluster, src, dst):
    return [message for message in cluster.messages if (message.src, message.dst) == (src, dst)]


def broken(cluster):
    for _, violation in cluster.violations:  # the lab highlights these servers
        assert set(violation.servers) == {name for name in cluster.servers if name in violation.reason}
    return {violation.invariant: violation.reason for _, violation in reversed(cluster.violations)}


def vote_of_earlier_election(server):
    cluster = Cluster(3, server=server)
    cluster.timeout("S1")
    cluster.deliver(*in_flight(cluster, "S1", "S2"))
    cluster.timeout("S1")
    cluster.deliver(*in_flight(cluster, "S2", "S1"))
    return cluster


def append_of_deposed_leader(server):
    cluster = Cluster(3, server=server)
    elect(cluster, "S1")
    cluster.propose("set x 1")
    [late] = in_flight(cluster, "S1", "S2")
    cluster.timeout("S2")
    cluster.deliver(late)
    return cluster


def candidate_without_the_last_entry(server):
    cluster = Cluster(3, server=server)
    elect(cluster, "S1")
    cluster.propose("set x 1")
    cluster.deliver(*in_flight(cluster, "S1", "S2"))
    cluster.timeout("S3")
    cluster.deliver(*in_flight(cluster, "S3", "S2"))
    return cluster


def heartbeat_overtaken_by_an_entry(server):
    cluster = Cluster(3, server=server)
    elect(cluster, "S1")
    cluster.heartbeat("S1")
    cluster.propose("set x 1")
    for message in reversed(in_flight(cluster, "S1", "S2")):
        cluster.deliver(message)
    return cluster


@pytest.mark.parametrize(
    ("play", "mistake", "rule", "words"),
    [
        (vote_of_earlier_election, "counts-old-votes", near_misses.OLD_MESSAGES, "term 1, it becomes leader"),
        (append_of_deposed_leader, "obeys-old-leaders", near_misses.OLD_MESSAGES, "term 1, it changes its log"),
        (candidate_without_the_last_entry, "ignores-logs", near_misses.UP_TO_DATE, "ends with entry 2 of term 1"),
        (heartbeat_overtaken_by_an_entry, "always-truncates", near_misses.ENTRIES_STAY, "S2 deletes entry 2"),
    ],
)
def test_a_wrong_step_is_named(python, play, mistake, rule, words):
    assert words in broken(play(program(*python, mistake)))[rule]
    assert not play(program(*python)).violations


def test_a_match_index_must_not_promise_more_than_the_follower_has(changed):
    def confirm_heartbeat_late(server):
        cluster = Cluster(5, server=server)
        elect(cluster, "S1")
        cluster.heartbeat("S1")
        cluster.deliver(*in_flight(cluster, "S1", "S2"))
        cluster.propose("set x 1")
        cluster.deliver(*in_flight(cluster, "S2", "S1"))
        return cluster

    right = changed(*REPORTS_MATCH)
    assert not confirm_heartbeat_late(right).violations
    wrong = program(*right.runner.command, "match-is-own-last")
    assert "says that S2 has entry 2 of term 1" in broken(confirm_heartbeat_late(wrong))[near_misses.TRUE_MATCH]


def test_a_confirmation_of_an_earlier_term_must_not_count(changed):
    def confirm_late(server):
        cluster = Cluster(3, server=server)
        elect(cluster, "S1")
        cluster.heartbeat("S1")
        cluster.deliver(*in_flight(cluster, "S1", "S2"))
        [late] = in_flight(cluster, "S2", "S1")
        cluster.crash("S1")
        cluster.restart("S1")
        cluster.timeout("S1")
        cluster.deliver(in_flight(cluster, "S1", "S3")[-1])
        cluster.deliver(*in_flight(cluster, "S3", "S1"))
        cluster.deliver(late)
        return cluster

    right = changed(*REPORTS_MATCH)
    assert not confirm_late(right).violations
    wrong = program(*right.runner.command, "trusts-old-replies")
    assert "it believes that S2 has entry 1" in broken(confirm_late(wrong))[near_misses.OLD_MESSAGES]


def snapshot_sent_after_another_write(server):
    cluster = Cluster(3, server=server)
    elect(cluster, "S1")
    cluster.partition(["S1", "S2"], ["S3"])
    for value in "12":
        cluster.propose(f"set x {value}")
        cluster.deliver_all()
        if value == "1":
            cluster.compact("S1")
    for message in cluster.messages:
        cluster.drop(message)
    cluster.heal()
    cluster.heartbeat("S1")
    cluster.deliver_all()
    assert cluster.world.servers["S3"].log.snapshot.last_included_index == 2
    return cluster


def test_a_snapshot_must_not_share_its_data_with_the_store(python, changed):
    shares_data = changed('"data": dict(self.data)}', '"data": self.data}')
    reason = broken(snapshot_sent_after_another_write(shares_data))[snapshot_data.SNAPSHOT_DATA]
    assert reason == "S1's snapshot ends with entry 2. After it, x is 1, but the snapshot has 2."
    assert not snapshot_sent_after_another_write(program(*python)).violations


@pytest.fixture(scope="module")
def committed():
    return snapshot_sent_after_another_write(program(*built("python", None))).world.ghosts.committed


@pytest.mark.parametrize(
    ("data", "is_wrong"),
    [
        ('{"x": "1"}', False),
        ('{"x": "2"}', True),
        ('"{\\"x\\": \\"2\\"}"', True),
        ('"eyJ4IjoiMiJ9"', True),  # the same in Base64
        ('[{"x": "2"}, {"x": "1"}]', False),  # one of them may be the store
        ('{"old": {"x": "2"}, "then": [{"key": "x", "value": "1"}]}', False),
        ('{"old": {"x": "2"}, "then": ["set x 1"]}', False),
        ('{"x": "version 7"}', False),
        ('"ey, a format of my own"', False),
        ("{}", False),  # the last of several chunks
    ],
)
def test_only_a_snapshot_that_we_can_read_is_judged(committed, data, is_wrong):
    assert any(snapshot_data.wrong_data("S1", f'{{"data": {data}}}', 2, committed)) == is_wrong
