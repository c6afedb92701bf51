"""The one-page Raft on SimPy, with the methods of `Cluster` that `stepping.py` uses.

It keeps no past, and checks nothing. Like `Cluster`, it has election timeouts of 150 to 300 ms, heartbeats every
50 ms, and messages that take 5 to 15 ms. Each message and each timer is a process, as in SimPy's own examples.
"""

import random

import simpy

from raft_lab.one_page.raft import Raft

NAMES = ["S1", "S2", "S3", "S4", "S5"]
HANDLERS = {
    "RequestVote": "on_request_vote",
    "RequestVoteReply": "on_request_vote_reply",
    "AppendEntries": "on_append_entries",
    "AppendEntriesReply": "on_append_entries_reply",
}
HEARTBEAT_MS = 50


class Host:
    """One server's surroundings. `timer` numbers its timers, so that one that was replaced does nothing."""

    entries_per_message = 100

    def __init__(self, cluster, name):
        self.cluster, self.name = cluster, name
        self.timer, self.is_up, self.data = 0, True, {}
        self.raft = Raft(name, [other for other in NAMES if other != name], self)
        self.reset_election_timer()

    def send(self, to, message):
        self.cluster.later(self.cluster.random.uniform(5, 15), self.cluster.hosts[to].receive, self.name, message)

    def reset_election_timer(self):
        self.start_timer(self.cluster.random.uniform(150, 300))

    def start_timer(self, ms):
        self.timer += 1
        self.cluster.later(ms, self.timeout, self.timer)

    def apply(self, index, command):
        if command:
            _, key, value = command.split()
            self.data[key] = value

    def receive(self, sender, message):
        if not self.is_up:
            return
        was_leader, timer = self.raft.role == "leader", self.timer
        self.raft.on_any_message(message)
        getattr(self.raft, HANDLERS[type(message).__name__])(sender, message)
        is_leader = self.raft.role == "leader"
        if is_leader and not was_leader:
            self.start_timer(HEARTBEAT_MS)
        elif was_leader and not is_leader and timer == self.timer:
            self.reset_election_timer()

    def timeout(self, timer):
        if not self.is_up or timer != self.timer:
            return
        if self.raft.role == "leader":
            self.raft.on_heartbeat_timeout()
            self.start_timer(HEARTBEAT_MS)
        else:
            self.raft.on_election_timeout()


class SimPyCluster:
    def __init__(self, seed):
        self.random = random.Random(seed)
        self.environment = simpy.Environment()
        self.hosts = {name: Host(self, name) for name in NAMES}

    @property
    def time_ms(self):
        return self.environment.now

    def __getitem__(self, name):
        return self.hosts[name].raft

    def later(self, ms, call, *arguments):
        def process():
            yield self.environment.timeout(ms)
            call(*arguments)

        self.environment.process(process())

    def timeout(self, name):
        self.hosts[name].timeout(self.hosts[name].timer)

    def crash(self, name):
        self.hosts[name].is_up = False

    def propose(self, command):
        self["S1"].on_client_request(command)

    def run(self, ms):
        self.environment.run(until=self.time_ms + ms)

    def run_until(self, leader):
        """Go on until a server leads, and a majority knows it."""
        servers = [host.raft for host in self.hosts.values() if host.is_up]

        def followers_of(server):
            return sum(other.leader_id == server.id and other.current_term == server.current_term for other in servers)

        while not any(server.role == "leader" and followers_of(server) >= 2 for server in servers):
            self.environment.step()
