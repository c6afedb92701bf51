"""Let the functions that students write in lesson 07 take part in `can_two_work`."""

import sys
from bisect import bisect_left
from collections.abc import Callable
from contextlib import redirect_stdout
from functools import partial
from math import inf
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.guard.explaining import explained
from raft_lab.guard.printing import FirstLines
from raft_lab.guard.work_limit import limited
from raft_lab.kube.election.elector import SECOND, MayTakeOver
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kube.search.question import AHEAD_S, NEW, OLD, Patience

_OBSERVED_US = 1_000_000 * SECOND  # when the pod saw the record change; late enough for all times to be positive
_WAITS_IN_LEASES = (*(eighths / 8 for eighths in range(17)), 3, 4, 10, 1000, 1_000_000)
_RECORD_AHEAD_S = {NEW: -AHEAD_S, OLD: AHEAD_S}  # how the record looks to the reader, by whose clock is ahead


def checked(function: Callable[..., Any], result_type: type, expected: str) -> Callable[..., Any]:
    """Wrap a student's function, so that its mistakes are explained and it prints only a few lines.

    `expected` says in words what it must return. A tuple must be a pair.
    """
    name = getattr(function, "__name__", "your function")
    output = FirstLines(sys.stdout)
    with_work_limit = partial(limited, function, "your function", function)  # stops an endless loop

    def call(*arguments: object) -> object:
        with redirect_stdout(output):
            result = explained(f"{name} fails", with_work_limit, *arguments)
        if result_type is bool:
            return explained(f"{name} must return {expected}", bool, result)
        if not (isinstance(result, tuple | list) and len(result) == 2):
            raise HandlerError(f"{name} must return {expected}, but yours returned {result!r:.60}.")
        result = (explained(f"{name} must return {expected}", bool, result[0]), result[1])
        # What a fence remembers becomes part of a state, and states are kept in a dict.
        explained(f"{name} must remember something that cannot change", hash, result)
        return result

    return call


def measure_patiences(may_take_over: MayTakeOver, lease_s: int) -> tuple[Patience, ...]:
    """Return how long a student's function waits for a new leader, and in each other case that shortens this."""

    def patience(records: list[LeaderElectionRecord], pod_ahead: str = "") -> Patience:
        return Patience(_first_yes_s(may_take_over, records, lease_s), pod_ahead)

    usual = patience(_sample_records(lease_s, ahead_s=0))
    others = [patience(_records_of_a_long_election(lease_s))]
    others += [patience(_sample_records(lease_s, ahead_s), pod) for pod, ahead_s in _RECORD_AHEAD_S.items()]
    return usual, *(other for other in others if other.seconds < usual.seconds)


def _first_yes_s(may_take_over: MayTakeOver, records: list[LeaderElectionRecord], lease_s: int) -> float:
    """Return after how long without a change the function first takes one of these leases; infinite for never."""

    def takes(waited_us: int) -> bool:
        # Ask about every record, even after the first yes, because the function may remember what it has seen.
        decisions = [may_take_over(record, _OBSERVED_US, _OBSERVED_US + waited_us) for record in records]
        return any(decisions)

    no_us = 0
    for leases in _WAITS_IN_LEASES:
        yes_us = round(leases * max(1, lease_s) * SECOND)
        if takes(yes_us):
            waited_us = bisect_left(range(yes_us), True, lo=no_us, key=takes)
            return waited_us // 1000 / 1000  # `>` and `>=` differ by a microsecond, and both mean the same
        no_us = yes_us
    return inf


def _sample_records(lease_s: int, ahead_s: int) -> list[LeaderElectionRecord]:
    """Return records of each pod, just taken or renewed, whose writer's clock is ahead by this much."""
    written_us = _OBSERVED_US + ahead_s * SECOND
    records = []
    for holder in (OLD, NEW):
        records.append(LeaderElectionRecord(holder, lease_s, written_us, written_us, leader_transitions=0))
        records.append(LeaderElectionRecord(holder, lease_s, written_us - 1, written_us, leader_transitions=1))
    return records


def _records_of_a_long_election(lease_s: int) -> list[LeaderElectionRecord]:
    """Return records of leaders that had many predecessors, have led for days, and have just renewed the lease."""
    acquired_us = _OBSERVED_US // 2
    return [
        LeaderElectionRecord(holder, lease_s, acquired_us, _OBSERVED_US, leader_transitions=1000)
        for holder in (OLD, NEW)
    ]
