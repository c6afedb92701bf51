"""Fail a program if a majority without faults does not do what the page requires, however long it gets."""

import contextlib
from collections.abc import Callable, Sequence
from dataclasses import replace

from raft_lab.base.words import names
from raft_lab.check.fuzz.recovery.liveness import ELECTION, PROGRESS, can_make_progress
from raft_lab.raft import State
from raft_lab.sim import Violation
from raft_lab.tools.programs.scenarios.directed_cluster import Condition, NotReached, WentWrong
from raft_lab.tools.programs.scenarios.director import ProgramDirector

REQUESTS_ARE_ANSWERED = "Requests Are Answered"
GENEROUS_HEARTBEATS = 100  # how long to wait before a program fails. Random runs wait for 80 timers.
HEARTBEATS_SHOWN = 2  # how much of a vain wait stays in the run
SPARE_KEY = "z"  # for writes that only serve to commit an entry of the leader's term


def expect_leader(director: ProgramDirector, group: Sequence[str]) -> str:
    """Check that a majority has a leader or elects one, and return it."""
    with contextlib.suppress(NotReached):
        return director.find_leader(group)
    director.let_time_pass(ELECTION, group)
    return director.find_leader(group)


def expect_progress(director: ProgramDirector, group: Sequence[str]) -> None:
    """Check that a majority commits a new write, and that all its members learn this.

    The director's way is quick. If it does not work, the timers decide, as at the end of a random run.
    """
    try:
        leader = director.find_leader(group)
        director.append_writes(leader, key=SPARE_KEY)
        director.sync(leader, on=[name for name in group if name != leader])
    except NotReached:
        director.let_time_pass(PROGRESS, group)


def insist(
    director: ProgramDirector,
    goal: Condition,
    group: Sequence[str],
    violation: Violation,
    urge: Callable[[str], object] = lambda _leader: None,
) -> None:
    """Let a majority work without faults, and check that it reaches a goal.

    Args:
        director: the director.
        goal: what the page requires to happen.
        group: the servers that hear each other.
        violation: what to report if it does not happen. If it has `servers`, the run ends with a step of theirs.
        urge: what to do before each heartbeat, such as to repeat a refused request. It gets the leader's name.
    """
    patience = director.patience(GENEROUS_HEARTBEATS)
    shown = len(director.actions)
    with director.waiting():
        for heartbeats in range(patience):
            if goal():
                return
            leader = expect_leader(director, group)
            followers = [name for name in group if name != leader]
            urge(leader)
            if director.exchange([leader, *followers], goal) or director.heartbeat(leader, followers, goal):
                return
            if heartbeats < HEARTBEATS_SHOWN:
                shown = len(director.actions)
    if not can_make_progress(director.world, frozenset(group)):
        raise NotReached(f"{names(group)} are no majority")
    own_steps = [number for number in range(shown) if director.actions[number].actor in violation.servers]
    if own_steps:  # the report quotes the lines of the last step
        shown = own_steps[-1] + 1
    del director.actions[shown:]
    waited = f"The lab waited for {patience} heartbeats without faults. The run ends after the first two."
    raise WentWrong(replace(violation, reason=f"{violation.reason} {waited}"))


def give_own_entry(director: ProgramDirector, leader: str) -> None:
    """Send a write to a leader that has no entry of its own term. Until it commits one, it may refuse other things."""
    state = director.state(leader)
    if state.log.last_term < state.current_term:
        director.propose(leader, director.new_write(SPARE_KEY))


def _has_committed_in_its_term(leader: State) -> bool:
    return leader.log.term(leader.commit_index) == leader.current_term


def expect_answers(director: ProgramDirector, group: Sequence[str], *commands: str) -> None:
    """Check that the leader of a majority answers these requests, one after the other."""
    for command in commands:
        _expect_answer(director, group, command)


def _expect_answer(director: ProgramDirector, group: Sequence[str], command: str) -> None:
    requests = director.stepper.clients.requests
    asked: dict[int, int] = {}  # the number of the latest request, by the term of the leader that got it

    def ask_if_needed(leader: str) -> None:
        term = director.state(leader).current_term
        if not _has_committed_in_its_term(director.state(leader)):  # until then, some designs drop reads
            give_own_entry(director, leader)
        elif term not in asked or requests[asked[term]].failed:
            director.propose(leader, command)
            asked[term] = len(requests) - 1

    def is_answered() -> bool:
        return any(requests[number].result is not None for number in asked.values())

    reason = f'{names(group)} hear each other, but a client that asks their leader for "{command}" gets no result.'
    insist(director, is_answered, group, Violation(REQUESTS_ARE_ANSWERED, reason), ask_if_needed)


def read_at(director: ProgramDirector, servers: Sequence[str], keys: str = "xy") -> None:
    """Make each of these servers the leader, if it can win, and read these keys from it.

    A follower's data is invisible until it leads. The end of the scenario checks the answers.
    """
    for server in servers:
        members = [name for name in director.state(server).configuration.members if name in director.running]
        leader = expect_leader(director, members)
        if leader != server:
            director.sync(leader, on=[name for name in members if name != leader])
            director.elect(server, by=[name for name in members if name != server])
        expect_answers(director, members, *(f"get {key}" for key in keys))
