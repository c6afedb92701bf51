"""A power cut, after which a server whose log is behind asks for votes first."""

from typing import NamedTuple

from raft_lab import Cluster
from raft_lab.raft.messages import PreVote, PreVoteReply, RequestVote, RequestVoteReply

_MOST_MESSAGES = 50  # an election needs eight at most, but a faulty page may never stop asking


class Campaign(NamedTuple):
    """A candidate that lacked Ben's order, and for each server that had it, whether it granted its vote."""

    candidate: str
    votes: dict[str, bool]
    has_lost_logs: bool = False  # whether the power cut itself has erased entries

    @property
    def supporters(self) -> list[str]:
        """The servers that have granted their votes."""
        return [voter for voter, is_granted in self.votes.items() if is_granted]


def cut_the_power(cluster: Cluster, candidate: str) -> Campaign:
    """Crash and restart all servers, and let one ask for votes. The caller must hold `cluster.lock`.

    No time passes, so no other timer can run out first. All three servers come back, so that a majority does not have
    to wait until the candidate has caught up.
    """
    before = cluster.world.servers
    for server in cluster.servers:
        if server not in cluster.world.crashed:
            cluster.crash(server)
    for message in cluster.messages:  # one of them could still bring Ben's order to the candidate
        cluster.drop(message)
    for server in cluster.servers:
        cluster.restart(server)
    has_lost_logs = any(cluster[server].log.last_index < state.commit_index for server, state in before.items())
    return _first_election(cluster, candidate)._replace(has_lost_logs=has_lost_logs)


def _first_election(cluster: Cluster, candidate: str) -> Campaign:
    # A candidate that has missed a term is refused for that alone. It learns the term from this refusal.
    if cluster[candidate].current_term < max(cluster[server].current_term for server in cluster.servers):
        campaign = _campaign(cluster, candidate)
        if cluster[candidate].is_leader:
            return campaign
    return _campaign(cluster, candidate)


def _campaign(cluster: Cluster, candidate: str) -> Campaign:
    cluster.timeout(candidate)
    votes = {}
    for _ in range(_MOST_MESSAGES):
        due = [m for m in cluster.messages if isinstance(m, PreVote | PreVoteReply | RequestVote | RequestVoteReply)]
        if not due:
            break
        message = due[0]
        if isinstance(message, PreVoteReply | RequestVoteReply) and message.dst == candidate:
            votes[message.src] = bool(message.vote_granted)
        cluster.deliver(message)
    return Campaign(candidate, dict(sorted(votes.items())))
