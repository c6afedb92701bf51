"""Can two pods work at the same time? Ask the search, and put its answer into words."""

import sys
from collections.abc import Callable
from contextlib import redirect_stdout
from math import gcd
from typing import Any

from raft_lab.base.errors import HandlerError
from raft_lab.base.values import Value
from raft_lab.check.counterexample import in_lines
from raft_lab.kube.election.elector import SECOND, LeaderCallbacks, LeaderElectionConfig, LeaderElector, elector_with
from raft_lab.kube.election.locks import new_lock
from raft_lab.kube.election.settings import to_us
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE, TRANSITIONS, Guarded
from raft_lab.kube.records import LeaderElectionRecord
from raft_lab.kube.search.elector import Rules
from raft_lab.kube.search.pod import FAULTS
from raft_lab.kube.search.replay import AHEAD_S, PODS, replay, sentences
from raft_lab.kube.search.search import FIRST_TOKEN, Fence, Question, Search
from raft_lab.raft.guard.printing import FirstLines
from raft_lab.raft.guard.step import explained
from raft_lab.raft.guard.work_limit import limited

MOST_UNITS = 1000  # how many units of time a lease lasts at most
_YES = """\
Yes, this can happen:
{run}
The lab's pods did the same. To see them, call .lab()."""
_PERHAPS = """\
Perhaps. The search has found this run, but the lab's pods did something else:
{run}"""
_NEVER = """\
Never. {fact} in any of the {visited:,} situations within these limits:
  - {limits}"""
_NOT_FOUND = """\
Not found in {visited:,} situations, but there are more.{known}
Allow fewer faults, choose shorter durations, or raise `most`.
The search had these limits:
  - {limits}"""


class ElectionAnswer(Value):
    """The answer of a search."""

    possible: bool | None  # whether it can happen; None if the search does not know
    text: str  # the run in which it happens, or the limits of the search
    situations: int  # how many were visited
    electors: Electors | None = None  # the same run with the lab's pods; None if no run was found

    def lab(self, **options: Any) -> Any:
        """Show the run in the picture of an election."""
        if self.electors is None:
            raise ValueError("there is no run to show, because the search has found none")
        return self.electors.lab(**options)

    def __repr__(self) -> str:
        return self.text

    def _repr_html_(self) -> str:
        return in_lines(self.text)


