"""Can two pods work at the same time? Ask the search, and put its answer into words."""

from collections.abc import Mapping
from math import gcd
from typing import TYPE_CHECKING, Any, NamedTuple, TypedDict, Unpack

from raft_lab.base.values import Value
from raft_lab.check.counterexample import as_wrapping_html
from raft_lab.kube.election.elector import (
    SECOND,
    LeaderCallbacks,
    LeaderElectionConfig,
    LeaderElector,
    MayTakeOver,
    elector_with,
)
from raft_lab.kube.election.locks import new_lock
from raft_lab.kube.election.settings import to_us
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE, TRANSITIONS, check_fencing
from raft_lab.kube.search.elector import Rules
from raft_lab.kube.search.pod import FAULTS, Verb
from raft_lab.kube.search.replay import PODS, replay
from raft_lab.kube.search.search import FIRST_TOKEN, Fence, Question, Search, Step
from raft_lab.kube.search.sentences import describe
from raft_lab.kube.search.student_functions import checked, takeover_table

if TYPE_CHECKING:
    from raft_lab.view.elections.widget import ElectorsLab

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
{limits}"""
_NOT_FOUND = """\
Not found in {visited:,} situations, but there are more.{partial_result}
Allow fewer faults, choose shorter durations, or raise `most`.
The search had these limits:
{limits}"""


class ElectionAnswer(Value):
    """The answer of `can_two_work`.

    Attributes:
        possible: whether it can happen; None if the search does not know.
        text: the run in which it happens, or the limits of the search.
        situations: how many situations the largest of the searches visited.
        electors: the same run with the lab's pods; None if no run was found.
    """

    possible: bool | None
    text: str
    situations: int
    electors: Electors | None = None

    def lab(self, *, title: str = "") -> "ElectorsLab":
        """Show the run in the picture of an election; see `Electors.lab`.

        Args:
            title: a heading for the picture.

        Raises:
            ValueError: the search has found no run.
        """
        if self.electors is None:
            raise ValueError("there is no run to show, because the search has found none")
        return self.electors.lab(title=title)

    def __repr__(self) -> str:
        return self.text

    def _repr_html_(self) -> str:
        return as_wrapping_html(self.text)


class FaultCounts(TypedDict, total=False):
    """How often each fault may happen in a run; see `can_two_work`."""

    pauses: int
    cuts: int
    slow_clocks: int
    deleted_leases: int
    delayed_writes: int


class _Durations(NamedTuple):
    lease_us: int
    deadline_us: int
    retry_us: int


def can_two_work(
    lease_duration: float = 15,
    renew_deadline: float = 10,
    retry_period: float = 2,
    *,
    fence: str | Fence | None = None,
    may_take_over: MayTakeOver | None = None,
    most: int = 300_000,
    **faults: Unpack[FaultCounts],
) -> ElectionAnswer:
    """Search all runs of two pods for one in which both work at the same time.

    If you name a fence, search for a late write instead: a guarded resource accepts a write of a former leader after
    a write of its successor.

    Args:
        lease_duration: how long the others wait after the last change that they saw, in seconds.
        renew_deadline: how long a leader tries to renew, in seconds.
        retry_period: the pause between attempts, in seconds.
        fence: the token that the resource compares: "none", "resourceVersion" or "leaseTransitions", as in
            `Electors`; or your `may_write` of lesson 07.
        may_take_over: your function of lesson 07, which decides whether a pod takes another pod's lease.
        most: how many situations to visit before giving up.
        **faults: how often each of these may happen in a run, from 0 (the default) to 9:
            `pauses`: a pod is paused, for any length of time.
            `cuts`: a pod is cut off from the API server, for any length of time.
            `slow_clocks`: a pod's clock starts to run at half speed.
            `deleted_leases`: another client deletes the Lease.
            `delayed_writes`: the network delays a write to the guarded resource.

    Returns:
        The answer. Print it to read the run, or call its `lab()` to see it. Its `possible` is True, False, or None if
        the search does not know.

    Raises:
        BadConfig: client-go refuses these durations.
        ValueError: a fault or the fence is unknown, a count is out of range, or the durations are not round enough.
        HandlerError: your function fails, takes too long, or returns the wrong kind of value.

    Example:
        >>> from raft_lab.kube import can_two_work
        >>> can_two_work(5, 4, 3).possible
        False
        >>> can_two_work(5, 4, 3, cuts=1)
        Yes, this can happen:
           0 s  pod-a takes the lease.
           0 s  pod-a is cut off from the API server, just after it has renewed the lease.
           5 s  pod-b has seen no change for 5 s, and takes the lease.
                Now both pods work.
        The lab's pods did the same. To see them, call .lab().
    """
    durations = _Durations(to_us(lease_duration), to_us(renew_deadline), to_us(retry_period))
    _check_like_client_go(durations)
    counts = _fault_counts(faults)
    units_us = _units_us(durations)

    limits = _general_limits(lease_duration, renew_deadline, retry_period, faults, shortest_unit_us=units_us[-1])
    if may_take_over is not None:
        may_take_over = checked(may_take_over, bool, "True or False")
        limits.append("your function was asked about 12 records; it may decide otherwise about others")
    if callable(fence):
        limits.append(f"the fencing tokens are {FIRST_TOKEN}, {FIRST_TOKEN + 1} …")

    accepts = _as_function(fence)
    questions = []
    for unit_us in units_us:
        rules = _rules(durations, unit_us, may_take_over)
        whole = Question(rules, _listed(counts), accepts, by_transitions=fence == TRANSITIONS, unit_us=unit_us)
        questions += _simplest_first(whole)
    # The store cannot run a student's fence. So it accepts all writes, and the replay applies the fence to them.
    fencing = fence if isinstance(fence, str) else NONE
    return _answer(questions, may_take_over, fencing, most, limits)


# --- From the arguments to questions ---
def _check_like_client_go(durations: _Durations) -> None:
    """Raise `BadConfig` if client-go refuses these durations. The lock and the callbacks are never used."""
    lock = new_lock("leases", namespace="", name="", identity=PODS[0])
    no_callbacks = LeaderCallbacks(lambda _: None, lambda: None)
    LeaderElectionConfig(lock, no_callbacks, durations.lease_us, durations.deadline_us, durations.retry_us).check()


def _fault_counts(faults: Mapping[str, Any]) -> dict[Verb, int]:
    """Check the faults that a user allows, and return how often each may happen."""
    counts = {}
    for name, count in faults.items():
        if name not in FAULTS or count not in range(10):
            raise ValueError(f"faults are numbers from 0 to 9 of {', '.join(FAULTS)}; there is no {name}={count!r}")
        counts[Verb(name)] = int(count)
    return counts


def _general_limits(
    lease_duration: float, renew_deadline: float, retry_period: float, faults: Mapping[str, Any], shortest_unit_us: int
) -> list[str]:
    """Describe the limits that every search has, for an answer without a run."""
    allowed_faults = [f"{name}={count}" for name, count in faults.items() if count]
    return [
        f"two pods with lease_duration={lease_duration:g}, renew_deadline={renew_deadline:g} and "
        f"retry_period={retry_period:g}",
        ", ".join(allowed_faults) if allowed_faults else "no faults",
        "nothing else fails, and no pod starts twice",
        f"all times are multiples of {shortest_unit_us / SECOND:g} s",
        "a request takes less than that, unless its pod is cut off or paused",
    ]


def _listed(counts: dict[Verb, int]) -> tuple[Verb, ...]:
    """Return each fault as many times as it may happen, for `Question.faults`."""
    return tuple(fault for fault, count in counts.items() for _ in range(count))


def _units_us(durations: _Durations) -> list[int]:
    """Return the units of time to search with. The longest comes first, since it has the fewest situations.

    If that is several seconds, search with one second, too: faults can also begin between the multiples of the unit.
    """
    longest_us = gcd(*durations)
    if durations.lease_us > MOST_UNITS * longest_us:
        raise ValueError("the search needs rounder durations, such as 15, 10 and 2")
    if longest_us > SECOND and longest_us % SECOND == 0:
        return [longest_us, SECOND]
    return [longest_us]


def _as_function(fence: str | Fence | None) -> Fence | None:
    """Return the function that decides which writes the resource accepts; None if there is no fence."""
    if fence is None:
        return None
    if callable(fence):
        return checked(fence, tuple, "True or False, and what to remember")
    check_fencing(fence)
    return _accept_all if fence == NONE else _accept_unless_older


def _accept_all(_remembered: None, _token: int) -> tuple[bool, None]:
    return True, None


def _accept_unless_older(newest: int | None, token: int) -> tuple[bool, int]:
    newest = newest or 0
    return token >= newest, max(token, newest)


def _rules(durations: _Durations, unit_us: int, may_take_over: MayTakeOver | None) -> Rules:
    lease = durations.lease_us // unit_us
    if may_take_over is None:
        takes = tuple(waited >= lease for waited in range(lease + 1))
    else:
        takes = takeover_table(may_take_over, lease, unit_us)
    return Rules(lease, durations.deadline_us // unit_us, durations.retry_us // unit_us, takes)


def _simplest_first(whole: Question) -> list[Question]:
    """Return smaller questions, and then the whole one, so that the run that is found first is a simple one.

    Runs with one kind of fault are the easiest to understand. Runs in which requests race are hard to repeat.
    """
    without_races = whole._replace(races=False)
    questions = []
    for kind in whole.faults:
        only_this_kind = tuple(fault for fault in whole.faults if fault is kind)
        questions.append(without_races._replace(faults=only_this_kind))
    questions += [without_races, whole]
    return list(dict.fromkeys(questions))  # without repetitions


# --- From questions to the answer ---
def _answer(
    questions: list[Question], may_take_over: MayTakeOver | None, fencing: str, most: int, limits: list[str]
) -> ElectionAnswer:
    """Search one question after the other, until the lab's pods confirm a run. Only the last has all situations."""
    whole = questions[-1]
    visited = 0
    unconfirmed = None
    proven_safe: dict[Question, int] = {}  # the complete searches that found no run, and how much they visited
    for question in questions:
        result = Search(question).run(most)
        visited = max(visited, result.visited)
        if result.is_proven_safe:
            proven_safe[question] = result.visited
        if result.run is None:
            continue
        answer = _try_in_the_lab(result.run, question, may_take_over, fencing, visited)
        if answer.possible:
            return answer
        # Keep an unconfirmed run only if it has the shortest unit of time, which is closest to the lab.
        if unconfirmed is None and question.unit_us == whole.unit_us:
            unconfirmed = answer
    if unconfirmed is not None:
        return unconfirmed
    return _answer_without_run(whole, proven_safe, visited, limits)


