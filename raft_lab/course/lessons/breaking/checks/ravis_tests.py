"""Ravi's tests, which a hidden bug must pass. Each tries the most obvious case of one decision on a new server.

So a decision that is always the same is no hidden bug. Students must find a case that a tester would not think of.
"""

from collections.abc import Callable
from typing import NamedTuple

from raft_lab.check.compare.situations.situation import THREE, entries
from raft_lab.raft import Command, Configuration, Entry, Log, Server, Snapshot, messages as rpc, state as raft
from raft_lab.sim.switches.switching import with_rules


class ObviousCase(NamedTuple):
    """One test.

    Attributes:
        mistake: what a server does if it fails the test. It completes the sentence "Your server …".
        events: what happens to S1, one of three new servers.
        fails: returns whether the outcome of the last event shows the mistake.
        rules: the optional rules that are on.
    """

    mistake: str
    events: tuple[raft.Event | rpc.Message, ...]
    fails: Callable[[raft.Outcome], bool]
    rules: tuple[str, ...] = ()

    def is_failed_by(self, server: type[Server]) -> bool:
        """Return whether servers of this class make the mistake."""
        server = with_rules(server, *self.rules)
        outcome = raft.Outcome(server.initial("S1", Log(Snapshot(THREE))))
        for event in self.events:
            outcome = server.step(outcome.state, event if isinstance(event, raft.Event) else raft.Receive(event))
        return self.fails(outcome)


def _whole_log(leader: str, *terms: int) -> rpc.AppendEntries:
    return rpc.AppendEntries(leader, "S1", terms[-1], 0, 0, entries(terms), leader_commit=0)


def _candidate_without_entries(name: str, term: int) -> rpc.RequestVote:
    return rpc.RequestVote(name, "S1", term, last_log_index=0, last_log_term=0)


def _elected(term: int, timeouts: int = 1) -> tuple[raft.Event | rpc.Message, ...]:
    return (*[raft.ElectionTimeout()] * timeouts, rpc.RequestVoteReply("S2", "S1", term, vote_granted=True))


def _stored(term: int, index: int, round: int = 0) -> rpc.AppendEntriesReply:
    return rpc.AppendEntriesReply("S2", "S1", term, success=True, match_index=index, round=round)


def _votes(outcome: raft.Outcome) -> bool:
    return any(isinstance(sent, rpc.RequestVoteReply) and sent.vote_granted for sent in outcome.messages)


def _accepts(outcome: raft.Outcome) -> bool:
    return any(isinstance(sent, rpc.AppendEntriesReply) and sent.success for sent in outcome.messages)


def _reads(outcome: raft.Outcome) -> bool:
    return any(isinstance(answer, raft.ReadDone) for answer in outcome.answers)


_TWICE = tuple(Entry(1, Command("add tickets 1", "Dan", seq)) for seq in (0, 1, 1))
_REMOVED = (*entries((1,)), Entry(1, Configuration(frozenset({"S2", "S3"}))))

RAVIS_TESTS = (
    ObviousCase(
        "votes for S2, and then for S3 in the same term",
        (_candidate_without_entries("S2", term=1), _candidate_without_entries("S3", term=1)),
        _votes,
    ),
    ObviousCase(
        "has five entries, but votes for a candidate that has none",
        (_whole_log("S2", 1, 1, 1, 3, 3), _candidate_without_entries("S3", term=4)),
        _votes,
    ),
    ObviousCase(
        "becomes the leader of three servers with only its own vote",
        (raft.ElectionTimeout(),),
        lambda outcome: outcome.state.is_leader,
    ),
    ObviousCase(
        "leads term 1, and still leads after it has heard of term 5",
        (*_elected(term=1), _candidate_without_entries("S3", term=5)),
        lambda outcome: outcome.state.is_leader,
    ),
    ObviousCase(
        "has an empty log, but tells the leader that it has entry 5",
        (rpc.AppendEntries("S2", "S1", 3, prev_log_index=5, prev_log_term=3, entries=(), leader_commit=0),),
        _accepts,
    ),
    ObviousCase(
        "keeps an entry of term 1 where its leader has one of term 4",
        (_whole_log("S2", 1, 1), _whole_log("S3", 1, 4)),
        lambda outcome: outcome.state.log.last_term == 1,
    ),
    ObviousCase(
        "leads term 5, and commits an entry of term 1 only because a majority stores it",
        (_whole_log("S3", 1), *_elected(term=5, timeouts=4), _stored(term=5, index=1)),
        lambda outcome: outcome.state.commit_index > 0,
    ),
    ObviousCase(
        "keeps entries of term 1 after a snapshot that ends in term 4",
        (_whole_log("S2", 1, 1, 1, 1), rpc.InstallSnapshot("S3", "S1", 4, Snapshot(THREE, 2, 4))),
        lambda outcome: outcome.state.log.last_term == 1,
    ),
    ObviousCase(
        "begins a second change of the members before the first is committed",
        (
            *_elected(term=1),
            raft.ChangeConfiguration(frozenset({"S1", "S2"})),
            raft.ChangeConfiguration(frozenset({"S1"})),
        ),
        lambda outcome: isinstance(outcome.reply, raft.Accepted),
    ),
    ObviousCase(
        "does not apply Dan's first command exactly once when he repeats it",
        (rpc.AppendEntries("S2", "S1", 1, 0, 0, _TWICE, leader_commit=len(_TWICE)),),
        lambda outcome: outcome.state.last_applied == len(_TWICE) and outcome.state.machine.data != {"tickets": "1"},
    ),
    ObviousCase(
        "answers a read without asking any other server",
        (*_elected(term=1), _stored(term=1, index=1), raft.ReadRequest("r")),
        _reads,
    ),
    ObviousCase(
        "is a new leader, and answers a read before it has committed an entry of its term",
        (
            rpc.AppendEntries("S3", "S1", 1, 0, 0, entries((1, 1, 1)), leader_commit=1),
            *_elected(term=5, timeouts=4),
            raft.ReadRequest("r"),
            _stored(term=5, index=1, round=1),
        ),
        _reads,
    ),
    ObviousCase(
        "answers a read by its lease, although no server has granted one",
        (*_elected(term=1), _stored(term=1, index=1), raft.ReadRequest("r", "lease")),
        _reads,
        rules=("leader stickiness",),
    ),
    ObviousCase(
        "sends its vote before the vote is on disk",
        (_candidate_without_entries("S2", term=1),),
        _votes,
        rules=("slow disk",),
    ),
    ObviousCase(
        "starts an election after it has been removed from the cluster",
        (rpc.AppendEntries("S2", "S1", 1, 0, 0, _REMOVED, leader_commit=len(_REMOVED)), raft.ElectionTimeout()),
        lambda outcome: isinstance(outcome.state.role, raft.Candidate),
    ),
    ObviousCase(
        "is a new leader, and removes a server in a single step before it has committed anything",
        (*_elected(term=1), raft.ChangeConfiguration(frozenset({"S1", "S2"}), single=True)),
        lambda outcome: isinstance(outcome.reply, raft.Accepted),
    ),
)
