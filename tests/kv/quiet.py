"""A cluster in which little happens by itself, and a way to step one client by hand."""

import functools
from dataclasses import replace

from raft_lab import Cluster, Timing, as_server
from raft_lab.kv import KVServer
from raft_lab.kv.server import apply
from raft_lab.kv.store.store import Store
from raft_lab.one_page import Raft
from raft_lab.sim.actions import Propose, Read
from raft_lab.sim.world import Transition

QUIET = Timing(latency_ms=(1, 1), heartbeat_ms=500, election_timeout_ms=(1e6, 2e6))
"""Every message takes 1 ms, and an election happens only if the test asks for one."""


@functools.cache
def led_world(size=3):
    """Return a world in which S1 leads term 1, and all servers have applied its no-op."""
    cluster = Cluster(size, server=KVServer)
    cluster.elect("S1")
    settle(cluster)
    return cluster.world


def quiet_cluster(size=3):
    """Return a cluster that begins in `led_world`, at step 0 and time 0."""
    return Cluster.at(led_world(size), timing=QUIET)


def settle(cluster):
    """Let every server that the leader can reach apply its whole log. No time passes."""
    cluster.deliver_all()
    cluster.heartbeat(cluster.leader)
    cluster.deliver_all()


def broken(world=None, *, crashed=(), paused=(), cuts=()):
    """Return `world`, or else `led_world`, with exactly these faults."""
    return replace(world or led_world(), crashed=frozenset(crashed), paused=frozenset(paused), cuts=frozenset(cuts))


def on_a_page(world):
    return replace(world, behaviour=as_server(Raft, KVServer))


def store_after(*requests):
    store = Store()
    for request in requests:
        store, _ = apply(store, request)
    return store


def requests_in(cluster):
    """Return the requests that the servers have received on the way to the present step."""
    return [step.action for step in cluster.history if isinstance(step.action, Propose | Read)]


class ByHand:
    """Steps a `Caller` without a cluster. The test plays the servers, and may replace `world` at any time."""

    def __init__(self, caller, world=None):
        self.caller = caller
        self.world = world or led_world()
        self.now_us = 1000
        self.action = None

    def ask(self, request):
        return self.caller.ask(request, self.now_us)

    def send(self, at_us=None):
        """Move the clock to the client's next turn, or to `at_us`, and return what it sends."""
        self.now_us = at_us or self.caller.due_us
        action = self.caller.send(self.world, self.now_us)
        if action is not None:
            self.action = action
            self.caller.sent(action)
        return action

    def hear(self, *answers, action=None):
        """Let the client hear the answers of a step. By default, that step is its own latest request."""
        self.caller.hear(action or self.action, Transition(self.world, answers=answers), self.now_us)

    @property
    def waits_us(self):
        """The time until the client's next turn."""
        return self.caller.due_us - self.now_us
