"""Let two of the lab's pods perform a run, and tell it in sentences.

A run uses only the public actions and settings of `Electors`, so it can be saved and shared like any other.
"""

from collections.abc import Callable
from contextlib import suppress
from math import ceil

from raft_lab.kube.election.elector import JITTER_FACTOR, SECOND, elector_with
from raft_lab.kube.election.settings import SettingChanges, to_us
from raft_lab.kube.pods.electors import Electors
from raft_lab.kube.pods.guarded import NONE
from raft_lab.kube.pods.timeline import WORKS
from raft_lab.kube.records import annotation_of
from raft_lab.kube.search.question import AHEAD_S, NEW, OLD, SLOWDOWN, Patience, Question, number
from raft_lab.kv.server import KVServer
from raft_lab.sim import ActionRefused, Cluster, Timing

MESSAGE_S = 0.0001  # how long each message takes
MOMENT_S = 0.001  # long enough for a few requests
FIRST_TOKEN = 9  # the next token has two digits, which exposes fences that compare tokens as text

# The cost of a run is its number of requests, however long the durations are.
_MAX_READS = 50  # how often the successor reads the Lease while it waits
_MAX_CALLS = 600  # before the overlap
_MAX_CALLS_IN_OVERLAP = 250
_USUAL_LEASE_S = 15
_MAX_WAIT_IN_LEASES = 4  # a student's function may wait longer than the lease


class StagedElection:
    """An election with a leader, `OLD`, and a successor, `NEW`. Neither has started yet.

    Args:
        question: has the settings of both pods.
        patience: how long the successor waits, and whose wall clock is wrong.
    """

    def __init__(self, question: Question, patience: Patience) -> None:
        self.question = question
        self.patience = patience
        self.electors = _new_election(question)
        self._lines: list[tuple[int, str]] = []
        self._max_calls = _MAX_CALLS
        if patience.pod_ahead:
            self.say(f"{patience.pod_ahead}'s clock is an hour ahead.")

    def say(self, sentence: str, at_us: int | None = None) -> None:
        """Add a sentence to the story, by default at the present time."""
        self._lines.append((self.electors.now_us if at_us is None else at_us, sentence))

    def story(self) -> str:
        """Return one line for each sentence, with its time."""
        lines = sorted(self._lines, key=lambda line: line[0])
        times = [number(round(us / SECOND, 2)) for us, _ in lines]
        width = max(4, *map(len, times))
        return "\n".join(f"{time:>{width}} s  {sentence}" for time, (_, sentence) in zip(times, lines, strict=True))

    # Time

    def wait(self, seconds: float) -> None:
        """Let time pass, if `seconds` is positive.

        Raises:
            ActionRefused: the run has used up its requests.
        """
        end_us = self.electors.now_us + to_us(seconds)
        # Count the requests now and then. In long waits the leader is cut off, so each of its requests takes a timeout.
        between_calls_s = max(self.question.settings.retry_period, min(self.question.timeout_s, seconds))
        piece_us = to_us(_MAX_READS * between_calls_s)
        while self.electors.now_us < end_us:
            self.electors.run(min(end_us - self.electors.now_us, piece_us) / SECOND)
            self._check_calls()

    def wait_until(self, condition: Callable[[], bool]) -> None:
        """Let time pass until a condition is true.

        Raises:
            ActionRefused: it has not become true in time, or the run has used up its requests.
        """
        settings, calls = self.question.settings, self.electors.network.calls
        longest_s = (_MAX_WAIT_IN_LEASES + 1) * settings.lease_duration + settings.time_to_stop + 1
        self.electors.run_until(lambda: condition() or len(calls) > self._max_calls, SLOWDOWN * longest_s)
        self._check_calls()

    def _check_calls(self) -> None:
        if len(self.electors.network.calls) > self._max_calls:
            raise ActionRefused("the run takes too many requests")

    def wait_for_a_write(self) -> None:
        """Wait until the Lease has been written. The reply is then still on its way."""
        versions = len(self.electors.leases)
        self.wait_until(lambda: len(self.electors.leases) > versions)

    def wait_until_working(self, *pods: str) -> None:
        """Wait until these pods work at the same time."""
        self.wait_until(lambda: set(pods) <= set(self.electors.workers))

    # Pods

    def start_leader(self, *, is_slow: bool = False) -> None:
        """Start the leader, and wait until it has created the Lease. The reply is then still on its way."""
        changes = self._wall_clock(OLD)
        if is_slow:
            changes["speed"] = 1 / SLOWDOWN
            self.say(f"{OLD}'s clock runs at half speed.")
        self.electors.start(OLD, **changes)
        self.wait_for_a_write()
        self.say(f"{OLD} takes the lease.")

    def start_successor(self) -> None:
        """Start the successor. It reads the Lease now, and again at the moment when its patience ends."""
        changes = self._wall_clock(NEW)
        settings = self.question.settings
        retry_s = settings.retry_period
        wait_s = min(self.patience.seconds, _MAX_WAIT_IN_LEASES * settings.lease_duration)
        sentence = f"{NEW} starts, and reads the Lease."
        if wait_s > _MAX_READS * (1 + JITTER_FACTOR) * retry_s:
            # More reads would see no change, so they would make no difference.
            retry_s = round(wait_s / _MAX_READS, 3)
            changes["retry_period"] = retry_s
            changes["renew_deadline"] = max(settings.renew_deadline, 2 * retry_s)
            sentence += f" To keep this run short, its retry period is {number(retry_s)} s."
        changes["jitter"] = _jitter_to_read_after(wait_s, retry_s)
        self.electors.start(NEW, **changes)
        self.say(sentence)

    def _wall_clock(self, pod: str) -> SettingChanges:
        return {"offset": AHEAD_S} if pod == self.patience.pod_ahead else {}

    # The end

    def tell_takeover(self) -> None:
        """Add the moment at which the successor began to work, and why it could."""
        began_us = self.electors.timeline.intervals(WORKS, NEW)[0].begin_us
        before = [version for version in self.electors.leases if version.us <= began_us and version.writer != NEW]
        record = before[-1].record
        if record is None:
            self.say(f"{NEW} finds no Lease, creates one, and starts to work.", began_us)
        elif not record.holder_identity:
            self.say(f"{NEW} takes the free lease, and starts to work.", began_us)
        else:
            looks = annotation_of(record)
            changed_us = next(old.us for old in before if old.record and annotation_of(old.record) == looks)
            waited = number(round((began_us - changed_us) / SECOND, 2))
            self.say(f"{NEW} has seen no change for {waited} s, takes the lease, and starts to work.", began_us)

    def finish(self) -> None:
        """Let time pass until at most one pod works, unless that takes too many requests."""
        self._max_calls = len(self.electors.network.calls) + _MAX_CALLS_IN_OVERLAP
        with suppress(ActionRefused):
            self.wait_until(lambda: len(self.electors.workers) < 2)
            self.wait(self.question.settings.retry_period)  # so that the picture shows a little of what follows


