"""A run stops at a flood of messages, but not because it is large."""

import pytest

from raft_lab import KV, ActionRefused, Cluster, Envelope, KVServer, Server, Timing
from raft_lab.sim import floods
from raft_lab.sim.cluster import clock

pytestmark = pytest.mark.slow


class Ping(Envelope):
    pass


class Gossip(Server):
    """Each ping causes one to every peer."""

    def on_append_entries(self, m):
        super().on_append_entries(m)
        self.send(Ping(self.id, m.src, self.current_term))

    def on_ping(self, m):
        for peer in self.peers:
            self.send(Ping(self.id, peer, self.current_term))


class GossipingStore(Gossip, KVServer):
    pass


class PassesAToken(Server):
    """One ping for each vote goes back and forth for ever."""

    def on_request_vote(self, m):
        super().on_request_vote(m)
        self.send(Ping(self.id, m.src, self.current_term))

    def on_ping(self, m):
        self.send(Ping(self.id, m.src, self.current_term))


class OneEntryAtATime(Server):
    max_entries_per_message = 1


@pytest.mark.parametrize(
    "go_on",
    [
        lambda cluster: cluster.run(500),
        lambda cluster: cluster.step(5000),
        lambda cluster: cluster.run_until(lambda: False),
        lambda cluster: cluster.run_until(lambda: False, at_most_ms=500),
        lambda cluster: cluster.deliver_all(limit=1_000_000),
    ],
)
def test_a_run_stops_at_a_flood_and_names_its_handler(go_on):
    cluster = Cluster(5, server=Gossip)
    cluster.timeout("S1")

    with pytest.raises(ActionRefused, match=r"flood each other.*on_ping"):
        go_on(cluster)

    assert cluster.now.id <= 1001


def test_waiting_for_the_successor_of_a_leader_that_is_cut_off_stops_at_a_flood():
    cluster = Cluster(5, server=Gossip)
    cluster.elect("S1")
    cluster.run(30)
    cluster.partition({"S1"})

    with pytest.raises(ActionRefused, match="flood each other"):
        cluster.run_until(leader=True)


def test_a_store_stops_at_a_flood():
    with pytest.raises(ActionRefused, match="flood each other"):
        KV(Cluster(3, server=GossipingStore)).wait(seconds=5)


def test_a_shared_flood_opens_and_can_be_watched_again(monkeypatch):
    cluster = Cluster(5, server=Gossip)
    with monkeypatch.context() as patch:
        patch.setattr(clock, "stop_at_a_flood", lambda step: None)
        cluster.step(510)

    loaded = Cluster.from_share(cluster.share(), Gossip)
    loaded.goto(0)

    assert loaded.step(510).world.network == cluster.world.network


@pytest.mark.parametrize("server", [Server, PassesAToken, OneEntryAtATime])
@pytest.mark.parametrize("trouble", ["none", "paused", "cut", "held"])
def test_many_writes_at_once_are_no_flood(server, trouble, monkeypatch):
    monkeypatch.setattr(clock, "STEPS_BETWEEN_CHECKS", 20)
    monkeypatch.setattr(floods, "FLOOD", 50)
    cluster = Cluster(3, server=server, timing=Timing(latency_ms=(20, 40)))
    cluster.run_until(leader=True)
    follower = next(name for name in cluster.servers if name != cluster.leader)
    writes = [cluster.propose(f"set x {number}") for number in range(60)]
    if trouble == "paused":
        cluster.pause(follower)
    if trouble == "cut":
        cluster.partition({follower})
    if trouble == "held":
        for message in dict.fromkeys(message for message in cluster.messages if message.dst == follower):
            cluster.hold(message)

    cluster.run_until(writes[-1])

    assert writes[-1].status == "committed"


def test_a_run_stops_if_each_heartbeat_sends_twice_as_much():
    class Nudge(Envelope):
        pass

    class Doubles(Server):
        volatile = {"nudges": 300}

        def on_heartbeat_timeout(self):
            super().on_heartbeat_timeout()
            for _ in range(self.nudges):
                self.send(Nudge(self.id, self.peers[0], self.current_term))
            self.nudges *= 4

        def on_nudge(self, m):
            pass

    cluster = Cluster(3, server=Doubles)
    cluster.elect("S1")
    with pytest.raises(ActionRefused, match=r"S1 floods the others.*1,202 messages, most often Nudge"):
        cluster.run(2000)
