"""Let the functions that students write in lesson 07 take part in a search."""

import sys
from collections.abc import Callable
from contextlib import redirect_stdout
from functools import partial
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.kube.election.elector import SECOND, MayTakeOver
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kube.search.replay import AHEAD_S, PODS
from raft_lab.raft.guard.printing import FirstLines
from raft_lab.raft.guard.step import explained
from raft_lab.raft.guard.work_limit import limited

_OBSERVED_US = 1_000_000 * SECOND  # when the pod saw the record change; late enough for all times to be positive
_LONGEST_WAIT_IN_LEASES = 4


def checked(function: Callable[..., Any], result_type: type, expected: str) -> Callable[..., Any]:
    """Wrap a student's function, so that its mistakes are explained and it prints only a few lines.

    `expected` says in words what it must return.
    """
    name = getattr(function, "__name__", "your function")
    output = FirstLines(sys.stdout)
    with_work_limit = partial(limited, function, "your function", function)  # stops an endless loop

    def call(*arguments: object) -> object:
        with redirect_stdout(output):
            result = explained(f"{name} fails", with_work_limit, *arguments)
        if not isinstance(result, result_type):
            raise HandlerError(f"{name} must return {expected}, but yours returned {result!r:.60}.")
        # What a fence remembers becomes part of a situation, and the search keeps situations in a dict.
        explained(f"{name} must remember something that cannot change", hash, result)
        return result

    return call


def takeover_table(may_take_over: MayTakeOver, lease: int, unit_us: int) -> tuple[bool, ...]:
    """Return `Rules.takes` for a student's function: whether it may take the lease, for each time without a change.

    The function may also look at other fields of the record, so it is asked about several records.
    """
    records = _sample_records(lease * unit_us // SECOND)
    takes = []
    for waited in range(_LONGEST_WAIT_IN_LEASES * lease + 1):
        now_us = _OBSERVED_US + waited * unit_us
        # Ask about every record, even after the first yes, because the function may remember what it has seen.
        decisions = [may_take_over(record, _OBSERVED_US, now_us) for record in records]
        takes.append(any(decisions))
    # The last item covers all longer times, and a shorter table means fewer situations.
    # But an elector counts a record's age only up to the last index, and must still see its own lease expire.
    shortest_length = lease + 1
    while len(takes) > shortest_length and takes[-1] == takes[-2]:
        takes.pop()
    return tuple(takes)


def _sample_records(lease_s: int) -> list[LeaderElectionRecord]:
    """Return twelve records: of each pod, with a correct, a late and an early clock, and just taken or renewed."""
    records = []
    for holder in PODS:
        for clock_error_s in (0, -AHEAD_S, AHEAD_S):
            written_us = _OBSERVED_US + clock_error_s * SECOND
            just_taken = LeaderElectionRecord(holder, lease_s, written_us, written_us, leader_transitions=0)
            renewed = LeaderElectionRecord(holder, lease_s, written_us - 1, written_us, leader_transitions=1)
            records += [just_taken, renewed]
    return records
