"""A student's class with one mistake, and runs that show it, for the tests of the workbench."""

import linecache
import zlib
from collections import deque

from raft_lab import Cluster, Server

VOTER = """\
from raft_lab import Shop
from raft_lab.raft.messages import RequestVoteReply
from raft_lab.raft.state import Candidate


class Mine(Shop):
    def on_request_vote(self, m):
        is_free = self.voted_for in (None, m.src)
        is_fit = self.log_is_up_to_date(m.last_log_index, m.last_log_term)
        granted = m.term == self.current_term and is_free and is_fit
        if granted:
            self.voted_for = m.src
            self.reset_election_timer()
        self.send(RequestVoteReply(self.id, m.src, self.current_term, granted))

    def log_is_up_to_date(self, last_log_index, last_log_term):
        if last_log_term != self.log.last_term:
            return last_log_term > self.log.last_term
        return last_log_index >= self.log.last_index

    def on_request_vote_reply(self, m):
        if not isinstance(self.role, Candidate) or m.term != self.current_term:
            return
        if m.vote_granted:
            self.role = Candidate(self.role.votes | {m.src})
            if self.has_quorum(self.role.votes):
                self.become_leader()
"""
_COMPARES_TERMS = """\
        if last_log_term != self.log.last_term:
            return last_log_term > self.log.last_term
"""
COMPARES_ONLY_LENGTHS = VOTER.replace(_COMPARES_TERMS, "")


def class_in(cell: str, name: str = "Mine") -> type[Server]:
    """Run some code as a notebook's cell does, and return its class."""
    file = f"<cell {zlib.crc32(cell.encode())}>"
    linecache.cache[file] = len(cell), None, cell.splitlines(keepends=True), file
    names = {"__name__": "__main__"}
    exec(compile(cell, file, "exec"), names)
    return names[name]


def talk(cluster: Cluster, *names: str) -> None:
    """Deliver the last step's messages among these servers, and all that follow from them."""
    queue = deque(cluster.now.transition.sent)
    while queue:
        if (message := queue.popleft()).dst in names:
            queue += cluster.deliver(message).transition.sent


def elect(cluster: Cluster, candidate: str, *voters: str) -> None:
    cluster.timeout(candidate)
    talk(cluster, candidate, *voters)


def longer_but_older_log(cell: str = COMPARES_ONLY_LENGTHS) -> Cluster:
    """Let S1 run for leader with a long, outdated log. If it wins, seat 14 is sold twice."""
    cluster = Cluster(3, server=class_in(cell), seed=4)
    elect(cluster, "S1", "S2", "S3")
    cluster.partition(["S1"], ["S2", "S3"])
    cluster.order("Mia", 3, "S1")
    cluster.order("Dan", 5, "S1")
    elect(cluster, "S2", "S3")
    cluster.order("Ben", 14, "S2")
    talk(cluster, "S2", "S3")
    cluster.crash("S2")
    cluster.heal()
    cluster.heartbeat("S1")
    talk(cluster, "S1", "S3")
    elect(cluster, "S1", "S3")
    if cluster.leader == "S1":
        cluster.order("Cleo", 14, "S1")
        talk(cluster, "S1", "S3")
    return cluster