def _answer_without_run(
    whole: Question, proven_safe: dict[Question, int], visited: int, limits: list[str]
) -> ElectionAnswer:
    """Answer "never" if the search of the whole question was complete, and otherwise "not found"."""
    listed_limits = "\n".join(f"  - {limit}" for limit in limits)
    if whole in proven_safe:
        fact = "No late write is accepted" if whole.fence else "No two pods work at the same time"
        text = _NEVER.format(fact=fact, visited=proven_safe[whole], limits=listed_limits)
        return ElectionAnswer(False, text, visited)
    text = _NOT_FOUND.format(visited=visited, partial_result=_partial_result(proven_safe), limits=listed_limits)
    return ElectionAnswer(None, text, visited)


def _partial_result(proven_safe: dict[Question, int]) -> str:
    """Return a sentence about a search with a longer unit of time that was complete, or ""."""
    for question in proven_safe:
        if question.races:  # only then it had all faults, and left out no run
            return f" If all times are multiples of {question.unit_us / SECOND:g} s, it never happens."
    return ""


def _try_in_the_lab(
    run: list[Step], question: Question, may_take_over: MayTakeOver | None, fencing: str, visited: int
) -> ElectionAnswer:
    """Repeat a run with the lab's pods. The answer is "yes" if they do the same harm, and otherwise "perhaps"."""
    elector = LeaderElector
    pods_ahead: list[str | None] = [None]  # for each replay, the pod whose wall clock is ahead, if any
    if may_take_over is not None:
        # A student's function may trust the times in the record, so try a wrong clock on each pod.
        elector = elector_with(may_take_over)
        pods_ahead = [PODS[1], PODS[0]]
    unconfirmed = []
    for pod_ahead in pods_ahead:
        electors, is_harmful = replay(run, question, elector, fencing, pod_ahead)
        story = describe(run, question, pod_ahead)
        if is_harmful:
            return ElectionAnswer(True, _YES.format(run=story), visited, electors)
        unconfirmed.append(ElectionAnswer(None, _PERHAPS.format(run=story), visited, electors))
    return unconfirmed[0]
