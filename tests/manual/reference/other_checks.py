"""Explain the checks that reports name like invariants, but that the code keeps in no list."""

from raft_lab.check.fuzz import stepper
from raft_lab.check.fuzz.recovery import liveness
from raft_lab.tools.programs.checks import near_misses, snapshot_data
from raft_lab.tools.programs.scenarios import elections, expectations, members, snapshots

OF_RANDOM_RUNS = {
    liveness.PROGRESS: "Once enough servers are healed, a new command is committed, and all of them apply it.",
    stepper.LINEARIZABILITY: "Some order of the clients' operations agrees with real time and explains their answers.",
    stepper.NO_HANDLER_FAILS: "No handler raises an error, or leaves something invalid behind.",
}

OF_PROGRAMS = {
    liveness.ELECTION: "Once enough servers are healed, one of them becomes leader.",
    liveness.ANSWERS: "Once enough servers are healed, a client that asks their leader gets a result.",
    "Heartbeats": "A leader sends heartbeats to all members. A follower that hears from it resets its election timer.",
    elections.STAYS_IN_OFFICE: "While all messages arrive, a leader stays leader, and the other servers follow it.",
    near_misses.OLD_MESSAGES: "A message of an old term never changes a log, wins an election or confirms an entry.",
    near_misses.UP_TO_DATE: "A server votes only for a candidate whose log is at least as up-to-date as its own.",
    near_misses.ENTRIES_STAY: "A server never deletes an entry that it got from the leader of its present term.",
    near_misses.TRUE_MATCH: "A leader's match_index for a follower names only entries that the follower has.",
    expectations.REQUESTS_ARE_ANSWERED: "A leader that reaches a majority answers clients. A follower refuses them.",
    members.MEMBERS_CHANGE: "If a client keeps asking the leader for other members, that change is committed.",
    snapshots.SNAPSHOTS_ARE_TAKEN: "A server that has committed entries takes a snapshot when it gets `compact`.",
    snapshots.SNAPSHOTS_ARE_INSTALLED: "A server that lacks entries which the others have compacted gets a snapshot.",
    snapshot_data.SNAPSHOT_DATA: "A snapshot has the data that the entries up to its index lead to.",
}