def can_two_work(
    lease_duration: float = 15,
    renew_deadline: float = 10,
    retry_period: float = 2,
    *,
    fence: str | Fence | None = None,
    may_take_over: Callable[..., bool] | None = None,
    most: int = 300_000,
    **faults: int,
) -> ElectionAnswer:
    """Search for a run in which two pods work at the same time, as in `can_two_work(pauses=1)`.

    If you name a fence, search for a late write: a guarded resource accepts a former leader after its successor.

    Args:
        lease_duration: how long the others wait after the last change that they saw, in seconds.
        renew_deadline: how long a leader tries to renew.
        retry_period: the pause between attempts.
        fence: the token that the resource compares: "none", "resourceVersion" or "leaseTransitions", as in
            `Electors`; or your `may_write` of lesson 07.
        may_take_over: your function of lesson 07, which decides whether a pod takes another pod's lease.
        most: how many situations to visit before giving up.
        **faults: how often something may go wrong: `pauses` of pods, `cuts` between a pod and the API server,
            `slow_clocks` (at half speed), `deleted_leases`, and `delayed_writes` to the resource.

    Raises:
        BadConfig: client-go refuses these settings.
        HandlerError: your function fails, takes too long, or returns something else than it must.
    """
    callbacks = LeaderCallbacks(lambda _: None, lambda: None)
    lease_us, deadline_us, retry_us = map(to_us, (lease_duration, renew_deadline, retry_period))
    LeaderElectionConfig(new_lock("leases", "", "", PODS[0]), callbacks, lease_us, deadline_us, retry_us).check()
    for name, count in faults.items():
        if name not in FAULTS or count not in range(10):
            raise ValueError(f"faults are numbers from 0 to 9 of {', '.join(FAULTS)}; there is no {name}={count!r}")
    # Few situations are possible if the durations are small multiples of a longer unit, so that comes first.
    longest_us = gcd(lease_us, deadline_us, retry_us)
    if lease_us > MOST_UNITS * longest_us:
        raise ValueError("the search needs rounder durations, such as 15, 10 and 2")
    units_us = [longest_us, *([SECOND] if longest_us > SECOND and longest_us % SECOND == 0 else [])]
    limits = [
        f"two pods with lease_duration={lease_duration:g}, renew_deadline={renew_deadline:g} and "
        f"retry_period={retry_period:g}",
        ", ".join(f"{name}={count}" for name, count in faults.items() if count) or "no faults",
        "nothing else fails, and no pod starts twice",
        f"all times are multiples of {units_us[-1] / SECOND:g} s",
        "a request takes less than that, unless its pod is cut off or paused",
    ]
    elector, accepts, decide = LeaderElector, None, None
    if may_take_over is not None:
        decide = _checked(may_take_over, bool, "True or False")
        elector = elector_with(decide)
        limits.append("your function was asked about 12 records; it may decide otherwise about others")
    if callable(fence):
        accepts = _checked(fence, tuple, "True or False, and what to remember")
        limits.append(f"the fencing tokens are {FIRST_TOKEN}, {FIRST_TOKEN + 1} …")
    elif fence is not None:
        accepts = _newest if Guarded(fencing=fence).fencing != NONE else lambda *_: (True, None)
    allowed = tuple(name for name in faults for _ in range(int(faults[name])))
    parts = list[Question]()
    for unit_us in units_us:
        lease = lease_us // unit_us
        takes = _decisions(decide, lease, unit_us) if decide else [False] * lease + [True]
        rules = Rules(lease, deadline_us // unit_us, retry_us // unit_us, tuple(takes))
        whole = Question(rules, allowed, accepts, fence == TRANSITIONS, unit_us)
        # Runs with one kind of fault are the simplest. Runs in which requests race are hard to repeat.
        parts += [whole._replace(faults=(name,) * allowed.count(name), races=False) for name in allowed]
        parts += [whole._replace(races=False), whole]
    return _answer(parts, elector, NONE if callable(fence) or fence is None else fence, most, "\n  - ".join(limits))


def _answer(
    parts: list[Question], elector: type[LeaderElector], fencing: str, most: int, limits: str
) -> ElectionAnswer:
    """Search one part after the other. Only the last one contains all situations."""
    visited, perhaps, known = 0, None, ""
    for question in dict.fromkeys(parts):
        search = Search(question)
        run = search.run(most)
        visited = max(visited, search.visited)
        if not run:
            if run is not None and question.races:
                known = f" If all times are multiples of {question.unit_us / SECOND:g} s, it never happens."
            continue
        for ahead in ("",) if elector is LeaderElector else PODS[::-1]:
            electors, harmful = replay(run, question, elector, fencing, ahead)
            told = [f"{0:4} s  {ahead}'s clock is an hour ahead."] if ahead else []
            told += [f"{second:4g} s  {sentence}" for second, sentence in sentences(run, question.unit_us)]
            told.append(f"{'':8}{'The resource accepts this write.' if question.fence else 'Now both pods work.'}")
            text = (_YES if harmful else _PERHAPS).format(run="\n".join(told))
            answer = ElectionAnswer(harmful or None, text, visited, electors)
            if harmful:
                return answer
            if question.unit_us == parts[-1].unit_us:
                perhaps = perhaps or answer
    if perhaps:
        return perhaps
    if run is None:
        return ElectionAnswer(None, _NOT_FOUND.format(visited=visited, known=known, limits=limits), visited)
    fact = "No late write is accepted" if question.fence else "No two pods work at the same time"
    return ElectionAnswer(False, _NEVER.format(fact=fact, visited=search.visited, limits=limits), visited)


def _checked(function: Callable[..., Any], kind: type, expected: str) -> Callable[..., Any]:
    """Return a student's function. Now it explains its mistakes, and prints only a few lines."""
    name = getattr(function, "__name__", "your function")
    out = FirstLines(sys.stdout)

    def ask(*arguments: Any) -> Any:
        with redirect_stdout(out):
            given = explained(f"{name} fails", limited, function, "your function", function, *arguments)
        if not isinstance(given, kind):
            raise HandlerError(f"{name} must return {expected}, but yours returned {given!r:.60}.")
        explained(f"{name} must remember something that cannot change", hash, given)
        return given

    return ask


def _decisions(may_take_over: Callable[..., bool], lease: int, unit_us: int) -> list[bool]:
    """Return whether it may decide to take the lease, for each time without a change; see `Rules.takes`.

    It may also look at other fields of the record, so it is asked about several records, whose clocks differ.
    """
    seen, takes = 1_000_000 * SECOND, []
    records = [
        LeaderElectionRecord(holder, lease * unit_us // SECOND, renewed - acquired, renewed, acquired)
        for holder in PODS
        for renewed in (seen, seen - AHEAD_S * SECOND, seen + AHEAD_S * SECOND)
        for acquired in (0, 1)
    ]
    for now in range(seen, seen + (4 * lease + 1) * unit_us, unit_us):
        asked = [may_take_over(record, seen, now) for record in records]  # all of them: it may remember them
        takes.append(True in asked)
    while len(takes) > lease + 1 and takes[-1] == takes[-2]:
        takes.pop()
    return takes


def _newest(seen: Any, token: int) -> tuple[bool, Any]:
    """Accept a write unless a newer token has been seen."""
    return token >= (seen or 0), max(token, seen or 0)