def _new_election(question: Question) -> Electors:
    settings = question.settings
    stretch = max(1, round(settings.lease_duration / _USUAL_LEASE_S))  # a long run takes as many steps as a short one
    beat_us = 5 * stretch * SECOND
    timing = Timing(heartbeat_us=beat_us, election_timeout_us=(2 * beat_us, 4 * beat_us))
    cluster = Cluster(1, server=KVServer, seed=7, timing=timing)
    cluster.timeout("S1")
    cluster.run_until(leader=True)

    changes: SettingChanges = {
        "lease_duration": settings.lease_duration,
        "renew_deadline": settings.renew_deadline,
        "retry_period": settings.retry_period,
        "release_on_cancel": settings.release_on_cancel,
        "request_timeout": settings.request_timeout,
        "time_to_stop": settings.time_to_stop,
        "work_every": stretch if question.fence is None else 0,  # with a fence, the run chooses each write
    }
    if question.may_take_over is not None:
        changes["elector"] = elector_with(question.may_take_over)
    # The store cannot run a student's fence. So it accepts all writes, and the fence is applied to them afterwards.
    fencing = question.fence if isinstance(question.fence, str) else NONE
    electors = Electors(cluster, latency=(MESSAGE_S, MESSAGE_S), fencing=fencing, **changes)
    if callable(question.fence):
        for _ in range(FIRST_TOKEN - 2):  # a new store has revision 1, and creating the Lease adds another one
            electors.kv.put("other", "")
    return electors


def _jitter_to_read_after(wait_s: float, retry_s: float) -> float:
    """Return the jitter with which a candidate begins an attempt just after `wait_s`, or as soon after it as it can."""
    sleeps = max(1, ceil(wait_s / ((1 + JITTER_FACTOR) * retry_s) + 0.001))
    sleep_s = (wait_s + MOMENT_S - (sleeps - 1) * 2 * MESSAGE_S) / sleeps
    sleep_s = max(sleep_s, retry_s + MOMENT_S)  # in step with the leader, each of its writes would meet a conflict
    return min(1.0, (sleep_s / retry_s - 1) / JITTER_FACTOR)
